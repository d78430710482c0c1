/**
 * The two questions about a failed call. They are independent: a write that timed out may succeed later, and may also
 * have been applied. The texts count as well as the codes, because etcd's gRPC proxy keeps only the text of an error.
 */
import { GrpcError, ReceiveLimitError, StatusCode, TransportFailure } from '../protocol/grpc/index.ts';
import { ClientError } from './errors.ts';
import { hasReason, type ServerReason, TOO_MANY_BYTES } from './reasons.ts';
import { isClientClosed, isMisconfigured, isRepeatable, isTemporary } from './retry.ts';

const REJECTIONS: ReadonlySet<number> = new Set([
  StatusCode.InvalidArgument,
  StatusCode.NotFound,
  StatusCode.PermissionDenied,
  StatusCode.FailedPrecondition,
  StatusCode.OutOfRange,
  StatusCode.Unimplemented,
  StatusCode.Unauthenticated,
]);

const OF_LOGIN: ServerReason[] = ['permission-denied', 'no-user', 'user-not-found', 'wrong-password', 'invalid-token'];
const OF_FORM: ServerReason[] = ['empty-key', 'invalid-put'];
const OF_SIZE: ServerReason[] = ['too-many-operations', ...TOO_MANY_BYTES];
const OF_STATE: ServerReason[] = ['overloaded', 'learner', 'unhealthy', 'lease-not-found', 'old-auth-revision'];

/** The errors whose text is a refusal, although their call may have been applied. */
export const unprovenRefusals = new WeakSet<GrpcError>();

/**
 * Whether the size limit of a server or a proxy may have refused the response. The text is the same for a request, so
 * only the size in it tells them apart.
 */
export const mayConcernResponse = ({ details, unprocessed }: GrpcError, requestBytes: () => number): boolean =>
  !unprocessed && hasReason(details, 'send-limit', 'receive-limit') && !details.includes(`(${requestBytes()} vs.`);

/** Whether the user or the request is refused, or its lease is gone. Repeating the request cannot change that. */
export const isRefusal = ({ code, details }: GrpcError): boolean =>
  // etcd also uses FailedPrecondition for passing states of a member.
  (REJECTIONS.has(code) && code !== StatusCode.FailedPrecondition) ||
  hasReason(details, ...OF_LOGIN, ...OF_SIZE, 'lease-not-found');

function statusOf(error: ClientError): GrpcError {
  const { cause, code = StatusCode.Unknown, message } = error;
  if (cause instanceof ClientError) return statusOf(cause);
  return cause instanceof GrpcError ? cause : new GrpcError(code, message, { cause: error });
}

/**
 * Returns false only if a write was certainly not applied. "database space exceeded" is no such proof, because etcd
 * applies the write that exceeds the quota and only then reports the error.
 * @param method such as `KV/Put`. It may be left out for a write that the client never repeats.
 */
export function mayHaveBeenApplied(error: ClientError | GrpcError, method = ''): boolean {
  const status = error instanceof ClientError ? statusOf(error) : error;
  // Our own limit refuses the answer, not the request.
  if (status instanceof ReceiveLimitError || unprovenRefusals.has(status)) return true;
  if (REJECTIONS.has(status.code) || hasReason(status.details, ...OF_LOGIN, ...OF_FORM, ...OF_SIZE, ...OF_STATE))
    return false;
  // An idempotent call is retried, so an earlier attempt may have been processed even if the last attempt was not.
  return !status.unprocessed || isRepeatable(`/etcdserverpb.${method}`);
}

const isOwnAbort = ({ code, details, cause, unprocessed }: GrpcError): boolean =>
  code === StatusCode.Canceled &&
  details === 'context canceled' &&
  (cause === undefined ? unprocessed : !(cause instanceof TransportFailure));

/** Whether a call failed because of an outage, so that waiting can help. That does not make a write safe to repeat. */
export function isTransient(error: unknown): boolean {
  if (!(error instanceof ClientError)) return false;
  const status = statusOf(error);
  return isTemporary(status) && !isOwnAbort(status) && !isClientClosed(status) && !isMisconfigured(status);
}

/** Whether the server is running but refuses this user. */
export const isDenied = ({ message }: ClientError): boolean => hasReason(message, ...OF_LOGIN);
