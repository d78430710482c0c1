import { advice } from '../../base/index.ts';
import { OwnFailureCode } from '../../protocol/grpc/index.ts';
import type { Reach } from '../config.ts';
import type { Endpoint } from '../endpoints/endpoints.ts';
import type { Explanation } from '../errors.ts';
import { httpGet } from '../inspect/http.ts';
import { transportFailureOf } from '../retry.ts';
import type { EndpointState, Situation } from './situation.ts';

/** The timeout for the diagnostic request. It is short, because the request delays the report of the original error. */
const TIMEOUT_MS = 500;
const MAX_ANSWER_BYTES = 64 * 1024;
const DEFAULT_PEER_PORT = 2380;

/** The errors of a gRPC client that connects to a member's peer port. */
const suspicious: ReadonlySet<string> = new Set([
  OwnFailureCode.NotHttp2,
  OwnFailureCode.AlpnRefused,
  OwnFailureCode.ClosedBeforeSettings,
  OwnFailureCode.ForeignResponse,
]);

/**
 * Caches, for each endpoint, the result of checking whether it is a peer port. For a peer port, the result is the
 * member's client URLs.
 */
const asked = new WeakMap<Endpoint, Promise<readonly string[] | undefined>>();

/**
 * Finds out which endpoints are peer ports instead of client ports, by requesting /members over HTTP/1.1. Queries each
 * endpoint once, and only if its error is typical of a peer port.
 */
export async function withPeerPorts(situation: Situation): Promise<Situation> {
  // Do not look for peer ports through a tunnel, because a tunnel to a stopped member gives the same errors as a peer
  // port.
  if (situation.tunnel !== undefined) return situation;
  const endpoints = await Promise.all(
    situation.endpoints.map(async (state): Promise<EndpointState> => {
      const { endpoint } = state;
      if ('problem' in endpoint || !suspicious.has(transportFailureOf(state.failure)?.code ?? '')) return state;
      let answer = asked.get(endpoint);
      if (answer === undefined) {
        answer = askMembers(endpoint, situation).catch(() => undefined);
        asked.set(endpoint, answer);
      }
      const clientUrlsOfPeer = await answer;
      return clientUrlsOfPeer === undefined ? state : { ...state, clientUrlsOfPeer };
    }),
  );
  return { ...situation, endpoints };
}

/** Explains that an endpoint is a peer port; returns undefined if it is not known to be one. */
export function explainPeerPort({ endpoint, clientUrlsOfPeer: urls }: EndpointState): Explanation | undefined {
  if (urls === undefined) return undefined;
  return {
    endpoint: endpoint.text,
    cause: 'this is the peer port of an etcd member, which is for other members only',
    hint: `use its client port in --endpoints (ETCDCTL_ENDPOINTS): ${urls.join(',') || '2379 by default'}`,
  };
}

/**
 * Adds a hint about peer ports if the endpoint uses port 2380 and its TLS or HTTP/2 handshake failed. A peer port with
 * TLS may reject our request for /members, so the port number is the only evidence.
 */
export function mentionPeerPort(state: EndpointState, explanation: Explanation): Explanation {
  const { endpoint } = state;
  const phase = transportFailureOf(state.failure)?.phase;
  const isDefault =
    'address' in endpoint && endpoint.address.kind === 'tcp' && endpoint.address.port === DEFAULT_PEER_PORT;
  if (!isDefault || (phase !== 'tls' && phase !== 'http2')) return explanation;
  const hint = '2380 is the peer port of etcd by default: the client port is 2379';
  return { ...explanation, hint: explanation.hint === undefined ? hint : advice`${hint}; else ${explanation.hint}` };
}

/** Returns the client URLs of the member that has this peer port, or undefined if this is not a peer port. */
async function askMembers(endpoint: Endpoint, reach: Reach): Promise<readonly string[] | undefined> {
  const { address } = endpoint;
  if (address.kind !== 'tcp') return undefined;
  const request = { path: '/members', timeoutMs: TIMEOUT_MS, maxBytes: MAX_ANSWER_BYTES };
  const { status, headers, text } = await httpGet(endpoint, reach, request);
  return status === 200 && headers['x-etcd-cluster-id'] !== undefined ? clientUrls(text, address.port) : undefined;
}

/** Returns the client URLs of the member whose peer URL has this port; none unless exactly one member matches. */
function clientUrls(text: string, port: number): readonly string[] {
  try {
    const members: unknown = JSON.parse(text);
    if (!Array.isArray(members)) return [];
    const own = members.filter((member) => urlsOf(member, 'peerURLs').some((url) => url.endsWith(`:${port}`)));
    return own.length === 1 ? urlsOf(own[0], 'clientURLs') : [];
  } catch {
    return [];
  }
}

/** The response may come from any server and is printed, so accept only plain URLs. */
function urlsOf(member: unknown, field: string): string[] {
  const list: unknown = typeof member === 'object' && member !== null ? Reflect.get(member, field) : undefined;
  if (!Array.isArray(list)) return [];
  return list.filter((url) => typeof url === 'string' && /^https?:\/\/[\w.:[\]-]+$/.test(url));
}
