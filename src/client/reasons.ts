/**
 * etcd's reasons for an error, by their text. The status code alone does not tell them: a learner's refusal is Unavailable
 * in 3.5 and FailedPrecondition in 3.7, and `etcd grpc-proxy` passes most errors on as Unknown.
 */
const TEXTS = {
  'no-leader': /etcdserver: no leader$/,
  'leader-changed': /etcdserver: leader changed$/,
  'timed-out': /etcdserver: request timed out/,
  stopped: /etcdserver: server stopped$/,
  /** The server or a proxy ended the request. */
  'given-up': /^(etcdserver: )?(context (deadline exceeded|canceled)|request canceled)$/,
  overloaded: /etcdserver: too many requests$/,
  learner: /etcdserver: rpc not supported for learner$/,
  compacted: /required revision has been compacted/,
  'future-revision': /required revision is a future revision/,
  'no-space': /database space exceeded/,
  'lease-not-found': /requested lease not found/,
  /** Before 3.6, the Maintenance service returned it with the prefix `auth: `. */
  'invalid-token': /(etcdserver|auth): invalid auth token$/,
  /** Users or roles changed while the request was being sent. The server did not process it. */
  'old-auth-revision': /auth store is old$/,
  'no-user': /user name is empty$/,
  'wrong-password': /authentication failed/,
  'permission-denied': /permission denied/,
} as const;

export type ServerReason = keyof typeof TEXTS;

/** @param text the details of a status, the reason of a cancelled watch, or the message of a ClientError */
export const hasReason = (text: string, ...reasons: readonly ServerReason[]): boolean =>
  reasons.some((reason) => TEXTS[reason].test(text));
