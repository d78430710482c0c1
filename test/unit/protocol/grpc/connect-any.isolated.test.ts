import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { connectToHost } from '../../../../src/protocol/grpc/connect-any.ts';

vi.mock('node:dns/promises', () => ({
  lookup: async (host: string) => host.split('.').map((address) => ({ address, family: 4 })),
}));

/** Each address is named after its behaviour: `slow` connects after a second, and `dead` never answers. */
const fates: Readonly<Record<string, (socket: EventEmitter) => void>> = {
  good: (socket) => setTimeout(() => socket.emit('connect'), 1),
  slow: (socket) => setTimeout(() => socket.emit('connect'), 1000),
  dead: () => {},
  refused: (socket) => setTimeout(() => socket.emit('error', new Error('refused')), 1),
  unroutable: (socket) => setTimeout(() => socket.emit('error', new Error('unroutable')), 1),
};

class FakeSocket extends EventEmitter {
  readonly address: string;
  isDestroyed = false;
  constructor(address: string) {
    super();
    this.address = address;
    fates[address]?.(this);
  }
  destroy(): void {
    this.isDestroyed = true;
  }
}

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

async function outcome(host: string, signal = new AbortController().signal) {
  const sockets: FakeSocket[] = [];
  const connect = (address: string): Socket => {
    const socket = new FakeSocket(address);
    sockets.push(socket);
    return socket as unknown as Socket;
  };
  const begun = Date.now();
  const settled = connectToHost(host, connect, signal).then(
    (socket) => ({ winner: (socket as unknown as FakeSocket).address, afterMs: Date.now() - begun }),
    (error: Error) => ({ error: error.message, afterMs: Date.now() - begun }),
  );
  await vi.advanceTimersByTimeAsync(5000);
  const isOver = await Promise.race([settled, Promise.resolve(undefined)]);
  return { ...isOver, left: sockets.filter((socket) => !socket.isDestroyed).map(({ address }) => address) };
}

describe('a host with several addresses', () => {
  it.each([
    ['good.dead', 'good', 1],
    ['dead.good', 'good', 301],
    ['dead.dead.good', 'good', 601],
    ['refused.good', 'good', 2],
    ['unroutable.refused.good', 'good', 3],
    // A slow attempt is not abandoned while other addresses are tried.
    ['slow.dead', 'slow', 1000],
    ['slow.refused', 'slow', 1000],
    ['refused.slow.dead', 'slow', 1001],
    ['slow.good', 'good', 301],
  ])(
    'for a host with the addresses %s, the client connects to the address "%s" after %d ms',
    async (host, winner, afterMs) => {
      expect(await outcome(host)).toEqual({
        winner,
        afterMs,
        left: host
          .split('.')
          .filter((address) => address === winner || address === 'refused' || address === 'unroutable'),
      });
    },
  );

  it('connecting to a host fails with the last error if all its addresses fail', async () => {
    expect(await outcome('unroutable.refused')).toMatchObject({ error: 'refused', afterMs: 2 });
  });

  it('an aborted connection attempt leaves no socket behind', async () => {
    const signal = AbortSignal.abort(new Error('abandoned'));
    expect(await outcome('dead.dead', signal)).toMatchObject({ error: 'abandoned', left: [] });
    const controller = new AbortController();
    setTimeout(() => controller.abort(new Error('abandoned')), 400);
    expect(await outcome('dead.dead', controller.signal)).toMatchObject({ error: 'abandoned', afterMs: 400, left: [] });
  });
});
