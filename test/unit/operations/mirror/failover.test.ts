import { describe, expect, it } from 'vitest';
import { denied, KeyStore, refusalOf } from '../../../support/fakes/key-store.ts';
import { afterFirstRun, copied, type Scene, scene } from './scene.ts';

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
