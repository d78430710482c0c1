import { vi } from 'vitest';

/** Advances the fake timers until `work` has ended. */
export async function finish<Result>(work: Promise<Result>): Promise<Result> {
  const hasEnded = work.then(
    () => true,
    () => true,
  );
  for (let timers = 0; timers < 3000; timers++) {
    if (await Promise.race([hasEnded, new Promise((resolve) => setImmediate(resolve))])) return work;
    // If no timer is pending, the work is waiting for a module to load.
    if (vi.getTimerCount() === 0) timers -= 1;
    vi.advanceTimersToNextTimer();
  }
  throw new Error('the operation does not end');
}
