import { onRelease, type Releasable } from '../release.ts';
import { type Limits, withinLimits } from './wait.ts';

/** Limits how many holders there are at once. Further callers wait in the order of their arrival. */
export class Semaphore {
  #free: number;
  readonly #waiting = new Set<() => void>();

  constructor(slots: number) {
    this.#free = slots;
  }

  /**
   * Waits for a slot, which may be released more than once.
   * @returns undefined if the deadline passes or the signal fires during the wait
   */
  async acquire(limits: Limits): Promise<Releasable | undefined> {
    let isHeld = true;
    const slot = onRelease(() => {
      if (isHeld) this.#passOn();
      isHeld = false;
    });
    if (this.#free > 0) {
      this.#free--;
      return slot;
    }
    const { promise: turn, resolve: admit } = Promise.withResolvers<void>();
    this.#waiting.add(admit);
    try {
      await withinLimits(turn, limits, () => undefined);
      return slot;
    } catch {
      // The turn may have come at the same moment.
      if (!this.#waiting.delete(admit)) slot.release();
      return undefined;
    }
  }

  #passOn(): void {
    const [next] = this.#waiting;
    if (next === undefined) this.#free++;
    else this.#waiting.delete(next);
    next?.();
  }
}
