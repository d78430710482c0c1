type Callback = (...details: unknown[]) => void;

/** What `setTimeout` and its siblings return. */
class Timer {
  dueMs: number;
  isActive = true;
  readonly #periodMs: number | undefined;
  readonly #callback: () => void;

  constructor(delayMs: number, callback: () => void, repeats: boolean) {
    this.dueMs = host.now() + delayMs;
    this.#periodMs = repeats ? Math.max(1, delayMs) : undefined;
    this.#callback = callback;
    timers.add(this);
  }

  fire(): void {
    if (this.#periodMs === undefined) timers.delete(this);
    else this.dueMs = host.now() + this.#periodMs;
    this.#callback();
  }

  ref(): this {
    this.isActive = true;
    return this;
  }

  /** The timer no longer keeps the process waiting. */
  unref(): this {
    this.isActive = false;
    return this;
  }

  hasRef(): boolean {
    return this.isActive;
  }

  [Symbol.dispose](): void {
    timers.delete(this);
  }
}

const timers = new Set<Timer>();

/** Runs what is due, and returns the time in milliseconds until the next call, or -1 if there is no timer. */
export function tick(): number {
  const nowMs = host.now();
  let hasFired = false;
  for (const timer of timers) {
    if (timer.dueMs > nowMs) continue;
    timer.fire();
    hasFired = true;
  }
  // The promises that they have resolved go on after this call, and may set timers.
  if (hasFired) return 0;
  let nextMs = Number.POSITIVE_INFINITY;
  for (const { dueMs } of timers) nextMs = Math.min(nextMs, dueMs);
  if (nextMs === Number.POSITIVE_INFINITY) return -1;
  return Math.min(Math.max(0, Math.ceil(nextMs - host.now())), MAX_WAIT_MS);
}

export const clearTimers = (): void => timers.clear();

/** What fits into 31 bits. */
const MAX_WAIT_MS = 1_000_000_000;

const clear = (timer: unknown): void => {
  if (timer instanceof Timer) timers.delete(timer);
};

export const timerFunctions = {
  setTimeout: (callback: Callback, delayMs = 0, ...details: unknown[]) =>
    new Timer(delayMs, () => callback(...details), false),
  setInterval: (callback: Callback, delayMs = 0, ...details: unknown[]) =>
    new Timer(delayMs, () => callback(...details), true),
  setImmediate: (callback: Callback, ...details: unknown[]) => new Timer(0, () => callback(...details), false),
  clearTimeout: clear,
  clearInterval: clear,
  clearImmediate: clear,
};
