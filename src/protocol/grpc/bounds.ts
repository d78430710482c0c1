import { type Deadline, MAX_TIMER_MS } from '../../base/index.ts';
import type { CallOptions } from './types.ts';

export interface BoundsListener {
  deadlinePassed(): void;
  aborted(reason: unknown): void;
}

/** Watches the deadline and the abort signal of a call. Returns a function that stops watching. */
export function watchBounds({ deadline, signal }: CallOptions, listener: BoundsListener): () => void {
  const stopTimer = deadline?.isFinite === true ? watchDeadline(deadline, () => listener.deadlinePassed()) : undefined;
  const onAbort = (): void => listener.aborted(signal?.reason);
  signal?.addEventListener('abort', onAbort, { once: true });
  return () => {
    stopTimer?.();
    signal?.removeEventListener('abort', onAbort);
  };
}

/**
 * Restarts the timer if it fires before the deadline: timers can be slightly early by the monotonic clock, and they
 * cannot run for longer than 24 days.
 */
function watchDeadline(deadline: Deadline, onPassed: () => void): () => void {
  let timer: NodeJS.Timeout;
  const wait = (): void => {
    timer = setTimeout(check, Math.min(Math.ceil(deadline.remainingMs()), MAX_TIMER_MS));
  };
  const check = (): void => (deadline.hasPassed ? onPassed() : wait());
  wait();
  return () => clearTimeout(timer);
}
