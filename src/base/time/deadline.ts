/** The flag that has set a deadline, so that a hint can name it. No flag changes a `fixed` deadline. */
export type DeadlineSource = 'command-timeout' | 'dial-timeout' | 'wait' | 'fixed';

/** A point in time on the monotonic clock by which something must be done. */
export class Deadline {
  static readonly never = new Deadline(Number.POSITIVE_INFINITY, 'command-timeout');

  readonly source: DeadlineSource;
  readonly #atMs: number;

  private constructor(atMs: number, source: DeadlineSource) {
    this.source = source;
    this.#atMs = atMs;
  }

  /**
   * @param timeoutMs milliseconds from now. With zero or less, the deadline has already passed. With Infinity, it never
   * passes.
   */
  static after(timeoutMs: number, source: DeadlineSource = 'command-timeout'): Deadline {
    return timeoutMs === Number.POSITIVE_INFINITY
      ? Deadline.never
      : new Deadline(performance.now() + timeoutMs, source);
  }

  /** Milliseconds left: zero once passed, Infinity for {@link Deadline.never}. */
  remainingMs(): number {
    return Math.max(0, this.#atMs - performance.now());
  }

  get isFinite(): boolean {
    return this.#atMs !== Number.POSITIVE_INFINITY;
  }

  get hasPassed(): boolean {
    return this.#atMs <= performance.now();
  }

  /** Returns the earlier of the two deadlines. */
  min(other: Deadline): Deadline {
    return this.#atMs <= other.#atMs ? this : other;
  }
}
