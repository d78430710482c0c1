import { type Clock, soon } from '../../base/index.ts';

/** After this time without a pause, the scheduler yields to timers and sockets. */
const TURN_MS = 5;

/**
 * When the work runs: at once, in a microtask, or `afterInput`, when the event loop has read from all sockets that have
 * data now. The latter suits work with a high cost for each run, because requests that arrive together share one.
 */
export type RunsAt = 'once' | 'afterInput';

/**
 * Schedules `work` to run soon. All calls of `ask` before it runs share that run. After `TURN_MS` of microtasks without
 * a pause it runs from a timer, so that other timers and sockets are not starved.
 */
export class WorkScheduler {
  readonly #clock: Clock;
  readonly #work: () => void;
  readonly #runsAt: RunsAt;
  #isAsked = false;
  #isStopped = false;
  #lastPauseMs: number;
  /** Cancels the timer that fires at the next pause. */
  #cancelTimer: (() => void) | undefined;

  constructor(clock: Clock, work: () => void, runsAt: RunsAt = 'once') {
    this.#clock = clock;
    this.#work = work;
    this.#runsAt = runsAt;
    this.#lastPauseMs = clock.nowMs();
  }

  ask(): void {
    if (this.#isAsked || this.#isStopped) return;
    this.#isAsked = true;
    if (this.#runsAt === 'afterInput') return void setImmediate(() => this.#run());
    const nowMs = this.#clock.nowMs();
    if (nowMs - this.#lastPauseMs >= TURN_MS) {
      // The timer has been due for a while, so the event loop is not running: the work waits for it.
      if (this.#cancelTimer !== undefined) return;
      // Most often the loop has only been idle. A timer finds out; the work need not wait for it.
      this.#lastPauseMs = nowMs;
      this.#cancelTimer = this.#clock.after(0, () => this.#pause());
    }
    soon(() => this.#run());
  }

  /** Records that the event loop is running timers and sockets. Call it from their callbacks. */
  paused(): void {
    this.#lastPauseMs = this.#clock.nowMs();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer?.();
  }

  #pause(): void {
    this.#cancelTimer = undefined;
    this.paused();
    if (this.#isAsked) this.#run();
  }

  #run(): void {
    if (this.#isStopped) return;
    this.#isAsked = false;
    this.#work();
  }
}
