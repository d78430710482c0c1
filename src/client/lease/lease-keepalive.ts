import { childController, Deadline } from '../../base/index.ts';
import type { LeaseKeepAliveResponse } from '../../protocol/wire/index.ts';
import type { KeepAliveBounds } from '../api.ts';
import { type KeepAliveSource, Renewal } from './lease-renewal.ts';

/**
 * The number of unread responses to keep. Older ones are dropped: the lease is renewed whether or not they are read.
 */
const QUEUE_LIMIT = 16;

/**
 * Renews a lease every third of its TTL, even if the reader is slow, and yields the responses. Ends when the server
 * reports that the lease is gone, when the TTL has passed without a response, or when the signal fires.
 * @throws ClientError when the server rejects the request, or the deadline passes
 */
export async function* keepAlive(
  id: bigint,
  source: KeepAliveSource,
  { expiry = Deadline.never, onOverdue, onExtended, ...bounds }: KeepAliveBounds,
): AsyncGenerator<LeaseKeepAliveResponse, undefined, undefined> {
  const queue: LeaseKeepAliveResponse[] = [];
  using stop = childController(bounds.signal);
  let wake: (() => void) | undefined;
  let end: { readonly error: unknown } | undefined;
  const renewal = new Renewal(id, source, { ...bounds, signal: stop.signal }, expiry, (response, extended) => {
    onExtended?.(extended);
    if (queue.push(response) > QUEUE_LIMIT) queue.shift();
    wake?.();
  });
  const finish = (error?: unknown): void => {
    end = { error };
    stop.abort();
    wake?.();
  };
  renewal.run().then((loss) => {
    if (loss.kind === 'overdue') onOverdue?.(loss.cause);
    finish();
  }, finish);
  for (;;) {
    for (let next = queue.shift(); next !== undefined; next = queue.shift()) yield next;
    if (end !== undefined) break;
    await new Promise<void>((resolve) => {
      wake = resolve;
    });
  }
  if (end.error !== undefined && !bounds.signal?.aborted) throw await source.fail(end.error, bounds);
}
