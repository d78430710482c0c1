import type { Clock, Repetition } from './clock.ts';

interface Timer {
  readonly atMs: number;
  readonly callback: () => void;
  readonly repetition: Repetition | undefined;
}

/**
 * A clock that moves only when `advance` or `skip` is called. Timers fire in the order of their times; those with the
 * same time, in the order of their creation.
 */
export class VirtualClock implements Clock {
  #nowMs = 0;
  readonly #epochMs: number;
  #made = 0;
  readonly #timers = new Map<number, Timer>();

  /** @param epochMs the initial wall-clock time */
  constructor(epochMs = Date.UTC(2020, 0, 1)) {
    this.#epochMs = epochMs;
  }

  nowMs(): number {
    return this.#nowMs;
  }

  wallMs(): number {
    return this.#epochMs + this.#nowMs;
  }

  after(delayMs: number, callback: () => void, repetition?: Repetition): () => void {
    this.#made += 1;
    const id = this.#made;
    this.#timers.set(id, { atMs: this.#nowMs + Math.max(0, delayMs), callback, repetition });
    return () => void this.#timers.delete(id);
  }

  /**
   * Advances the clock and fires every timer that becomes due, including timers created meanwhile.
   * @param postponesWork whether timers marked `canWait` are postponed to a later call
   */
  advance(durationMs: number, postponesWork = false): void {
    const endMs = this.#nowMs + durationMs;
    for (;;) {
      const due = this.#nextDue(endMs, postponesWork);
      if (due === undefined) break;
      const [id, { atMs, callback }] = due;
      this.#timers.delete(id);
      this.#nowMs = Math.max(this.#nowMs, atMs);
      callback();
    }
    this.#nowMs = endMs;
  }

  /** The time of the next timer that is not marked `canWait`, or undefined if there is no such timer. */
  nextDueMs(): number | undefined {
    return this.#nextDue(Number.POSITIVE_INFINITY, true)?.[1].atMs;
  }

  /**
   * Returns the time until which no timer will change any state, or Infinity if no timer ever will. The caller must
   * ensure that the simulated system has been idle for the last `quietMs` and gets no new input. A periodic timer that
   * has already run during that idle time is assumed to change nothing, unless its `nextMs` says otherwise.
   */
  idleUntilMs(quietMs: number): number {
    let untilMs = Number.POSITIVE_INFINITY;
    for (const { atMs, repetition } of this.#timers.values()) {
      if (repetition?.canWait) continue;
      const isIdle = repetition !== undefined && repetition.everyMs <= quietMs;
      untilMs = Math.min(untilMs, isIdle ? (repetition.nextMs?.() ?? Number.POSITIVE_INFINITY) : atMs);
    }
    return untilMs;
  }

  /**
   * Advances the clock without running the periodic timers, which keep their schedule. The new time must be earlier
   * than the result of `idleUntilMs`.
   */
  skip(durationMs: number): void {
    this.#nowMs += durationMs;
    for (const [id, timer] of this.#timers) {
      const { atMs, repetition } = timer;
      if (repetition === undefined || repetition.canWait || atMs > this.#nowMs) continue;
      const skippedMs = (Math.floor((this.#nowMs - atMs) / repetition.everyMs) + 1) * repetition.everyMs;
      this.#timers.set(id, { ...timer, atMs: atMs + skippedMs });
      repetition.skipped?.(skippedMs);
    }
  }

  #nextDue(endMs: number, postponesWork: boolean): readonly [number, Timer] | undefined {
    let first: readonly [number, Timer] | undefined;
    for (const entry of this.#timers) {
      if (postponesWork && entry[1].repetition?.canWait) continue;
      if (entry[1].atMs <= endMs && (first === undefined || entry[1].atMs < first[1].atMs)) first = entry;
    }
    return first;
  }
}
