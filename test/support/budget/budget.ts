/**
 * The number of servers that may run at the same time, in all workers together. The main process of vitest keeps the
 * budget. A claim is a connection, so the servers of a worker that has crashed return to the budget too.
 */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';

/** Grants claims in the order of their arrival, so that small claims cannot starve a large claim. */
export async function serveBudget(path: string, total: number): Promise<() => void> {
  const claims = new Map<Socket, { readonly servers: number; isGranted: boolean }>();
  const grant = (): void => {
    let left = total;
    for (const [socket, claim] of claims) {
      left -= claim.servers;
      if (left < 0) return;
      if (!claim.isGranted) socket.write('granted');
      claim.isGranted = true;
    }
  };
  const server = createServer((socket) => {
    socket.unref().on('error', () => socket.destroy());
    socket.once('data', (servers) => {
      claims.set(socket, { servers: Math.min(Number(servers.toString()), total), isGranted: false });
      grant();
    });
    socket.once('close', () => {
      claims.delete(socket);
      grant();
    });
  });
  await once(server.listen(path), 'listening');
  return () => void server.close();
}

export interface Claim {
  readonly granted: Promise<unknown>;
  /** Returns the servers, or withdraws a claim that still waits. */
  release(): void;
}

/** @param servers Infinity claims the whole budget */
export function claimServers(path: string, servers: number): Claim {
  const socket = connect(path);
  socket.write(String(servers));
  // Some tests check that nothing keeps their process alive.
  return { granted: once(socket, 'data').then(() => socket.unref()), release: () => void socket.destroy() };
}

/**
 * Runs the concurrent tests of a file. One of them uses the servers that the file has claimed, so the file always makes
 * progress. Each further test waits until those servers are free, or until the budget grants more.
 */
export class ConcurrentTests {
  readonly #claim: () => Claim;
  /** The first entry is the test that has the file's servers. */
  readonly #queue: (() => void)[] = [];

  constructor(claim: () => Claim) {
    this.#claim = claim;
  }

  async run(test: () => Promise<void>): Promise<void> {
    let wake!: () => void;
    const turn = new Promise<void>((resolve) => (wake = resolve));
    const claim = this.#queue.push(wake) > 1 ? this.#claim() : undefined;
    try {
      if (claim) await Promise.race([claim.granted, turn.then(() => claim.release())]);
      await test();
    } finally {
      claim?.release();
      this.#queue.splice(this.#queue.indexOf(wake), 1);
      this.#queue[0]?.();
    }
  }
}
