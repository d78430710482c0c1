import { Dialer as NodeDialer } from '../protocol/grpc/dialer.ts';
import { inSession } from '../protocol/grpc/peer-certificates.ts';
import { contextOptions, serverNameOf, sniOf, trustedBy } from '../protocol/grpc/tls.ts';
import type { ClientSocket } from '../protocol/grpc/transport.ts';
import { verifyServer } from '../protocol/grpc/x509/verify.ts';
import { BunSocket } from './bun-socket.ts';

/** The protocol name `h2`, preceded by its length. */
const ALPN_H2 = Buffer.from('\x02h2');

/**
 * Connects with Bun's socket API, with the same options and checks as the Node dialer. The standalone build uses this
 * class instead of the dialer in grpc/, because loading `node:net` and `node:tls` is slow. A failed attempt is repeated
 * with those modules, so that the errors are the same as on Node.js.
 */
export class Dialer extends NodeDialer {
  protected override connect(): ClientSocket {
    const { address, tls } = this;
    const where = address.kind === 'unix' ? { unix: address.path } : { hostname: address.host, port: address.port };
    const dialOther = (): ClientSocket => super.connect();
    if (tls === undefined) return new BunSocket(where, () => true, dialOther);
    const host = serverNameOf(address, tls);
    const options = {
      ...contextOptions(tls),
      serverName: sniOf(host),
      ALPNProtocols: ALPN_H2,
      rejectUnauthorized: false,
    };
    const accepts = (session: Buffer | undefined): boolean =>
      tls.skipVerify === true ||
      verifyServer({ host, presented: inSession(session), trusted: trustedBy(tls) }) === undefined;
    return new BunSocket({ ...where, tls: options }, accepts, dialOther);
  }

  /** Do not read into a caller-supplied buffer, because Bun does not count those bytes in `bytesRead`. */
  protected override readonly readsInPlace = false;
}
