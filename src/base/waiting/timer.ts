import type { Deadline } from '../time/deadline.ts';

/** The longest delay that setTimeout accepts, about 25 days. With a longer delay, the timer fires immediately. */
const MAX_TIMER_MS = 2_147_483_647;

/** Like setTimeout, but for a delay of any length, including Infinity. */
export class Timer implements Disposable {
  readonly #callback: () => void;
  #timeout: NodeJS.Timeout;
  #keepsAlive = true;

  /** @param due a delay in milliseconds, or a deadline, which has passed when the callback runs */
  constructor(due: number | Deadline, callback: () => void) {
    this.#callback = callback;
    this.#timeout = this.#start(due);
  }

  /** Lets the process end while the timer is pending. */
  unref(): this {
    this.#keepsAlive = false;
    this.#timeout.unref();
    return this;
  }

  cancel(): void {
    clearTimeout(this.#timeout);
  }

  [Symbol.dispose](): void {
    this.cancel();
  }

  #start(due: number | Deadline): NodeJS.Timeout {
    if (typeof due === 'number') {
      if (due > MAX_TIMER_MS) return setTimeout(() => this.#restart(due - MAX_TIMER_MS), MAX_TIMER_MS);
      return setTimeout(this.#callback, Math.max(due, 0));
    }
    // A timer can be slightly early by the monotonic clock.
    const check = (): void => (due.hasPassed ? this.#callback() : this.#restart(due));
    return setTimeout(check, Math.min(Math.ceil(due.remainingMs()), MAX_TIMER_MS));
  }

  #restart(due: number | Deadline): void {
    this.#timeout = this.#start(due);
    if (!this.#keepsAlive) this.#timeout.unref();
  }
}
