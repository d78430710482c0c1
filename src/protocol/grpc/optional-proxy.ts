/** Connects through a proxy that may not be needed, or directly. */
import type { Socket } from 'node:net';
import { childController, messageOf } from '../../base/index.ts';
import { OwnFailureCode } from './errors.ts';
import { GreetedSocket } from './greeted-socket.ts';
import type { ClientSocket, WayStates } from './transport.ts';
import { connectTcp, openTunnel, proxyName } from './tunnel.ts';
import type { Address, Proxy } from './types.ts';

type TcpAddress = Extract<Address, { kind: 'tcp' }>;

/** How long the proxy is tried alone, at most. The rest of the dial timeout has to suffice for a login. */
const PROXY_HEAD_START_MS = 500;
const PROXY_SHARE_OF_DIAL_TIMEOUT = 0.25;
/** After a failure in the tunnel, such as a refused certificate, a silent direct way holds up its report for this long. */
const DIRECT_PATIENCE_MS = 1500;

/** Both sockets are connected and paused. */
interface Ways<Result> {
  /** Rejects unless the member is behind the tunnel. */
  confirm(tunnel: Socket, signal: AbortSignal): Promise<Result>;
  adopt(direct: Socket): Result;
  /** Called with the state of both ways whenever it changes, because the caller's deadline may pass first. */
  report?(state: WayStates): void;
}

/**
 * A proxy may hang at an address that it cannot reach. A slow proxy is not given up, because it may be the only way.
 * @throws Error with the code ProxyFailed, which names both ways, or the signal's reason
 */
export async function throughProxyOrDirectly<Result>(
  proxy: Proxy,
  address: TcpAddress,
  signal: AbortSignal,
  ways: Ways<Result>,
): Promise<Result> {
  const done = childController(signal);
  let state: WayStates = { proxy: `${proxyName(proxy)} has not answered`, direct: '' };
  const note = (change: Partial<WayStates>): void => {
    state = { ...state, ...change };
    if (!done.signal.aborted) ways.report?.(state);
  };
  note({});
  let prefix = '';
  const proxied = (async () => {
    try {
      const tunnel = await openTunnel(proxy, address, done.signal);
      const unanswered = `${proxyName(proxy)} opened a tunnel, but no member answered through it`;
      note({ proxy: unanswered });
      prefix = `${unanswered}: `;
      return { result: await ways.confirm(tunnel, done.signal) };
    } catch (error) {
      note({ proxy: prefix + messageOf(error), proxyError: error });
      throw error;
    }
  })();
  const giveUp = (): void => done.abort(new Error('no answer'));
  const limitDirect = (): void => void proxied.catch(() => prefix && setTimeout(giveUp, DIRECT_PATIENCE_MS).unref());
  let timer: NodeJS.Timeout | undefined;
  const direct = new Promise((resolve) => {
    const shareMs = (proxy.dialTimeoutMs || Number.POSITIVE_INFINITY) * PROXY_SHARE_OF_DIAL_TIMEOUT;
    timer = setTimeout(resolve, Math.min(shareMs, PROXY_HEAD_START_MS));
    proxied.catch(resolve);
  }).then(async () => {
    done.signal.throwIfAborted();
    note({ direct: '; a direct connection got no answer' });
    return { socket: (await connectTcp(address, done.signal, limitDirect)).pause() };
  });
  direct.catch((error: unknown) => note({ direct: `; a direct connection failed too: ${messageOf(error)}` }));
  const winner = await Promise.any([proxied, direct])
    .catch((cause: unknown) => {
      signal.throwIfAborted();
      throw Object.assign(new Error(state.proxy + state.direct, { cause }), { code: OwnFailureCode.ProxyFailed });
    })
    .finally(() => {
      clearTimeout(timer);
      done.abort();
    });
  return 'result' in winner ? winner.result : ways.adopt(winner.socket);
}

/**
 * A proxy that inspects TLS accepts a CONNECT before it has reached anybody. So its tunnel counts only when HTTP/2
 * SETTINGS have come through it.
 * @param secure starts TLS if it is configured
 */
export function connectToMember(
  proxy: Proxy,
  address: TcpAddress,
  secure: (socket: Socket) => ClientSocket,
  signal: AbortSignal,
  report: (state: WayStates) => void,
): Promise<ClientSocket> {
  const start = (socket: Socket): ClientSocket => {
    const secured = secure(socket);
    // A TLS socket resumes its carrier by itself. A plain socket must wait until its data has a listener.
    if (secured === socket) setImmediate(() => socket.resume());
    return secured;
  };
  return throughProxyOrDirectly(proxy, address, signal, {
    confirm: (tunnel, stop) => GreetedSocket.greet(start(tunnel), stop),
    adopt: start,
    report,
  });
}
