import type { Clock } from '../../../base/index.ts';

export interface Due {
  readonly atMs: number;
  readonly end: () => void;
}

/**
 * The deadlines of the calls on one connection. Nearly all calls end before their deadline, so a timer for each call
 * would be wasted work. The calls share one timer instead, which keeps running when a call ends.
 */
export class CallDeadlines {
  readonly #clock: Clock;
  readonly #due = new Set<Due>();
  #timerMs = Number.POSITIVE_INFINITY;
  #cancelTimer: (() => void) | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Calls `end` after `timeoutMs`. Returns a handle for `forget`. */
  add(timeoutMs: number, end: () => void): Due {
    const due = { atMs: this.#clock.nowMs() + timeoutMs, end };
    this.#due.add(due);
    if (due.atMs < this.#timerMs) this.#wait(due.atMs, timeoutMs);
    return due;
  }

  forget(due: Due): void {
    this.#due.delete(due);
  }

  /** The connection is closed. */
  close(): void {
    this.#cancelTimer?.();
    this.#due.clear();
  }

  #wait(atMs: number, delayMs: number): void {
    this.#cancelTimer?.();
    this.#timerMs = atMs;
    this.#cancelTimer = this.#clock.after(delayMs, () => this.#expireDueCalls());
  }

  #expireDueCalls(): void {
    this.#timerMs = Number.POSITIVE_INFINITY;
    const nowMs = this.#clock.nowMs();
    let nextMs = Number.POSITIVE_INFINITY;
    for (const due of this.#due) {
      if (due.atMs > nowMs) {
        nextMs = Math.min(nextMs, due.atMs);
        continue;
      }
      this.#due.delete(due);
      due.end();
    }
    if (nextMs < this.#timerMs) this.#wait(nextMs, nextMs - nowMs);
  }
}
