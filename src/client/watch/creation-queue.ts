import type { CallBounds } from '../api.ts';
import { within } from '../pause.ts';

const MAX_PENDING = 100;

/**
 * Limits how many watches of a client wait for the server to create them. Behind thousands of requests, the check of the
 * connection would time out, and all watches would start again on a new one, without end.
 */
export class CreationQueue {
  #pending = 0;
  readonly #waiting = new Set<() => void>();

  /** Returns a function that ends the turn, and can be called repeatedly. @throws GrpcError when the bounds end first */
  async acquire(bounds: CallBounds): Promise<() => void> {
    let hasEnded = false;
    const end = (): void => {
      if (!hasEnded) this.#passOn();
      hasEnded = true;
    };
    if (this.#pending < MAX_PENDING) {
      this.#pending++;
      return end;
    }
    const turn = new Promise<void>((resolve) => this.#waiting.add(resolve));
    try {
      await within(turn, bounds);
      return end;
    } catch (error) {
      void turn.then(end);
      throw error;
    }
  }

  #passOn(): void {
    const [next] = this.#waiting;
    if (next === undefined) this.#pending--;
    else this.#waiting.delete(next);
    next?.();
  }
}
