import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { bytes, denied, KeyStore, refusalOf, rpcError } from '../../../support/fakes/key-store.ts';
import { afterFirstRun, copied, original, type Scene, scene, watchEnded } from './scene.ts';

const stopped = (evidence: string, cause = 'it was restored, wiped or replaced'): string[] => [
  'history-changed',
  `${evidence}: the mirror has stopped`,
  `${cause}; the destination may have the only copy of some keys`,
  'hint: to keep the data of both sides, mirror to another --dest-prefix with a new --checkpoint',
  'hint: to make the destination equal to the source, export its keys, then add --resync for one run',
];
const disagree = (key: string): string[] =>
  stopped(
    `source and destination disagree about "${key}" at the checkpoint`,
    'one of them was restored, wiped or replaced, or another client wrote to the destination',
  );
const unknown = stopped(
  'the source has none of the keys that were mirrored',
  'they were deleted, or a cluster was wiped or replaced, and the history that could show the cause is compacted',
);
const others = { x: '', y: '', z: '' };

function replaceCompacted(store: KeyStore, keys: Record<string, string>, raftIndex?: bigint): void {
  store.replace(keys, raftIndex);
  store.compact();
}

const renamed = ({ from }: Scene) =>
  Object.fromEntries(
    Object.entries(from.keys()).flatMap(([key, value]) => (key.startsWith('p/') ? [[`q${key.slice(1)}`, value]] : [])),
  );

/** A mirror whose last run wrote version 1 of the checkpoint. */
async function afterOldRun(): Promise<Scene> {
  const made = scene(new KeyStore(original), new KeyStore(copied));
  made.files.put('/cp', readFileSync('test/unit/operations/mirror/testdata/checkpoint-v1.json'));
  made.from.clusterId = BigInt(`0x${String(made.checkpoint()['source'])}`);
  made.to.clusterId = BigInt(`0x${String(made.checkpoint()['destination'])}`);
  return made;
}

type Change = (made: Scene) => void;

describe.each([
  [2, afterFirstRun],
  [1, afterOldRun],
])('with a checkpoint of version %i', (_, start) => {
  it.each<[string, Change, string[]]>([
    ['a wiped source', ({ from }) => from.replace(), stopped('the source went back from revision 4 to 1')],
    [
      'a restored source at the old revision again',
      ({ from }) => from.replace({ 'p/a': '1', 'p/b': '2', x: '' }),
      disagree('q/c'),
    ],
    [
      'an old value in a compacted source',
      ({ from }) => replaceCompacted(from, { ...original, 'p/c': 'old' }),
      disagree('q/c'),
    ],
    [
      'a deleted key that is back',
      ({ from }) => replaceCompacted(from, { 'p/a': '1', x: '', 'p/d': '' }),
      disagree('q/d'),
    ],
    [
      'a restore with a bumped revision',
      ({ from }) => replaceCompacted(from, { 'p/a': '1', ...others, v: '', w: '' }, 1n),
      stopped('the source has begun a new raft log'),
    ],
    [
      'a wiped, refilled and compacted source',
      ({ from }) => replaceCompacted(from, { ...others, 'p/a': 'new' }),
      unknown,
    ],
    [
      'another destination with the same ID',
      ({ to }) => to.replace({ 'q/a': 'theirs', 'q/b': '2', 'q/c': '3' }),
      disagree('q/a'),
    ],
  ])('a mirror stops after %s, and continues only with --resync', async (_name, change, refusal) => {
    const made = await start();
    change(made);
    const before = [made.to.revision, made.checkpoint()];
    expect(await refusalOf(made.run())).toEqual(refusal);
    expect([made.to.revision, made.checkpoint()]).toEqual(before);
    // --resync refuses a source without keys.
    made.from.put({ 'p/z': 'new' });
    await made.run({ resync: true });
    expect(made.to.keys()).toEqual(renamed(made));
  });

  it.each<[string, Change]>([
    ['changes', () => undefined],
    ['a compaction', ({ from }) => from.compact()],
    ['compactions on both sides', ({ from, to }) => [from, to].forEach((store) => store.compact())],
    ['a run that was killed', ({ to }) => to.put({ 'q/a': 'new', 'q/d': '4' })],
  ])('a mirror continues after %s', async (_name, change) => {
    const made = await start();
    made.from.put({ 'p/a': 'new', 'p/d': '4' });
    made.from.del('p/b');
    change(made);
    expect(await made.follow()).toEqual(watchEnded);
    expect(made.to.keys()).toEqual({ 'q/a': 'new', 'q/c': '3', 'q/d': '4' });
    expect(made.checkpoint()).toMatchObject({
      version: 2,
      revision: Number(made.from.revision),
      dest_revision: Number(made.to.revision),
    });
  });

  it('a mirror deletes all keys at the destination if they were really deleted at the source', async () => {
    const { from, to, run } = await start();
    for (const key of Object.keys(original)) from.del(key);
    to.del('q/a');
    await run();
    expect(to.keys()).toEqual({});
  });
});

describe('a mirror with a checkpoint', () => {
  it.each<[Change, string[]]>([
    [({ to }) => to.replace({ 'q/z': '' }), stopped('the destination went back from revision 4 to 2')],
    [({ to }) => to.replace({ ...copied, 'q/z': '' }, 8n), stopped('the destination has begun a new raft log')],
    [({ to }) => replaceCompacted(to, { ...others, 'q/z': '' }), unknown],
    [
      ({ from }) => replaceCompacted(from, { 'p/a': '1', ...others }, 7n),
      stopped('the source has begun a new raft log'),
    ],
  ])('a mirror stops following a cluster that was restored or recreated (%#)', async (change, refusal) => {
    const made = await afterFirstRun();
    change(made);
    expect(await made.follow()).toEqual(refusal);
  });

  it('a mirror continues although the source may have been restored, as long as continuing only adds keys', async () => {
    const { from, to, run } = await afterFirstRun();
    replaceCompacted(from, { ...others, ...original, 'p/d': '4' });
    await run();
    expect(to.keys()).toEqual({ ...copied, 'q/d': '4' });
  });

  it.each<Change>([
    ({ from }) => (from.before = (method) => (method === 'status' ? denied() : undefined)),
    ({ from }) => (from.raftIndex = 0n),
  ])('a mirror with a checkpoint works without access to the Raft index (%#)', async (change) => {
    const made = await afterFirstRun();
    made.from.del('p/a');
    made.from.compact();
    change(made);
    await made.run();
    expect(made.to.keys()).toEqual({ 'q/b': '2', 'q/c': '3' });
  });

  it('a mirror notices a restore while it follows the source, even after --resync', async () => {
    const { from, to, follow } = scene();
    from.onIdle = [() => from.put({ 'p/d': '4' }), () => from.replace(original), () => ({ created: true })];
    expect(await follow({ resync: true })).toEqual(stopped('the source went back from revision 5 to 4'));
    expect(to.keys()).toEqual({ ...copied, 'q/d': '4' });
  });

  it('an idle mirror refills a destination that was wiped', async () => {
    const { from, to, follow, tick, warnings } = scene();
    from.onIdle = [tick, () => to.replace(), tick];
    expect(await follow()).toEqual(watchEnded);
    expect(to.keys()).toEqual(copied);
    expect(from.client.requests('watch.watch')).toMatchObject([{ startRevision: 5n }, { startRevision: 5n }]);
    expect(warnings).toEqual([
      'the destination went back from revision 4 to 1; the destination is empty, so all keys are copied again',
    ]);
  });

  it('an idle mirror stops if the destination was recreated with a new Raft log', async () => {
    const { from, to, follow, tick } = scene();
    from.onIdle = [() => to.replace({ 'q/a': '1', ...others }, 1n), tick];
    expect(await follow()).toEqual(stopped('the destination has begun a new raft log'));
  });

  it("a mirror stops if the destination's revision goes back between two writes", async () => {
    const { from, to, follow } = scene();
    from.onIdle = [() => to.replace(), () => from.del('p/a')];
    expect(await follow()).toEqual([
      'history-changed',
      'the destination went back from revision 4 to 1',
      'it was restored, wiped or replaced',
      'hint: check which side has the data you need, then start the mirror again',
    ]);
  });

  it.each([
    ['range', {}],
    ['txn', copied],
  ])('a mirror notices a restore during a %s request of the initial copy', async (during, keys) => {
    const { from, to, run } = scene();
    to.before = (method, request) => {
      // The probe for a namespace comes before the copy.
      if (Object(request).key?.length === 0) return rpcError('etcdserver: key is not provided', 3);
      if (method === during && (during === 'range' || 'compare' in request)) from.raftIndex = 1n;
      return undefined;
    };
    from.before = (_, request) =>
      Object(request).key?.length === 0 ? rpcError('etcdserver: key is not provided', 3) : undefined;
    expect(await refusalOf(run())).toEqual(stopped('the source has begun a new raft log'));
    expect(to.keys()).toEqual(keys);
  });

  it('a mirror completes an interrupted first copy, unless the source was restored or recreated meanwhile', async () => {
    const { from, to, run } = scene();
    to.before = (method) => (method === 'txn' && to.revision === 3n ? new Error('killed') : undefined);
    await expect(run()).rejects.toThrow('killed');
    to.before = () => undefined;
    from.replace({ 'p/a': '1' });
    expect(await refusalOf(run())).toEqual(stopped('the source went back from revision 4 to 2'));
    from.replace({ ...others, 'p/z': '' });
    expect(await refusalOf(run())).toEqual(unknown);
    from.replace(original);
    from.del('p/a');
    await run();
    expect(to.keys()).toEqual({ 'q/b': '2', 'q/c': '3' });
  });

  it.each(['source', 'destination'])(
    'a mirror names a restore as a possible cause if the %s has a new cluster ID',
    async (side) => {
      const { files, checkpoint, run } = await afterFirstRun();
      files.put('/cp', bytes(JSON.stringify({ ...checkpoint(), [side]: 'def' })));
      expect(await refusalOf(run())).toEqual([
        'invalid-checkpoint',
        `the ${side} has a different cluster ID than in the checkpoint /cp`,
        'that cluster was restored or replaced; the destination may have the only copy of some keys',
        'hint: to keep the data of both sides, mirror to another --dest-prefix with a new --checkpoint',
        'hint: to make the destination equal to the source, export its keys, then add --resync for one run',
      ]);
    },
  );

  it.each([
    [{ source: undefined }, 'belongs to another mirror: its source differs'],
    [{ dest_prefix: '00' }, 'belongs to another mirror: its dest prefix differs'],
    [{ version: 3 }, 'has version 3, and this etcdctl reads up to 2'],
    [{ revision: -1 }, 'has no revision'],
    [{ dest_seen: '4' }, 'has no dest_seen'],
  ])('a mirror refuses a checkpoint file with %j', async (fields, problem) => {
    const { files, checkpoint, run } = await afterFirstRun();
    files.put('/cp', bytes(JSON.stringify({ ...checkpoint(), ...fields })));
    expect(await refusalOf(run())).toEqual([
      'invalid-checkpoint',
      `the checkpoint /cp ${problem}`,
      'hint: name another file; if the destination has keys, also add --resync, which deletes the keys that the source lacks',
    ]);
  });

  it("with --resync, a mirror accepts a new cluster ID but not another mirror's checkpoint", async () => {
    const { from, files, checkpoint, run } = await afterFirstRun();
    from.clusterId = 0xdefn;
    await run({ resync: true });
    expect(checkpoint()).toMatchObject({ source: 'def' });
    await expect(run({ resync: true, prefix: bytes('x') })).rejects.toThrow('its prefix differs');
    files.put('/cp', bytes('notes'));
    await expect(run({ resync: true })).rejects.toThrow('cannot be read: invalid JSON');
  });
});
