/** All certificates whose dates matter: the node's files, the served certificates, and this client's files. */
import type { X509Certificate } from 'node:crypto';
import { DAY_MS } from '../../../../base/time/units.ts';
import { isRenewedOnlyAtRestart } from '../../../../ecosystem/distributions/index.ts';
import type { FileCertificate } from '../../../cluster/index.ts';
import { timeText } from '../../times.ts';
import { derived } from '../facts.ts';
import type { Subject } from '../subject.ts';
import { kubeletCertificate, type KubeletOrigin } from './kubelet.ts';
import { certificateFiles } from './local.ts';
import type { DatedFile } from './node-files.ts';
import { clientCertificates, servedCertificates } from './remote.ts';
import type { Shown } from './served.ts';

/**
 * A certificate is expiring if both the time and the share of its lifetime that are left are below these limits. For
 * kubeadm's certificates of a year, the days decide, and leave time for a maintenance window. For short-lived
 * certificates, the share decides: cert-manager and step-ca renew when a third is left, and OpenShift at a fifth. The
 * share does not count if the issuer is known to have no such schedule.
 */
const LIMITS = { warn: { days: 30, share: 0.15 }, fail: { days: 7, share: 0.05 } };

type Validity = 'not-yet-valid' | 'expired' | 'expiring' | 'valid';

export type Origin = { readonly subject?: Subject; readonly certificate: X509Certificate } & (
  | ({ readonly from: 'node' } & Omit<DatedFile, 'kind'>)
  | ({ readonly from: 'member' } & Shown)
  | ({ readonly from: 'kubelet' } & KubeletOrigin)
  | ({ readonly from: 'client' } & FileCertificate)
);

export const isDue = ({ kind }: { readonly kind: Validity }): boolean => kind === 'expired' || kind === 'expiring';

export const lifetimes = derived(async (facts) => {
  const [files, served, own, kubelet] = await Promise.all([
    certificateFiles(facts),
    servedCertificates(facts),
    clientCertificates(facts),
    kubeletCertificate(facts),
  ]);
  const origins: Origin[] = [
    ...files.flatMap((each) => (each.kind === 'dated' ? { ...each, from: 'node' as const } : [])),
    ...served.flatMap((each) => (each.kind === 'dated' ? { ...each, from: 'member' as const } : [])),
    ...own.map((each) => ({ ...each, from: 'client' as const })),
    ...(kubelet ? [{ ...kubelet, from: 'kubelet' as const }] : []),
  ];
  return origins.map((origin) => {
    const { validFromDate: notBefore, validToDate: notAfter } = origin.certificate;
    const source = origin.from === 'member' ? { url: origin.url } : { path: origin.path };
    const leftMs = notAfter.getTime() - facts.now.getTime();
    const lifetimeMs = notAfter.getTime() - notBefore.getTime();
    const isUnscheduled = isRenewedOnlyAtRestart(origin.certificate);
    const isBelow = ({ days, share }: typeof LIMITS.warn): boolean =>
      leftMs < days * DAY_MS && (isUnscheduled || leftMs < share * lifetimeMs);
    const isRotated = origin.from === 'kubelet' && origin.isRotated;
    const kind = classify(notBefore > facts.now, leftMs, isBelow(LIMITS.warn) && !isRotated);
    const daysLeft = Math.floor(leftMs / DAY_MS);
    const values = { ...source, not_before: timeText(notBefore), not_after: timeText(notAfter), days_left: daysLeft };
    return { ...origin, kind, isUrgent: isBelow(LIMITS.fail), daysLeft, values };
  });
});

function classify(isEarly: boolean, leftMs: number, isExpiring: boolean): Validity {
  if (isEarly) return 'not-yet-valid';
  if (leftMs < 0) return 'expired';
  return isExpiring ? 'expiring' : 'valid';
}
