/** Lists the certificate files of a node, and what the clients or peers that see each certificate require of it. */
import { addressOf, isLoopback, isWildcard } from '../../../../base/etcd/member-urls.ts';
import type { Use } from '../../../../client/tls/certificate-contents.ts';
import {
  type ApiServer,
  dialingPair,
  fileOf,
  isOn,
  isSet,
  listOf,
  type LocalNode,
  type MemberSettings,
  type PairFiles,
  pairOf,
  tlsHosts,
  valueOf,
} from '../../../../host/machine/facts/index.ts';
import type { PeerUrls } from '../node/identity.ts';

/**
 * kubeadm's names for a member's server certificate and peer certificate. A certificate's content does not show whether
 * it is the server or the peer certificate.
 */
export type MemberPart = 'etcd-server' | 'etcd-peer';

/** The party that refuses a certificate if the certificate does not meet a requirement. */
export type Verifier = 'clients' | 'api-server' | 'gateway' | 'etcd' | 'etcd-of-api-server' | 'peers' | 'later-peers';

export interface Role extends PairFiles {
  readonly name: 'server' | 'gateway' | 'api-server' | 'tool' | 'peer' | 'peer-client';
  readonly part?: MemberPart;
  /** Whether etcd itself loads the certificate and its key. */
  readonly isOfMember: boolean;
  readonly uses: readonly { readonly use: Use; readonly by: Verifier }[];
  /** The CA files against which the certificate is verified. */
  readonly verifiers: readonly { readonly caFile: string; readonly by: Verifier }[];
  /** The hosts for which the certificate must be valid, each with the setting that names the host. */
  readonly hosts: readonly { readonly host: string; readonly namedBy: 'client-url' | 'etcd-servers' | 'peer-url' }[];
  /** The names in `--peer-cert-allowed-cn`, which is usually the same on all members. */
  readonly allowedNames?: { readonly names: readonly string[]; readonly by: Verifier };
}

/** @param prefix empty for the CA file that verifies clients, or `peer-` for the CA file that verifies peers */
export const authorityFileOf = (settings: MemberSettings, prefix: '' | 'peer-'): string | undefined =>
  fileOf(settings, `${prefix}trusted-ca-file`) ?? fileOf(settings, `${prefix}ca-file`);

interface Circumstances {
  /**
   * Since etcd 3.4, setting a CA file is enough to require client certificates. etcd 3.3 also needs
   * `--client-cert-auth`.
   */
  readonly authorityRequiresCertificates: boolean;
  readonly hasGateway: boolean;
  readonly peers: PeerUrls;
}

const requiresCertificates = (settings: MemberSettings, prefix: '' | 'peer-', known: Circumstances): boolean =>
  isOn(settings, `${prefix}client-cert-auth`) ||
  isSet(settings, `${prefix}ca-file`) ||
  (known.authorityRequiresCertificates && authorityFileOf(settings, prefix) !== undefined);

const usesTls = (settings: MemberSettings, flag: string): boolean =>
  valueOf(settings, flag) === undefined || listOf(settings, flag).some((url) => /^(https|unixs):/i.test(url));

const hostsIn = (urls: readonly string[], namedBy: Role['hosts'][number]['namedBy']): Role['hosts'] =>
  tlsHosts(urls).map((host) => ({ host, namedBy }));

const takesLoopback = (host: string): boolean => isLoopback(host) || isWildcard(host);

/** The URLs among the API server's `--etcd-servers` that lead to this member. */
export function ownServers({ servers }: Pick<ApiServer, 'servers'>, settings: MemberSettings): string[] {
  const own = ['listen-client-urls', 'advertise-client-urls'].flatMap((flag) => listOf(settings, flag).map(addressOf));
  return servers.filter((url) => {
    const address = addressOf(url);
    const hosts = own.flatMap((each) => (each && each.port === address?.port ? each.host : []));
    return address && hosts.some((host) => host === address.host || (isLoopback(address.host) && takesLoopback(host)));
  });
}

export function rolesOf(node: LocalNode, settings: MemberSettings, known: Circumstances): Role[] {
  const forPeers = usesTls(settings, 'listen-peer-urls') ? peerRoles(settings, known) : [];
  if (!usesTls(settings, 'listen-client-urls')) return forPeers;
  return [...serverRoles(node, settings, known), ...clientRoles(node, settings, known), ...forPeers];
}

/** The defaults for a client certificate that etcd itself presents. */
const OF_MEMBER = { isOfMember: true, verifiers: [], hosts: [] };

function serverRoles({ apiServer }: LocalNode, settings: MemberSettings, known: Circumstances): Role[] {
  const pair = pairOf(settings, '');
  if (pair === undefined) return [];
  const servers = apiServer === undefined ? [] : ownServers(apiServer, settings);
  const caFile = servers.length > 0 ? apiServer?.caFile : undefined;
  // etcd's JSON gateway connects to its own member as a client.
  const gatewayPair = pairOf(settings, 'client-');
  const gatewayUses: Role['uses'] =
    known.hasGateway && requiresCertificates(settings, '', known) ? [{ use: 'clientAuth', by: 'gateway' }] : [];
  const server: Role = {
    ...pair,
    name: 'server',
    part: 'etcd-server',
    isOfMember: true,
    uses: [{ use: 'serverAuth', by: 'clients' }, ...(gatewayPair ? [] : gatewayUses)],
    verifiers: caFile === undefined ? [] : [{ caFile, by: 'api-server' }],
    hosts: [...hostsIn(listOf(settings, 'advertise-client-urls'), 'client-url'), ...hostsIn(servers, 'etcd-servers')],
  };
  if (gatewayPair === undefined) return [server];
  return [server, { ...gatewayPair, ...OF_MEMBER, name: 'gateway', uses: gatewayUses }];
}

function clientRoles({ apiServer, toolPairs }: LocalNode, settings: MemberSettings, known: Circumstances): Role[] {
  if (!requiresCertificates(settings, '', known)) return [];
  const caFile = authorityFileOf(settings, '');
  const role = (pair: PairFiles, name: Role['name'], by: Verifier, isOurClient: boolean): Role => ({
    ...pair,
    name,
    isOfMember: false,
    uses: [{ use: 'clientAuth', by }],
    verifiers: caFile !== undefined && isOurClient ? [{ caFile, by }] : [],
    hosts: [],
  });
  const ofApiServer = apiServer?.pair && [
    role(apiServer.pair, 'api-server', 'etcd-of-api-server', ownServers(apiServer, settings).length > 0),
  ];
  const taken = [apiServer?.pair?.cert, fileOf(settings, 'cert-file')];
  const ofTools = toolPairs.filter(({ cert }) => !taken.includes(cert)).map((pair) => role(pair, 'tool', 'etcd', true));
  return [...(ofApiServer ?? []), ...ofTools];
}

function peerRoles(settings: MemberSettings, known: Circumstances): Role[] {
  const [served, dialing] = [pairOf(settings, 'peer-'), dialingPair(settings)];
  if (served === undefined || dialing === undefined) return [];
  // A member without peers makes no use of its peer certificate yet.
  const by: Verifier = known.peers.others.length > 0 ? 'peers' : 'later-peers';
  const caFile = authorityFileOf(settings, 'peer-');
  const isVerified = requiresCertificates(settings, 'peer-', known);
  const verifiers = caFile === undefined ? [] : [{ caFile, by }];
  const asClient = isVerified ? [{ use: 'clientAuth', by } as const] : [];
  const names = listOf(settings, 'peer-cert-allowed-cn');
  const allowed = names.length > 0 && { allowedNames: { names, by } };
  const isOnePair = served.cert === dialing.cert;
  const peer: Role = {
    ...served,
    ...(isOnePair && allowed),
    name: 'peer',
    part: 'etcd-peer',
    isOfMember: true,
    uses: [{ use: 'serverAuth', by }, ...(isOnePair ? asClient : [])],
    verifiers,
    hosts: hostsIn(known.peers.own, 'peer-url'),
  };
  const peerClient: Role = { ...dialing, ...allowed, ...OF_MEMBER, name: 'peer-client', uses: asClient };
  return isOnePair ? [peer] : [peer, { ...peerClient, verifiers: isVerified ? verifiers : [] }];
}
