import { GrpcError, OwnFailureCode, StatusCode, TransportFailure } from '../protocol/grpc/index.ts';
import type { CallBounds } from './api.ts';
import type { Endpoint } from './endpoints/endpoints.ts';
import { boundsError } from './pause.ts';
import { hasReason } from './reasons.ts';

/**
 * The maximum number of attempts per call. Only attempts that may have reached a server are counted, not failed
 * connections.
 */
export const MAX_ATTEMPTS = 100;
/**
 * A call gives up after this many attempts whose stream ended without a response. That is more than a server restart
 * would cause, so further attempts are unlikely to help.
 */
const MAX_UNANSWERED = 10;
const PAUSE_MS = 25;
const LONGEST_PAUSE_MS = 1000;

/**
 * Reads, and other calls that are safe to repeat. Any other call is retried only if the server certainly did not
 * process it.
 */
const repeatable: ReadonlySet<string> = new Set([
  'KV/Range',
  'Lease/LeaseGrant',
  'Lease/LeaseRevoke',
  'Lease/LeaseTimeToLive',
  'Lease/LeaseLeases',
  'Cluster/MemberList',
  'Maintenance/Alarm',
  'Maintenance/Status',
  'Maintenance/HashKV',
  'Maintenance/MoveLeader',
  'Maintenance/Snapshot',
  'Auth/Authenticate',
  'Auth/UserGet',
  'Auth/UserList',
  'Auth/RoleGet',
  'Auth/RoleList',
]);

const PACKAGE = '/etcdserverpb.';

/**
 * Whether a method (`/etcdserverpb.KV/Range`) may be retried even if the server may have processed the first attempt.
 */
export const isRepeatable = (path: string): boolean => repeatable.has(path.slice(PACKAGE.length));

const viaLeader: ReadonlySet<string> = new Set([
  'KV/Range',
  'Lease/LeaseGrant',
  'Lease/LeaseRevoke',
  'Auth/Authenticate',
]);

/** Whether a request may be repeated, and a member without a leader can only let it wait. */
export const waitsForLeader = (path: string, request: unknown): boolean =>
  viaLeader.has(path.slice(PACKAGE.length)) && Object(request).serializable !== true;

/** With this metadata, a member without a leader refuses a call, and cancels a stream when it loses the leader. */
export const NEEDS_LEADER = { hasleader: 'true' };

/** A learner rejects the request without processing it. */
export const isLearnerRefusal = ({ details }: GrpcError): boolean => hasReason(details, 'learner');

/** The server has no leader, or could not get a quorum for the request in time. */
export const lacksAgreement = ({ details }: GrpcError): boolean => hasReason(details, 'no-leader', 'timed-out');

/**
 * Whether a call failed because there is no connection, or because the member cannot serve this kind of request at the
 * moment.
 */
export const isUnavailable = (error: GrpcError): boolean =>
  !isLearnerRefusal(error) &&
  (error.code === StatusCode.Unavailable ||
    lacksAgreement(error) ||
    hasReason(error.details, 'leader-changed', 'stopped', 'proposal-dropped', 'not-primary', 'not-capable'));

/** Whether the endpoint caused the error, not the request. The next call should then use another endpoint. */
export const isEndpointFault = (error: GrpcError): boolean =>
  isUnavailable(error) ||
  isLearnerRefusal(error) ||
  error.code === StatusCode.DeadlineExceeded ||
  error.code === StatusCode.Internal ||
  error.cause instanceof TransportFailure;

/** The stream was reset, or ended without a status: it is unknown whether the server processed the request. */
export const isUnanswered = ({ cause }: GrpcError): boolean =>
  cause instanceof TransportFailure && cause.phase === 'stream' && cause.code !== OwnFailureCode.ForeignResponse;

/** Whether a deadline has ended the call. etcd 3.4 sends the code Unknown if it notices the deadline first. */
export const isTimedOut = ({ code, details }: GrpcError): boolean =>
  code === StatusCode.DeadlineExceeded || (code === StatusCode.Unknown && hasReason(details, 'deadline-exceeded'));

/**
 * Whether the error says that the call was cancelled or timed out. That can come from the caller's own deadline or
 * signal, but also from the server or a proxy.
 */
export const isGivenUp = ({ code, details }: GrpcError): boolean =>
  code === StatusCode.Canceled || code === StatusCode.DeadlineExceeded || hasReason(details, 'given-up');

const CLOSED = 'the client is closed';
const MISCONFIGURED = 'no endpoint accepts a connection with these settings';

/** The error of calls that begin after the client was closed. No later attempt can succeed. */
export const clientClosed = (): GrpcError => new GrpcError(StatusCode.Canceled, CLOSED, { unprocessed: true });

export const isClientClosed = ({ details }: GrpcError): boolean => details === CLOSED;

/** The error for a call without a deadline that stops waiting because every endpoint has a certificate error. */
export const misconfigured = (): GrpcError =>
  new GrpcError(StatusCode.Unavailable, MISCONFIGURED, { unprocessed: true });

export const isMisconfigured = ({ details }: GrpcError): boolean => details === MISCONFIGURED;

/** The call may have failed because there was no connection, no leader or no response. */
export const mayBeLost = (error: GrpcError): boolean => isUnavailable(error) || isGivenUp(error) || isUnanswered(error);

/** Whether the same request may succeed later. Calls without a deadline keep retrying after such errors. */
export const isTemporary = (error: GrpcError): boolean => mayBeLost(error) || hasReason(error.details, 'overloaded');

/**
 * Whether to retry the call, perhaps at another endpoint. True only if a retry may succeed and cannot apply a change
 * twice. Does not check the call's deadline or signal.
 */
export function mayRepeat(path: string, error: GrpcError): boolean {
  if (error.unprocessed && error.code === StatusCode.Unavailable) return true;
  return isRepeatable(path) && mayBeLost(error);
}

/** Counts the failed attempts of one call and decides whether to retry. */
export class Attempts {
  readonly #path: string;
  readonly #bounds: CallBounds;
  #answers = 0;
  #unanswered = 0;
  #learnerRefusals = 0;
  #drained = 0;
  /** Whether a request that may have been applied was repeated. The last error then proves nothing about the call. */
  hasUnknownOutcome = false;
  /** The last error of the call at each endpoint that may have received it, and has not served it. */
  readonly failures = new Map<Endpoint, GrpcError>();

  constructor(path: string, bounds: CallBounds) {
    this.#path = path;
    this.#bounds = bounds;
  }

  /** The pause after a round over all endpoints. It grows if a server keeps closing new connections with GOAWAY. */
  get pauseMs(): number {
    return Math.min(PAUSE_MS * 2 ** Math.max(this.#drained - MAX_UNANSWERED, 0), LONGEST_PAUSE_MS);
  }

  noteFailure(endpoint: Endpoint, error: unknown): void {
    if (error instanceof GrpcError && !error.unprocessed && isEndpointFault(error)) this.failures.set(endpoint, error);
  }

  mayGoOnAfter(error: GrpcError, maxLearnerRefusals: number): boolean {
    if (!isTransportError(error) || !error.unprocessed) this.#answers += 1;
    // A proxy may close each connection gracefully after a number of requests, before this request has had its turn.
    const isDrained = transportFailureOf(error)?.code === OwnFailureCode.GoAway;
    if (isDrained) this.#drained += 1;
    else if (isUnanswered(error) && !isGivenUp(error)) this.#unanswered += 1;
    if (this.#answers >= MAX_ATTEMPTS || this.#unanswered >= MAX_UNANSWERED) return false;
    if (isGivenUp(error) && boundsError(this.#bounds) !== undefined) return false;
    if (isLearnerRefusal(error)) return ++this.#learnerRefusals < maxLearnerRefusals;
    if (!mayRepeat(this.#path, error)) return false;
    this.hasUnknownOutcome ||= !error.unprocessed;
    return true;
  }
}

/** The error comes from the connection, not from the server. */
export const isTransportError = (error: GrpcError): boolean =>
  error.code === StatusCode.Unavailable && error.cause instanceof TransportFailure;

/** Error codes of OpenSSL and TLS alerts for a rejected or missing certificate, on either side. */
const CERTIFICATE_FAILURE =
  /CERT|KEY_USAGE|ISSUER|LEAF_SIGNATURE|UNKNOWN_CA|INVALID_(CA|PURPOSE)|ALERT_(ACCESS_DENIED|HANDSHAKE)/;

export const isRefused = (failure: unknown): boolean => transportFailureOf(failure)?.code === 'ECONNREFUSED';

/** The error of a call that stops waiting because every endpoint has refused the connection. */
export const refused = (failure: unknown): GrpcError =>
  new GrpcError(StatusCode.Unavailable, 'connection refused', {
    unprocessed: true,
    cause: transportFailureOf(failure),
  });

/** Returns the failure itself, or the cause of a GrpcError, if that is a TransportFailure. */
export function transportFailureOf(failure: unknown): TransportFailure | undefined {
  const cause = failure instanceof GrpcError ? failure.cause : failure;
  return cause instanceof TransportFailure ? cause : undefined;
}

/** Whether connecting failed because of a certificate. It will fail again until the certificate is replaced. */
export function needsOtherCertificate(failure: unknown): boolean {
  const cause = transportFailureOf(failure);
  return cause?.phase === 'tls' && CERTIFICATE_FAILURE.test(cause.code);
}

/**
 * Whether the error says that the token is invalid and a new one may help: it has expired, or another member issued it
 * and this member does not know it yet.
 */
export const isStaleToken = (text: string): boolean => hasReason(text, 'invalid-token', 'old-auth-revision');
