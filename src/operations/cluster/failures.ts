import { ClientError } from '../../client/index.ts';
import { StatusCode } from '../../protocol/grpc/index.ts';

/** Whether a call failed because the cluster has no leader or did not agree in time, not because of the request. */
export const lacksQuorum = ({ message }: ClientError): boolean =>
  /^(context deadline exceeded|etcdserver: (no leader|request timed out|leader changed))/.test(message);

/** Whether the server is running but refuses this user. Before 3.6, the Maintenance service has the prefix `auth:`. */
export const isDenied = ({ message }: ClientError): boolean =>
  /(etcdserver|auth): (permission denied|user name is empty|authentication failed|invalid auth token)/.test(message);

/** Returns the failure of a request or a login as a value. Invalid settings and all other errors are thrown again. */
export function requestFailure(error: unknown): ClientError {
  if (error instanceof ClientError && error.kind !== 'config') return error;
  throw error;
}

export const isFromLearner = ({ message }: ClientError): boolean => message.includes('not supported for learner');

/** Whether the member runs and has no leader. After a timeout, the client finds that out without a login. */
export const hasNoLeader = (error: ClientError): boolean => /no leader|quorum is lost/.test(error.summary());

/** Whether a request failed for lack of a connection, a leader or time. */
export const isTransient = (error: unknown): boolean =>
  error instanceof ClientError && (error.code === StatusCode.Unavailable || error.code === StatusCode.DeadlineExceeded);
