/** Which way `history`, `rollback` and `top` take to the past, and what they say if there is no gentle way. */
import { readdirSync, rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Client } from '../../../../src/client/index.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { denied, rpcError, unavailable } from '../../../support/fakes/key-store.ts';
import { type Disguise, LARGE as large, snapshotOf } from './spy.ts';
import { ownStore, REVISIONS, startStore, temporaryDirectory } from './store.ts';
import { useUpMemory } from '../../../support/fakes/temporary-space.ts';

let store: Awaited<ReturnType<typeof startStore>>;
beforeAll(async () => void (store = await startStore()));
afterAll(() => store.stop());

describe('the way to the past', () => {
  it.each([
    ['history /settings', 'revision 2: PUT /settings'],
    ['history /app/7 --limit 2', 'revision 207: PUT /app/7'],
    ['rollback / --prefix --undo-rev 3 --dry-run', '~ /settings'],
  ])('%s reads a large store with range requests alone', async (line, text) => {
    const found = await store.run(line, large);
    expect(found).toMatchObject({ code: 0, out: expect.stringContaining(text), snapshots: 0, watchStarts: [] });
  });

  it.each([
    ['history /app/ --prefix', 'revision 5: DELETE /app/gone'],
    ['history /app/gone', 'revision 5: DELETE /app/gone'],
    ['top --by=writes', '/app/'],
    ['rollback --undo-rev 5 --dry-run', '+ /app/gone'],
  ])('%s reads a large store from one snapshot, and leaves no file', async (line, text) => {
    const TMPDIR = temporaryDirectory();
    const found = await store.run(line, large, { env: { TMPDIR } });
    expect(found).toMatchObject({
      code: 0,
      out: expect.stringContaining(text),
      err: '',
      snapshots: 1,
      watchStarts: [],
    });
    expect(readdirSync(TMPDIR)).toEqual([]);
  });

  it('the hint for a key that is only a prefix reads the same snapshot again', async () => {
    const found = await store.run('history /app/g', large);
    expect(found).toMatchObject({ err: expect.stringContaining('add --prefix'), snapshots: 1 });
  });

  it('a small store is read with one watch', async () => {
    expect(await store.run('history /app/ --prefix')).toMatchObject({ snapshots: 0, watchStarts: [1n], pastReads: 0 });
  });

  it('history --limit watches only the newest revisions, and says that its count of the others is a minimum', async () => {
    const found = await store.run('history /app/ --prefix --limit 5', large, { tty: true });
    expect(found.out.match(/^revision \d+/gm)).toEqual([300, 299, 298, 297, 296].map((at) => `revision ${at}`));
    expect(found).toMatchObject({ snapshots: 0, watchStarts: [287n] });
    expect(found.err).toContain('older changes not shown: at least 9 (--limit)');
  });

  it('history --limit watches a few revisions even if each revision may have the largest size', async () => {
    const found = await store.run('history /app/ --prefix --keys-only --limit 1', large);
    expect(found).toMatchObject({ out: 'revision 300: PUT /app/0 (version 6)\n', snapshots: 0, watchStarts: [291n] });
  });

  it('the plan for undoing a recent revision reads only the keys of that revision', async () => {
    const found = await store.run(`rollback --undo-rev ${REVISIONS - 1} --dry-run`, large);
    expect(found).toMatchObject({ out: expect.stringContaining('~ /app/49\n'), snapshots: 0, pairs: 2 });
  });

  it('the plan for undoing an old revision that has replaced one key by another restores the deleted key', async () => {
    const { client, put, run } = await ownStore();
    const [created, deleted] = [Buffer.from('/app/new'), Buffer.from('/app/1')];
    await client.kv.txn({ success: [{ request_put: { key: created } }, { request_delete_range: { key: deleted } }] });
    for (let count = 0; count < 20; count++) await put('/other');
    expect((await run('rollback --undo-rev 301 --dry-run', large)).out).toContain('+ /app/1\n- /app/new\n');
  });

  it('the plan for undoing the deletion of over a thousand keys skips a key that was created and deleted since', async () => {
    const { client, put, run } = await ownStore();
    await Promise.all(Array.from({ length: 1100 }, (_, at) => put(`/many/${at}`)));
    const { header } = await client.kv.deleteRange({ key: Buffer.from('/many/'), range_end: Buffer.from('/many0') });
    for (let count = 0; count < 20; count++) await put('/many/7');
    await client.kv.deleteRange({ key: Buffer.from('/many/7') });
    const { out } = await run(`rollback --undo-rev ${header!.revision} --dry-run`, large);
    expect(out).toMatch(/^! \/many\/7: skipped[^]*^1099 to create/m);
  });

  it('the plan for undoing the compacted revision is refused, also if the watch has no event of the keys', async () => {
    const { client, run } = await ownStore();
    await client.kv.compact({ revision: 295n, physical: true });
    const { code, err } = await run('rollback /app/46 --undo-rev 295 --dry-run', large);
    expect([code, err]).toEqual([1, expect.stringContaining('revision 294 has been compacted')]);
  });

  it('large values among the newest revisions count, although the average revision is small', async () => {
    const { put, run } = await ownStore();
    for (let count = 0; count < 16; count++) await put('/runaway', Buffer.alloc(1_000_000));
    // At the average size, these 100 revisions would have 10 MB.
    const found = await run('top --by=writes --rev=217', { dbSize: 30_000_000n });
    expect(found).toMatchObject({ code: 0, err: '', snapshots: 1, watchStarts: [302n] });
  });

  it('a burst behind small writes is met in a step that is still gentle', async () => {
    const { put, run } = await ownStore();
    for (let count = 0; count < 40; count++) await put('/runaway', Buffer.alloc(1_000_000));
    for (let count = 0; count < 20; count++) await put('/small');
    const found = await run('top --by=writes --rev=290', { dbSize: 42_000_000n });
    expect(found).toMatchObject({ code: 0, err: '', snapshots: 1 });
    expect(360n - found.watchStarts.at(-1)!).toBeLessThan(20n + 24n);
  });

  it.each([
    ['a watch if the older versions explain the size of the database', 0n, 0],
    ['a snapshot if the older versions leave 40 MB of the database unexplained', 40_000_000n, 1],
    ['a snapshot if the sampled keys would explain more than the whole database', -40_000_000n, 1],
  ])('200 revisions of a large store are read with %s', async (_, extra, snapshots) => {
    // Each of the 50 keys seems to have 20,000 versions more, which take about 70 bytes each.
    const onClient = (client: Client) => {
      const { packedRange } = client.kv;
      client.kv.packedRange = async (request, bounds) => {
        const response = await packedRange(request, bounds);
        if (request.limit !== 16n) return response;
        return { ...response, kvs: [...response.kvs].map((kv) => ({ ...kv, version: kv.version + 20_000n })) as never };
      };
    };
    const found = await store.run('top --by=writes --rev=100', { dbSize: 76_000_000n + extra, onClient });
    expect(found).toMatchObject({ code: 0, snapshots, watchStarts: snapshots ? [] : [100n] });
  });

  it.each(['history /app/ --prefix --diff --rev=299', 'top --by=writes --rev=299'])(
    '%s reads the previous values of a large store itself, and only those of its own keys',
    async (line) => {
      const { client, run } = await ownStore();
      await client.kv.deleteRange({ key: Buffer.from('/settings') });
      const found = await run(line, large);
      expect(found).toMatchObject({ out: (await run(line)).out, snapshots: 0, watchesPrevious: false });
      expect(found.pairs).toBeLessThanOrEqual(3);
    },
  );

  it('a range of a large and uneven store is read in small pages', async () => {
    const limits: bigint[] = [];
    const onClient = (client: Client) => {
      const { packedRange } = client.kv;
      client.kv.packedRange = (request, bounds) => (limits.push(request.limit ?? 0n), packedRange(request, bounds));
    };
    const line = 'rollback /app/ --prefix --to-rev=100 --dry-run';
    expect(await store.run(line, { ...large, onClient })).toMatchObject({
      out: (await store.run(line)).out,
      snapshots: 0,
    });
    expect(limits.filter((limit) => limit > 16n)).toEqual([]);
  });

  it('the search for deleted Kubernetes objects reads a large store from a snapshot', async () => {
    const { client, put, run } = await ownStore();
    const key = '/registry/configmaps/shop/lost';
    await put(key, JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'lost' } }));
    await client.kv.deleteRange({ key: Buffer.from(key) });
    const found = await run('get --namespace=shop --kind=configmaps --manifest', large);
    expect(found).toMatchObject({ err: expect.stringContaining('last in revision 301'), watchStarts: [] });
    expect(found.snapshots).toBe(1);
  });
});

describe('a snapshot of the past', () => {
  const line = 'history /app/ --prefix';
  const firstIs = (other: Uint8Array | Error): Disguise => ({ ...large, snapshot: (at) => (at ? undefined : other) });
  let expected: string;
  beforeAll(async () => void (expected = (await store.run(line)).out));

  it.each([
    'rollback --undo-rev 5 --yes',
    'rollback /app/ --prefix --undo-rev 5-60 --skip-conflicts --dry-run',
    'history /app/ --prefix --diff',
    'top --by=writes',
  ])('%s has the same result if everything is compacted during the download', async (question) => {
    const [calm, compacted] = [await ownStore(), await ownStore()];
    const onClient = (client: Client) => {
      const snapshot = client.maintenance.snapshot.bind(client.maintenance);
      client.maintenance.snapshot = async function* (bounds) {
        yield* snapshot(bounds);
        const { header } = await compacted.put('/later');
        await compacted.client.kv.compact({ revision: header!.revision, physical: true });
      };
    };
    const planOf = ({ out }: { out: string }) => out.replace(/^rolled back.*/ms, '');
    const found = await compacted.run(question, { ...large, onClient });
    expect(found).toMatchObject({ code: 0, snapshots: 1 });
    expect(planOf(found)).toBe(planOf(await calm.run(question)));
  });

  it('a snapshot of another cluster at the same revision is not used', async () => {
    const other = await snapshotOf((await ownStore('other')).client);
    expect(await store.run(line, firstIs(other))).toMatchObject({ code: 0, out: expected, snapshots: 2 });
    const always = await store.run(line, { ...large, snapshot: () => other });
    expect(always).toMatchObject({ code: 1, out: '', err: expect.stringContaining('the cluster was restored, or') });
  });

  it('a snapshot that is far behind is downloaded again, and not completed by a costly watch', async () => {
    const { client, put, run } = await ownStore();
    const early = await snapshotOf(client);
    for (let count = 0; count < 40; count++) await put('/app/late');
    expect(await run(line, firstIs(early))).toMatchObject({ code: 0, snapshots: 2, watchStarts: [] });
  });

  it('a download that breaks off is repeated once', async () => {
    expect(await store.run(line, firstIs(unavailable()))).toMatchObject({ code: 0, out: expected, snapshots: 2 });
    const failed = await store.run(line, { ...large, snapshot: unavailable });
    expect(failed).toMatchObject({ code: 1, snapshots: 2, watchStarts: [] });
  });

  it('a snapshot with a wrong digest gives no plan', async () => {
    const damaged = await snapshotOf(store.client);
    damaged[damaged.indexOf('/app/gone') + 1]! ^= 1;
    const found = await store.run('rollback --undo-rev 5 --dry-run', firstIs(damaged));
    expect(found).toMatchObject({ code: 1, out: '', err: expect.stringContaining('its digest differs') });
  });

  it('a terminal shows the progress of the download, and Ctrl-C cancels the call', async () => {
    const io = fakeIo({ tty: true });
    const signals: (AbortSignal | undefined)[] = [];
    const interrupt = (client: Client) => {
      const snapshot = client.maintenance.snapshot.bind(client.maintenance);
      client.maintenance.snapshot = async function* (bounds) {
        const stream = snapshot(bounds)[Symbol.asyncIterator]();
        signals.push(bounds?.signal);
        yield { ...(await stream.next()).value, remaining_bytes: 1_000_000n };
        io.interrupt('SIGINT');
        yield* { [Symbol.asyncIterator]: () => stream };
      };
    };
    const found = await store.run('rollback --undo-rev 5', { ...large, onClient: interrupt }, { io });
    expect(found).toMatchObject({ code: 130, out: '', err: expect.stringMatching(/snapshot \[.*% of 1\.\d MB/) });
    expect(signals.map((signal) => signal?.aborted)).toEqual([true]);
  });
});

describe('without a gentle way', () => {
  const noRoot = { ...large, snapshot: denied };

  it.each(['history /app/ --prefix', 'top --by=writes', 'rollback --undo-rev 5 --dry-run'])(
    '%s warns once if the user may not take a snapshot, and a script gets its answer',
    async (line) => {
      const { code, out, err } = await store.run(line, noRoot);
      expect([code, out]).toEqual([0, (await store.run(line)).out]);
      expect(err).toMatch(
        /^Warning: reading this history may slow the cluster down\n {2}etcd has to scan up to \d+ MB \(\d+ revisions\)\n.*\n {2}cause: .* role root\n {2}hint: run the command as a user with the role root\n {2}hint: or .*\n$/,
      );
    },
  );

  it.each([
    ['n\n', '', 1, []],
    ['y\n', '', 0, [1n]],
    ['', ' --yes', 0, [1n]],
  ])(
    'on a terminal, the answer %j%s decides whether the costly watch starts',
    async (stdin, yes, code, watchStarts) => {
      const found = await store.run(`history /app/ --prefix${yes}`, noRoot, { tty: true, stdin });
      expect(found).toMatchObject({ code, watchStarts });
      expect(found.err.includes('Read the history anyway? [y/N]')).toBe(yes === '');
    },
  );

  it('a TMPDIR that cannot be written is named, and du --history fails, only if the memory is full too', async () => {
    const env = { TMPDIR: '/dev/null/missing' };
    expect(await store.run('du --history', {}, { env })).toMatchObject({ code: 0, err: '' });
    useUpMemory();
    const found = await store.run('top --by=writes', large, { env });
    expect(found).toMatchObject({ code: 0, err: expect.stringMatching(/to \/dev\/null\/missing\n.*set TMPDIR/) });
    expect(await store.run('du --history', {}, { env })).toMatchObject({
      code: 1,
      err: expect.stringContaining('TMPDIR'),
    });
  });

  it('a server without snapshots is read with the watch', async () => {
    const found = await store.run('top --by=writes', { ...large, snapshot: () => rpcError('not supported', 12) });
    expect(found).toMatchObject({ code: 0, err: expect.stringContaining('the server refuses it: not supported') });
  });

  it('without a snapshot, a few hundred revisions are measured, and need no warning if they are small', async () => {
    expect(await store.run('top --by=writes', { snapshot: denied, dbSize: 50_000_000n })).toMatchObject({
      code: 0,
      err: '',
    });
  });

  it('without a snapshot, a database of 20 MB needs a warning only if many of its keys were deleted', async () => {
    const small = { snapshot: denied, dbSize: 20_000_000n };
    expect(await store.run('top --by=writes', small)).toMatchObject({ code: 0, err: '', watchStarts: [1n] });
    const deleted = await store.run('top --by=writes --rev=100', { ...small, gentleRevisions: 14n });
    expect(deleted.err).toContain('may slow the cluster down');
  });

  it('a user with one prefix gets the newest changes without a warning, and the whole history with a warning', async () => {
    const { client, run } = await ownStore();
    const { auth } = client;
    for (const name of ['root', 'app']) {
      await auth.userAdd({ name, password: name });
      await auth.roleAdd({ name });
      await auth.userGrantRole({ user: name, role: name });
    }
    await auth.roleGrantPermission({
      name: 'app',
      perm: { key: Buffer.from('/app/'), range_end: Buffer.from('/app0') },
    });
    await auth.authEnable({});
    const line = 'history /app/ --prefix --keys-only --user=app:app';
    const newest = await run(`${line} --limit 1`, { dbSize: 60_000_000n });
    expect(newest).toMatchObject({ code: 0, out: 'revision 300: PUT /app/0 (version 6)\n', err: '', snapshots: 0 });
    expect(await run(line, large)).toMatchObject({ code: 0, err: expect.stringContaining('with the role root') });
  });
});

it.each([
  ['a long pause', large, []],
  ['a short pause', {}, [301n]],
])('after %s, a mirror with a checkpoint watches the source only if that is gentle', async (_, size, oldStarts) => {
  const { client, put, run } = await ownStore();
  const destination = await ownStore();
  const folder = temporaryDirectory();
  const mirror = `make-mirror --prefix=/app/ --dest-prefix=/copy/ --checkpoint=${folder}/c.json ${destination.endpoints.split('=')[1]}`;
  expect(await run(`${mirror} --once`)).toMatchObject({ code: 0 });
  for (let count = 0; count < 40; count++) await put('/app/1', `${count}`);
  await client.kv.deleteRange({ key: Buffer.from('/app/2') });
  const running = run(mirror, size);
  const copy = async (key: string) => (await destination.client.kv.range({ key: Buffer.from(key) })).kvs[0]?.value;
  await expect.poll(async () => [String(await copy('/copy/1')), await copy('/copy/2')]).toEqual(['39', undefined]);
  await put('/app/3', 'followed');
  await expect.poll(async () => String(await copy('/copy/3'))).toBe('followed');
  // The mirror runs until it cannot save its checkpoint.
  rmSync(folder, { recursive: true });
  await put('/app/3', 'last');
  expect((await running).watchStarts.filter((start) => start < 342n)).toEqual(oldStarts);
});
