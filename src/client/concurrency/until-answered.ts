import { childController } from '../../base/index.ts';
import type { CallBounds } from '../api.ts';
import { isTransient } from '../outcome.ts';
import { boundsError, jittered, pause } from '../pause.ts';

const WAIT_MS = 100;
const REQUESTS_PER_TTL = 8;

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

/**
 * Like `untilAnswered`, but further requests go out while the response is late. The first request may have reached a
 * frozen member, or etcd may have lost it with its leader.
 */
export function firstAnswer<T>(
  send: (bounds: CallBounds) => Promise<T>,
  ttlSeconds: number,
  bounds: CallBounds,
): Promise<T> {
  const stop = childController(bounds.signal);
  const own = { ...bounds, signal: stop.signal };
  const requests = Array.from({ length: REQUESTS_PER_TTL }, async (_, earlier) => {
    if (earlier > 0) await pause((earlier * ttlSeconds * 1000) / REQUESTS_PER_TTL, { signal: stop.signal });
    return untilAnswered(() => send(own), own);
  });
  return Promise.race(requests).finally(() => stop.abort());
}
