import { Timer } from '../waiting/timer.ts';

/** Work that a timer does again and again, at a fixed interval. */
export interface Repetition {
  readonly everyMs: number;
  /**
   * Returns the next time at which the periodic work will change any state, assuming that nothing else happens first.
   * If this function is omitted, the work is assumed to change state only in reaction to other events.
   */
  readonly nextMs?: () => number | undefined;
  /**
   * Called when a virtual clock has skipped some runs of the periodic work because they would change nothing. Receives
   * the skipped duration.
   */
  readonly skipped?: (durationMs: number) => void;
  /**
   * True if it does not matter when the periodic work runs. A virtual clock may then postpone the work until the clock
   * has finished advancing.
   */
  readonly canWait?: boolean;
}

/**
 * The clock that the server's modules use. It is the system clock, except in tests, which use a virtual clock and
 * advance it themselves.
 */
export interface Clock {
  /** Monotonic time in milliseconds, from an arbitrary start. */
  nowMs(): number;
  /** Milliseconds since 1970, for IDs and logs. Do not measure durations with it. */
  wallMs(): number;
  /**
   * Calls `callback` once after `delayMs`. Returns a function that cancels the timer. A pending timer does not keep the
   * process alive.
   * @param repetition describes the periodic work, if each run sets the next timer
   */
  after(delayMs: number, callback: () => void, repetition?: Repetition): () => void;
}

/** Returns the seconds since `sinceMs`, an earlier result of `nowMs`. */
export const secondsSince = (clock: Clock, sinceMs: number): number => (clock.nowMs() - sinceMs) / 1000;

const { hrtime } = process;

export const systemClock: Clock = {
  // On Node, hrtime() is one call into C++, whereas performance.now() passes through five functions. That matters
  // because each put reads the clock ten times.
  nowMs: () => {
    const now = hrtime();
    return now[0] * 1e3 + now[1] / 1e6;
  },
  wallMs: () => Date.now(),
  after: (delayMs, callback) => {
    const timer = new Timer(delayMs, callback).unref();
    return () => timer.cancel();
  },
};
