import type { Clock, Repetition } from '../../../base/index.ts';

/**
 * Runs `task` repeatedly, each time `everyMs` after the previous run has ended. Returns a function that stops it.
 * @param nextMs see `Repetition`; for a task that depends on the time
 */
export function repeat(
  clock: Clock,
  everyMs: number,
  task: () => void | Promise<void>,
  nextMs?: Repetition['nextMs'],
): () => void {
  const repetition: Repetition = { everyMs, ...(nextMs && { nextMs }) };
  let isStopped = false;
  let cancel: (() => void) | undefined;
  const run = async (): Promise<void> => {
    try {
      await task();
    } catch {
      // The task has logged the error, and the next run tries again.
    }
    if (!isStopped) cancel = clock.after(everyMs, () => void run(), repetition);
  };
  cancel = clock.after(everyMs, () => void run(), repetition);
  return () => {
    isStopped = true;
    cancel?.();
  };
}
