import { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import { codeOf } from '../../base/index.ts';
import { OwnFailureCode, presentedOn } from '../../protocol/grpc/index.ts';
import { certificatesOf } from '../tls/certificate-contents.ts';
import type { Reach, TlsFiles } from '../config.ts';
import { readEndpoints } from '../endpoints/endpoints.ts';
import { readForeignPem } from '../tls/foreign-pem.ts';
import { readTlsFile } from '../tls/tls-file.ts';
import { fetchPage } from './metrics.ts';
import { handshake, tlsOptionsOf, withSocket } from './socket.ts';

/** The certificate that a server presents, and the host for which it has to be valid. */
export interface ServedCertificate {
  readonly host: string;
  readonly certificate: X509Certificate;
  /**
   * The intermediate certificates that the server sent. Undefined if the server aborted the handshake before they could
   * be read.
   */
  readonly issuers?: readonly X509Certificate[] | undefined;
}

/**
 * Reads the certificate that a server presents, whether it is valid or not. This works even if the server then refuses
 * the client.
 * @param reach the connection settings. Their client certificate, if any, is presented if the server asks for one.
 * @returns undefined if the URL does not use TLS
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
    // In TLS 1.2, a server that refuses the client aborts the handshake, and its certificate can then no longer be
    // read. So save the certificate earlier, at the keylog event.
    let early: Buffer | undefined;
    const keep = (secure: TLSSocket): void =>
      void secure.on('keylog', () => (early ??= secure.getPeerCertificate()?.raw));
    return handshake(socket, endpoint, options, ['h2', 'http/1.1'], keep).then(
      (secure) => ({
        host: serverName,
        certificate: new X509Certificate(secure.getPeerCertificate().raw),
        issuers: presentedOn(secure)
          .slice(1)
          .map((der) => new X509Certificate(der)),
      }),
      (error: unknown) =>
        early ? { host: serverName, certificate: new X509Certificate(early) } : Promise.reject(error),
    );
  });
}

/**
 * How a server reacted to a client certificate. `refused` means that it sent a TLS alert. `closed` means that it closed
 * the connection without an alert, as etcd does if a peer's address is not in the peer's certificate.
 */
export type Reception = 'accepted' | 'refused' | 'closed' | 'no-answer';

/**
 * Tests whether a member accepts a client certificate, by requesting /version. The member's certificate is not
 * verified.
 * @param pair the certificate and key in PEM, or undefined to find out whether the member requires a certificate
 */
export async function tryCertificate(
  url: string,
  pair: { readonly cert: Uint8Array; readonly key: Uint8Array } | undefined,
  reach: Reach,
  timeoutMs: number,
): Promise<Reception> {
  const loaded = { ...pair, ca: '', skipVerify: true };
  const tls = { certFile: '', keyFile: '', caFile: '', serverName: '', skipVerify: true, loaded };
  const attempt = (): Promise<Reception> =>
    fetchPage(url, '/version', { ...reach, tls }, timeoutMs).then(() => 'accepted', receptionOf);
  const first = await attempt();
  // If the connection was closed without an alert, try once more. In TLS 1.3, a server that refuses the certificate
  // sends its alert after the handshake, and the connection reset can overtake the alert.
  return first === 'closed' ? attempt() : first;
}

function receptionOf(error: unknown): Reception {
  const code = codeOf(error) ?? '';
  if (/ALERT_(\w*CERTIFICATE|UNKNOWN_CA|HANDSHAKE_FAILURE|ACCESS_DENIED)/.test(code)) return 'refused';
  return ['ECONNRESET', 'EPIPE', OwnFailureCode.Closed].includes(code) ? 'closed' : 'no-answer';
}

/**
 * Reads all certificates of a file.
 * @returns none if the file cannot be read or has another format
 */
export function readCertificateFile(path: string, contents?: TlsFiles['contents']): X509Certificate[] {
  try {
    const pem = readForeignPem(readTlsFile(path, contents), 'certificate');
    return pem instanceof Uint8Array ? certificatesOf(pem) : [];
  } catch {
    return [];
  }
}
