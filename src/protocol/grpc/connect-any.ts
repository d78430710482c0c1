import { isIpAddress } from './address.ts';
import type { ClientSocket } from './transport.ts';

/** Delay before the next address is tried in parallel; Go's default fallback delay. */
const HEAD_START_MS = 300;

/**
 * Resolves a host name and connects to the first address that answers.
 * @param connect starts a connection to an address
 */
export async function connectToHost<Socket extends ClientSocket>(
  host: string,
  connect: (address: string) => Socket,
  signal: AbortSignal,
  lookedUp: () => void = () => {},
): Promise<Socket> {
  const addresses = isIpAddress(host) ? [host] : await addressesOf(host);
  signal.throwIfAborted();
  lookedUp();
  return connectAny(addresses, connect, signal);
}

async function addressesOf(host: string): Promise<string[]> {
  const { lookup } = await import('node:dns/promises');
  const found = await lookup(host, { all: true, verbatim: true });
  return found.map(({ address }) => address);
}

/**
 * Connects to the first address that answers (RFC 8305). Slow attempts continue while the others are tried, because a
 * slow address may be the only one that works.
 * @throws the last error if all attempts failed, or the signal's reason
 */
function connectAny<Socket extends ClientSocket>(
  addresses: readonly string[],
  connect: (address: string) => Socket,
  signal: AbortSignal,
): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const attempts = new Set<Socket>();
    let begun = 0;
    let timer: NodeJS.Timeout | undefined;
    const settle = (winner: Socket | undefined, error?: unknown): void => {
      clearTimeout(timer);
      signal.removeEventListener('abort', abandon);
      for (const loser of attempts) if (loser !== winner) loser.destroy();
      attempts.clear();
      if (winner === undefined) reject(error);
      else resolve(winner);
    };
    const abandon = (): void => settle(undefined, signal.reason);
    const tryNext = (): void => {
      clearTimeout(timer);
      const address = addresses[begun];
      if (address === undefined) return;
      begun += 1;
      const socket = connect(address);
      attempts.add(socket);
      socket.once('connect', () => attempts.has(socket) && settle(socket));
      socket.on('error', (error) => {
        if (!attempts.delete(socket)) return;
        if (begun < addresses.length) tryNext();
        else if (attempts.size === 0) settle(undefined, error);
      });
      timer = setTimeout(tryNext, HEAD_START_MS);
    };
    signal.addEventListener('abort', abandon);
    tryNext();
  });
}
