import { describe, expect, it } from 'vitest';
import { bytes, denied, KeyStore, refusalOf, rpcError, text, unavailable } from '../../../support/fakes/key-store.ts';
import { scene, watchEnded } from './scene.ts';

const plain = { checkpoint: undefined };
const withCheckpoint = { checkpoint: '/cp' };
const many = Object.fromEntries(Array.from({ length: 100 }, (_, at) => [`p/${100 + at}`, 'old']));
const asCopied = (from: KeyStore): Record<string, string> =>
  Object.fromEntries(Object.entries(from.keys()).map(([key, value]) => [key.replace('p/', 'q/'), value]));

/** Changes keys on both sides of the first page, and compacts the history. */
function changeAndCompact(from: KeyStore, round = 0): void {
  from.put({ 'p/100': `new ${round}`, [`p/0${round}`]: 'added', 'p/199': `new ${round}` });
  from.del(`p/10${round + 1}`);
  from.del(`p/15${round}`);
  from.compact();
}

/** Compacts the source before each of the first `times` pages that are read at a given revision. */
function compactDuringReads(from: KeyStore, times: number): void {
  let round = 0;
  from.before = (_, { revision = 0n, limit = 0n }) => {
    const isLaterPage = revision > 0n && limit > 0n;
    if (isLaterPage && round < times) changeAndCompact(from, round++);
  };
}

describe('a compaction of the source', () => {
  it.each([
    [plain, 1],
    [plain, 14],
    [withCheckpoint, 1],
    [withCheckpoint, 4],
  ])('a mirror with --once and %j finishes a first copy that is compacted %i times', async (options, times) => {
    const { from, to, run } = scene(new KeyStore(many));
    compactDuringReads(from, times);
    await run(options);
    expect(to.keys()).toEqual(asCopied(from));
    expect(to.keys()).toMatchObject({ 'q/100': `new ${times - 1}` });
  });

  it("a mirror finishes a compacted first copy without reading the destination, and keeps the destination's own keys", async () => {
    const { from, to, follow } = scene(new KeyStore(many), new KeyStore({ 'q/own': 'theirs' }));
    to.before = (method) => (method === 'range' ? denied() : undefined);
    compactDuringReads(from, 1);
    from.onIdle = [() => from.put({ 'p/later': 'x' })];
    expect(await follow(plain)).toEqual(watchEnded);
    expect(to.keys()).toEqual({ ...asCopied(from), 'q/own': 'theirs' });
    const written = to.client.requests('kv.put').map((request) => text(Object(request).key));
    expect(written.filter((key, at) => written.indexOf(key) !== at)).toEqual(['q/100']);
    expect(from.client.requests('kv.range')).toContainEqual(expect.objectContaining({ keys_only: true }));
  });

  it('a mirror with --once gives a lease to a key that it finds only after a compaction', async () => {
    const { from, to, run } = scene(new KeyStore(many));
    const actions = [() => (from.put({ 'p/100': 'leased' }, from.grant(9n)), from.compact())];
    from.before = (_, { revision = 0n }) => (revision > 0n ? actions.pop()?.() : undefined);
    await run(plain);
    expect(to.keys()['q/100']).toMatch(/^leased@\d/);
  });

  it('a mirror catches up if the changes during its first copy are compacted before it watches them', async () => {
    const { from, to, follow } = scene(new KeyStore(many));
    to.before = (method, { key = bytes('') }) =>
      method === 'put' && text(key) === 'q/199' && from.keys()['p/101'] ? changeAndCompact(from) : undefined;
    expect(await follow(plain)).toEqual(watchEnded);
    expect(to.keys()).toEqual(asCopied(from));
    expect(to.keys()).not.toHaveProperty('q/101');
  });

  it.each([plain, withCheckpoint])(
    'a mirror with %j says that the copy is incomplete if every read is compacted',
    async (options) => {
      const { from, run } = scene(new KeyStore(many));
      compactDuringReads(from, Infinity);
      const refusal = await refusalOf(run(options));
      expect(refusal[1]).toBe('the copy is incomplete: the source is compacted faster than it can be read');
      from.before = () => undefined;
      await expect(run(options)).resolves.toBeUndefined();
    },
  );

  it('a mirror that has lost changes to a compaction fails, and both of its hints copy all keys', async () => {
    const { from, to, follow } = scene(new KeyStore(many));
    from.onIdle = [
      () => from.put({ 'p/seen': '1' }),
      () => (changeAndCompact(from), { canceled: true, compactRevision: from.revision, cancelReason: 'compacted' }),
    ];
    expect((await follow(plain)).join('\n')).toMatch(/without --rev;.*\n.*--checkpoint=FILE --resync$/);
    await follow(plain);
    expect(to.keys()).toEqual({ ...asCopied(from), 'q/101': 'old', 'q/150': 'old' });
    await follow({ resync: true });
    expect(to.keys()).toEqual(asCopied(from));
  });
});

describe('a restore that looks like a compaction', () => {
  const { 'p/199': _lost, ...older } = many;
  const message = (evidence: string): string[] => [
    'history-changed',
    `the cluster was restored or replaced: ${evidence}`,
    'the error comes from the source',
    'hint: export the keys of the destination before you start the mirror again',
  ];

  /** Like `snapshot restore --bump-revision --mark-compacted`. */
  function restore(from: KeyStore, keys: Record<string, string>): void {
    from.replace(keys);
    for (let bump = 0; bump < 200; bump++) from.compact();
    from.raftIndex = 1n;
  }

  /** Runs an action once, when the destination receives the last key of the first copy. */
  function atLastKey(to: KeyStore, action: () => void): void {
    const actions = [action];
    to.before = (method, { key = bytes('') }) =>
      method === 'put' && text(key) === 'q/199' ? actions.pop()?.() : undefined;
  }

  function failStatus(from: KeyStore, failure: () => Error, times = Infinity): void {
    let failed = 0;
    from.before = (method) => (method === 'status' && failed++ < times ? failure() : undefined);
  }

  it('stops the first copy before it writes a key of the restored source', async () => {
    const { from, to, run } = scene(new KeyStore(many));
    const actions = [() => restore(from, { 'p/198': 'restored' })];
    from.before = (_, { revision = 0n }) => (revision > 0n ? actions.pop()?.() : undefined);
    expect(await refusalOf(run(plain))).toEqual(message('it has begun a new raft log'));
    expect(to.keys()).toHaveProperty('q/100');
    expect(to.keys()).not.toHaveProperty('q/198');
  });

  it('does not make a mirror delete the keys that the source has lost', async () => {
    const { from, to, follow } = scene(new KeyStore(many));
    const before = asCopied(from);
    atLastKey(to, () => restore(from, older));
    expect(await follow(plain)).toEqual(message('it has begun a new raft log'));
    expect(to.keys()).toEqual(before);
  });

  it('is noticed by its cluster ID if the raft log does not show it', async () => {
    const { from, to, follow } = scene(new KeyStore(many));
    atLastKey(to, () => {
      changeAndCompact(from);
      from.clusterId++;
    });
    expect(await follow(plain)).toEqual(message('it has another cluster ID'));
    expect(to.keys()).toHaveProperty('q/101');
  });

  it('is noticed by an older version of a key if the user may not read the status', async () => {
    const { from, to, follow } = scene(new KeyStore(many));
    failStatus(from, denied);
    from.put({ 'p/100': 'new' });
    atLastKey(to, () => restore(from, many));
    expect(await follow(plain)).toEqual(message('"p/100" went back from revision 102 to 2'));
    expect(to.keys()).toHaveProperty('q/100', 'new');
  });

  it('is noticed by a key that was listed at a revision, and is then missing from that revision', async () => {
    const { from, to, follow } = scene(new KeyStore(many));
    atLastKey(to, () => (from.put({ 'p/199': 'new' }), from.compact()));
    from.before = (method, { revision = 0n, range_end }) => {
      if (method === 'status') return denied();
      const isSingleKey = revision > 0n && range_end === undefined;
      return isSingleKey ? from.replace({ ...older, a: '', b: '', c: '', d: '', e: '' }) : undefined;
    };
    expect(await follow(plain)).toEqual(message('"p/199" is no longer in revision 104'));
    expect(to.keys()).toHaveProperty('q/199', 'old');
  });

  /** Ways in which the mirror does not learn the Raft index of the member that answers its reads. */
  describe.each<[string, (from: KeyStore) => void]>([
    ['the user may not read the status', (from) => failStatus(from, denied)],
    ['the source has no status call', (from) => failStatus(from, () => rpcError('unknown service', 12))],
    ['the first status request fails', (from) => failStatus(from, unavailable, 1)],
    ['a proxy asks another member for the status', (from) => (from.statusMemberId = 2n)],
  ])('cannot be ruled out if %s', (_, hideStatus) => {
    it('and the mirror stops before it deletes a key', async () => {
      const { from, to, follow } = scene(new KeyStore(many));
      const before = asCopied(from);
      hideStatus(from);
      atLastKey(to, () => restore(from, older));
      expect(await follow(plain)).toEqual([
        'compacted',
        'the copy is incomplete: the source was compacted or restored during the copy',
        'the source no longer has all keys that were copied, such as "p/199"; the destination still has them',
        "only a member's status tells a compaction from a restore, and the mirror could not read that status",
        'hint: if the source was restored, first export the keys of the destination',
        expect.stringMatching(/^hint: to copy all keys, run the mirror without --rev/),
        expect.stringMatching(/--checkpoint=FILE --resync$/),
      ]);
      expect(to.keys()).toEqual(before);
    });

    it('and the mirror finishes a copy that needs no deletion', async () => {
      const { from, to, follow } = scene(new KeyStore(many));
      hideStatus(from);
      atLastKey(to, () => (from.put({ 'p/100': 'new', 'p/added': 'x' }), from.compact()));
      expect(await follow(plain)).toEqual(watchEnded);
      expect(to.keys()).toEqual(asCopied(from));
      expect(to.keys()).toHaveProperty('q/100', 'new');
    });
  });
});

it('a plain mirror tracks its progress, and receives changes before its destination has taken the earlier changes', async () => {
  const { from, to, follow } = scene();
  let copiedWhenReceived: unknown;
  from.onIdle = [
    ...Array.from({ length: 50 }, (_, at) => () => from.put({ 'p/new': `${at}` })),
    () => void (copiedWhenReceived = to.keys()['q/new']),
  ];
  await follow({ checkpoint: undefined });
  expect(copiedWhenReceived).not.toBe('49');
  expect(to.keys()).toMatchObject({ 'q/new': '49' });
  const watch = from.client.calls.find(({ method }) => method === 'watch.watch');
  expect(watch?.args[1]).toMatchObject({ tracksProgress: true });
});
