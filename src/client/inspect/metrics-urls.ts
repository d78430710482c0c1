import { isLoopback } from '../../base/etcd/member-urls.ts';
import { formatAddress } from '../../protocol/grpc/index.ts';
import type { ClientConfig } from '../config.ts';
import { readEndpoints } from '../endpoints/endpoints.ts';
import { isOwnAddress } from './own-address.ts';

/** Where a member may serve its metrics, other than at its client URL. */
export interface MetricsUrls {
  /** The URLs from the member's own flags, if the tunnel or the local node's configuration reveals them. */
  readonly declared: readonly string[];
  /**
   * The metrics URLs that Kubernetes distributions use by default, in groups that are tried in order. They are guesses,
   * so a server other than this member may answer.
   */
  readonly usual: readonly (readonly string[])[];
}

/**
 * Metrics ports are guessed only for members with this client port. Every Kubernetes distribution that has a metrics
 * port uses it. The check excludes kops, which uses client port 4001, and where the usual metrics port 2381 is a peer
 * port.
 */
const CLIENT_PORT = 2379;
/** The plaintext metrics port of kubeadm, k3s and RKE2. */
const PLAIN_PORT = 2381;
/** The metrics ports of OpenShift (9978 and 2381), k3s and RKE2 (2382), and Talos (2383). */
const HTTP_PORTS = [9978, 2381, 2382, 2383];

/** @param clientUrl the client URL at which the member answers */
export function likelyMetricsUrls(clientUrl: string, config: ClientConfig): MetricsUrls {
  const { endpoints, tls, tunnel, localMember } = config;
  const ofLocal = localMember?.metricsUrls ?? [];
  const [own, ...configured] = readEndpoints([clientUrl, ...endpoints], tls !== undefined);
  if (own === undefined || 'problem' in own || own.address.kind !== 'tcp') return { declared: ofLocal, usual: [] };
  const declared = tunnel?.metricsUrls?.(own.address) ?? ofLocal;
  if (own.address.port !== CLIENT_PORT) return { declared, usual: [] };
  const { host } = own.address;
  // Metrics ports usually listen only on loopback, so try loopback addresses too. That is unnecessary with a tunnel,
  // which already connects to the member's loopback address.
  const local = configured.flatMap((each) =>
    'problem' in each || each.address.kind !== 'tcp' || each.address.port !== CLIENT_PORT ? [] : each.address.host,
  );
  const others = [...local.filter(isLoopback), ...loopbackOf(host)];
  const hosts = [...new Set([host, ...(tunnel === undefined ? others : [])])];
  const urls = (scheme: string, port: number): string[] =>
    hosts.map((each) => `${scheme}://${formatAddress({ kind: 'tcp', host: each, port })}`);
  const scheme = own.secure ? 'https' : 'http';
  const groups = [urls('http', PLAIN_PORT), HTTP_PORTS.flatMap((port) => urls(scheme, port))];
  // Without a tunnel, try all URLs at once, so that a firewall costs only one timeout. Through a kubectl tunnel, try
  // one group at a time, because each port needs its own kubectl process.
  return { declared, usual: tunnel === undefined ? [[...new Set(groups.flat())]] : groups };
}

/** The loopback address of the same family, if the host is an address of this machine. */
function loopbackOf(host: string): string[] {
  if (!isOwnAddress(host)) return [];
  return [host.includes(':') ? '::1' : '127.0.0.1'];
}
