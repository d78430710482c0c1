import net, { type Socket } from 'node:net';
import { formatAddress } from './address.ts';
import { connectToHost } from './connect-any.ts';
import { OwnFailureCode } from './errors.ts';
import type { Address, Proxy, Tunnel } from './types.ts';

/** Limit for the proxy's response headers. */
const MAX_RESPONSE_BYTES = 64 * 1024;

/**
 * Opens a tunnel to an address through an HTTP proxy, with the CONNECT method. The proxy resolves the host name. Errors
 * never contain the credentials.
 * @returns the paused connection
 * @throws Error with the code ProxyFailed, or the signal's reason
 */
export async function openTunnel(proxy: Proxy | Tunnel, address: Address, signal: AbortSignal): Promise<Socket> {
  if ('open' in proxy) return proxy.open(address, signal);
  return throughProxy(proxy, address, signal);
}

async function throughProxy(proxy: Proxy, address: Address, signal: AbortSignal): Promise<Socket> {
  const { host, port, credentials } = proxy;
  const connect = (ip: string): Socket => net.connect({ host: ip, port, noDelay: true });
  const socket = await connectToHost(host, connect, signal).catch((error: Error) => {
    const isUnknown = 'syscall' in error && String(error.syscall).startsWith('getaddrinfo');
    throw signal.aborted ? error : failure(proxy, isUnknown ? 'host name not found' : error.message, error);
  });
  const target = formatAddress(address);
  const headers = [`CONNECT ${target} HTTP/1.1`, `Host: ${target}`];
  if (credentials !== undefined) {
    headers.push(`Proxy-Authorization: Basic ${Buffer.from(credentials).toString('base64')}`);
  }
  const answered = readHead(socket, proxy, signal);
  socket.write(`${headers.join('\r\n')}\r\n\r\n`);
  const status = /^HTTP\/1\.[01] (\d{3})[^\r\n]*/.exec(await answered);
  if (status?.[1] === '200') return socket;
  socket.destroy();
  throw failure(proxy, status === null ? 'the answer is not HTTP' : `it answers ${status[0]}`);
}

function failure({ host, port }: Proxy, why: string, cause?: unknown): Error {
  const message = `the proxy ${formatAddress({ kind: 'tcp', host, port })} refused the connection: ${why}`;
  return Object.assign(new Error(message, { cause }), { code: OwnFailureCode.ProxyFailed });
}

/**
 * Reads the proxy's response headers. Data after them comes from the server and is pushed back into the paused socket.
 */
function readHead(socket: Socket, proxy: Proxy, signal: AbortSignal): Promise<string> {
  return new Promise((resolve, reject) => {
    let head = Buffer.alloc(0);
    const settle = (finish: () => void): void => {
      socket.off('data', take).off('close', closed).off('error', fail);
      signal.removeEventListener('abort', abandon);
      finish();
    };
    const refuse = (error: unknown): void => {
      socket.on('error', () => {}).destroy();
      settle(() => reject(error));
    };
    const fail = (error: Error): void => refuse(failure(proxy, error.message, error));
    const closed = (): void => refuse(failure(proxy, 'it closed the connection'));
    const abandon = (): void => refuse(signal.reason);
    const take = (chunk: Buffer): void => {
      head = Buffer.concat([head, chunk]);
      const end = head.indexOf('\r\n\r\n');
      if (end < 0) {
        if (head.length > MAX_RESPONSE_BYTES) refuse(failure(proxy, 'the response header is too long'));
        return;
      }
      socket.pause();
      settle(() => resolve(head.subarray(0, end).toString('latin1')));
      const rest = head.subarray(end + 4);
      if (rest.length > 0) socket.unshift(rest);
    };
    socket.on('data', take).on('close', closed).on('error', fail);
    signal.addEventListener('abort', abandon);
  });
}
