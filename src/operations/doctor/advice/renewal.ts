/** Instructions for replacing a certificate, which depend on the program that issued it. */
import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { hostOf, isLoopback, isWildcard } from '../../../base/etcd/member-urls.ts';
import { commonNameOf } from '../../../client/tls/certificate-contents.ts';
import { renewalAdvice, type RenewalRequest } from '../../../ecosystem/distributions/index.ts';
import { releaseHas, releaseText } from '../../../ecosystem/kubernetes/index.ts';
import { supports } from '../../../protocol/wire/releases.ts';
import { type Classified, type Detections, type Detector, when } from '../cause.ts';
import { isDue, lifetimes } from '../evidence/certificates/lifetimes.ts';
import type { MemberPart } from '../evidence/certificates/roles.ts';
import { answeringStates, type Evidence, type Facts } from '../evidence/facts.ts';
import { hostsOf, URL_FLAGS } from '../evidence/node/addresses.ts';
import { localSubject } from '../evidence/node/identity.ts';
import { isSameSubject, type Subject } from '../evidence/subject.ts';
import { filterAsync } from '../lists.ts';
import type { Fix } from '../fix.ts';

/**
 * Returns the fix that gives a certificate new dates, a new key and the signature of the node's authority.
 * @param change what else the new certificate needs, such as `with this name as subjectAltName`
 * @param missingName the host name or address that the certificate lacks
 */
export type Renew = (
  certificate: X509Certificate,
  part: MemberPart | undefined,
  change?: string,
  missingName?: string,
) => Fix;

/**
 * @param subject the member on whose host the fix is run
 * @param isOneOfSeveral whether to advise one step for all certificates of a node, if their issuer has such a step
 */
export async function renewalFor(facts: Facts, subject: Subject | undefined, isOneOfSeveral = false): Promise<Renew> {
  const known = {
    ...(await kubeadmOf(facts)),
    address: await addressOfMember(facts, subject),
    kubelet: await kubeletOf(facts),
    local: facts.node?.advice.installation,
  };
  return (certificate, memberPart, change, missingName) =>
    renewalAdvice({ ...known, certificate, memberPart, missingName, isOneOfSeveral }, change);
}

const isOuter = (host: string): boolean => isIP(host) !== 0 && !isLoopback(host) && !isWildcard(host);

/** kubeadm gives the API server and etcd of a node the same address. An address that the node lacks is left out. */
async function addressOfMember(facts: Facts, subject: Subject | undefined): Promise<string | undefined> {
  const { node } = facts;
  const listed = (facts.members.find((member) => isSameSubject(member, subject))?.peerURLs ?? []).map(hostOf);
  if (node === undefined || !isSameSubject(localSubject(facts, node), subject)) return listed.find(isOuter);
  const hosts = [...hostsOf(node.settings, ['initial-advertise-peer-urls', ...URL_FLAGS]), ...listed].filter(isOuter);
  return (await filterAsync(hosts, async (host) => (await node.network?.hasAddress(host)) !== false))[0];
}

async function kubeadmOf(facts: Facts) {
  const release = await facts.kubernetesRelease?.();
  if (release === undefined) {
    const versions = (await answeringStates(facts)).map(({ status }) => status.version);
    return { mayBeOldKubeadm: versions.length === 0 || versions.some((version) => !supports(version, 'kubeadmCerts')) };
  }
  const configVersion = releaseHas(release, 'kubeadmV1beta4')
    ? 'v1beta4'
    : releaseHas(release, 'kubeadmV1beta3')
      ? 'v1beta3'
      : 'v1beta2';
  const isOldKubeadm = !releaseHas(release, 'kubeadmCerts');
  return { mayBeOldKubeadm: false, isOldKubeadm, kubernetesVersion: `v${releaseText(release)}.0`, configVersion };
}

async function kubeletOf(facts: Facts): Promise<RenewalRequest['kubelet']> {
  const found = (await lifetimes(facts)).find((each) => each.from === 'kubelet');
  if (found === undefined) return undefined;
  const need = found.isEmbedded && found.hasSuccessor ? 'rotated-file' : isDue(found) ? 'new-kubeconfig' : 'nothing';
  return { need, node: (commonNameOf(found.certificate) ?? '').replace(/^system:node:/, ''), server: found.server };
}

/** Like `when`, but gives the description of a certificate's fault the advice that fits the cluster. */
export const withRenewal = <Item extends Classified, Kind extends Item['kind']>(
  evidence: Evidence<readonly Item[]>,
  kind: Kind,
  describe: (item: Item & { readonly kind: Kind }, renew: Renew, facts: Facts) => Detections | Promise<Detections>,
): Detector =>
  when(evidence, kind, async (item, facts) => describe(item, await renewalFor(facts, item.subject), facts));

export const NEW_AUTHORITY_FIX = 'create a new certificate authority, and reissue all certificates with it';
export const NEW_INTERMEDIATE_FIX = 'renew the intermediate CA, and replace it in that file';
