import { channel, tracingChannel } from 'node:diagnostics_channel';

/**
 * The context object published on the tracing channel `etcdctl:request`. It contains no values, passwords or tokens.
 */
export interface RequestTrace {
  /** Such as `KV/Range`. */
  readonly method: string;
  /** The key or the start of the range, with its namespace. */
  readonly key: string | undefined;
  /** All endpoints that the client may use. */
  readonly endpoints: readonly string[];
  /** The error, if the request has failed. */
  readonly error?: unknown;
}

/** A message on the channel `etcdctl:event`. */
export type ClientEvent =
  | { readonly type: 'attempt-failed'; readonly message: string }
  | { readonly type: 'watch-connected' | 'watch-disconnected'; readonly key: string }
  | { readonly type: 'lease-renewed'; readonly lease: bigint };

const requests = tracingChannel<RequestTrace>('etcdctl:request');
const phases = [requests.start, requests.end, requests.asyncStart, requests.asyncEnd, requests.error];
const events = channel('etcdctl:event');

export const publish = (event: ClientEvent): void => events.publish(event);

export const isTraced = (): boolean => phases.some(({ hasSubscribers }) => hasSubscribers);

export async function trace<T>(context: RequestTrace, request: () => Promise<T>): Promise<T> {
  let response!: T;
  // Keep the response out of the traced function's result. Subscribers can see that result, and the response may
  // contain secrets.
  await requests.tracePromise(async () => void (response = await request()), context);
  return response;
}
