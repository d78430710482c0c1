/**
 * Waits for a time, for a signal, or for a promise within limits. These functions use the global timers, because tests
 * and the library's build can replace those, and because node:timers/promises refuses long delays and a `CancelSignal`.
 */
import type { CancelSignal } from '../cancel-signal.ts';
import type { Clock } from '../time/clock.ts';
import type { Deadline } from '../time/deadline.ts';
import { Timer } from './timer.ts';

/** Unlike the timers of `systemClock`, these timers keep the process alive. */
const realTimers: Pick<Clock, 'after'> = {
  after(delayMs, callback) {
    const timer = new Timer(delayMs, callback);
    return () => timer.cancel();
  },
};

/** Waits for a duration of any length, and not at all for 0. Returns early, without an error, when `signal` is aborted. */
export function sleep(durationMs: number, signal?: CancelSignal, clock = realTimers): Promise<void> {
  if (durationMs <= 0 || signal?.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const wake = (): void => {
      cancel();
      signal?.removeEventListener('abort', wake);
      resolve();
    };
    const cancel = clock.after(durationMs, wake);
    signal?.addEventListener('abort', wake);
  });
}

/** Lets the event loop run once, so that input, timers and signals are handled during long work. */
// oxlint-disable-next-line habits/no-timer-promise -- the rule points here
export const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

export const whenAborted = (signal: CancelSignal): Promise<void> =>
  new Promise((resolve) => (signal.aborted ? resolve() : signal.addEventListener('abort', () => resolve())));

export interface Limits {
  readonly deadline?: Deadline | undefined;
  readonly signal?: CancelSignal | undefined;
}

const waitersByPromise = new WeakMap<Promise<unknown>, Set<() => void>>();

/**
 * Returns the functions that are called when a promise settles. Unlike a callback of `then`, such a function can be
 * removed. A shared promise may be pending for a whole outage, and would otherwise keep every call that has timed out.
 */
const waitersOf = (promise: Promise<unknown>): Set<() => void> =>
  waitersByPromise.getOrInsertComputed(promise, () => {
    const waiters = new Set<() => void>();
    const wake = (): void => {
      waitersByPromise.delete(promise);
      for (const waiter of waiters) waiter();
    };
    promise.then(wake, wake);
    return waiters;
  });

/**
 * Waits for a promise, but rejects with the result of `failure` if the deadline passes or the signal fires first. The
 * promise itself is not cancelled, because other callers may share it.
 */
export function withinLimits<T>(promise: Promise<T>, { deadline, signal }: Limits, failure: () => unknown): Promise<T> {
  if (deadline?.isFinite !== true && signal === undefined) return promise;
  return new Promise((resolve, reject) => {
    const waiters = waitersOf(promise);
    if (signal?.aborted || deadline?.hasPassed) return reject(failure());
    const stopWaiting = (): void => {
      waiters.delete(onSettled);
      timer?.cancel();
      signal?.removeEventListener('abort', giveUp);
    };
    const onSettled = (): void => {
      stopWaiting();
      promise.then(resolve, reject);
    };
    const giveUp = (): void => {
      stopWaiting();
      reject(failure());
    };
    const timer = deadline?.isFinite === true ? new Timer(deadline, giveUp) : undefined;
    signal?.addEventListener('abort', giveUp);
    waiters.add(onSettled);
  });
}
