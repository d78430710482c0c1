/** Asks the system about the node's addresses. */
import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { createServer, isIPv6 } from 'node:net';
import { networkInterfaces } from 'node:os';
import { codeOf, onRelease } from '../../../base/index.ts';
import { within } from '../../../client/index.ts';
import { acceptsConnections } from '../../../client/inspect/index.ts';
import type { NodeNetwork } from '../facts/index.ts';

/** Whether an interface of this machine has the address. */
export const isAddressOfNode = (host: string): boolean =>
  host === 'localhost' ||
  Object.values(networkInterfaces()).some((list) => list?.some(({ address }) => address === host));

export function nodeNetwork(timeoutMs: number): NodeNetwork {
  const resolve = (host: string): Promise<string[]> =>
    within(lookup(host, { all: true }), { signal: AbortSignal.timeout(timeoutMs) }).then(
      (found) => found.map(({ address }) => address).toSorted(),
      () => [],
    );
  return {
    resolve,
    hasAddress,
    addresses: () =>
      Object.values(networkInterfaces())
        .flatMap((list) => list ?? [])
        .flatMap(({ address, internal }) => (internal || address.startsWith('fe80:') ? [] : address)),
    sourceAddress: async (host) => {
      const [address] = await resolve(host);
      return address === undefined ? undefined : sourceAddress(address);
    },
    acceptsConnections: (url) => acceptsConnections(url, timeoutMs),
  };
}

/**
 * Tests whether the node can listen on an address. It binds a free port, because the member's own port must stay free.
 * Checking the list of interfaces would miss `ip_nonlocal_bind`.
 */
async function hasAddress(host: string): Promise<boolean> {
  const server = createServer((socket) => socket.destroy());
  using _server = onRelease(() => server.close());
  try {
    await once(server.listen({ host, port: 0 }), 'listening');
    return true;
  } catch (error) {
    return codeOf(error) !== 'EADDRNOTAVAIL';
  }
}

/** Connecting a UDP socket chooses the route, and sends nothing. */
async function sourceAddress(address: string): Promise<string | undefined> {
  const socket = createSocket(isIPv6(address) ? 'udp6' : 'udp4');
  using _socket = onRelease(() => socket.close());
  try {
    socket.connect(1, address);
    await once(socket, 'connect');
    return socket.address().address;
  } catch {
    return undefined;
  }
}
