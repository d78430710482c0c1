import { onRelease, Timer } from '../base/index.ts';
import { type CallBounds, within } from '../client/index.ts';

/**
 * The longest time that one update blocks the queue. Without a limit, a callback that awaits another update of the same
 * key would deadlock.
 */
const MAX_TURN_MS = 1000;

/**
 * Queues the retries of one client's conflicting updates of a key. They run one at a time, so that they do not conflict
 * with each other again.
 */
export class RetryQueue {
  readonly #last = new Map<string, Promise<unknown>>();

  /** @throws GrpcError if the deadline passes or the signal fires while the update is still queued */
  async run<T>(key: string, bounds: CallBounds, attempt: () => Promise<T>): Promise<T> {
    const before = this.#last.get(key) ?? Promise.resolve();
    const { promise: released, resolve: release } = Promise.withResolvers<void>();
    const last = released
      .then(() => before)
      .finally(() => {
        if (this.#last.get(key) === last) this.#last.delete(key);
      });
    this.#last.set(key, last);
    using _turn = onRelease(release);
    await within(before, bounds);
    using _timer = new Timer(MAX_TURN_MS, release);
    return await attempt();
  }
}
