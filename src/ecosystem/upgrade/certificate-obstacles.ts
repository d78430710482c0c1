/** Judges a member's certificates as the next release would. */
import type { CertificateFacts, MemberFacts, Obstacle } from './facts.ts';
import type { Step } from './rules.ts';
import { isFalse, settingIn, valueIn } from './settings.ts';

type Found = Pick<Obstacle, 'level' | 'text' | 'fix'> | [];

/** Whether only its trusted CA makes a member demand certificates, which etcd 3.3 does not do. */
function hasOnlyAuthority({ definition }: MemberFacts, prefix: '' | 'peer-'): boolean {
  const has = (flag: string): boolean => (settingIn(definition, prefix + flag) ?? { value: '' }).value !== '';
  const urls = valueIn(definition, `listen-${prefix || 'client-'}urls`) ?? 'https:';
  const isDemanded = has('ca-file') || !isFalse(valueIn(definition, `${prefix}client-cert-auth`) || 'false');
  return has('trusted-ca-file') && /(https|unixs):/.test(urls) && !isDemanded;
}

function clientsNeedCertificates(member: MemberFacts): Found {
  if (!hasOnlyAuthority(member, '')) return [];
  const text =
    'from 3.4 on, --trusted-ca-file makes it refuse clients without a certificate, even without --client-cert-auth';
  const remove = member.advice?.setFlag('trusted-ca-file', undefined) ?? 'remove --trusted-ca-file';
  return { level: 'warn', text, fix: `give every client a certificate of that CA, or ${remove}` };
}

function peersNeedCertificates(member: MemberFacts): Found {
  const lacksUse = member.certificates?.find(({ role }) => role === 'peer')?.allowsClientAuth === false;
  const isCertain = hasOnlyAuthority(member, 'peer-');
  // The setting may be in a variable that cannot be seen.
  if (!isCertain && !(lacksUse && member.definition?.gaps.length !== 0)) return [];
  const effect = lacksUse
    ? ', and its peer certificate lacks the usage clientAuth, so the step would end without a quorum'
    : '';
  const text = `from 3.4 on, --peer-trusted-ca-file makes members verify their callers, even without --peer-client-cert-auth${effect}`;
  const fix = `${lacksUse ? 'replace its peer certificate with one that' : 'check that each peer certificate'} has the extended key usages serverAuth and clientAuth, and names the address from which its member connects`;
  return { level: isCertain && lacksUse ? 'fail' : 'warn', text, fix };
}

/** Only the members verify a peer certificate. It is unknown which clients depend on the other certificates. */
function outdated({ role, hasWeakSignature, hasAlternativeNames }: CertificateFacts): Obstacle | [] {
  if (!hasWeakSignature && (hasAlternativeNames || role === 'client')) return [];
  const which = { peer: 'its --peer-cert-file', server: 'its --cert-file', client: "this client's --cert" }[role];
  const flaw = hasWeakSignature ? 'is signed with SHA-1 or MD5' : 'has its host only in the common name';
  return {
    level: role === 'peer' ? 'fail' : 'warn',
    code: 'certificate-outdated',
    text: `${which} ${flaw}, which current builds of etcd and etcdctl refuse`,
    fix: "replace it, and any client's certificate of that kind, with a chain that is signed with SHA-256 and has its hosts as subjectAltName",
    source: `https://go.dev/doc/${hasWeakSignature ? 'go1.18#sha1' : 'go1.15#commonname'}`,
  };
}

export function certificateObstacles({ rules }: Step, member: MemberFacts, hasPeers: boolean): Obstacle[] {
  const source = rules['certificates-required'];
  const required = source
    ? [clientsNeedCertificates(member), hasPeers ? peersNeedCertificates(member) : []].flat()
    : [];
  return [
    ...(member.certificates ?? []).filter(({ role }) => hasPeers || role !== 'peer').flatMap(outdated),
    ...required.map((found): Obstacle => ({ ...found, code: 'certificates-required', ...(source && { source }) })),
  ];
}
