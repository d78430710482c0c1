import { randomInt } from 'node:crypto';
import { createServer, type Server } from 'node:net';

/** These ports are below the ones that systems give to outgoing connections and to listeners on port 0. */
const LOWEST_PORT = 10_000;
const BLOCKS = 32;
const BLOCK_PORTS = 687;

let ownBlock: Promise<number> | undefined;
let cursor = randomInt(BLOCK_PORTS);

/**
 * Returns the first port of a block that no other worker has, in this run or in another run on this machine. A worker
 * listens on that port until it exits.
 */
async function claimBlock(): Promise<number> {
  const preferred = Number(process.env.VITEST_POOL_ID ?? randomInt(BLOCKS));
  for (let tries = 0; tries < BLOCKS; tries += 1) {
    const first = LOWEST_PORT + ((preferred + tries) % BLOCKS) * BLOCK_PORTS;
    if ((await listenOn(first))?.unref()) return first;
  }
  throw new Error('other test runs have all blocks of ports');
}

/**
 * TCP ports on 127.0.0.1 that nothing listens on. They stay free until a server takes them, and while that server
 * restarts: neither the system nor another test hands them out in the meantime.
 */
export async function lastingPorts(count: number): Promise<number[]> {
  const first = await (ownBlock ??= claimBlock());
  const ports: number[] = [];
  for (let tries = 0; ports.length < count; tries += 1) {
    if (tries === BLOCK_PORTS) throw new Error(`there are no ${count} free ports`);
    cursor = (cursor + 1) % BLOCK_PORTS;
    const port = first + cursor;
    const probe = await listenOn(port);
    if (probe === undefined) continue;
    await new Promise((resolve) => probe.close(resolve));
    ports.push(port);
  }
  return ports;
}

/** Returns undefined if the port is in use. */
function listenOn(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy()).once('error', () => resolve(undefined));
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}

export function portOf(server: Server): number {
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('the server does not listen on a TCP port');
  return address.port;
}
