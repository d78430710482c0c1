import { describe, expect, it } from 'vitest';
import { bytes, denied, KeyStore, refusalOf, rpcError, unavailable } from '../../../support/fakes/key-store.ts';
import { afterFirstRun, copied, original, scene, watchEnded } from './scene.ts';

const plain = { checkpoint: undefined };

describe('a mirror', () => {
  it('a mirror to a non-empty destination refuses to start a new checkpoint, and keeps the existing keys if it runs without a checkpoint', async () => {
    const { to, run, progress } = scene(undefined, new KeyStore({ 'q/z': 'theirs' }));
    expect(await refusalOf(run())).toEqual([
      'not-empty',
      'the destination has keys already: nothing was copied',
      'there is no checkpoint yet, and a mirror with a checkpoint deletes the keys that the source does not have',
      'hint: give a --dest-prefix=PREFIX without keys, or --resync to let the mirror delete and replace them',
    ]);
    await run(plain);
    expect(to.keys()).toEqual({ ...copied, 'q/z': 'theirs' });
    expect(progress.copied.mock.calls).toEqual([[3], [3], [3]]);
    expect(progress.reached.mock.calls).toEqual([[4n, 4n]]);
  });

  it('a mirror writes only the keys that differ', async () => {
    const { from, to, run, progress, checkpoint, warnings } = await afterFirstRun();
    from.put({ 'p/b': 'new' });
    from.del('p/c');
    await run();
    expect(to.keys()).toEqual({ 'q/a': '1', 'q/b': 'new' });
    expect([progress.copied.mock.calls.length, progress.applied.mock.calls, warnings]).toEqual([3, [[1], [1]], []]);
    expect(checkpoint()).toEqual({
      version: 2,
      source: 'abc',
      destination: 'abc',
      prefix: '702f',
      dest_prefix: '712f',
      source_seen: 6,
      source_index_lead: 4,
      dest_seen: 6,
      dest_index_lead: 4,
      dest_revision: 6,
      revision: 6,
    });
  });

  it('a mirror applies the last change of a key that one transaction changes twice', async () => {
    const { from, to, follow } = await afterFirstRun();
    const kv = {
      key: bytes('p/a'),
      value: bytes('new'),
      mod_revision: 5n,
      create_revision: 5n,
      version: 1n,
      lease: 0n,
    };
    const events = ([1, 0] as const).map((type) => ({ type, kv, prev_kv: undefined }));
    from.onIdle = [() => (from.put({ other: '' }), { events })];
    expect(await follow()).toEqual(watchEnded);
    expect(Object(to.client.requests('kv.txn').at(-1)).success).toEqual([
      { request_put: { key: bytes('q/a'), value: bytes('new'), lease: 0n } },
    ]);
  });

  it('a mirror repeats a read that gets no answer', async () => {
    const { from, to, run } = scene();
    let reads = 0;
    from.before = (method) =>
      method === 'range' && reads++ % 3 !== 2 ? rpcError('context deadline exceeded', 4) : undefined;
    await run();
    expect(to.keys()).toEqual(copied);
  });

  it('a mirror reopens its watch if the watched member is behind', async () => {
    const { from, to, follow } = await afterFirstRun();
    from.watchRevisions = [2n, 2n];
    from.onIdle = [() => from.put({ 'p/d': '4' })];
    await follow();
    expect(from.client.requests('watch.watch')).toMatchObject([5n, 5n, 5n].map((startRevision) => ({ startRevision })));
    expect(to.keys()).toEqual({ ...copied, 'q/d': '4' });
  });

  it('a mirror warns if every watch goes to a member that is behind', async () => {
    const { from, follow, warnings } = await afterFirstRun();
    from.watchRevisions = Array.from({ length: 9 }, () => 2n);
    await follow();
    expect(warnings).toEqual([expect.stringContaining('watches a source member that is at revision 2, not 4')]);
  });

  it('a mirror copies a new key that sorts between existing keys, and deletes a key that the source has deleted', async () => {
    const { from, to, run } = await afterFirstRun();
    from.put({ 'p/aa': '2' });
    from.del('p/a');
    await run();
    expect(to.keys()).toEqual({ 'q/aa': '2', 'q/b': '2', 'q/c': '3' });
  });

  it.each([false, true])('a mirror copies all keys before it follows changes (--resync: %s)', async (resync) => {
    const { from, follow, checkpoint } = scene();
    await follow({ resync, prefix: bytes('') });
    expect(from.client.requests('watch.watch')).toMatchObject([{ startRevision: 5n }]);
    expect(checkpoint()).toMatchObject({ prefix: '00' });
  });

  it.each([
    [{ ...plain, once: false }, false],
    [plain, true],
    [{ once: false }, true],
  ])(
    'a mirror with the options %j sets a request timeout only where needed (timeout: %s)',
    async (options, isLimited) => {
      const { to, run } = scene();
      const bounds = { signal: new AbortController().signal };
      to.access.freshBounds = () => bounds;
      await Promise.allSettled([run(options)]);
      const write = to.client.calls.find(({ method, args }) => method === 'kv.put' || Object(args[0]).compare?.[0]);
      expect(write?.args[1]).toEqual(isLimited ? bounds : {});
    },
  );

  it('a mirror does not mistake a failed read of the history for a compaction', async () => {
    const { from, run } = await afterFirstRun();
    from.before = (_, request) => (Reflect.get(request, 'revision') ? denied() : undefined);
    await expect(run()).rejects.toThrow('permission denied');
  });

  it('a mirror saves a durable checkpoint before its first write', async () => {
    const { to, files, run } = scene();
    files.fault = (operation) => (operation === 'write' ? 'ENOSPC' : undefined);
    await expect(run()).rejects.toMatchObject({ code: 'ENOSPC' });
    expect(to.keys()).toEqual({});
    files.fault = () => undefined;
    to.before = (_, request) => ('compare' in request ? denied() : undefined);
    await expect(run()).rejects.toMatchObject({ side: 'destination', message: 'etcdserver: permission denied' });
    expect(Buffer.from(files.crash().bytes('/cp')).toString()).toMatch(/"revision":0}\n$/);
  });

  it('a mirror refuses to start while another mirror is using the same checkpoint', async () => {
    const { from, run, follow, locks } = scene();
    let second: unknown;
    from.onIdle = [async () => void (second = [await refusalOf(run()), [...locks]])];
    await follow();
    expect(second).toEqual([['locked', 'another mirror is using the checkpoint /cp'], ['/cp.lock']]);
    expect(locks.size).toBe(0);
  });

  it('a mirror replays each revision since the checkpoint', async () => {
    const { from, to, follow, progress } = await afterFirstRun();
    from.put({ 'p/a': 'x' });
    from.putAtOnce({ 'p/a': 'y', 'p/b': 'y' });
    from.onIdle = [() => ({ isProgressNotify: true })];
    expect(await follow()).toEqual(watchEnded);
    expect([to.revision, progress.applied.mock.calls]).toEqual([6n, [[1], [2]]]);
    expect(progress.reached.mock.calls).toEqual([
      [4n, 4n],
      [6n, 6n],
    ]);
  });

  it.each([
    [{}, 0, 1n],
    [{}, 3, 2n],
    [{ maxTxnOps: 2 }, 128, 2n],
    [{ maxRequestBytes: 250 }, 128, 2n],
    [{ maxRequestBytes: 107 }, 128, 4n],
  ])(
    "a mirror splits one revision into several transactions to fit the destination's limits %j and --max-txn-ops=%i",
    async (limits, maxTxnOps, writes) => {
      const { from, to, follow } = scene();
      Object.assign(to, limits);
      const value = 'v'.repeat(100);
      from.putAtOnce({ 'p/1': value, 'p/2': value, 'p/3': value, 'p/4': value });
      expect(await follow({ ...plain, maxTxnOps, revision: 5n })).toEqual(watchEnded);
      expect([Object.keys(to.keys()), to.revision - 1n]).toEqual([['q/1', 'q/2', 'q/3', 'q/4'], writes]);
    },
  );

  it('a mirror survives a compacted watch and an outage, unless it runs with --once', async () => {
    const { from, to, run, follow, warnings } = scene();
    let failures = 4;
    to.before = (method) => (method === 'status' && failures-- > 0 ? unavailable() : undefined);
    await expect(run()).rejects.toThrow('no leader');
    from.onIdle = [() => ({ canceled: true, compactRevision: 1n }), () => from.del('p/a')];
    expect(await follow()).toEqual(watchEnded);
    expect(to.keys()).toEqual({ 'q/b': '2', 'q/c': '3' });
    expect(warnings).toEqual(['a request to the destination failed, still trying: etcdserver: no leader']);
  });

  it('a mirror with a checkpoint waits for the promotion of a learner', async () => {
    const { to, follow } = scene();
    const refusals = [rpcError('etcdserver: rpc not supported for learner', 14)];
    to.before = (method) => (method === 'txn' ? refusals.pop() : undefined);
    expect([await follow(), refusals]).toEqual([watchEnded, []]);
  });

  it("a mirror's error says whether the source or the destination failed", async () => {
    const { from, to, run } = scene();
    from.onIdle = [() => ({ canceled: true, error: denied() })];
    await expect(run({ once: false })).rejects.toMatchObject({ side: 'source' });
    from.onIdle = [() => void (to.before = denied), () => from.del('p/a')];
    await expect(run({ once: false })).rejects.toMatchObject({ side: 'destination' });
  });

  it('a mirror without a checkpoint stops when the source is restored', async () => {
    const { from, follow } = scene();
    from.onIdle = [() => ({ canceled: true, isRestored: true, cancelReason: 'restored' })];
    expect(await follow({ ...plain, revision: 1n })).toEqual([
      'history-changed',
      'restored',
      'the error comes from the source',
      'hint: export the keys of the destination before you start the mirror again',
    ]);
    expect(from.client.calls.at(-1)?.args).toMatchObject([{ startRevision: 5n }, { checksStart: true }]);
  });

  it('a mirror fails and writes nothing if removing the source prefix would produce an empty key', async () => {
    const { to, run } = scene(new KeyStore({ 'p/': '', ...original }));
    expect(await refusalOf(run({ ...plain, destPrefix: bytes('') }))).toEqual([
      'empty-key',
      'etcdserver: key is not provided',
      'the key "p/" of the source would be empty without its prefix',
      'hint: give --dest-prefix=PREFIX',
    ]);
    expect(to.keys()).toEqual({});
  });
});

describe('prefixes that overlap', () => {
  it.each([
    ['p/', plain, {}],
    ['p/copy/', plain, {}],
    ['p', {}, {}],
    ['p', plain, { 'p//a': '' }],
    ['', plain, { 'p/p/a': '' }],
  ])('a mirror refuses overlapping prefixes in one cluster: p/ to %j (%#)', async (prefix, options, more) => {
    const store = new KeyStore({ ...original, ...more });
    expect(await refusalOf(scene(store, store).run({ ...options, destPrefix: bytes(prefix) }))).toEqual([
      'overlap',
      `the prefixes "p/" and "${prefix}" overlap in the same cluster`,
      'the mirror would change its own source',
      'hint: give a --dest-prefix=PREFIX outside --prefix, or another cluster',
    ]);
    expect([store.keys(), store.ttls.size]).toEqual([{ ...original, ...more }, 0]);
  });

  it('a mirror with overlapping prefixes runs until it would write a key under its own source prefix', async () => {
    const store = new KeyStore({ 'p/a': '1' });
    store.onIdle = [() => store.put({ 'p/p/a': '2' })];
    expect(await scene(store, store).follow({ ...plain, destPrefix: bytes('') })).toContain('overlap');
    expect(store.keys()).toEqual({ a: '1', 'p/a': '1', 'p/p/a': '2' });
  });

  it.each([
    [0xabcn, 1],
    [1n, 0],
  ])(
    'a mirror accepts overlapping prefixes if the destination is another cluster, with the ID %i',
    async (clusterId, probes) => {
      const { to, run } = scene();
      to.clusterId = clusterId;
      await run({ destPrefix: bytes('p/') });
      expect(to.keys()).toEqual(original);
      expect(to.client.requests('lease.leaseGrant')).toHaveLength(probes);
    },
  );

  it('a mirror accepts two separate prefixes in one cluster', async () => {
    const store = new KeyStore(original);
    await scene(store, store).run();
    expect(store.keys()).toEqual({ ...original, ...copied });
  });
});

it.each([
  ['an unanswered read', rpcError('context deadline exceeded', 4), 3],
  ['a read that has failed', unavailable(), 1],
])('a mirror sends %s at most this often', async (_, failure, attempts) => {
  const { from, run } = scene();
  let sent = 0;
  from.before = (method, request) => (method === 'range' && 'limit' in request && ++sent ? failure : undefined);
  await expect(run({ checkpoint: undefined })).rejects.toMatchObject({ side: 'source', cause: failure });
  expect(sent).toBe(attempts);
});
