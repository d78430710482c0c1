/**
 * Finds out what answers at a peer URL. A member serves its peer port even without a quorum, and requires no login
 * there.
 */
import { asError, attempt } from '../../base/index.ts';
import { type JsonValue, parseJson } from '../../base/text/parse-json.ts';
import type { Member } from '../../protocol/wire/index.ts';
import type { Reach } from '../config.ts';
import { readServedCertificate } from './certificates.ts';
import { type ConnectFailure, connectFailureOf } from './failures.ts';
import type { HttpAnswer } from './http.ts';
import { fetchPage } from './metrics.ts';
import { acceptsConnections } from './socket.ts';
import { isPlaceholder } from '../../base/etcd/member-urls.ts';

/** The cluster that the member at a peer URL belongs to, as that member knows it. */
export interface PeerCluster {
  readonly kind: 'etcd';
  readonly clusterId: bigint;
  readonly members: readonly Member[];
}

/**
 * - `locked`: a TLS server listens, but it and this client do not accept each other's certificates.
 * - `closed`: the host refuses the connection.
 * - `hangs`: the connection is accepted, but no answer comes.
 * - `other-service`: an HTTP server answers that is not etcd's peer port.
 * - `unknown`: anything else, such as a firewall, an unknown host name or a tunnel that does not lead there.
 */
interface PeerFailure {
  readonly kind: 'locked' | 'closed' | 'hangs' | 'other-service' | 'unknown';
  readonly error: string;
  /**
   * Why this machine could not connect. It is `refused` for the kind `closed`, and may be set for the kind `unknown`. It
   * is never set behind a tunnel or a proxy.
   */
  readonly reason?: ConnectFailure | undefined;
}

export type PeerAnswer = PeerCluster | PeerFailure;

/** Finds out what answers at a peer URL. Never rejects, and sends no password or token. */
export async function askPeer(url: string, reach: Reach, timeoutMs: number): Promise<PeerAnswer> {
  if (isPlaceholder(url)) return { kind: 'unknown', error: 'the address does not exist' };
  try {
    const page = await fetchPage(url, '/members', reach, timeoutMs);
    if (page.status === 400 && /HTTPS server/.test(page.text))
      return { kind: 'other-service', error: 'it expects TLS' };
    return clusterIn(page) ?? { kind: 'other-service', error: `/members has the status ${page.status}` };
  } catch (failure) {
    const error = asError(failure);
    return { ...(await classifyFailure(error, url, reach, timeoutMs)), error: error.message };
  }
}

async function classifyFailure(
  failure: Error,
  url: string,
  reach: Reach,
  timeoutMs: number,
): Promise<Omit<PeerFailure, 'error'>> {
  // Through a tunnel or a proxy, a failure says nothing about the peer port.
  const isDirect =
    reach.tunnel === undefined && !Object.keys(reach.variables ?? {}).some((name) => /^https_proxy$/i.test(name));
  const reason = connectFailureOf(failure);
  if (reason !== undefined) {
    if (!isDirect) return { kind: 'unknown' };
    if (reason === 'timeout' && (await acceptsConnections(url, Math.min(timeoutMs, CONNECT_AGAIN_MS))))
      return { kind: 'hangs' };
    return { kind: reason === 'refused' ? 'closed' : 'unknown', reason };
  }
  if (!/^(https|unixs):/.test(url) || ('syscall' in failure && failure.syscall === 'connect'))
    return { kind: 'unknown' };
  const served = await readServedCertificate(url, { ...reach, tls: undefined }, timeoutMs).catch(() => undefined);
  return { kind: served === undefined ? 'unknown' : 'locked' };
}

/**
 * After a request has timed out, a second connection tests whether the port accepts connections at all. Its timeout is
 * short, so that a firewall that drops packets does not double the waiting time.
 */
const CONNECT_AGAIN_MS = 300;

function clusterIn({ status, headers, text }: HttpAnswer): PeerCluster | undefined {
  const id = headers['x-etcd-cluster-id'];
  const list = status === 200 ? jsonOf(text) : undefined;
  if (typeof id !== 'string' || !/^[\da-f]{1,16}$/.test(id) || !Array.isArray(list)) return undefined;
  return { kind: 'etcd', clusterId: BigInt(`0x${id}`), members: list.flatMap(memberOf) };
}

function memberOf(value: JsonValue): Member[] {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return [];
  const { id, name, peerURLs, clientURLs, isLearner } = value;
  if (typeof id !== 'bigint') return [];
  return [
    {
      ID: id,
      name: typeof name === 'string' ? name : '',
      peerURLs: textsOf(peerURLs),
      clientURLs: textsOf(clientURLs),
      isLearner: isLearner === true,
    },
  ];
}

const textsOf = (value: JsonValue | undefined): string[] =>
  Array.isArray(value) ? value.filter((each) => typeof each === 'string') : [];

const jsonOf = (text: string): JsonValue | undefined => attempt(() => parseJson(text));

/** How far a member's clock is ahead of this machine's clock. The measurement may be wrong by up to `uncertaintyMs`. */
export interface ClockOffset {
  readonly aheadMs: number;
  readonly uncertaintyMs: number;
}

/**
 * Reads a member's clock from /raft/probing, the page that members use to probe each other. Returns undefined on
 * failure.
 */
export async function readPeerClock(url: string, reach: Reach, timeoutMs: number): Promise<ClockOffset | undefined> {
  const sentAt = Date.now();
  const page = await fetchPage(url, '/raft/probing', reach, timeoutMs).catch(() => undefined);
  const receivedAt = Date.now();
  const time = Date.parse(/"Now":"([^"]+)"/.exec(page?.text ?? '')?.[1] ?? '');
  if (Number.isNaN(time)) return undefined;
  return { aheadMs: time - (sentAt + receivedAt) / 2, uncertaintyMs: Math.abs(receivedAt - sentAt) / 2 };
}
