import { Dialer as NodeDialer } from '../grpc/dialer.ts';
import { authoritiesOf, certificatesIn, chainOf, type LinkedCertificate, serverNameOf } from '../grpc/tls.ts';
import type { ClientSocket } from '../grpc/transport.ts';
import { verifyServer } from '../grpc/x509/verify.ts';
import { BunSocket, type RawTarget } from './bun-socket.ts';

/** The protocol name `h2`, preceded by its length. */
const ALPN_H2 = Buffer.from('\x02h2');

/**
 * Connects with Bun's API where the result is the same as with Node's. The build replaces the dialer in grpc/ with it.
 */
export class Dialer extends NodeDialer {
  protected override connect(): ClientSocket {
    const target = this.#target();
    if (target === undefined) return super.connect();
    const { serverName: host = '', ca = '' } = target.tls ?? {};
    const accepts = (certificate: LinkedCertificate): boolean =>
      verifyServer({
        host,
        presented: chainOf(certificate),
        trusted: certificatesIn(ca.toString()),
        libraryError: undefined,
      }) === undefined;
    return new BunSocket(target, accepts, () => super.connect());
  }

  /** Bun does not count bytes that are read in place. */
  protected override readonly readsInPlace = false;

  /** Returns undefined if the options need Node's API. */
  #target(): RawTarget | undefined {
    const { address, tls } = this;
    const where = address.kind === 'unix' ? { unix: address.path } : { hostname: address.host, port: address.port };
    if (tls === undefined) return where;
    const ca = authoritiesOf(tls);
    if (ca === undefined || Array.isArray(ca) || tls.skipVerify === true) return undefined;
    const serverName = serverNameOf(address, tls);
    const { cert, key } = tls;
    return {
      ...where,
      tls: {
        ca,
        cert,
        key,
        serverName,
        ALPNProtocols: ALPN_H2,
        rejectUnauthorized: true,
        // With this option Bun loads its built-in CA certificates, which takes 4 ms.
        ...(tls.hasSignedAuthorities === true && { allowPartialTrustChain: true }),
      },
    };
  }
}
