import { type Clock, nextTurn, systemClock } from '../../base/index.ts';
import type { Page } from './page.ts';

/**
 * The longest time for which the work may block the event loop. It then pauses, so that signals and timers are handled.
 */
const TURN_MS = 20;

/**
 * The number of pages to process in one step. That takes a few tenths of a millisecond. Yielding costs about as much as
 * processing one page.
 */
const PAGES_IN_STEP = 128;

/** Counts pages to decide when a generator should yield. */
export class StepCounter {
  #pages = 0;

  /** Returns whether to yield after this page. Call this once for each page. */
  isStep(page: Page): boolean {
    this.#pages += page.overflow + 1;
    if (this.#pages < PAGES_IN_STEP) return false;
    this.#pages = 0;
    return true;
  }
}

export interface StepOptions {
  /** Stops the work; the promise rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** Called each time the work pauses to let the event loop run, which is about 50 times per second. */
  readonly onTurn?: (() => void) | undefined;
  /** Measures the turns. On a virtual clock, work takes no time, so it never pauses and a run can be repeated. */
  readonly clock?: Pick<Clock, 'nowMs'>;
}

/**
 * Runs a generator of small steps, and lets the event loop run every 20 ms so that a long operation can be aborted. The
 * steps use synchronous file access, which is five times as fast as asynchronous calls.
 */
export async function runSteps<T>(steps: Generator<unknown, T>, options: StepOptions = {}): Promise<T> {
  const { signal, onTurn, clock = systemClock } = options;
  try {
    signal?.throwIfAborted();
    for (let turnEnds = clock.nowMs() + TURN_MS; ;) {
      const step = steps.next();
      if (step.done) return step.value;
      if (clock.nowMs() < turnEnds) continue;
      onTurn?.();
      await nextTurn();
      signal?.throwIfAborted();
      turnEnds = clock.nowMs() + TURN_MS;
    }
  } catch (error) {
    // Throw the error into the generator, so that its cleanup code runs after an abort. If the error came from the
    // generator itself, this simply rethrows it.
    steps.throw(error);
    throw error;
  }
}
