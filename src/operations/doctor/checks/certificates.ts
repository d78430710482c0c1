import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { basename } from 'node:path';
import type { ServedCertificate } from '../../../client/inspect/index.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import { supports } from '../../../protocol/wire/releases.ts';
import { type FileCertificate, isAnswering } from '../../cluster/index.ts';
import { type Answer, answerOf, type Facts } from '../facts.ts';
import { measured, memberName, notChecked, type Observation } from '../finding.ts';
import type { KnownMember } from '../reach.ts';
import type { Values } from '../report.ts';
import type { Check } from './check.ts';

const DAY_MS = 24 * 60 * 60 * 1000;
/** kubeadm's certificates live for a year. A month has a maintenance window in it. */
const daysLeft = { warn: 30, fail: 7 };
const KUBEADM_FILES = new Map([
  ['server.crt', 'etcd-server'],
  ['peer.crt', 'etcd-peer'],
]);

/** The certificates of this client and of all members: those for clients and those for other members. */
export const checkCertificates: Check = async (facts) => {
  // A URL that does not answer takes the whole timeout, so these are read while the members are asked.
  const served = await Promise.all(
    facts.members.map(async (member) => {
      const advertised = [
        ...member.clientURLs.map((url) => read(facts, member, { use: 'client', url, isAdvertised: true })),
        ...member.peerURLs.map((url) => read(facts, member, { use: 'peer', url, isAdvertised: true })),
      ];
      const states = await facts.states();
      const state = states.find((each) => each.member.ID === member.ID);
      return state === undefined
        ? []
        : memberFindings(
            state,
            await ownAnswers(facts, state, await Promise.all(advertised)),
            facts,
            renewalFor(states),
          );
    }),
  );
  const renew = renewalFor(await facts.states());
  return [...served.flat(), ...(await facts.files()).flatMap((file) => fileFindings(file, facts, renew))];
};

interface Source {
  readonly use: 'client' | 'peer';
  readonly url: string;
  /** Otherwise it is the address of a tunnel or a proxy, which the certificate need not name. */
  readonly isAdvertised: boolean;
}

type Reading = Source & Answer<ServedCertificate | undefined>;

const read = async (facts: Facts, member: Member, source: Source): Promise<Reading> => ({
  ...source,
  ...(await answerOf(member, facts.certificate(source.url, source.use))),
});

/** Leaves out the client URLs that do not lead to the member, and adds the endpoint that does. */
async function ownAnswers(
  facts: Facts,
  state: KnownMember,
  advertised: readonly Reading[],
): Promise<readonly Reading[]> {
  const { member, problem, endpoint } = state;
  const peers = advertised.filter(({ use }) => use === 'peer');
  if (problem === 'other-member' || problem === 'other-cluster') return peers;
  if (endpoint === undefined || member.clientURLs.includes(endpoint)) return advertised;
  return [await read(facts, member, { use: 'client', url: endpoint, isAdvertised: false }), ...peers];
}

function memberFindings(state: KnownMember, answers: readonly Reading[], facts: Facts, renew: Renewal): Observation[] {
  const { member, problem, endpoint } = state;
  const name = memberName(member);
  const served = answers.flatMap((each) =>
    each.value === undefined ? [] : servedFindings(each, each.value, facts, renew),
  );
  const found = served.map((each) => ({ ...each, member: name }));
  const unread = answers.filter(({ error }) => error !== undefined);
  if (problem === 'unreachable' || problem === 'not-started')
    return unread.length === 0 ? found : [...found, ...notChecked(state)];
  if (problem === 'other-member' || problem === 'other-cluster') {
    const hasTls = [...member.clientURLs, ...unread.map(({ url }) => url)].some((url) => /^(https|unixs):/.test(url));
    return hasTls ? [...found, ...notChecked(state)] : found;
  }
  // The member runs. Its other URLs need not be open to clients: kubectl, for one, reaches only its loopback address.
  const missing = unread.map(({ use, url, error }): Observation => {
    if (url === endpoint)
      return {
        level: 'unknown',
        code: 'certificate-unreadable',
        member: name,
        text: `a certificate cannot be read: ${error}`,
      };
    const text = `the certificate at its ${use} URL cannot be read from here`;
    return { level: 'skipped', code: 'out-of-reach', member: name, text, fix: 'run this on its host' };
  });
  return [...found, ...missing];
}

function servedFindings(
  { use, url, isAdvertised }: Source,
  { host, certificate }: ServedCertificate,
  { now }: Facts,
  renew: Renewal,
): Observation[] {
  const what = use === 'client' ? 'its server certificate' : 'its peer certificate';
  const fix = `on its host: ${renew(certificate, use === 'client' ? 'etcd-server' : 'etcd-peer')}`;
  const findings = validityFindings(certificate, isAdvertised ? what : `the certificate at ${url}`, fix, now, { url });
  if (!isAdvertised || isFor(certificate, host)) return findings;
  const text = `${what} is not for ${host}, which ${url} names; it is for ${certificate.subjectAltName ?? 'no name'}`;
  return [
    ...findings,
    { level: 'fail', code: 'certificate-wrong-host', text, fix: 'issue it with this name as subjectAltName' },
  ];
}

const isFor = (certificate: X509Certificate, host: string): boolean =>
  (isIP(host) === 0 ? certificate.checkHost(host, { subject: 'never' }) : certificate.checkIP(host)) !== undefined;

function fileFindings({ flag, path, certificate }: FileCertificate, { now }: Facts, renew: Renewal): Observation[] {
  if (flag === '--cacert') {
    const fix = 'issue a new authority, and all certificates anew';
    return validityFindings(certificate, `the authority in ${path}`, fix, now, { path });
  }
  // Many aliases use a member's certificate as the client's. Only the file's name tells its two apart.
  const part = KUBEADM_FILES.get(basename(path));
  return validityFindings(certificate, `your client certificate ${path}`, renew(certificate, part), now, { path });
}

function validityFindings(
  certificate: X509Certificate,
  what: string,
  fix: string,
  now: Date,
  source: Values,
): Observation[] {
  const notBefore = new Date(certificate.validFrom);
  const notAfter = new Date(certificate.validTo);
  const values = { not_before: timeText(notBefore), not_after: timeText(notAfter) };
  if (notBefore > now) {
    const text = `${what} is not valid before ${timeText(notBefore)}`;
    const clocks = "check this machine's clock, and that of the machine that issued it";
    return [{ level: 'fail', code: 'certificate-not-yet-valid', text, fix: clocks, values }];
  }
  const days = Math.floor((notAfter.getTime() - now.getTime()) / DAY_MS);
  if (days >= daysLeft.warn) return [measured({ ...source, ...values, days_left: days }, undefined, -days)];
  const when = days < 0 ? `has expired ${daysText(-days - 1)} ago` : `expires in ${daysText(days)}`;
  const code = days < 0 ? 'certificate-expired' : 'certificate-expiring';
  return [{ level: days < daysLeft.fail ? 'fail' : 'warn', code, text: `${what} ${when}`, fix, values }];
}

const timeText = (time: Date): string => time.toISOString().replace('.000Z', 'Z');

const daysText = (days: number): string => (days === 0 ? 'less than a day' : `${days} ${days === 1 ? 'day' : 'days'}`);

/** Returns the fix for a certificate that expires. */
type Renewal = (certificate: X509Certificate, memberPart: string | undefined) => string;

function renewalFor(states: readonly KnownMember[]): Renewal {
  const mayBeOld = states.filter(isAnswering).some(({ status }) => !supports(status.version, 'kubeadmCerts'));
  return (certificate, memberPart) => renewal(certificate, memberPart, mayBeOld);
}

/** kubeadm, k0s and many who follow Kubernetes' guide name the authority `etcd-ca`, so the subject decides. */
function renewal(certificate: X509Certificate, memberPart: string | undefined, mayBeOldKubeadm: boolean): string {
  const byHand = 'issue a new one for the same names';
  // Node.js has no subject for a certificate whose subject is empty.
  const subject = (certificate.subject as string | undefined) ?? '';
  if (certificate.issuer !== 'CN=etcd-ca') return byHand;
  if (/^O=(etcd-server|etcd-peer|apiserver-etcd-client)$/m.test(subject))
    return `${byHand}; k0s does that when it is restarted`;
  const clientPart = /^CN=kube-(etcd-healthcheck-client|apiserver-etcd-client)$/m.exec(subject)?.[1];
  // The whole subject of a member is the name of its node, which is also among its hosts.
  const node = /^CN=(.+)$/.exec(subject)?.[1];
  const isOfNode = certificate.subjectAltName?.split(', ').includes(`DNS:${node}`);
  const part = clientPart ?? (isOfNode ? memberPart : undefined);
  if (part === undefined) return byHand;
  const command = `certs renew ${part}`;
  return mayBeOldKubeadm ? `kubeadm ${command}; before kubeadm 1.20: kubeadm alpha ${command}` : `kubeadm ${command}`;
}
