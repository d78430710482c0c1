import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import type { FileCertificate } from '../../cluster/index.ts';
import type { Facts, MemberCertificate } from '../facts.ts';
import { type Finding, memberName, notChecked } from '../finding.ts';
import type { Check } from './check.ts';

const DAY_MS = 24 * 60 * 60 * 1000;
/** kubeadm's certificates live for a year. A month has a maintenance window in it. */
const daysLeft = { warn: 30, fail: 7 };

/** The certificates of this client and of all members: those for clients and those for other members. */
export const checkCertificates: Check = async (facts) => {
  const [certificates, states] = await Promise.all([facts.certificates(), facts.states()]);
  const down = states.filter(({ problem }) => problem === 'unreachable' || problem === 'not-started');
  const unread = down.filter((state) =>
    certificates.some(({ member, error }) => member.ID === state.member.ID && error !== undefined),
  );
  const served = certificates.flatMap(({ member, value, error }): Finding[] => {
    const name = memberName(member);
    if (value === undefined) {
      if (down.some((state) => state.member.ID === member.ID)) return [];
      return [{ level: 'unknown', member: name, text: `a certificate cannot be read: ${error}` }];
    }
    return servedFindings(value, facts).map((finding) => ({ ...finding, member: name }));
  });
  const files = (await facts.files()).flatMap((file) => fileFindings(file, facts));
  return [...served, ...unread.flatMap(notChecked), ...files];
};

function servedFindings({ use, url, served }: MemberCertificate, { now }: Facts): Finding[] {
  if (served === undefined) return [];
  const { host, certificate } = served;
  const what = use === 'client' ? 'its server certificate' : 'its peer certificate';
  const fix = `on its host: ${renewal(certificate, use === 'client' ? 'etcd-server' : 'etcd-peer')}`;
  const findings = validityFindings(certificate, what, fix, now);
  if (isFor(certificate, host)) return findings;
  const text = `${what} is not for ${host}, which ${url} names; it is for ${certificate.subjectAltName ?? 'no name'}`;
  return [...findings, { level: 'fail', text, fix: 'issue it with this name as subjectAltName' }];
}

const isFor = (certificate: X509Certificate, host: string): boolean =>
  (isIP(host) === 0 ? certificate.checkHost(host, { subject: 'never' }) : certificate.checkIP(host)) !== undefined;

function fileFindings({ flag, path, certificate }: FileCertificate, { now }: Facts): Finding[] {
  if (flag === '--cacert') {
    const fix = 'issue a new authority, and all certificates anew';
    return validityFindings(certificate, `the authority in ${path}`, fix, now);
  }
  const part = /healthcheck/.test(path) ? 'etcd-healthcheck-client' : 'apiserver-etcd-client';
  return validityFindings(certificate, `your client certificate ${path}`, renewal(certificate, part), now);
}

function validityFindings(certificate: X509Certificate, what: string, fix: string, now: Date): Finding[] {
  const notBefore = new Date(certificate.validFrom);
  const notAfter = new Date(certificate.validTo);
  const values = { not_before: timeText(notBefore), not_after: timeText(notAfter) };
  if (notBefore > now) {
    const text = `${what} is not valid before ${timeText(notBefore)}`;
    return [{ level: 'fail', text, fix: "check this machine's clock, and that of the machine that issued it", values }];
  }
  const days = Math.floor((notAfter.getTime() - now.getTime()) / DAY_MS);
  if (days >= daysLeft.warn) return [];
  const when = days < 0 ? `has expired ${daysText(-days - 1)} ago` : `expires in ${daysText(days)}`;
  return [{ level: days < daysLeft.fail ? 'fail' : 'warn', text: `${what} ${when}`, fix, values }];
}

const timeText = (time: Date): string => time.toISOString().replace('.000Z', 'Z');

const daysText = (days: number): string => (days === 0 ? 'less than a day' : `${days} ${days === 1 ? 'day' : 'days'}`);

/** kubeadm names the authority of etcd `etcd-ca`. */
const renewal = ({ issuer }: X509Certificate, part: string): string =>
  /^CN=etcd-ca$/m.test(issuer) ? `kubeadm certs renew ${part}` : 'issue a new one for the same names';
