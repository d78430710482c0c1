/** Reads certificates for advice and diagnoses. Connections are verified in protocol/grpc/x509. */
import { X509Certificate } from 'node:crypto';
import { builtins } from '../../base/index.ts';
import { pemBlocks } from '../../protocol/grpc/index.ts';

export type Use = 'serverAuth' | 'clientAuth';

const USES: Readonly<Record<Use, string>> = { serverAuth: '1.3.6.1.5.5.7.3.1', clientAuth: '1.3.6.1.5.5.7.3.2' };
const ANY_USE = '2.5.29.37.0';

/** @throws Error if a PEM block is damaged */
export const certificatesOf = (pem: string | Uint8Array): X509Certificate[] =>
  pemBlocks(pem).flatMap(({ label, der }) => (label === 'CERTIFICATE' ? new X509Certificate(der) : []));

/** A certificate without extended key usages allows all uses. Node.js calls that extension `keyUsage`. */
export const allows = ({ keyUsage }: X509Certificate, use: Use): boolean =>
  !keyUsage?.length || keyUsage.includes(USES[use]) || keyUsage.includes(ANY_USE);

/** Of several common names, Go uses the last. Undefined if the subject has none. */
export function commonNameOf(certificate: X509Certificate): string | undefined {
  // toLegacyObject loads a part of node:tls. If that part comes first, Node.js leaves node:tls without
  // createSecureContext, and every later TLS connection of the process fails.
  void builtins.tls;
  return [certificate.toLegacyObject().subject?.CN].flat().at(-1);
}
