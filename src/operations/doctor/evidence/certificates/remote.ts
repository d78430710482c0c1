/**
 * Judges the certificates that the members serve, as a client or another member would. Members keep their connections
 * open, so a cluster with an unacceptable peer certificate works until a member restarts.
 */
import type { X509Certificate } from 'node:crypto';
import { allows } from '../../../../client/tls/certificate-contents.ts';
import { supports } from '../../../../protocol/wire/releases.ts';
import { followsLeader, isAnswering } from '../../../cluster/index.ts';
import { classified, derived, type Facts } from '../facts.ts';
import { dialingPair, type LocalNode } from '../../../../host/machine/facts/index.ts';
import { isExcused } from '../reach.ts';
import { isSameSubject } from '../subject.ts';
import { type Chain, isAutoTls, isFor, isSame, isSelfSigned, pathToAuthority } from './chains.ts';
import { localRoles } from './local.ts';
import { loadCertificates } from './node-files.ts';
import { authorityFileOf } from './roles.ts';
import { chainOf, partOf, type Shown, shownCertificates } from './served.ts';

type Trusted = { readonly authorities: readonly X509Certificate[] };

type ServedFact =
  | { readonly kind: 'dated' | 'lacks-server-auth' | 'wrong-host' }
  | ({ readonly kind: 'refused-here' } & Trusted)
  /** `isCertain` is false if the member may have a separate certificate for its own connections. */
  | { readonly kind: 'lacks-client-auth'; readonly isCertain: boolean }
  /** The member on this node will refuse the certificate, unless doctor has missed an intermediate certificate. */
  | ({ readonly kind: 'foreign'; readonly caFile: string; readonly isCertain: boolean } & Trusted)
  | ({ readonly kind: 'odd-authority'; readonly others: readonly Shown[] } & Trusted);

export const servedCertificates = classified(shownCertificates, judge);

/** Whether the member that serves a certificate is not working. A suspicious certificate is then the likely cause. */
export const isSilent = ({ state }: Shown): boolean =>
  state === undefined || !(followsLeader(state) || isExcused(state));

async function judge(shown: Shown, facts: Facts): Promise<ServedFact[]> {
  const { certificate, host, use, state } = shown;
  if (await isUnverified(shown, facts)) return [];
  const wrongHost: ServedFact[] = shown.isAdvertised && !isFor(certificate, host) ? [{ kind: 'wrong-host' }] : [];
  const local = await localRoles(facts);
  const isLocal = state?.member.peerURLs.some((url) => local?.peers.own.includes(url));
  const file = isLocal ? local?.checked.find(({ role }) => role.part === partOf(shown)) : undefined;
  // Do not repeat what the check of the certificate's file finds more exactly.
  if (file?.chain !== undefined && isSame(file.chain[0], certificate))
    return file.role.hosts.some((each) => each.host === host.toLowerCase()) ? [] : wrongHost;
  const found: ServedFact[] = [{ kind: 'dated' }, ...wrongHost];
  if (!allows(certificate, 'serverAuth')) found.push({ kind: 'lacks-server-auth' });
  const authorities = (await facts.files()).flatMap((each) => (each.flag === '--cacert' ? each.certificate : []));
  if (use === 'client') {
    const isRefused = state?.error?.obstacle === 'certificate' && authorities.length > 0;
    const isForeign = isRefused && pathToAuthority(chainOf(shown), authorities) === undefined;
    return isForeign ? [...found, { kind: 'refused-here', authorities }] : found;
  }
  const peers = (await shownCertificates(facts)).filter((each) => each.use === 'peer');
  const ofAuthority = (facts.node && verifyAsNode(shown, facts.node)) ?? oddAuthority(shown, peers, { authorities });
  return [...found, ...(await clientUse(shown, peers, facts)), ...ofAuthority];
}

/**
 * Whether the other side accepts a certificate without looking at its dates, names or issuer. Members with
 * `--peer-auto-tls` verify nothing. Clients of a member with `--auto-tls` have no authority to verify with: they turn
 * verification off, or pin the certificate, which is then judged as this client's `--cacert`.
 */
async function isUnverified(shown: Shown, facts: Facts): Promise<boolean> {
  if (!isAutoTls(shown.certificate)) return false;
  if (shown.use === 'client')
    return shown.state !== undefined && (shown.state.error?.obstacle !== 'certificate' || isExcused(shown.state));
  if (facts.node && dialingPair(facts.node.settings)) return false;
  return (await shownCertificates(facts)).every(({ use, certificate }) => use === 'client' || isAutoTls(certificate));
}

async function clientUse(shown: Shown, peers: readonly Shown[], facts: Facts): Promise<ServedFact[]> {
  if (facts.members.length === 1 || allows(shown.certificate, 'clientAuth')) return [];
  const others = peers.filter(({ subject }) => !isSameSubject(subject, shown.subject));
  const required = await Promise.all(
    (others.length > 0 ? others : [shown]).map(({ url }) => facts.requiresCertificate(url)),
  );
  const isUsed = required.includes(true) && (await usesItAsClientCertificate(shown, facts));
  return isUsed === false ? [] : [{ kind: 'lacks-client-auth', isCertain: isUsed === true }];
}

/**
 * Whether a member also presents its peer port's certificate when it connects to other members. Undefined if its
 * settings are unknown.
 */
async function usesItAsClientCertificate({ state }: Shown, facts: Facts): Promise<boolean | undefined> {
  if (state === undefined || !isAnswering(state)) return undefined;
  if (!supports(state.status.version, 'peerClientCertificate')) return true;
  const words = await facts.commandLine(state);
  const has = (flag: string): boolean => words.some((word) => word.replace(/^--?|=.*/gs, '') === flag);
  if (has('peer-client-cert-file')) return false;
  return has('peer-cert-file') ? true : undefined;
}

/**
 * Finds a peer certificate whose authority differs from the other members' authority.
 * @param authorities the authorities that this client trusts, which may differ from the authorities for peers
 */
function oddAuthority(shown: Shown, peers: readonly Shown[], { authorities }: Trusted): ServedFact[] {
  const authorityOf = (each: Shown): string | undefined => {
    const chain = chainOf(each);
    return pathToAuthority(chain, authorities) === undefined ? chain.at(-1)?.issuer : 'trusted';
  };
  const own = authorityOf(shown);
  const others = peers.filter((each) => !isSelfSigned(each.certificate) && authorityOf(each) !== own);
  const isOdd = others.some((each) => authorityOf(each) === 'trusted') || others.length > peers.length / 2;
  return own === 'trusted' || !isOdd ? [] : [{ kind: 'odd-authority', others, authorities }];
}

/**
 * Verifies another member's peer certificate in the same way as this node's member would.
 * @returns undefined if this node has no authority for peers
 */
function verifyAsNode(shown: Shown, node: LocalNode): ServedFact[] | undefined {
  const caFile = authorityFileOf(node.settings, 'peer-');
  const authorities = caFile && loadCertificates(node, caFile).value;
  if (!authorities) return undefined;
  const { certificate, issuers } = shown;
  if (pathToAuthority(chainOf(shown), authorities) !== undefined) return [];
  // With TLS 1.2, a member aborts the handshake with an unknown client, so doctor may not have received the member's
  // intermediate certificates.
  const isCertain = issuers !== undefined || authorities.some(({ subject }) => subject === certificate.issuer);
  const own = dialingPair(node.settings)?.cert;
  const ownIssuers = (own && loadCertificates(node, own).value?.slice(1)) || [];
  if (!isCertain && pathToAuthority([certificate, ...ownIssuers], authorities) !== undefined) return [];
  return [{ kind: 'foreign', caFile, authorities, isCertain }];
}

/** This client's own certificate and authorities, unless they are unused or are among the node's files. */
export const clientCertificates = derived(async (facts) => {
  const [files, shown, local] = await Promise.all([facts.files(), shownCertificates(facts), localRoles(facts)]);
  const ofNode = (local?.checked ?? []).flatMap(({ role, chain }) =>
    chain === undefined ? [] : [role.cert, ...role.verifiers.map(({ caFile }) => caFile)],
  );
  const chains = [
    ...shown.map(chainOf),
    ...files.flatMap((each): Chain[] => (each.flag === '--cert' ? [[each.certificate]] : [])),
  ];
  // An authority is unused if other authorities in the same file have signed the certificates in use.
  const isUnused = (path: string, authority: X509Certificate): boolean => {
    const bundle = files.flatMap((each) => (each.flag === '--cacert' && each.path === path ? each.certificate : []));
    const used = chains.flatMap((chain) => pathToAuthority(chain, bundle)?.at(-1) ?? []);
    return used.length > 0 && !used.some((each) => isSame(each, authority));
  };
  return files.filter(
    ({ flag, path, certificate }) => !ofNode.includes(path) && !(flag === '--cacert' && isUnused(path, certificate)),
  );
});
