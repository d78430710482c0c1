import { ClientError } from './errors.ts';

/**
 * Identifies etcd's errors by their text. The status code is not enough: a learner's refusal is Unavailable in 3.5 and
 * FailedPrecondition in 3.7, and `etcd grpc-proxy` passes most errors on as Unknown.
 *
 * No other file compares these texts. A specific reason is listed before any general reason that also matches it.
 */
const TEXTS = {
  'no-leader': /etcdserver: no leader$/,
  'not-leader': /etcdserver: not leader$/,
  'leader-changed': /etcdserver: leader changed$/,
  'leader-failed': /request timed out, possibly due to previous leader failure$/,
  'peers-lost': /request timed out, possibly due to connection lost$/,
  'apply-timed-out': /request timed out, waiting for the applied index/,
  'transfer-timed-out': /request timed out, leader transfer/,
  'timed-out': /etcdserver: request timed out/,
  /** A leader that has stalled cannot confirm that it still leads, and refuses to renew a lease. */
  'not-primary': /not a primary lessor$/,
  /** A member that has just started does not know the cluster's version yet. */
  'not-capable': /etcdserver: not capable$/,
  /** A removed member answers "raft: stopped" until its process exits. */
  stopped: /(etcdserver: server|raft:) stopped$/,
  /** Raft drops a proposal if the member was removed, or is transferring its leadership. */
  'proposal-dropped': /raft proposal dropped$/,
  overloaded: /etcdserver: too many requests$/,
  corrupt: /etcdserver: corrupt cluster$/,
  'deadline-exceeded': /context deadline exceeded/,
  /** The server or a proxy ended the request. */
  'given-up': /(^|desc = )(etcdserver: )?(context (deadline exceeded|canceled)|request cancell?ed)$/,

  unhealthy: /etcdserver: unhealthy cluster$/,
  'too-few-started': /failed due to not enough started members$/,
  'member-not-found': /etcdserver: member not found$/,
  'bad-transferee': /etcdserver: bad leader transferee$/,
  'bad-downgrade-target': /etcdserver: invalid downgrade target version$/,
  learner: /etcdserver: rpc not supported for learner$/,
  'not-a-learner': /can only promote a learner member$/,
  'learner-behind': /in sync with leader$/,

  compacted: /revision has been compacted/,
  'future-revision': /required revision is a future revision/,
  'no-space': /database space exceeded/,
  'empty-key': /etcdserver: key is not provided$/,
  /** A put that keeps the value or the lease needs an existing key, and must not bring a new value or lease. */
  'invalid-put': /etcdserver: (key not found|value is provided|lease is provided)$/,
  'too-many-operations': /too many operations in txn request/,
  /** kine accepts only the forms of transactions that Kubernetes sends. */
  'unsupported-txn': /unsupported operations in txn request/,
  'request-too-large': /etcdserver: request is too large/,
  'send-limit': /trying to send message larger than max/,
  /** gRPC's receive limit, on the client or on the server. */
  'receive-limit': /received message larger than max/,
  /** An HTTP proxy has refused the request's body, so etcd has not received the whole request. */
  'proxy-limit': /HTTP status (code received from server: )?413 /,
  'bad-gateway': /HTTP status (code received from server: )?50[234] /,
  'lease-not-found': /requested lease not found/,
  'lease-exists': /lease already exists/,
  'ttl-too-large': /too large lease TTL$/,

  /**
   * Before etcd 3.6, the Maintenance service returned auth errors with the prefix `auth: ` instead of `etcdserver: `.
   */
  'invalid-token': /(etcdserver|auth): invalid auth token$/,
  'permission-denied': /(etcdserver|auth): permission denied/,
  /**
   * Users or roles changed while the request was being sent. The server did not process it. Releases before 3.4.19 or
   * 3.5.2 have the second text.
   */
  'old-auth-revision': /auth store is old$|auth: revision in header is old$/,
  'no-user': /user name is empty$/,
  /** In etcd 3.3 and 3.4, the Maintenance service says "auth: user not found". */
  'user-not-found': /user name not found$|auth: user not found$/,
  'user-without-password': /password was given for no password user$/,
  'wrong-password': /(etcdserver|auth): authentication failed/,
  'auth-disabled': /authentication is not enabled$/,
  'no-root-user': /root user does not exist$/,
  'no-root-role': /root user does not have root role$/,
  'role-exists': /role name already exists$/,

  /** Also matches the causes that the client diagnoses after a timeout and puts into `ClientError.summary()`. */
  leaderless: /no leader|quorum is lost/,
} as const;

export type ServerReason = keyof typeof TEXTS;

/** The refusals of a message for its size, by etcd, by gRPC or by a proxy. */
export const TOO_MANY_BYTES: ServerReason[] = ['request-too-large', 'send-limit', 'receive-limit', 'proxy-limit'];

/** @param text the details of a status, the reason of a cancelled watch, or the message of a ClientError */
export const hasReason = (text: string, ...reasons: readonly ServerReason[]): boolean =>
  reasons.some((reason) => TEXTS[reason].test(text));

/** Whether a call failed for one of these reasons. */
export const failedWith = (error: unknown, ...reasons: readonly ServerReason[]): boolean =>
  error instanceof ClientError && hasReason(error.message, ...reasons);

export const isLeaseGone = (error: unknown): boolean => failedWith(error, 'lease-not-found');

const isReason = (name: string): name is ServerReason => name in TEXTS;

/** Returns the most specific reason that matches an error text. */
export const reasonIn = (text: string): ServerReason | undefined =>
  Object.keys(TEXTS)
    .filter(isReason)
    .find((reason) => hasReason(text, reason));
