/** Describes a certificate chain for the check of an upgrade, whether it comes from a file or from a connection. */
import type { X509Certificate } from 'node:crypto';
import { attempt } from '../../../base/index.ts';
import { allows } from '../../../client/tls/certificate-contents.ts';
import type { CertificateFacts } from '../../../ecosystem/upgrade/index.ts';
import { checkSignatureAlgorithm, parseCertificate } from '../../../protocol/grpc/index.ts';

/** @param trusted the authorities with which the chain is verified */
export function certificateFacts(
  role: CertificateFacts['role'],
  chain: readonly X509Certificate[],
  trusted: readonly X509Certificate[],
): CertificateFacts[] {
  if (chain[0] === undefined) return [];
  // Go verifies no signature from the first certificate on that is trusted, or that has signed itself.
  const isRoot = (each: X509Certificate): boolean =>
    trusted.some(({ raw }) => raw.equals(each.raw)) || (each.issuer === each.subject && each.verify(each.publicKey));
  const verified = chain.some(isRoot) ? chain.slice(0, chain.findIndex(isRoot)) : chain;
  const hasWeakSignature = verified.some(({ raw }) => attempt(() => checkSignatureAlgorithm(parseCertificate(raw))));
  const allowsClientAuth = chain.every((each) => allows(each, 'clientAuth'));
  return [{ role, hasWeakSignature, hasAlternativeNames: Boolean(chain[0].subjectAltName), allowsClientAuth }];
}
