import { describe, expect, it } from 'vitest';
import { readText, writePrivateText } from '../../../../src/base/files/text-files.ts';
import { denied, KeyStore, refusalOf } from '../../../support/fakes/key-store.ts';
import { afterFirstRun, copied, type Scene, scene, watchEnded } from './scene.ts';

const foreignWrite = (key: string) => [
  'history-changed',
  `another client has written "${key}" at the destination: the mirror has stopped`,
];

describe('a mirror with a checkpoint', () => {
  it.each([
    ['replaced', 'q/b'],
    ['created', 'q/new'],
  ])('a mirror changes nothing after another client has %s a key, until --resync', async (_, key) => {
    const { from, to, run } = await afterFirstRun();
    to.put({ [key]: 'foreign' });
    from.put({ 'p/a': 'new', 'p/b': 'new' });
    const refusal = await refusalOf(run());
    expect(refusal.slice(0, 2)).toEqual(foreignWrite(key));
    expect(refusal.at(-1)).toContain('--resync');
    expect(to.keys()).toEqual({ ...copied, [key]: 'foreign' });
    await run({ resync: true });
    expect(to.keys()).toEqual({ ...copied, 'q/a': 'new', 'q/b': 'new' });
  });

  it('a mirror that follows changes stops at a foreign write when it connects', async () => {
    const { to, follow } = await afterFirstRun();
    to.put({ 'q/a': 'foreign' });
    expect((await follow()).slice(0, 2)).toEqual(foreignWrite('q/a'));
  });

  it.each<[string, string, (from: KeyStore) => void]>([
    ['replaces', 'q/a', (from) => from.put({ 'p/a': 'new' })],
    ['deletes', 'q/a', (from) => from.del('p/a')],
    ['creates', 'q/new', (from) => from.put({ 'p/new': 'new' })],
  ])(
    'a running mirror stops before it %s a foreign key, although it has written others since',
    async (_, key, change) => {
      const { from, to, follow } = await afterFirstRun();
      from.onIdle = [() => (to.put({ [key]: 'foreign' }), from.put({ 'p/b': 'new' })), () => change(from)];
      expect((await follow()).slice(0, 2)).toEqual(foreignWrite(key));
      expect(to.keys()).toEqual({ ...copied, 'q/b': 'new', [key]: 'foreign' });
    },
  );

  it('a restart stops at the same foreign key, even after a compaction of the source', async () => {
    const { from, to, follow, run } = await afterFirstRun();
    from.onIdle = [() => (to.put({ 'q/a': 'foreign' }), from.put({ 'p/b': 'new' })), () => from.put({ 'p/a': 'new' })];
    await follow();
    from.compact();
    expect((await refusalOf(run())).slice(0, 2)).toEqual(foreignWrite('q/a'));
    expect(to.keys()).toMatchObject({ 'q/a': 'foreign' });
  });

  it.each([
    ['replaced', 'q/a'],
    ['created', 'q/new'],
  ])('after a compaction, a mirror keeps a key that another client has %s before the checkpoint', async (_, key) => {
    const { from, to, follow, run } = await afterFirstRun();
    from.onIdle = [() => (to.put({ [key]: 'foreign' }), from.put({ 'p/b': 'new' }))];
    expect((await follow()).slice(0, 2)).toEqual(watchEnded);
    from.put({ 'p/a': 'new' });
    from.compact();
    expect((await refusalOf(run())).slice(0, 2)).toEqual(foreignWrite(key));
    expect(to.keys()).toMatchObject({ [key]: 'foreign' });
    await run({ resync: true });
    expect(to.keys()).toEqual({ ...copied, 'q/a': 'new', 'q/b': 'new' });
  });

  it('after a compaction, a mirror replaces what it has written itself before the checkpoint', async () => {
    const { from, to, follow, run } = await afterFirstRun();
    from.onIdle = [() => (to.put({ other: 'foreign' }), from.put({ 'p/a': 'old' })), () => from.put({ 'p/b': 'old' })];
    await follow();
    from.put({ 'p/a': 'new', 'p/b': 'new' });
    from.compact();
    await run();
    expect(to.keys()).toEqual({ ...copied, 'q/a': 'new', 'q/b': 'new', other: 'foreign' });
  });

  it('a running mirror goes on beside foreign keys that it does not touch', async () => {
    const { from, to, follow } = await afterFirstRun();
    from.onIdle = ['x', 'y'].map((value) => () => (to.put({ 'q/c': value }), from.put({ 'p/a': value })));
    expect((await follow()).slice(0, 2)).toEqual(watchEnded);
    expect(to.keys()).toEqual({ ...copied, 'q/a': 'y', 'q/c': 'y' });
  });

  it("a mirror goes on after writes outside the destination's prefix", async () => {
    const { from, to, run } = await afterFirstRun();
    to.put({ other: 'foreign' });
    from.put({ 'p/a': 'new' });
    await run();
    expect(to.keys()).toEqual({ ...copied, 'q/a': 'new', other: 'foreign' });
  });

  /** Ends a run after it has written `q/a`, and before it can record that in its checkpoint. */
  async function endMidway({ from, to, run }: Scene): Promise<void> {
    from.put({ 'p/a': 'brief', 'p/b': 'brief' });
    let writes = 0;
    to.before = (_, request) => (Object(request).success?.[0]?.request_put && ++writes > 1 ? denied() : undefined);
    await expect(run()).rejects.toThrow('denied');
    to.before = () => undefined;
    expect(to.keys()).toEqual({ ...copied, 'q/a': 'brief' });
  }

  it('a mirror deletes a key that it wrote itself just before it was killed', async () => {
    const made = await afterFirstRun();
    await endMidway(made);
    made.from.del('p/a');
    await made.run();
    expect(made.to.keys()).toEqual({ 'q/b': 'brief', 'q/c': '3' });
  });

  it('a mirror reads a file of pending writes of any size, and drops the lines that no key has', async () => {
    const made = await afterFirstRun();
    await endMidway(made);
    const others = Array.from({ length: 70_000 }, (_, index) => `\n${String(index).padStart(16, '0')}`).join('');
    writePrivateText(made.files, '/cp.pending', `\n0123${readText(made.files, '/cp.pending')}${others}`);
    made.from.del('p/a');
    made.to.before = (_, request) => ('compare' in request ? denied() : undefined);
    await expect(made.run()).rejects.toThrow('denied');
    expect(made.files.stat('/cp.pending')!.size).toBeLessThan(20_000);
    made.to.before = () => undefined;
    await made.run();
    expect(made.to.keys()).toEqual({ 'q/b': 'brief', 'q/c': '3' });
  });

  it('a mirror that was killed still notices a foreign write', async () => {
    const made = await afterFirstRun();
    await endMidway(made);
    made.to.put({ 'q/a': 'foreign' });
    expect((await refusalOf(made.run())).slice(0, 2)).toEqual(foreignWrite('q/a'));
  });

  it('a mirror continues the killed run of a release that has no file of pending writes', async () => {
    const made = await afterFirstRun();
    await endMidway(made);
    made.files.remove('/cp.pending');
    made.from.put({ 'p/a': 'last' });
    await made.run();
    expect(made.to.keys()).toEqual({ ...copied, 'q/a': 'last', 'q/b': 'brief' });
  });
});

it('a single copy without a checkpoint leaves locks out, and gives the keys of one lease a common lease', async () => {
  const from = new KeyStore({ 'p/a': '1' });
  const lease = from.grant(60n);
  from.put({ [`p/lock/${lease.toString(16)}`]: '', 'p/m': 'up', 'p/n': 'up' }, lease);
  const { to, run, warnings } = scene(from);
  await run({ checkpoint: undefined });
  expect(to.keys()).toEqual({ 'q/a': '1', 'q/m': expect.stringMatching(/^up@\d/), 'q/n': to.keys()['q/m'] });
  expect(to.ttls.size).toBe(1);
  expect(warnings).toEqual([expect.stringContaining('keys of locks or elections are left out: 1')]);
});

it('a single copy with a checkpoint leaves locks out, also those that a running mirror has copied', async () => {
  const from = new KeyStore({ 'p/a': '1' });
  const lease = from.grant(60n);
  from.put({ [`p/lock/${lease.toString(16)}`]: '' }, lease);
  const { to, run, follow, warnings } = scene(from);
  await run();
  expect(warnings).toEqual([expect.stringContaining('keys of locks or elections are left out: 1')]);
  await follow();
  expect(Object.keys(to.keys())).toHaveLength(2);
  await run();
  await run();
  expect(to.keys()).toEqual({ 'q/a': '1' });
});
