/**
 * The certificate rules that every etcd release applies. The stricter rules of newer releases are left out, because
 * they would raise false alarms on older clusters.
 */
import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';

/** A certificate, followed by its issuers. */
export type Chain = readonly [X509Certificate, ...X509Certificate[]];

export const isFor = (certificate: X509Certificate, host: string): boolean =>
  (isIP(host) === 0 ? certificate.checkHost(host, { subject: 'never' }) : certificate.checkIP(host)) !== undefined;

export const isSame = (a: X509Certificate, b: X509Certificate): boolean => a.raw.equals(b.raw);

const isIssuedBy = (certificate: X509Certificate, issuer: X509Certificate): boolean =>
  certificate.issuer === issuer.subject && certificate.verify(issuer.publicKey);

export const isCurrent = ({ validFromDate, validToDate }: X509Certificate, now: Date): boolean =>
  validFromDate <= now && now <= validToDate;

/**
 * Returns the path from a certificate to a trusted authority, or undefined if there is no such path. A renewed
 * authority may be in the file twice, so the issuer that expires last is tried first.
 */
export function pathToAuthority(
  [leaf, ...intermediates]: Chain,
  authorities: readonly X509Certificate[],
): Chain | undefined {
  if (authorities.some((authority) => isSame(authority, leaf))) return [leaf];
  const issuers = [...authorities, ...intermediates]
    .filter((issuer) => isIssuedBy(leaf, issuer))
    .toSorted((a, b) => b.validToDate.getTime() - a.validToDate.getTime());
  for (const issuer of issuers) {
    const rest = pathToAuthority([issuer, ...intermediates.filter((each) => !issuers.includes(each))], authorities);
    if (rest !== undefined) return [leaf, ...rest];
  }
  return undefined;
}

/** With `--peer-auto-tls`, each member signs its own certificate, and members do not verify each other's certificates. */
export const isSelfSigned = (certificate: X509Certificate): boolean => isIssuedBy(certificate, certificate);

/** Whether etcd has made this certificate for itself, because of `--auto-tls` or `--peer-auto-tls`. */
export const isAutoTls = (certificate: X509Certificate): boolean =>
  certificate.subject === 'O=etcd' && isSelfSigned(certificate);
