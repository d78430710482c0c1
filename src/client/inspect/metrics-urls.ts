import { networkInterfaces } from 'node:os';
import { formatAddress } from '../../protocol/grpc/index.ts';
import type { ClientConfig } from '../config.ts';
import { readEndpoints } from '../endpoints.ts';

/** Where a member may serve its metrics, other than at its client URL. */
export interface MetricsUrls {
  /** What its own flags say, if the route to it or its node tells them. */
  readonly declared: readonly string[];
  /** Where distributions of Kubernetes serve them, in groups that are tried in turn. Other servers may listen there. */
  readonly usual: readonly (readonly string[])[];
}

/** All distributions with a separate port for metrics have this client port. With kops' 4001, 2381 is a peer port. */
const CLIENT_PORT = 2379;
/** kubeadm, k3s and RKE2, in plaintext. */
const PLAIN_PORT = 2381;
/** OpenShift: 9978 and 2381. k3s and RKE2: 2382. Talos: 2383. */
const HTTP_PORTS = [9978, 2381, 2382, 2383];

/** @param clientUrl where the member answers */
export function likelyMetricsUrls(clientUrl: string, config: ClientConfig): MetricsUrls {
  const { endpoints, tls, tunnel, localMember } = config;
  const ofLocal = localMember?.metricsUrls ?? [];
  const [own, ...configured] = readEndpoints([clientUrl, ...endpoints], tls !== undefined);
  if (own === undefined || 'problem' in own || own.address.kind !== 'tcp') return { declared: ofLocal, usual: [] };
  const declared = tunnel?.metricsUrls?.(own.address) ?? ofLocal;
  if (own.address.port !== CLIENT_PORT) return { declared, usual: [] };
  const { host } = own.address;
  // These ports are mostly open on loopback alone. A tunnel ends there anyway.
  const local = configured.flatMap((each) =>
    'problem' in each || each.address.kind !== 'tcp' || each.address.port !== CLIENT_PORT ? [] : each.address.host,
  );
  const others = [...local.filter((each) => /^(localhost|127\.[\d.]+|::1)$/.test(each)), ...loopbackOf(host)];
  const hosts = [...new Set([host, ...(tunnel === undefined ? others : [])])];
  const urls = (scheme: string, port: number): string[] =>
    hosts.map((each) => `${scheme}://${formatAddress({ kind: 'tcp', host: each, port })}`);
  const scheme = own.secure ? 'https' : 'http';
  const groups = [urls('http', PLAIN_PORT), HTTP_PORTS.flatMap((port) => urls(scheme, port))];
  // A firewall makes each group take the whole timeout. Through kubectl, each port takes a process.
  return { declared, usual: tunnel === undefined ? [[...new Set(groups.flat())]] : groups };
}

/** The loopback address of the same family, if the host is an address of this machine. */
function loopbackOf(host: string): string[] {
  let addresses: string[];
  try {
    addresses = Object.values(networkInterfaces()).flatMap((each = []) => each.map(({ address }) => address));
  } catch {
    return []; // Some sandboxes forbid the listing.
  }
  if (!addresses.includes(host)) return [];
  return [host.includes(':') ? '::1' : '127.0.0.1'];
}
