import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../../src/base/index.ts';
import { WorkScheduler } from '../../../../src/server/member/work-scheduler.ts';
import { settle } from './support.ts';

function scheduled(): { clock: VirtualClock; turns: WorkScheduler; runs: () => number } {
  const clock = new VirtualClock();
  let runs = 0;
  return { clock, turns: new WorkScheduler(clock, () => (runs += 1)), runs: () => runs };
}

describe('scheduled work', () => {
  it('runs once for all who ask, and not after the stop', async () => {
    const { turns, runs } = scheduled();
    turns.ask();
    turns.ask();
    await settle(1);
    expect(runs()).toBe(1);
    turns.stop();
    turns.ask();
    await settle(1);
    expect(runs()).toBe(1);
  });

  it('runs at once after an idle time', async () => {
    const { clock, turns, runs } = scheduled();
    for (const expected of [1, 2, 3]) {
      clock.advance(10);
      turns.ask();
      await settle(1);
      expect(runs()).toBe(expected);
    }
  });

  it('waits for timers and sockets when they have not run for a while', async () => {
    let nowMs = 0;
    let fire = (): void => undefined;
    const after = (_delayMs: number, callback: () => void) => ((fire = callback), () => undefined);
    let runs = 0;
    const turns = new WorkScheduler({ nowMs: () => nowMs, wallMs: () => nowMs, after }, () => (runs += 1));
    // Each run takes longer than a turn may, and the event loop gets no time between them.
    for (const expected of [1, 1, 1]) {
      nowMs += 10;
      turns.ask();
      await settle(1);
      expect(runs).toBe(expected);
    }
    fire();
    expect(runs).toBe(2);
    turns.ask();
    await settle(1);
    expect(runs).toBe(3);
  });

  it('can wait until the input of this turn is read', async () => {
    let runs = 0;
    const turns = new WorkScheduler(new VirtualClock(), () => (runs += 1), 'afterInput');
    turns.ask();
    await Promise.resolve();
    turns.ask();
    expect(runs).toBe(0);
    await settle(1);
    expect(runs).toBe(1);
  });
});
