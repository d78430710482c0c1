/** The certificates that the other side of a TLS connection has sent. */
import type { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import { children, parseCertificate, sequenceIn, Tag } from './x509/certificate.ts';
import { alternativeNames, commonNameOf, dnsNamesOf, formatIp, isValidFor } from './x509/names.ts';

/** The fields of BoringSSL's SSL_SESSION that hold the peer's certificate and the rest of its chain. */
const SESSION_PEER = 0xa3;
const SESSION_CHAIN = 0xb3;

const known = new WeakMap<TLSSocket, readonly Buffer[]>();

/** Returns the peer's certificates in DER, in the order in which they were sent. Call it after the handshake. */
export function presentedOn(socket: TLSSocket): readonly Buffer[] {
  // Cache the result, because Node.js removes the certificates from the connection when it returns them.
  return known.getOrInsertComputed(socket, () =>
    'bun' in process.versions ? inSession(socket.getSession()) : linked(socket.getPeerX509Certificate()),
  );
}

function linked(first: X509Certificate | undefined): Buffer[] {
  const chain = new Set<X509Certificate>();
  for (let link = first; link && !chain.has(link); link = link.issuerCertificate) chain.add(link);
  return [...chain].map(({ raw }) => raw);
}

/**
 * Reads the peer's certificates from a serialized TLS session. Bun's certificate API returns only the certificates that
 * BoringSSL recognizes as issuers, but the session contains all of them.
 */
export function inSession(session: Buffer | undefined): Buffer[] {
  const fields = session === undefined ? [] : children(sequenceIn(session)[0]);
  return fields
    .filter(({ tag }) => tag === SESSION_PEER || tag === SESSION_CHAIN)
    .flatMap(children)
    .map(({ encoded }) => encoded);
}

/** The certificate fields that etcd checks for its allowed-name options and for revocation. */
export interface PeerIdentity {
  /** The subject's last common name, or an empty string if it has none. */
  readonly commonName: string;
  readonly dnsNames: readonly string[];
  readonly addresses: readonly string[];
  /** The serial numbers of all certificates that the peer sent, in hexadecimal. */
  readonly serials: readonly string[];
  /** @param host a host name or an IP address */
  isValidFor(host: string): boolean;
}

/** @param presented certificates that have been verified; undefined is returned if there are none */
export function identityOf(presented: readonly Buffer[]): PeerIdentity | undefined {
  const certificates = presented.map(parseCertificate);
  const [leaf] = certificates;
  return (
    leaf && {
      commonName: commonNameOf(leaf),
      dnsNames: dnsNamesOf(leaf),
      addresses: alternativeNames(leaf).flatMap(({ tag, content }) =>
        tag === Tag.IpAddress ? [formatIp(content)] : [],
      ),
      serials: certificates.map(({ serial }) => serial.toString('hex')),
      isValidFor: (host) => isValidFor(leaf, host),
    }
  );
}
