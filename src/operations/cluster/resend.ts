import { childController, sleep } from '../../base/index.ts';
import type { CallBounds } from '../../client/index.ts';

/** The delays after which an unanswered request is sent again. */
const RESEND_MS = [400, 800, 1600];

/**
 * Sends a small read, and sends it again while it has no answer: a proxy may have given it to a member that is frozen
 * or cut off. All copies share `bounds`.
 * @returns the first answer
 * @throws the error of the first request
 */
export async function withResends<T>(
  bounds: CallBounds,
  send: (bounds: CallBounds) => Promise<T>,
  delaysMs: readonly number[] = RESEND_MS,
): Promise<T> {
  using done = childController(bounds.signal);
  const shared = { ...bounds, signal: done.signal };
  const first = send(shared);
  const resend = async (afterMs: number): Promise<T> => {
    await sleep(afterMs, done.signal);
    return done.signal.aborted ? first : send(shared).catch(() => first);
  };
  return await Promise.race([first, ...delaysMs.map(resend)]);
}
