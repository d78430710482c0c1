/** Certificates that are not valid now, or not for much longer. */
import { basename } from 'node:path';
import { NEW_AUTHORITY_FIX, NEW_INTERMEDIATE_FIX, type Renew, withRenewal } from '../../advice/renewal.ts';
import { failure, warning } from '../../cause.ts';
import { isAutoTls } from '../../evidence/certificates/chains.ts';
import { lifetimes, type Origin } from '../../evidence/certificates/lifetimes.ts';
import type { MemberPart } from '../../evidence/certificates/roles.ts';
import { partOf } from '../../evidence/certificates/served.ts';
import { counted } from '../../lists.ts';
import { fileTitle, servedTitle } from './titles.ts';

const AUTO_TLS_FIX =
  'only clients that verify this certificate are affected. To get a new one, delete fixtures/client in the data directory, and restart etcd';

/**
 * Many etcdctl aliases use a member's certificate as the client certificate. Only the file name shows whether it is the
 * server certificate or the peer certificate.
 */
const KUBEADM_FILES = new Map<string, MemberPart>([
  ['server.crt', 'etcd-server'],
  ['peer.crt', 'etcd-peer'],
]);

function describe(origin: Origin, renew: Renew): { readonly title: string; readonly fix: string } {
  const { certificate } = origin;
  if (origin.from === 'member')
    return { title: servedTitle(origin), fix: `on its host: ${renew(certificate, partOf(origin))}` };
  const { path } = origin;
  if (isAutoTls(certificate)) return { title: `etcd's own certificate ${path}`, fix: AUTO_TLS_FIX };
  if (origin.from === 'client' && origin.flag === '--cert')
    return { title: `your client certificate ${path}`, fix: renew(certificate, KUBEADM_FILES.get(basename(path))) };
  if (origin.from === 'node' && origin.role)
    return { title: fileTitle(origin.role), fix: renew(certificate, origin.role.part) };
  if (origin.from === 'node' && origin.isIntermediate)
    return { title: `the intermediate authority in ${path}`, fix: NEW_INTERMEDIATE_FIX };
  return { title: `the authority in ${path}`, fix: NEW_AUTHORITY_FIX };
}

const daysText = (days: number): string => (days === 0 ? 'less than a day' : counted(days, 'day'));

export const certificateExpired = failure('certificate-expired', {
  summary: 'A certificate or an authority has expired.',
  explains: ['certificate-refused', 'member-not-serving'],
  certificates: withRenewal(lifetimes, 'expired', (found, renew) => {
    const { title, fix } = describe(found, renew);
    return { text: `${title} has expired ${daysText(-found.daysLeft - 1)} ago`, fix };
  }),
});

export const certificateExpiring = warning('certificate-expiring', {
  summary:
    'A certificate or an authority has less than 30 days and 15% of its lifetime left. Less than 7 days and 5% is a failure.',
  certificates: withRenewal(lifetimes, 'expiring', (found, renew) => {
    const { title, fix } = describe(found, renew);
    const level = found.isUrgent && !isAutoTls(found.certificate) ? 'fail' : 'warn';
    return { level, text: `${title} expires in ${daysText(found.daysLeft)}`, fix };
  }),
});

export const certificateNotYetValid = failure('certificate-not-yet-valid', {
  summary: 'A certificate is not valid yet.',
  explains: ['certificate-refused', 'member-not-serving'],
  certificates: withRenewal(lifetimes, 'not-yet-valid', (found, renew) => ({
    text: `${describe(found, renew).title} is not valid before ${found.values.not_before}`,
    fix: 'check the clocks of this machine and of the machine that issued the certificate',
  })),
});
