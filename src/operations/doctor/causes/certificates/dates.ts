/** Certificates that are not valid now, or not for much longer. */
import { isDeepStrictEqual } from 'node:util';
import { basename } from 'node:path';
import { counted } from '../../../../base/text/plural.ts';
import { NEW_AUTHORITY_FIX, NEW_INTERMEDIATE_FIX, type Renew, renewalFor, withRenewal } from '../../advice/renewal.ts';
import { failure, warning, when } from '../../cause.ts';
import { isAutoTls } from '../../evidence/certificates/chains.ts';
import { isDue, lifetimes, type Origin } from '../../evidence/certificates/lifetimes.ts';
import type { MemberPart } from '../../evidence/certificates/roles.ts';
import { partOf } from '../../evidence/certificates/served.ts';
import type { Facts } from '../../evidence/facts.ts';
import { fileTitle, servedTitle } from './titles.ts';
import { type Fix, onHost, phrase, stepsOf } from '../../fix.ts';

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

function describe(origin: Origin, renew: Renew): { readonly title: string; readonly fix: Fix } {
  const { certificate } = origin;
  if (origin.from === 'member')
    return { title: servedTitle(origin), fix: onHost(renew(certificate, partOf(origin)), 'on its host: ') };
  const { path } = origin;
  if (origin.from === 'kubelet')
    return { title: `the kubelet's client certificate in ${path}`, fix: onHost(renew(certificate, undefined)) };
  if (isAutoTls(certificate)) return { title: `etcd's own certificate ${path}`, fix: AUTO_TLS_FIX };
  if (origin.from === 'client' && origin.flag === '--cert')
    return { title: `your client certificate ${path}`, fix: renew(certificate, KUBEADM_FILES.get(basename(path))) };
  if (origin.from === 'node' && origin.role)
    return { title: fileTitle(origin.role), fix: onHost(renew(certificate, origin.role.part)) };
  if (origin.from === 'node' && origin.isIntermediate)
    return { title: `the intermediate CA in ${path}`, fix: NEW_INTERMEDIATE_FIX };
  return { title: `the CA in ${path}`, fix: NEW_AUTHORITY_FIX };
}

/** Certificates that were issued together expire together. They then share one fix that renews all of them. */
async function describeDue(origin: Origin, facts: Facts): Promise<ReturnType<typeof describe>> {
  const renew = await renewalFor(facts, origin.subject);
  const due = (await lifetimes(facts)).filter(isDue);
  const commands = due.flatMap((each) => stepsOf(describe(each, renew).fix).slice(0, 1));
  return describe(
    origin,
    await renewalFor(
      facts,
      origin.subject,
      commands.some((each) => !isDeepStrictEqual(each, commands[0])),
    ),
  );
}

const daysText = (days: number): string => (days === 0 ? 'less than a day' : counted(days, 'day'));

const expiredText = (title: string, daysLeft: number): string => `${title} has expired ${daysText(-daysLeft - 1)} ago`;

/** A running kubelet is affected only at its next start. */
const isStillHarmless = (origin: Origin): boolean => origin.from === 'kubelet' && !origin.hasStopped;

export const certificateExpired = failure('certificate-expired', {
  summary: 'A certificate or a CA has expired.',
  explains: ['certificate-refused', 'member-not-serving'],
  certificates: when(lifetimes, 'expired', async (found, facts) => {
    if (isStillHarmless(found)) return undefined;
    const { title, fix } = await describeDue(found, facts);
    const text = expiredText(title, found.daysLeft);
    if (found.from !== 'kubelet') return { text, fix };
    return { text: `${text}, so the kubelet cannot start, and nothing starts etcd`, fix, explainsEnd: true };
  }),
});

export const certificateExpiring = warning('certificate-expiring', {
  summary:
    "A certificate or a CA has less than 30 days and 15% of its lifetime left. Less than 7 days and 5% is a failure. The kubelet's certificate gets this warning until the kubelet stops.",
  certificates: [
    when(lifetimes, 'expiring', async (found, facts) => {
      const { title, fix } = await describeDue(found, facts);
      const level = found.isUrgent && found.from !== 'kubelet' && !isAutoTls(found.certificate) ? 'fail' : 'warn';
      return { level, text: `${title} expires in ${daysText(found.daysLeft)}`, fix };
    }),
    when(lifetimes, 'expired', async (found, facts) => {
      if (!isStillHarmless(found)) return undefined;
      const { title, fix } = await describeDue(found, facts);
      const effect = 'so the kubelet will not start again, and then nothing starts etcd';
      return { text: `${expiredText(title, found.daysLeft)}, ${effect}`, fix };
    }),
  ],
});

export const certificateNotYetValid = failure('certificate-not-yet-valid', {
  summary: 'A certificate is not valid yet.',
  explains: ['certificate-refused', 'member-not-serving'],
  certificates: withRenewal(lifetimes, 'not-yet-valid', (found, renew) => ({
    text: `${describe(found, renew).title} is not valid before ${found.values.not_before}`,
    fix: phrase`check the clocks of this machine and of the machine that issued the certificate. If the issuer's clock was ahead, correct it, and replace the certificate: ${describe(found, renew).fix}`,
  })),
});
