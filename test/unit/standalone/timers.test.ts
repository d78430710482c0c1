import { afterEach, expect, it, vi } from 'vitest';
import { clearTimers, tick, timerFunctions } from '../../../src/standalone/small/timers.ts';

afterEach(() => {
  clearTimers();
  vi.unstubAllGlobals();
});

it('does not let the runtime sleep past a timer that is set after an awaited one', async () => {
  let nowMs = 0;
  vi.stubGlobal('host', { now: () => nowMs });
  const sleep = (ms: number) => new Promise((resolve) => void timerFunctions.setTimeout(resolve, ms));
  let endedMs: number | undefined;
  void sleep(10)
    .then(() => sleep(5))
    .then(() => (endedMs = nowMs));
  // As the runtime's loop: timers, promises, sleep.
  for (let waitMs = tick(); waitMs >= 0; waitMs = tick()) {
    await new Promise(setImmediate);
    nowMs += waitMs;
  }
  expect(endedMs).toBe(15);
});
