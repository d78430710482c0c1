import { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import type { Reach } from '../config.ts';
import { readEndpoints } from '../endpoints.ts';
import { readForeignPem } from '../foreign-pem.ts';
import { readTlsFile } from '../tls-file.ts';
import { handshake, tlsOptionsOf, withSocket } from './socket.ts';

/** The certificate that a server presents, and the host for which it has to be valid. */
export interface ServedCertificate {
  readonly host: string;
  readonly certificate: X509Certificate;
}

/**
 * Reads the certificate that a server presents, whether it is valid or not. A server shows it also to clients that
 * it then refuses.
 * @param reach its client certificate, if any, is presented to servers that ask for one
 * @returns undefined if the URL is one without TLS
 * @throws Error if the handshake fails or takes longer than `timeoutMs`
 */
export async function readServedCertificate(
  url: string,
  reach: Reach,
  timeoutMs: number,
): Promise<ServedCertificate | undefined> {
  const [endpoint] = readEndpoints([url], reach.tls !== undefined);
  if (endpoint === undefined || 'problem' in endpoint || !endpoint.secure) return undefined;
  const { serverName } = endpoint;
  // The certificate is only read, and nothing is sent, so it need not be trusted.
  const options = { ...(await tlsOptionsOf(endpoint, reach)), serverName, ca: '', skipVerify: true };
  return withSocket(endpoint, reach, timeoutMs, async (socket) => {
    // In TLS 1.2, a refusal ends the handshake, and the certificate is then gone. It is there when the keys are made.
    let early: Buffer | undefined;
    const keep = (secure: TLSSocket): void =>
      void secure.on('keylog', () => (early ??= secure.getPeerCertificate()?.raw));
    const raw = await handshake(socket, endpoint, options, ['h2', 'http/1.1'], keep).then(
      (secure) => secure.getPeerCertificate().raw,
      (error: unknown) => early ?? Promise.reject(error),
    );
    return { host: serverName, certificate: new X509Certificate(raw) };
  });
}

/**
 * Reads all certificates of a file.
 * @returns none if the file cannot be read or has another format
 */
export function readCertificateFile(path: string): X509Certificate[] {
  try {
    const pem = readForeignPem(readTlsFile(path), 'certificate');
    const text = pem instanceof Uint8Array ? Buffer.from(pem).toString('latin1') : '';
    const blocks = text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
    return blocks.map((block) => new X509Certificate(block));
  } catch {
    return [];
  }
}
