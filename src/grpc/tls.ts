import type { X509Certificate } from 'node:crypto';
import type { ConnectionOptions, SecureContext, TLSSocket } from 'node:tls';
import { builtins } from '../base/index.ts';
import { isIpAddress } from './address.ts';
import { readSystemAuthorities } from './system-authorities.ts';
import type { Address, TlsOptions } from './types.ts';
import { verifyServer } from './x509/verify.ts';

const PEM_BEGIN = '-----BEGIN';

/** BoringSSL does not offer P-521 by default, and then refuses certificates with such a key on TLS 1.2. */
const BORINGSSL_GROUPS = 'X25519MLKEM768:X25519:P-256:P-384:P-521';

export interface TlsContext {
  readonly secureContext: SecureContext;
  /** In DER. Undefined stands for the CA certificates that are built into the runtime. */
  readonly trusted: readonly Buffer[] | undefined;
}

/**
 * Loads the certificates and the key once for all connections of a channel.
 * @throws Error with OpenSSL's code if they are not valid PEM or the key does not match the certificate
 */
export function createContext(options: TlsOptions): TlsContext {
  const { cert, key } = options;
  const authorities = authoritiesOf(options);
  const isBun = 'bun' in process.versions;
  const secureContext = builtins.tls.createSecureContext({
    minVersion: 'TLSv1.2',
    // `ca` may contain only an intermediate CA or the server's own certificate. Bun takes 4 ms more with this option.
    ...((!isBun || options.ca === undefined || options.hasSignedAuthorities === true) && {
      allowPartialTrustChain: true,
    }),
    ...(isBun && { ecdhCurve: BORINGSSL_GROUPS }),
    ...(authorities === undefined ? {} : { ca: authorities }),
    ...(cert === undefined ? {} : { cert: Buffer.from(cert) }),
    ...(key === undefined ? {} : { key: Buffer.from(key) }),
  });
  return { secureContext, trusted: authorities && certificatesIn(authorities.toString()) };
}

/**
 * The trusted CA certificates: `ca`, or the system's if it is absent. If undefined, TLS uses those built into the
 * runtime. A bundle without certificates becomes an empty list, because TLS would treat an empty bundle as absent.
 */
export function authoritiesOf({ ca, systemAuthorities }: TlsOptions): Buffer | [] | undefined {
  if (ca === undefined) return readSystemAuthorities(systemAuthorities);
  const pem = Buffer.from(ca);
  return pem.includes(PEM_BEGIN) ? pem : [];
}

/** Converts the certificates in PEM text to DER. */
export const certificatesIn = (pem: string): Buffer[] =>
  [...pem.matchAll(/-----BEGIN (?:X509 )?CERTIFICATE-----([^-]+)/g)].map(([, text = '']) =>
    Buffer.from(text, 'base64'),
  );

/** The name for which the server's certificate must be valid. */
export const serverNameOf = (address: Address, { serverName }: TlsOptions): string =>
  serverName ?? (address.kind === 'unix' ? 'localhost' : address.host);

/**
 * Starts a TLS connection, by default for HTTP/2. If the server is not trusted, the socket is destroyed with the reason
 * before other listeners get `secureConnect`. Callers must not write before that event.
 */
export function connectTls(
  target: Pick<ConnectionOptions, 'socket' | 'path' | 'host' | 'port' | 'ALPNProtocols'>,
  address: Address,
  options: TlsOptions,
  { secureContext, trusted }: TlsContext = createContext(options),
): TLSSocket {
  const host = serverNameOf(address, options);
  const socket = builtins.tls.connect({
    ALPNProtocols: ['h2'],
    ...target,
    secureContext,
    // RFC 6066 allows only DNS names in SNI.
    servername: isIpAddress(host) ? '' : host,
    // verifyServer decides, with the library's verdict as one of its inputs.
    rejectUnauthorized: false,
    checkServerIdentity: () => undefined,
  });
  if (options.skipVerify === true) return socket;
  return socket.prependOnceListener('secureConnect', () => {
    const libraryError = socket.authorized ? undefined : String(socket.authorizationError);
    const chain = chainOf(socket.getPeerCertificate(true));
    // The chain follows the first issuer with a matching name; the server may have sent others.
    const others = chainOf(socket.getPeerX509Certificate()).filter((der) => !chain.some((known) => known.equals(der)));
    // Only the library knows its built-in certificates. It appends the one that it has used.
    const builtIn = socket.authorized ? chain.slice(-1) : [];
    const error = verifyServer({ host, presented: [...chain, ...others], trusted: trusted ?? builtIn, libraryError });
    if (error !== undefined) socket.destroy(error);
  });
}

/** A certificate as TLS libraries return it. The last of a chain is its own issuer or has none. */
export interface LinkedCertificate extends Partial<Pick<X509Certificate, 'raw'>> {
  readonly issuerCertificate?: LinkedCertificate | undefined;
}

export function chainOf(first: LinkedCertificate | undefined): Buffer[] {
  const chain = new Set<LinkedCertificate>();
  for (let link = first; link && !chain.has(link); link = link.issuerCertificate) chain.add(link);
  return [...chain].flatMap(({ raw }) => (raw === undefined ? [] : [raw]));
}
