/** Compares the certificate files of a node with what its member serves and accepts, and with what its peers accept. */
import { supports } from '../../../protocol/wire/releases.ts';
import { isAnswering } from '../../cluster/index.ts';
import type { Facts } from '../facts.ts';
import type { Observation } from '../finding.ts';
import { hasGateway } from '../node/gateway.ts';
import { currentSettings, type PeerUrls } from '../node/identity.ts';
import type { LocalNode } from '../node/local-node.ts';
import { addressOf, dialingPair, isOn } from '../node/settings.ts';
import type { Finding } from '../report.ts';
import { type Chain, isCurrent, isFor, isSame, pathToAuthority } from './chains.ts';
import { dateFindings, NEW_AUTHORITY_FIX, timeText } from './dates.ts';
import { loadCertificates } from './node-files.ts';
import { type CheckedRole, checkRole } from './on-node.ts';
import type { Renewal } from './renewal.ts';
import { authorityFileOf, type Role, rolesOf } from './roles.ts';
import { chainOf, issuerText, partOf, type Shown } from './served.ts';

export interface LocalCertificates {
  readonly checked: readonly CheckedRole[];
  readonly observations: readonly Observation[];
  readonly ownPeerUrls: readonly string[];
}

export async function checkLocalCertificates(
  facts: Facts,
  node: LocalNode,
  { peers, shown, renewal }: { readonly peers: PeerUrls; readonly shown: readonly Shown[]; readonly renewal: Renewal },
): Promise<LocalCertificates> {
  const answering = (await facts.states()).filter(isAnswering);
  const own = answering.filter(({ member }) => member.peerURLs.some((url) => peers.own.includes(url)));
  // If the node's member does not answer, it may have the version of any other member.
  const versions = (own.length > 0 ? own : answering).map(({ status }) => status.version);
  const known = {
    peers,
    authorityRequiresCertificates: versions.every((version) => supports(version, 'authorityRequiresCertificates')),
    hasGateway: hasGateway(node.settings, versions),
  };
  const context = { node, now: facts.now, renewal };
  // Skip a host of a certificate file if a certificate that is valid for that host was served there. A proxy in front
  // of the member may serve its own certificate, so the file need not name the host.
  const isCovered = (role: Role, host: string): boolean =>
    shown.some((each) => partOf(each) === role.part && each.host === host && isFor(each.certificate, host));
  const checked = rolesOf(node, node.settings, known).map((role) =>
    checkRole({ ...role, hosts: role.hosts.filter(({ host }) => !isCovered(role, host)) }, context),
  );
  const inProcess = node.process ? rolesOf(node, node.process, known) : [];
  const live = await Promise.all([
    ...checked.map((each) => staleFindings(each, inProcess, facts, node)),
    ...checked.map((each) => refusedClientFindings(each, node)),
    refusedPeerFindings(checked, peers.others, shown, node, renewal),
  ]);
  const observations = [
    ...checked.flatMap((each) => each.observations),
    ...authorityFileFindings(checked, node, facts.now),
    ...live.flat(),
  ];
  return { checked, observations, ownPeerUrls: peers.own };
}

const isSound = ({ observations }: CheckedRole): boolean =>
  observations.every(
    ({ level, ...rest }) => level === 'ok' || ('code' in rest && rest.code === 'certificate-expiring'),
  );

/**
 * Checks that each CA file holds a valid authority, even if that authority has signed none of this node's certificates.
 */
function authorityFileFindings(checked: readonly CheckedRole[], node: LocalNode, now: Date): Observation[] {
  const has = (part: Role['part']): boolean => checked.some(({ role }) => role.part === part);
  const files = [
    has('etcd-server') ? authorityFileOf(node.settings, '') : undefined,
    has('etcd-peer') ? authorityFileOf(node.settings, 'peer-') : undefined,
  ];
  return files.flatMap((path): Observation | Observation[] => {
    if (path === undefined) return [];
    const denied = node.readProblem(path);
    if (denied) return { ...denied, level: 'fail', code: 'certificate-invalid', values: { path } };
    const { value: authorities, problem } = loadCertificates(node, path, 'the authority');
    if (authorities === undefined) return problem;
    const latest = authorities.reduce((a, b) => (Date.parse(b.validTo) > Date.parse(a.validTo) ? b : a));
    return dateFindings(latest, `the authority in ${path}`, NEW_AUTHORITY_FIX, now, { path });
  });
}

/**
 * Finds a renewed certificate file that the member does not use. etcd reads its certificate files at each handshake,
 * but its process may have been started with another path, or its container may have mounted the old file.
 */
async function staleFindings(
  { role, chain }: CheckedRole,
  inProcess: readonly Role[],
  facts: Facts,
  node: LocalNode,
): Promise<Finding[]> {
  if (chain === undefined || !role.isOfMember || node.isStopped) return [];
  const processFile = inProcess.find(({ what }) => what === role.what)?.cert;
  const url = role.part === 'etcd-server' ? node.clientUrl : undefined;
  const served = url === undefined ? undefined : await facts.certificate(url, 'client').catch(() => undefined);
  const inUse = served?.certificate ?? (processFile && loadCertificates(node, processFile, role.what).value?.[0]);
  if (!inUse || isSame(inUse, chain[0])) return [];
  const until = timeText(new Date(inUse.validTo));
  return [
    {
      level: isCurrent(inUse, facts.now) ? 'warn' : 'fail',
      code: 'certificate-not-in-use',
      text: `${role.what} ${role.cert} is not in use, because the running member uses a different certificate, valid until ${until}`,
      fix: node.advice.restart,
      values: { path: role.cert },
    },
  ];
}

/**
 * Finds client certificates that the running member refuses although its CA file now accepts them. etcd reads the CA
 * file only when it starts.
 */
async function refusedClientFindings(checked: CheckedRole, node: LocalNode): Promise<Finding[]> {
  const { role } = checked;
  const [verifier] = role.verifiers;
  if (role.isOfMember || !verifier || !isSound(checked) || node.isStopped || node.clientUrl === undefined) return [];
  if ((await node.tryCertificate(node.clientUrl, role)) !== 'refused') return [];
  const settings = currentSettings(node);
  const limits = ['client-crl-file', 'client-cert-allowed-hostname'].filter((flag) => settings.flags.has(flag));
  const orLimit = limits.map((flag) => `; if that does not help, check --${flag}`).join('');
  return [
    {
      level: 'fail',
      code: 'certificate-not-in-use',
      text: `the running member refuses ${role.what} ${role.cert}, although the authority in ${verifier.caFile} has signed it; etcd reads that file only when it starts`,
      fix: `${node.advice.restart}${orLimit}`,
      values: { path: verifier.caFile },
    },
  ];
}

/**
 * Finds the other members that refuse this member's peer certificate. It connects to them with the certificate, because
 * only they know which authorities they trust.
 */
async function refusedPeerFindings(
  checked: readonly CheckedRole[],
  peers: readonly string[],
  shown: readonly Shown[],
  node: LocalNode,
  renewal: Renewal,
): Promise<Finding[]> {
  const cert = dialingPair(node.settings)?.cert;
  const dialing = checked.findLast(({ role }) => role.cert === cert && role.isOfMember);
  if (dialing?.chain === undefined || !isSound(dialing)) return [];
  const { role, chain } = dialing;
  // Skip URLs that did not serve a certificate earlier, because a second connection would just time out too.
  const asked = peers.filter((url) => shown.some((each) => each.url === url));
  const found = asked.map(async (url): Promise<Finding[]> => {
    const reception = await node.tryCertificate(url, role);
    if (reception === 'closed') return sourceAddressFindings(role, chain, url, node, renewal);
    if (reception !== 'refused') return [];
    const text = `the member at ${url} refuses ${role.what} ${role.cert}`;
    const fix =
      "give both members the same --peer-trusted-ca-file, and restart the member whose file has changed; also check that member's clock, --peer-cert-allowed-cn and --peer-crl-file";
    return [{ level: 'fail', code: 'certificate-untrusted', text, fix, values: { path: role.cert, url } }];
  });
  return (await Promise.all(found)).flat();
}

/** etcd closes a peer's connection if it comes from an address that the peer's certificate does not name. */
async function sourceAddressFindings(
  role: Role,
  [leaf]: Chain,
  url: string,
  { network, settings }: LocalNode,
  renewal: Renewal,
): Promise<Finding[]> {
  if (
    isOn(settings, 'experimental-set-member-localaddr') ||
    /SetMemberLocalAddr=true/.test(settings.flags.get('feature-gates') ?? '')
  )
    return [];
  const source = await network?.sourceAddress(addressOf(url)?.host ?? '');
  if (source === undefined || leaf.subjectAltName === undefined || isFor(leaf, source)) return [];
  return [
    {
      level: 'fail',
      code: 'certificate-wrong-host',
      text: `${role.what} ${role.cert} is not for ${source}, the address that this node connects from, so the other members close its connections; it is for ${leaf.subjectAltName}`,
      fix: renewal.reissue(leaf, role.part, 'with this address as subjectAltName'),
      values: { path: role.cert, host: source },
    },
  ];
}

/**
 * Verifies another member's peer certificate in the same way as this node's member would.
 * @returns undefined if this node has no authority for peers
 */
export function foreignPeerFindings(shown: Shown, node: LocalNode, renewal: Renewal): Finding[] | undefined {
  const caFile = authorityFileOf(node.settings, 'peer-');
  const authorities = caFile && loadCertificates(node, caFile, 'the authority').value;
  if (!authorities) return undefined;
  const { certificate, issuers } = shown;
  if (pathToAuthority(chainOf(shown), authorities) !== undefined) return [];
  // With TLS 1.2, a member aborts the handshake with an unknown client, so doctor may not have received the member's
  // intermediate certificates.
  const mayHaveIntermediate =
    issuers === undefined && !authorities.some(({ subject }) => subject === certificate.issuer);
  const own = dialingPair(node.settings)?.cert;
  const ownIssuers = (own && loadCertificates(node, own, 'its peer certificate').value?.slice(1)) || [];
  if (mayHaveIntermediate && pathToAuthority([certificate, ...ownIssuers], authorities) !== undefined) return [];
  return [
    {
      level: mayHaveIntermediate ? 'warn' : 'fail',
      code: 'certificate-untrusted',
      text: `its peer certificate is not signed by the authority in ${caFile}, so the member on this node will refuse its next connection; its issuer is ${issuerText(certificate, authorities)}`,
      fix: `if ${caFile} is the cluster's authority, copy it to that member's host, and there do this: ${renewal.renew(certificate, 'etcd-peer')}`,
    },
  ];
}
