import { advice, askedFlags } from '../../base/index.ts';
import { OwnFailureCode, plaintextPeers, type TransportFailure } from '../../protocol/grpc/index.ts';
import type { Endpoint } from '../endpoints/endpoints.ts';
import type { Explanation } from '../errors.ts';
import { explainHttpAnswer } from './server.ts';
import type { Situation } from './situation.ts';
import { explainTls } from './tls.ts';

const CHECK_ENDPOINTS = 'check --endpoints (ETCDCTL_ENDPOINTS)';
const SILENT_SERVER = `${CHECK_ENDPOINTS}; a member that was started without a quorum does not answer either, until enough other members are running`;
const CHECK_ROUTE = `${CHECK_ENDPOINTS}, the network and its firewalls`;

/**
 * A tunnel accepts a connection before it reaches the member, so these errors say nothing about the member's protocol.
 */
const tunnelCodes: ReadonlySet<string> = new Set([
  'ECONNRESET',
  'EPIPE',
  'ETIMEDOUT',
  OwnFailureCode.Closed,
  OwnFailureCode.NotHttp2,
  OwnFailureCode.NoAnswer,
]);

/** Explains why a connection could not be established, or why it was lost. */
export function explainTransport(endpoint: Endpoint, failure: TransportFailure, situation: Situation): Explanation {
  if (situation.tunnel !== undefined && (failure.phase === 'connect' || tunnelCodes.has(failure.code))) {
    return { endpoint: endpoint.text, ...situation.tunnel.explain(endpoint.address) };
  }
  return { endpoint: endpoint.text, ...byPhase[failure.phase](endpoint, failure, situation) };
}

type Explain = (endpoint: Endpoint, failure: TransportFailure, situation: Situation) => Explanation;

const byPhase: Readonly<Record<TransportFailure['phase'], Explain>> = {
  resolve: explainResolve,
  connect: (_, failure) => explainConnect(failure),
  tls: explainTls,
  http2: explainHttp2,
  stream: (_, failure) => explainStream(failure),
};

function explainResolve({ address }: Endpoint, failure: TransportFailure): Explanation {
  const host = address.kind === 'tcp' ? address.host : address.path;
  switch (failure.code) {
    case 'ENOTFOUND':
      return { cause: `host name ${JSON.stringify(host)} not found`, hint: CHECK_ENDPOINTS };
    case 'EAI_AGAIN':
    case 'ETIMEDOUT':
    case OwnFailureCode.NoAnswer:
      return {
        cause: `the name server gave no answer for host name ${JSON.stringify(host)}`,
        hint: 'check DNS, or use IP addresses in --endpoints (ETCDCTL_ENDPOINTS)',
      };
    default:
      return {
        cause: `host name ${JSON.stringify(host)} cannot be looked up: ${failure.message}`,
        hint: CHECK_ENDPOINTS,
      };
  }
}

const connectCauses: Readonly<Record<string, { readonly cause: string; readonly hint: string }>> = {
  ECONNREFUSED: { cause: 'connection refused', hint: `is etcd running there? ${CHECK_ENDPOINTS}` },
  ETIMEDOUT: { cause: 'no answer: timed out while connecting', hint: CHECK_ROUTE },
  [OwnFailureCode.NoAnswer]: { cause: 'no answer: timed out while connecting', hint: CHECK_ROUTE },
  EHOSTUNREACH: { cause: 'no route to the host', hint: CHECK_ROUTE },
  ENETUNREACH: { cause: 'no route to its network', hint: CHECK_ROUTE },
  ECONNRESET: { cause: 'the connection was reset', hint: CHECK_ROUTE },
  ENOENT: { cause: 'there is no such socket', hint: `is etcd running? ${CHECK_ENDPOINTS}` },
  EACCES: { cause: 'permission denied to connect to the socket', hint: 'run as a user who may write to the socket' },
};

function explainConnect({ code, message }: TransportFailure): Explanation {
  if (code === OwnFailureCode.ProxyFailed)
    return { cause: message, hint: 'check the variable HTTPS_PROXY, or list the endpoint in NO_PROXY' };
  return connectCauses[code] ?? { cause: `cannot connect: ${message}`, hint: CHECK_ENDPOINTS };
}

function explainHttp2(endpoint: Endpoint, failure: TransportFailure, situation: Situation): Explanation {
  switch (failure.code) {
    case OwnFailureCode.NotHttp2:
      if (plaintextPeers.has(failure.peer))
        return {
          cause:
            'the endpoint has answered before, but now closes new plaintext connections: etcd may be down, or have changed to https://',
          hint: 'if it is a proxy or a load balancer, check that etcd is running behind it',
        };
      return {
        cause: 'the server does not answer in plaintext HTTP/2: it wants TLS, is restarting, or is not etcd',
        hint: advice`if this lasts, use https:// in --endpoints, with ${askedFlags('--cacert=FILE')}, and --cert=FILE and --key=FILE if it asks for a client certificate`,
        needsTls: true,
      };
    case OwnFailureCode.ClosedBeforeSettings:
      return explainTls(endpoint, failure, situation);
    case OwnFailureCode.NoAnswer:
    case 'ETIMEDOUT':
      return {
        cause: 'the connection was accepted, but the server sends nothing: it hangs, or is not etcd',
        hint: SILENT_SERVER,
      };
    case OwnFailureCode.KeepAliveTimeout:
      return {
        cause: 'the server stopped answering (keep-alive timeout)',
        hint: 'is the host overloaded or gone? --keepalive-timeout=DURATION (ETCDCTL_KEEPALIVE_TIMEOUT) sets the timeout',
      };
    case OwnFailureCode.GoAway:
      return goAway(failure);
    default:
      return { cause: `the connection was lost: ${failure.message}` };
  }
}

const explainStream = ({ code, message }: TransportFailure): Explanation =>
  code === OwnFailureCode.ForeignResponse
    ? explainHttpAnswer(message)
    : { cause: `the request was not answered: ${message}` };

function goAway({ message }: TransportFailure): Explanation {
  if (!message.includes('too_many_pings')) return { cause: `the server ended the connection: ${message}` };
  return {
    cause: 'the server ended the connection because of too many keep-alive pings',
    hint: 'raise --keepalive-time=DURATION (ETCDCTL_KEEPALIVE_TIME)',
  };
}
