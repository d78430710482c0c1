/**
 * explain/: converts the error of a failed call to a ClientError, with the message of Go's etcdctl, the causes and the
 * fixes. Loaded only after a failure.
 */
import { advice, type DeadlineSource, etcdctl } from '../../base/index.ts';
import { GrpcError, OwnFailureCode, StatusCode, TransportFailure } from '../../protocol/grpc/index.ts';
import type { CallBounds } from '../api.ts';
import { ClientError, type Explanation, type Obstacle } from '../errors.ts';
import { mayHaveBeenApplied } from '../outcome.ts';
import { isMisconfigured, isRefused, isTimedOut, needsOtherCertificate, transportFailureOf } from '../retry.ts';
import { goMessage } from './message.ts';
import { explainPeerPort, mentionPeerPort } from './peer-port.ts';
import { explainServer } from './server.ts';
import { explainQuorum } from './quorum.ts';
import type { EndpointState, Situation } from './situation.ts';
import { explainTransport } from './transport.ts';

export { askQuorum, type MemberAccess, mayLackQuorum, overHttp } from './ask-quorum.ts';
export { goMessage } from './message.ts';
export { withPeerPorts } from './peer-port.ts';
export { askRevisions } from './revisions.ts';
export { SharedDiagnosis } from './shared-diagnosis.ts';
export type { Situation } from './situation.ts';

/** Converts the error of a failed call to a ClientError with the message of Go's etcdctl and our explanations. */
export function explainCall(error: GrpcError, bounds: CallBounds, situation: Situation): ClientError {
  const message = goMessage(error, bounds);
  return new ClientError('rpc', message, {
    code: isTimedOut(error) ? StatusCode.DeadlineExceeded : error.code,
    explanations: causesOf(error, bounds, situation),
    obstacle: obstacleOf(situation),
    isSilent: isTimedOut(error) && situation.endpoints.every(isSilent),
    tlsCode: tlsCodeOf(situation),
    cause: error,
  });
}

function obstacleOf({ endpoints }: Situation): Obstacle | undefined {
  if (endpoints.some(({ isConnected }) => isConnected)) return undefined;
  return endpoints.every(({ failure }) => needsOtherCertificate(failure)) ? 'certificate' : 'connection';
}

function tlsCodeOf({ endpoints }: Situation): string | undefined {
  const codes = endpoints.map(({ failure, isConnected }) => {
    const cause = transportFailureOf(failure);
    if (isConnected || cause === undefined || TIMEOUT_CODES.includes(cause.code)) return undefined;
    return cause.phase === 'tls' || cause.code === OwnFailureCode.ClosedBeforeSettings ? cause.code : undefined;
  });
  return new Set(codes).size === 1 ? codes[0] : undefined;
}

const TIMEOUT_CODES: readonly string[] = ['ETIMEDOUT', OwnFailureCode.NoAnswer, OwnFailureCode.KeepAliveTimeout];

/** A stalled TLS handshake is silence too. An error from a proxy is an answer, even if it is retried until the deadline. */
function isSilent({ failure, isConnected }: EndpointState): boolean {
  const cause = transportFailureOf(failure);
  if (cause !== undefined) return ['tls', 'http2'].includes(cause.phase) && TIMEOUT_CODES.includes(cause.code);
  return isConnected && (!(failure instanceof GrpcError) || failure.code === StatusCode.DeadlineExceeded);
}

/** Whether every endpoint has refused the connection. */
export const hasNoListener = ({ endpoints }: Situation): boolean =>
  endpoints.every(({ failure }) => isRefused(failure));

/**
 * Explains why calls get no response. If the cluster is known to have no leader, describes its quorum. Otherwise
 * describes the problem of each endpoint.
 */
export function explainEndpoints(situation: Situation, limit?: DeadlineSource): Explanation[] {
  if (situation.quorum !== undefined) return explainQuorum(situation.quorum, situation);
  return situation.endpoints.flatMap((state) => explainEndpoint(state, situation, limit) ?? []);
}

function causesOf(error: GrpcError, bounds: CallBounds, situation: Situation): Explanation[] {
  if (error.code === StatusCode.Canceled && bounds.signal?.aborted) return [];
  const ofEndpoints = (): Explanation[] => explainEndpoints(situation, bounds.deadline?.source);
  if (isTimedOut(error) || isMisconfigured(error) || situation.quorum !== undefined) return ofEndpoints();
  if (error.cause instanceof TransportFailure) return [...ofEndpoints(), ...uncertain(error)];
  const cause = explainServer(error, situation);
  return cause === undefined ? [] : [cause];
}

/** If the request was sent but not answered, the server may or may not have processed it. */
function uncertain(error: GrpcError): Explanation[] {
  const { code, cause } = error;
  const isForeign = cause instanceof TransportFailure && cause.code === OwnFailureCode.ForeignResponse;
  if (!mayHaveBeenApplied(error) || (isForeign && code !== StatusCode.Unavailable)) return [];
  const what = cause instanceof TransportFailure && cause.phase === 'stream' ? 'stream' : 'connection';
  return [{ cause: `the ${what} was lost during the request: it may or may not have been carried out` }];
}

const MORE_TIME: Readonly<Record<DeadlineSource, string>> = {
  'command-timeout': '--command-timeout (ETCDCTL_COMMAND_TIMEOUT) allows more time; ',
  'dial-timeout': '--dial-timeout (ETCDCTL_DIAL_TIMEOUT) allows more time for the login; ',
  wait: '--wait allows more time; ',
  fixed: '',
};

function explainEndpoint(
  state: EndpointState,
  situation: Situation,
  limit: DeadlineSource = 'command-timeout',
): Explanation | undefined {
  const { endpoint } = state;
  if ('problem' in endpoint)
    return { endpoint: endpoint.text, cause: endpoint.problem, hint: 'check --endpoints (ETCDCTL_ENDPOINTS)' };
  // The client may have left the endpoint of the call for a healthy endpoint, or may have connected again.
  const { attempts } = situation;
  const wasAsked = attempts?.size ? attempts.has(endpoint) : state.isConnected;
  const failure = state.failure ?? attempts?.get(endpoint);
  const peerPort = explainPeerPort(state);
  if (peerPort !== undefined) return peerPort;
  const transport = transportFailureOf(failure);
  if (transport !== undefined) return mentionPeerPort(state, explainTransport(endpoint, transport, situation));
  if (failure instanceof GrpcError && failure.code !== StatusCode.DeadlineExceeded) {
    const cause = explainServer(failure, situation) ?? { cause: failure.details };
    return { ...cause, endpoint: endpoint.text };
  }
  if (!wasAsked) return undefined;
  return {
    endpoint: endpoint.text,
    cause: 'connected, but the request was not answered in time',
    hint: advice`${MORE_TIME[limit]}to see whether there is a leader: ${etcdctl`endpoint status --cluster -w table`}`,
  };
}
