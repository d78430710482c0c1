/** Lists the certificate files of a node, and what the clients or peers that see each certificate require of it. */
import {
  isOn,
  addressOf,
  dialingPair,
  fileOf,
  isLoopback,
  listOf,
  pairOf,
  tlsHosts,
  valueOf,
} from '../node/settings.ts';
import type { PeerUrls } from '../node/identity.ts';
import type { ApiServer, LocalNode, MemberSettings, PairFiles } from '../node/local-node.ts';
import type { Use } from './chains.ts';
import type { MemberPart } from './renewal.ts';

/** What happens if a certificate does not meet a requirement. */
export interface Effect {
  readonly level: 'fail' | 'warn';
  /** The consequence as a clause, such as `etcd refuses it`. */
  readonly text: string;
}

export interface Role extends PairFiles {
  /** The certificate's name in a finding, such as `its server certificate`. */
  readonly what: string;
  readonly part?: MemberPart;
  /** Whether etcd itself loads the certificate and its key. */
  readonly isOfMember: boolean;
  readonly uses: readonly { readonly use: Use; readonly effect: Effect }[];
  /** The CA files against which the certificate is verified. */
  readonly verifiers: readonly { readonly caFile: string; readonly effect: Effect }[];
  /** The hosts for which the certificate must be valid, each with the setting that names the host. */
  readonly hosts: readonly { readonly host: string; readonly namedBy: string }[];
  /** The names in `--peer-cert-allowed-cn`, which is usually the same on all members. */
  readonly allowedNames?: { readonly names: readonly string[]; readonly effect: Effect };
}

const fails = (text: string): Effect => ({ level: 'fail', text });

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
  settings.flags.has(`${prefix}ca-file`) ||
  (known.authorityRequiresCertificates && authorityFileOf(settings, prefix) !== undefined);

const usesTls = (settings: MemberSettings, flag: string): boolean =>
  valueOf(settings, flag) === undefined || listOf(settings, flag).some((url) => /^(https|unixs):/i.test(url));

const hostsIn = (settings: MemberSettings, flag: string): Role['hosts'] =>
  tlsHosts(listOf(settings, flag)).map((host) => ({ host, namedBy: `--${flag}` }));

/** The URLs among the API server's `--etcd-servers` that lead to this member. */
export function ownServers({ servers }: ApiServer, settings: MemberSettings): string[] {
  const own = ['listen-client-urls', 'advertise-client-urls'].flatMap((flag) => listOf(settings, flag).map(addressOf));
  return servers.filter((url) => {
    const address = addressOf(url);
    return own.some(
      (each) => each && each.port === address?.port && (each.host === address.host || isLoopback(address.host)),
    );
  });
}

export function rolesOf(node: LocalNode, settings: MemberSettings, known: Circumstances): Role[] {
  return [
    ...(usesTls(settings, 'listen-client-urls')
      ? [...serverRoles(node, settings, known), ...clientRoles(node, settings, known)]
      : []),
    ...(usesTls(settings, 'listen-peer-urls') ? peerRoles(settings, known) : []),
  ];
}

function serverRoles({ apiServer }: LocalNode, settings: MemberSettings, known: Circumstances): Role[] {
  const pair = pairOf(settings, '');
  if (pair === undefined) return [];
  const servers = apiServer === undefined ? [] : ownServers(apiServer, settings);
  const caFile = servers.length > 0 ? apiServer?.caFile : undefined;
  // etcd's JSON gateway connects to its own member as a client.
  const gatewayPair = pairOf(settings, 'client-');
  const gatewayUses: Role['uses'] =
    known.hasGateway && requiresCertificates(settings, '', known)
      ? [{ use: 'clientAuth', effect: { level: 'warn', text: 'its JSON gateway fails and logs "bad certificate"' } }]
      : [];
  const server: Role = {
    ...pair,
    what: 'its server certificate',
    part: 'etcd-server',
    isOfMember: true,
    uses: [{ use: 'serverAuth', effect: fails('clients refuse it') }, ...(gatewayPair ? [] : gatewayUses)],
    verifiers: caFile === undefined ? [] : [{ caFile, effect: fails('the API server refuses it') }],
    hosts: [
      ...hostsIn(settings, 'advertise-client-urls'),
      ...tlsHosts(servers).map((host) => ({ host, namedBy: "the API server's --etcd-servers" })),
    ],
  };
  if (gatewayPair === undefined) return [server];
  const what = 'the client certificate of its gateway';
  return [server, { ...gatewayPair, what, isOfMember: true, uses: gatewayUses, verifiers: [], hosts: [] }];
}

function clientRoles({ apiServer, toolPairs }: LocalNode, settings: MemberSettings, known: Circumstances): Role[] {
  if (!requiresCertificates(settings, '', known)) return [];
  const caFile = authorityFileOf(settings, '');
  const role = (pair: PairFiles, what: string, effect: Effect, isOurClient: boolean): Role => ({
    ...pair,
    what,
    isOfMember: false,
    uses: [{ use: 'clientAuth', effect }],
    verifiers: caFile !== undefined && isOurClient ? [{ caFile, effect }] : [],
    hosts: [],
  });
  const ofApiServer = apiServer?.pair && [
    role(
      apiServer.pair,
      "the API server's client certificate",
      fails('etcd refuses the API server'),
      ownServers(apiServer, settings).length > 0,
    ),
  ];
  const taken = [apiServer?.pair?.cert, fileOf(settings, 'cert-file')];
  const ofTools = toolPairs
    .filter(({ cert }) => !taken.includes(cert))
    .map((pair) => role(pair, 'the client certificate', fails('etcd refuses it'), true));
  return [...(ofApiServer ?? []), ...ofTools];
}

function peerRoles(settings: MemberSettings, known: Circumstances): Role[] {
  const [served, dialing] = [pairOf(settings, 'peer-'), dialingPair(settings)];
  if (served === undefined || dialing === undefined) return [];
  // A member without peers makes no use of its peer certificate yet.
  const effect: Effect =
    known.peers.others.length > 0
      ? fails('the other members refuse the certificate at their next connection')
      : { level: 'warn', text: 'a member that is added later would refuse the certificate' };
  const caFile = authorityFileOf(settings, 'peer-');
  const isVerified = requiresCertificates(settings, 'peer-', known);
  const verifiers = caFile === undefined ? [] : [{ caFile, effect }];
  const asClient = isVerified ? [{ use: 'clientAuth', effect } as const] : [];
  const names = listOf(settings, 'peer-cert-allowed-cn');
  const allowed = names.length > 0 && { allowedNames: { names, effect } };
  const isOnePair = served.cert === dialing.cert;
  const peer: Role = {
    ...served,
    ...(isOnePair && allowed),
    what: 'its peer certificate',
    part: 'etcd-peer',
    isOfMember: true,
    uses: [{ use: 'serverAuth', effect }, ...(isOnePair ? asClient : [])],
    verifiers,
    hosts: tlsHosts(known.peers.own).map((host) => ({ host, namedBy: 'its peer URL' })),
  };
  if (isOnePair) return [peer];
  const what = 'its client certificate for peers';
  return [
    peer,
    {
      ...dialing,
      ...allowed,
      what,
      isOfMember: true,
      uses: asClient,
      verifiers: isVerified ? verifiers : [],
      hosts: [],
    },
  ];
}
