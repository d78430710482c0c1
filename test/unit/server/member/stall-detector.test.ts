// @also mutation
import { expect, it } from 'vitest';
import { StallDetector } from '../../../../src/server/member/consensus/stall-detector.ts';
import type { Status } from '../../../../src/server/raft/index.ts';

interface Moment {
  /** The last entry that each member has stored, beginning with the leader, whose ID is 1. */
  readonly stored: readonly number[];
  readonly appended?: number;
  readonly learner?: bigint;
  readonly silent?: bigint;
}

function statusOf({ stored, learner, silent }: Moment): Status {
  const ids = stored.map((_, at) => BigInt(at + 1));
  const progress = new Map(ids.map((id, at) => [id, { match: BigInt(stored[at]!), recentActive: id !== silent }]));
  const voters = { incoming: new Set(ids.filter((id) => id !== learner)) };
  return { id: 1n, progress, config: { voters } } as unknown as Status;
}

/** With an election timeout of 10 ticks, returns when the leader gives way within 200 ticks, and to whom. */
function outcomeOf(at: (tick: number) => Moment): string {
  const detector = new StallDetector(10);
  for (let tick = 0; tick < 200; tick++) {
    const moment = at(tick);
    const successor = detector.tick(statusOf(moment), BigInt(moment.appended ?? 9));
    if (successor !== undefined) return `to ${successor} at tick ${tick}`;
  }
  return 'never';
}

it.each<[string, Moment, string]>([
  ['both followers have the entry', { stored: [8, 9, 9] }, 'to 2 at tick 30'],
  ['the first follower has fallen silent', { stored: [8, 9, 9], silent: 2n }, 'to 3 at tick 30'],
  ['three of four followers have the entry', { stored: [8, 8, 9, 9, 9] }, 'to 3 at tick 30'],
  ['two of four followers have the entry', { stored: [8, 9, 9, 8, 8] }, 'never'],
  ['two of three followers have the entry', { stored: [8, 9, 8, 9] }, 'never'],
  ['one of two followers has the entry', { stored: [8, 8, 9] }, 'never'],
  ['a follower and a learner have the entry', { stored: [8, 9, 8, 9], learner: 4n }, 'never'],
  ['the leader has the entry too', { stored: [9, 9, 9] }, 'never'],
])('a stalled leader gives way only to a majority without it: %s', (_, moment, expected) => {
  expect(outcomeOf(() => moment)).toBe(expected);
});

it('a leader gets more time for an entry if the majority has needed long for it too', () => {
  expect(outcomeOf((tick) => ({ stored: tick < 40 ? [8, 8, 8] : [8, 9, 9] }))).toBe('to 2 at tick 150');
});

it.each([
  [29, 'never'],
  [31, 'to 2 at tick 30'],
])('a busy leader that stores each entry %i ticks after its followers gives way: %s', (lag, expected) => {
  const at = (tick: number): Moment => ({
    appended: tick + 1,
    stored: [Math.max(0, tick + 1 - lag), tick + 1, tick + 1],
  });
  expect(outcomeOf(at)).toBe(expected);
});

it('a stall during an earlier leadership does not count against the member', () => {
  const detector = new StallDetector(10);
  const tick = (): bigint | undefined => detector.tick(statusOf({ stored: [8, 9, 9] }), 9n);
  for (let count = 0; count < 30; count++) tick();
  detector.reset();
  expect(tick()).toBeUndefined();
});
