/** Describes a certificate chain for the check of an upgrade, whether it comes from a file or from a connection. */
import type { X509Certificate } from 'node:crypto';
import { attempt } from '../../../base/index.ts';
import { allows } from '../../../client/tls/certificate-contents.ts';
import type { CertificateFacts } from '../../../ecosystem/upgrade/index.ts';
import { checkSignatureAlgorithm, parseCertificate } from '../../../protocol/grpc/index.ts';

export function certificateFacts(
  role: CertificateFacts['role'],
  chain: readonly X509Certificate[],
): CertificateFacts[] {
  if (chain[0] === undefined) return [];
  // Go does not verify the signature of a root.
  const verified = chain.filter(({ issuer, subject }) => issuer !== subject);
  const hasWeakSignature = verified.some(({ raw }) => attempt(() => checkSignatureAlgorithm(parseCertificate(raw))));
  const allowsClientAuth = chain.every((each) => allows(each, 'clientAuth'));
  return [{ role, hasWeakSignature, hasAlternativeNames: Boolean(chain[0].subjectAltName), allowsClientAuth }];
}
