import type { ConnectionOptions, SecureContext, SecureContextOptions, TLSSocket } from 'node:tls';
import { builtins } from '../../base/index.ts';
import { isIpAddress } from './address.ts';
import { presentedOn } from './peer-certificates.ts';
import { readSystemAuthorities, runtimeAuthorities } from './system-authorities.ts';
import type { Address, TlsOptions } from './types.ts';
import { certificatesIn, standardChain, standardKey } from './x509/pem.ts';
import { verifyServer } from './x509/verify.ts';

/**
 * The elliptic curves to offer with BoringSSL. Its default list lacks P-521, so it would refuse certificates with a
 * P-521 key on TLS 1.2.
 */
const BORINGSSL_GROUPS = 'X25519MLKEM768:X25519:P-256:P-384:P-521';

export interface TlsContext {
  readonly secureContext: SecureContext;
  /** The trusted certificates, in DER. */
  readonly trusted: readonly Buffer[];
}

/** The options of the TLS library that clients and servers share, for Node's API and for Bun's. */
export const contextOptions = ({ cert, key }: Pick<TlsOptions, 'cert' | 'key'>): SecureContextOptions => ({
  minVersion: 'TLSv1.2',
  // Trust no CAs here, because x509/verify.ts verifies the peer instead. Without this option, the TLS library would
  // load its built-in CAs.
  ca: [],
  ...('bun' in process.versions && { ecdhCurve: BORINGSSL_GROUPS }),
  ...(cert !== undefined && { cert: standardChain(cert) }),
  ...(key !== undefined && { key: standardKey(key) }),
});

/**
 * Loads the certificates and the key once for all connections of a channel.
 * @param more further options of the TLS library
 * @throws Error with OpenSSL's code if they are not valid PEM or the key does not match the certificate
 */
export const createContext = (options: TlsOptions, more: SecureContextOptions = {}): TlsContext => ({
  secureContext: builtins.tls.createSecureContext({ ...contextOptions(options), ...more }),
  trusted: trustedBy(options),
});

/**
 * The trusted certificates in DER: `ca`, or else the system's certificates. Falls back to the runtime's built-in
 * certificates if the system has none.
 */
export function trustedBy({ ca, systemAuthorities, skipVerify }: TlsOptions): Buffer[] {
  if (skipVerify === true) return [];
  if (ca !== undefined) return certificatesIn(ca);
  const system = readSystemAuthorities(systemAuthorities);
  const runtime = system === undefined || systemAuthorities?.withRuntime === true ? runtimeAuthorities() : '';
  return certificatesIn(`${system?.toString() ?? ''}${runtime}`);
}

/** The name for which the server's certificate must be valid. */
export const serverNameOf = (address: Address, { serverName }: TlsOptions): string =>
  serverName ?? (address.kind === 'unix' ? 'localhost' : address.host);

/** RFC 6066 allows only DNS names without a final dot in SNI. An empty string means that no SNI is sent. */
export const sniOf = (host: string): string => (isIpAddress(host) ? '' : host.replace(/\.+$/, ''));

/**
 * Starts a TLS connection, by default for HTTP/2. If the server is not trusted, the socket is destroyed with the reason
 * before other listeners get `secureConnect`. Callers must not write before that event.
 */
export function connectTls(
  target: Pick<ConnectionOptions, 'socket' | 'path' | 'host' | 'port' | 'ALPNProtocols'> & { localAddress?: string },
  address: Address,
  options: TlsOptions,
  { secureContext, trusted }: TlsContext = createContext(options),
): TLSSocket {
  const host = serverNameOf(address, options);
  const socket = builtins.tls.connect({
    ALPNProtocols: ['h2'],
    ...target,
    secureContext,
    servername: sniOf(host) || (options.defaultSni ?? ''),
    rejectUnauthorized: false,
    checkServerIdentity: () => undefined,
  });
  // Unlike `net.connect`, `tls.connect` has no option for this.
  socket.setNoDelay();
  if (options.skipVerify === true) return socket;
  return socket.prependOnceListener('secureConnect', () => {
    const error = verifyServer({ host, presented: presentedOn(socket), trusted });
    if (error !== undefined) socket.destroy(error);
  });
}
