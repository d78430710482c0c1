import { ClientError, hasReason } from '../../client/index.ts';
import { isDenied, isTransient } from '../../client/outcome.ts';

export { isDenied, isTransient };

/**
 * Whether a call failed because the cluster has no leader or did not reach consensus in time, rather than because the
 * request was wrong.
 */
export const lacksQuorum = ({ message }: ClientError): boolean =>
  hasReason(message, 'deadline-exceeded', 'no-leader', 'timed-out', 'leader-changed');

/** Returns the failure of a request or a login as a value. Invalid settings and all other errors are thrown again. */
export function requestFailure(error: unknown): ClientError {
  if (error instanceof ClientError && error.kind !== 'config') return error;
  throw error;
}

/** Returns undefined for the failure of a request that the user may not make. All other errors are thrown again. */
export function ignoreDenial(error: unknown): undefined {
  if (!isDenied(requestFailure(error))) throw error;
}

export const isFromLearner = ({ message }: ClientError): boolean => hasReason(message, 'learner');

/** Whether the member is running but has no leader. After a timeout, the client detects this without logging in. */
export const hasNoLeader = (error: ClientError): boolean => hasReason(error.summary(), 'leaderless');
