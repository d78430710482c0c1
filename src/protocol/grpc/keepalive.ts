import { Timer } from '../../base/index.ts';

/** The operations of a connection that KeepAlive uses. */
export interface Pinged {
  /** Total number of bytes received. */
  bytesRead(): number;
  ping(onAnswer: () => void): void;
  /** Called once, if nothing was received within the timeout after a PING. */
  dead(): void;
}

export interface KeepAliveTimes {
  readonly timeMs: number;
  readonly timeoutMs: number;
}

/**
 * Sends a PING if nothing was received for `timeMs`, and reports the connection as dead if nothing arrives within
 * another `timeoutMs`. Any received byte counts, not only the PING's ACK. It runs only between `start` and `stop`, and
 * its timers do not keep the process alive.
 */
export class KeepAlive {
  readonly #pinged: Pinged;
  readonly #times: KeepAliveTimes;
  #timer: Timer | undefined;
  #bytesSeen = 0;
  /**
   * The time at which the unanswered PING was sent. `stop` must not clear it. Otherwise a series of short calls would
   * never detect a dead connection.
   */
  #pingedAtMs: number | undefined;
  #aliveAtMs = performance.now();
  #receivedAtMs: number | undefined;

  constructor(pinged: Pinged, times: KeepAliveTimes) {
    this.#pinged = pinged;
    this.#times = times;
  }

  /**
   * Starts monitoring the connection. If nothing has been received for `timeMs` already, sends a PING immediately,
   * because the peer may be gone.
   */
  start(): void {
    this.#noteActivity();
    if (this.#pingedAtMs !== undefined) {
      const leftMs = this.#pingedAtMs + this.#times.timeoutMs - performance.now();
      return this.#schedule(Math.max(0, leftMs), () => this.#checkAnswer());
    }
    const silentMs = performance.now() - this.#aliveAtMs;
    this.#schedule(Math.max(0, this.#times.timeMs - silentMs), () => this.#checkIdle());
  }

  stop(): void {
    this.#noteActivity();
    this.#cancelTimer();
  }

  /** Records when data has arrived. Otherwise the silence would count only from the next timer, and last up to twice as long. */
  received(): void {
    this.#receivedAtMs = performance.now();
  }

  #checkIdle(): void {
    if (this.#noteActivity()) return this.start();
    this.#schedule(this.#times.timeoutMs, () => this.#checkAnswer());
    this.#pingedAtMs = performance.now();
    this.#pinged.ping(() => {
      this.#pingedAtMs = undefined;
      this.#aliveAtMs = performance.now();
      if (this.#timer !== undefined) this.start();
    });
  }

  /**
   * Checks whether the PING was answered. If this process was suspended, the timer fires before the socket is read. So
   * let the event loop read the socket before declaring the connection dead.
   */
  #checkAnswer(): void {
    const timer = this.#timer;
    setImmediate(() => {
      if (timer !== this.#timer) return;
      if (this.#noteActivity()) this.start();
      else this.#pinged.dead();
    });
  }

  /** Returns whether anything has been received since the last call. */
  #noteActivity(): boolean {
    const bytes = this.#pinged.bytesRead();
    if (bytes === this.#bytesSeen) return false;
    this.#bytesSeen = bytes;
    this.#pingedAtMs = undefined;
    this.#aliveAtMs = this.#receivedAtMs ?? performance.now();
    this.#receivedAtMs = undefined;
    return true;
  }

  #schedule(delayMs: number, step: () => void): void {
    this.#cancelTimer();
    this.#timer = new Timer(delayMs, step).unref();
  }

  #cancelTimer(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }
}
