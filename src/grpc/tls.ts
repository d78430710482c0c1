import type { ConnectionOptions, PeerCertificate, SecureContext } from 'node:tls';
import { builtins } from '../base/index.ts';
import { isIpAddress } from './address.ts';
import { checkCertificate } from './server-certificate.ts';
import { readSystemAuthorities } from './system-authorities.ts';
import type { Address, TlsOptions } from './types.ts';

const PEM_BEGIN = '-----BEGIN';

/**
 * Loads the certificates and the key once for all connections of a channel.
 * @throws Error with OpenSSL's code if they are not valid PEM or the key does not match the certificate
 */
export function createContext(options: TlsOptions): SecureContext {
  const { cert, key } = options;
  const authorities = authoritiesOf(options);
  return builtins.tls.createSecureContext({
    minVersion: 'TLSv1.2',
    // `ca` may contain only an intermediate CA or the server's own certificate.
    allowPartialTrustChain: true,
    ...(authorities === undefined ? {} : { ca: authorities }),
    ...(cert === undefined ? {} : { cert: Buffer.from(cert) }),
    ...(key === undefined ? {} : { key: Buffer.from(key) }),
  });
}

/**
 * The trusted CA certificates: `ca`, or the system's if it is absent. If undefined, TLS uses those built into the
 * runtime.
 */
export function authoritiesOf({ ca, systemAuthorities }: TlsOptions): Buffer | [] | undefined {
  return ca === undefined ? readSystemAuthorities(systemAuthorities) : trusted(ca);
}

/** TLS options for an address: the name to verify, SNI, and HTTP/2 as the only ALPN protocol. */
export function connectionOptions(address: Address, options: TlsOptions, context: SecureContext): ConnectionOptions {
  const name = options.serverName ?? (address.kind === 'unix' ? 'localhost' : address.host);
  return {
    secureContext: context,
    ALPNProtocols: ['h2'],
    // RFC 6066 allows only DNS names in SNI.
    servername: isIpAddress(name) ? '' : name,
    rejectUnauthorized: options.skipVerify !== true,
    checkServerIdentity: (_host: string, certificate: PeerCertificate) =>
      checkCertificate(name, certificate, options.ca) ?? builtins.tls.checkServerIdentity(name, certificate),
  };
}

/**
 * If the bundle contains no certificate, returns an empty list, so that no server is trusted. TLS would treat an empty
 * bundle as absent and trust the default CA certificates.
 */
function trusted(ca: string | Uint8Array): Buffer | [] {
  const pem = Buffer.from(ca);
  return pem.includes(PEM_BEGIN) ? pem : [];
}
