import { lookup } from 'node:dns/promises';
import { chmodSync, unlinkSync } from 'node:fs';
import net, { type ListenOptions, type Server, type Socket } from 'node:net';
import { type Address, formatAddress } from '../../../protocol/grpc/index.ts';
import { codeOf, messageOf } from '../../../base/index.ts';

/** As in etcd, TCP probes a connection that has been idle this long, and ends it if the other machine is gone. */
const KEEP_ALIVE_MS = 30_000;

interface Listening {
  /** A port of 0 is replaced by the bound port. */
  readonly address: Address;
  readonly servers: readonly [Server, ...Server[]];
}

/**
 * Starts listening.
 * @param create returns a new server. A host may need two servers.
 * @throws Error that names the address
 */
export async function openListener(create: () => Server, address: Address): Promise<Listening> {
  const createProbing = (): Server =>
    create().prependListener('connection', (socket: Socket) => socket.setKeepAlive(true, KEEP_ALIVE_MS));
  const server = address.kind === 'tcp' ? createProbing() : create();
  try {
    if (address.kind !== 'tcp') {
      await listenAtPath(server, address.path);
      return { address, servers: [server] };
    }
    const [host, secondHost] = await hostsOf(address.host);
    await listen(server, { host, port: address.port });
    const bound = server.address();
    const port = typeof bound === 'object' && bound !== null ? bound.port : address.port;
    const more =
      secondHost === undefined
        ? []
        : await listenIfPossible(createProbing(), { host: secondHost, port, ipv6Only: true });
    return { address: { ...address, port }, servers: [server, ...more] };
  } catch (error) {
    throw new Error(`cannot listen on ${formatAddress(address)}: ${messageOf(error)}`, { cause: error });
  }
}

/**
 * Go listens at the first IPv4 address of a name, even if the resolver prefers IPv6. Node.js and its clients take the
 * preferred address, so that address comes second.
 */
async function hostsOf(name: string): Promise<[string, string?]> {
  // For Go, this address stands for all addresses of both families.
  if (name === '0.0.0.0') return [name, '::'];
  if (name === '' || net.isIP(name) !== 0) return [name];
  const found = await lookup(name, { all: true });
  const ipv4 = found.find(({ family }) => family === 4);
  const ipv6 = found.find(({ address, family }, at) => family === 6 && (at === 0 || address === '::1'));
  return ipv4 && ipv6 ? [ipv4.address, ipv6.address] : [(ipv4 ?? ipv6)?.address ?? name];
}

/** A container often has `::1` in /etc/hosts, but no IPv6. */
const listenIfPossible = (server: Server, where: ListenOptions): Promise<Server[]> =>
  listen(server, where).then(
    () => [server],
    () => [],
  );

/**
 * Listens on a unix socket. If the socket file exists but no process listens on it, it is left over from a crash and is
 * replaced.
 */
async function listenAtPath(server: Server, path: string): Promise<void> {
  try {
    await listen(server, { path });
  } catch (error) {
    if (codeOf(error) !== 'EADDRINUSE' || (await isAnswered(path))) throw error;
    unlinkSync(path);
    await listen(server, { path });
  }
  // An abstract socket has no file.
  if (!path.startsWith('\0')) chmodSync(path, 0o600);
}

function listen(server: Server, where: ListenOptions): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen(where, () => {
      server.removeListener('error', reject);
      resolve();
    });
  });
}

function isAnswered(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = net.connect({ path });
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', (error) => resolve(codeOf(error) !== 'ECONNREFUSED'));
  });
}
