/** Compares the certificate files of a node with what its member serves and accepts, and with what its peers accept. */
import type { X509Certificate } from 'node:crypto';
import { groupBy } from '../../../../base/collections/group-by.ts';
import { allows } from '../../../../client/tls/certificate-contents.ts';
import { ClientError } from '../../../../client/index.ts';
import { supports } from '../../../../protocol/wire/releases.ts';
import { isAnswering } from '../../../cluster/index.ts';
import { flatMapAsync } from '../../lists.ts';
import { derived, type Facts } from '../facts.ts';
import { addressFaults } from '../node/addresses.ts';
import { hasGateway } from '../node/gateway.ts';
import { localSubject, peerUrlsOf } from '../node/identity.ts';
import { dialingPair, isOn, listOf, type LocalNode, settingOf } from '../../../../host/machine/facts/index.ts';
import { hostOf } from '../../../../base/etcd/member-urls.ts';
import { isCurrent, isFor, isSame, pathToAuthority } from './chains.ts';
import {
  checkAuthorityFile,
  type CheckedRole,
  checkRole,
  type FileFact,
  loadCertificates,
  type OfRole,
} from './node-files.ts';
import { authorityFileOf, type Role, rolesOf } from './roles.ts';
import { partOf, shownCertificates } from './served.ts';

/** What a connection with a certificate file shows, although the file itself is sound. */
type Trial = OfRole &
  (
    | { readonly kind: 'not-in-use'; readonly inUse: X509Certificate }
    | { readonly kind: 'refused-by-member'; readonly caFile: string }
    | { readonly kind: 'refused-by-peer'; readonly url: string }
    | { readonly kind: 'not-for-source'; readonly source: string }
  );

/** An authority's file that was written after etcd had read it. */
interface NewAuthority {
  readonly kind: 'authority-not-loaded';
  readonly path: string;
  readonly startedAt: Date;
  /** Whether the member refuses a certificate that the file now accepts. */
  readonly isRefusing: boolean;
}

/** The certificate files of the node's member. Undefined without `--local`. */
export const localRoles = derived(async (facts) => {
  const { node } = facts;
  if (node === undefined) return undefined;
  // A certificate need not name a peer URL that is known to be out of date.
  const hasMoved = (await addressFaults(facts).catch(() => [])).some(({ kind }) => kind === 'listed-elsewhere');
  const advertised = listOf(node.settings, 'initial-advertise-peer-urls');
  const peers = { ...peerUrlsOf(facts, node), ...(hasMoved && { own: advertised }) };
  const shown = await shownCertificates(facts);
  const answering = (await facts.states()).filter(isAnswering);
  const own = answering.filter(({ member }) => member.peerURLs.some((url) => peers.own.includes(url)));
  // If the node's member does not answer, it may have the version of any other member.
  const versions = (own.length > 0 ? own : answering).map(({ status }) => status.version);
  const known = {
    peers,
    authorityRequiresCertificates: versions.every((version) => supports(version, 'authorityRequiresCertificates')),
    hasGateway: hasGateway(node.settings, versions),
  };
  // Skip a host of a certificate file if a certificate that is valid for that host was served there. A proxy in front
  // of the member may serve its own certificate, so the file need not name the host.
  const isCovered = (role: Role, host: string): boolean =>
    shown.some((each) => partOf(each) === role.part && each.host === host && isFor(each.certificate, host));
  const checked = rolesOf(node, node.settings, known).map((role) =>
    checkRole({ ...role, hosts: role.hosts.filter(({ host }) => !isCovered(role, host)) }, node),
  );
  return { node, peers, checked, inProcess: node.process ? rolesOf(node, node.process, known) : [] };
});

type Local = NonNullable<Awaited<ReturnType<typeof localRoles>>>;

export const certificateFiles = derived(async (facts) => {
  const local = await localRoles(facts);
  if (local === undefined) return [];
  const { node, checked } = local;
  const has = (part: Role['part']): boolean => checked.some(({ role }) => role.part === part);
  const authorityFiles = [
    has('etcd-server') ? authorityFileOf(node.settings, '') : undefined,
    has('etcd-peer') ? authorityFileOf(node.settings, 'peer-') : undefined,
  ];
  const trials = await Promise.all([
    ...checked.map((each) => compareWithProcess(each, local, facts)),
    ...checked.map((each) => tryAtMember(each, local, facts)),
    tryAtPeers(local, facts),
  ]);
  const refusing = trials.flat().flatMap((trial) => (trial.kind === 'refused-by-member' ? trial.caFile : []));
  const all: (FileFact | Trial | NewAuthority)[] = [
    ...(await findNewAuthorities(local, facts)).filter(({ path }) => !refusing.includes(path)),
    ...checked.flatMap(({ found }) => found),
    ...authorityFiles.flatMap((path) => (path === undefined ? [] : checkAuthorityFile(path, node))),
    ...trials.flat(),
  ];
  const subject = localSubject(facts, node);
  return all.map((each) => ({ ...each, subject, node, values: { path: 'path' in each ? each.path : each.role.cert } }));
});

const isSound = ({ found }: CheckedRole, now: Date): boolean =>
  found.every((each) => each.kind === 'dated' && isCurrent(each.certificate, now));

/**
 * Finds a renewed certificate file that the member does not use. etcd reads its certificate files at each handshake,
 * but its process may have been started with another path, or its container may have mounted the old file.
 */
async function compareWithProcess(
  { role, chain }: CheckedRole,
  { node, inProcess }: Local,
  facts: Facts,
): Promise<Trial[]> {
  if (chain === undefined || !role.isOfMember || node.isStopped) return [];
  const processFile = inProcess.find(({ name }) => name === role.name)?.cert;
  const url = role.part === 'etcd-server' ? node.clientUrl : undefined;
  const served = url === undefined ? undefined : await facts.certificate(url, 'client').catch(() => undefined);
  const inUse = served?.certificate ?? (processFile && loadCertificates(node, processFile).value?.[0]);
  return !inUse || isSame(inUse, chain[0]) ? [] : [{ kind: 'not-in-use', inUse, role, leaf: chain[0] }];
}

/**
 * Finds client certificates that the running member refuses although its CA file now accepts them. etcd reads the CA
 * file only when it starts.
 */
async function tryAtMember(checked: CheckedRole, { node }: Local, { now }: Facts): Promise<Trial[]> {
  const { role, chain } = checked;
  const [verifier] = role.verifiers;
  if (role.isOfMember || !chain || !verifier || !isSound(checked, now)) return [];
  if (node.isStopped || node.clientUrl === undefined) return [];
  const isRefused = (await node.tryCertificate(node.clientUrl, role)) === 'refused';
  return isRefused ? [{ kind: 'refused-by-member', caFile: verifier.caFile, role, leaf: chain[0] }] : [];
}

/**
 * A newer file alone proves nothing, because it may have been written with the same content. So the member has to refuse
 * its own certificate although the file accepts it, or the file has to hold an authority that is younger than the process.
 */
async function findNewAuthorities({ node, checked, peers }: Local, { now, listError }: Facts): Promise<NewAuthority[]> {
  const { process } = node;
  if (process === undefined) return [];
  const sides = [
    { part: 'etcd-server', path: authorityFileOf(process, ''), url: node.clientUrl },
    { part: 'etcd-peer', path: authorityFileOf(process, 'peer-'), url: peers.own[0] },
  ];
  const found = await flatMapAsync(sides, async ({ part, path, url }): Promise<NewAuthority[]> => {
    const own = checked.find(({ role }) => role.part === part);
    const startedAt = own && path !== undefined ? node.startBeforeChange?.(path) : undefined;
    if (own === undefined || path === undefined || startedAt === undefined) return [];
    const authorities = loadCertificates(node, path).value ?? [];
    // The findings about a faulty file come first, because a restart would make the member use that file.
    if (own.chain === undefined || pathToAuthority(own.chain, authorities) === undefined) return [];
    const canTry = url?.startsWith('https:') && isSound(own, now) && allows(own.chain[0], 'clientAuth');
    const isYounger = authorities.some(({ validFromDate }) => validFromDate > startedAt);
    const isClientRefused =
      part === 'etcd-server' && listError instanceof ClientError && listError.obstacle === 'certificate';
    const isRefusing =
      url !== undefined && canTry ? (await node.tryCertificate(url, own.role)) === 'refused' : isClientRefused;
    return isRefusing || isYounger ? [{ kind: 'authority-not-loaded', path, startedAt, isRefusing }] : [];
  });
  return [...groupBy(found, ({ path }) => path).values()].map(
    (ofFile) => ofFile.find((each) => each.isRefusing) ?? ofFile[0],
  );
}

/**
 * Finds the other members that refuse this member's peer certificate. It connects to them with the certificate, because
 * only they know which authorities they trust.
 */
async function tryAtPeers({ node, checked, peers }: Local, facts: Facts): Promise<Trial[]> {
  const cert = dialingPair(node.settings)?.cert;
  const dialing = checked.findLast(({ role }) => role.cert === cert && role.isOfMember);
  if (dialing?.chain === undefined || !isSound(dialing, facts.now)) return [];
  const tried = { role: dialing.role, leaf: dialing.chain[0] };
  // Skip URLs that did not serve a certificate earlier, because a second connection would just time out too.
  const shown = await shownCertificates(facts);
  const asked = peers.others.filter((url) => shown.some((each) => each.url === url));
  return flatMapAsync(asked, async (url): Promise<Trial[]> => {
    const reception = await node.tryCertificate(url, tried.role);
    if (reception === 'closed') return compareSourceAddress(tried, url, node);
    return reception === 'refused' ? [{ kind: 'refused-by-peer', url, ...tried }] : [];
  });
}

/** etcd closes a peer's connection if it comes from an address that the peer's certificate does not name. */
async function compareSourceAddress(tried: OfRole, url: string, { network, settings }: LocalNode): Promise<Trial[]> {
  if (isOn(settings, 'experimental-set-member-localaddr')) return [];
  if (/SetMemberLocalAddr=true/.test(settingOf(settings, 'feature-gates')?.value ?? '')) return [];
  const source = await network?.sourceAddress(hostOf(url));
  if (source === undefined || tried.leaf.subjectAltName === undefined || isFor(tried.leaf, source)) return [];
  return [{ kind: 'not-for-source', source, ...tried }];
}
