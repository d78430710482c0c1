import type { CallBounds } from '../api.ts';
import { isTransient } from '../outcome.ts';
import { boundsError, jittered, pause } from '../pause.ts';

const WAIT_MS = 100;

/**
 * Retries a call until a server responds, the deadline passes or the signal fires. Waiting for a lock, or releasing it,
 * thus survives server restarts and leader elections. Use this function only for reads and for writes that are safe to
 * repeat.
 * @throws ClientError
 */
export async function untilAnswered<T>(call: () => Promise<T>, bounds: CallBounds): Promise<T> {
  for (;;) {
    try {
      return await call();
    } catch (error) {
      if (!isTransient(error) || boundsError(bounds) !== undefined) throw error;
      await pause(jittered(WAIT_MS), bounds).catch(() => undefined);
    }
  }
}
