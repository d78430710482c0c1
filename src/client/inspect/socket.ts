import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { codeOf, Timer } from '../../base/index.ts';
import { connectTls, OwnFailureCode, type TlsOptions } from '../../protocol/grpc/index.ts';
import { openTunnel } from '../../protocol/grpc/tunnel.ts';
import type { Reach } from '../config.ts';
import { type Endpoint, readEndpoints } from '../endpoints/endpoints.ts';
import { HttpRequestError } from '../errors.ts';
import { chooseProxy } from '../endpoints/node-maker.ts';
import { within } from '../pause.ts';
import { readTls } from '../tls/tls.ts';

/**
 * Connects by the same route as gRPC, and closes the socket after `use`, or when the time is up.
 * @param limit a timeout in milliseconds, or a signal that says when the time is up
 * @param staysOpen if `use` succeeds, the caller closes the socket
 */
export async function withSocket<T>(
  endpoint: Endpoint,
  reach: Reach,
  limit: number | AbortSignal,
  use: (socket: Socket) => Promise<T>,
  staysOpen = false,
): Promise<T> {
  const { address } = endpoint;
  await reach.tunnel?.prepare([address]);
  const proxy = (await chooseProxy([endpoint], reach))?.(endpoint);
  // Unlike the timer of AbortSignal.timeout, this timer keeps the process running after the socket has closed.
  const controller = new AbortController();
  using _timer = new Timer(typeof limit === 'number' ? Math.ceil(limit) : Number.POSITIVE_INFINITY, () =>
    controller.abort(),
  );
  const signal = typeof limit === 'number' ? controller.signal : limit;
  let socket: Socket | undefined;
  try {
    socket = proxy === undefined ? connect({ ...address, noDelay: true }) : await openTunnel(proxy, address, signal);
    socket.on('error', () => undefined);
    if (socket.connecting) await once(socket, 'connect', { signal });
    return await within(use(socket), { signal });
  } catch (error) {
    const wasConnected = socket?.connecting === false;
    socket?.destroy();
    if (signal.aborted) throw new HttpRequestError('timeout', { cause: error, wasConnected });
    const code = codeOf(error);
    if (reach.tunnel === undefined || (code !== 'ECONNRESET' && code !== OwnFailureCode.Closed)) throw error;
    throw new Error(reach.tunnel.explain(address).cause, { cause: error });
  } finally {
    if (!staysOpen) socket?.destroy();
  }
}

/** The TLS settings with which gRPC connects to the endpoint. */
export async function tlsOptionsOf(
  { serverName }: Endpoint,
  { tls, variables = {}, trustsRuntime, defaultSni }: Reach,
): Promise<TlsOptions> {
  const systemAuthorities = {
    file: variables['SSL_CERT_FILE'],
    directories: variables['SSL_CERT_DIR'],
    withRuntime: trustsRuntime,
  };
  return { serverName, systemAuthorities, defaultSni, ...(tls && (await readTls(tls)).options) };
}

export const handshake = (
  socket: Socket,
  { address }: Endpoint,
  options: TlsOptions,
  ALPNProtocols: string[],
  onStart?: (secure: TLSSocket) => void,
): Promise<TLSSocket> =>
  new Promise((resolve, reject) => {
    const secure = connectTls({ socket, ALPNProtocols }, address, options);
    onStart?.(secure);
    const closed = Object.assign(new Error('closed during the TLS handshake'), { code: OwnFailureCode.Closed });
    secure.on('error', reject).on('close', () => reject(closed));
    secure.on('secureConnect', () => {
      // connectTls has destroyed the socket if the server is not trusted.
      if (!secure.destroyed) resolve(secure);
    });
  });

/** Whether this machine can open a direct connection to an endpoint. */
export async function acceptsConnections(url: string, timeoutMs: number): Promise<boolean> {
  const [endpoint] = readEndpoints([url], false);
  if (endpoint === undefined || 'problem' in endpoint) return false;
  return withSocket(endpoint, {}, timeoutMs, () => Promise.resolve(true)).catch(() => false);
}
