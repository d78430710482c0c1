/** A TCP proxy in front of an HTTP port. It breaks the requests for one path at a chosen stage, and passes all others. */
import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { portOf } from './ports.ts';

const STAGES = [
  'in the request head',
  'late in the request',
  'before the response',
  'in the response head',
  'late in the response',
] as const;
const KINDS = ['reset', 'closed', 'stalled'] as const;

export interface Fault {
  readonly stage: (typeof STAGES)[number];
  readonly kind: (typeof KINDS)[number];
}

export const FAULTS: readonly Fault[] = KINDS.flatMap((kind) => STAGES.map((stage) => ({ kind, stage })));

const INSIDE_HEAD = 12;
/** This is past a snapshot's raft message, and before the end of the smallest database. */
const INSIDE_SNAPSHOT = 4096;

export class FaultyLink {
  /** The number of connections that were broken since the last call of `break`. */
  broken = 0;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  #plan: { readonly path: RegExp; readonly fault: Fault } | undefined;

  private constructor(target: number) {
    this.#server = createServer({ noDelay: true }, (socket) =>
      this.#accept(socket, connect({ port: target, host: '127.0.0.1', noDelay: true })),
    );
  }

  static async to(target: number, port = 0): Promise<FaultyLink> {
    const link = new FaultyLink(target);
    await once(link.#server.listen(port, '127.0.0.1'), 'listening');
    return link;
  }

  get url(): string {
    return `http://127.0.0.1:${portOf(this.#server)}`;
  }

  break(path: RegExp, fault: Fault): void {
    this.broken = 0;
    this.#plan = { path, fault };
  }

  /** Lets new requests pass. Stalled connections stay stalled. */
  heal(): void {
    this.#plan = undefined;
  }

  dropConnections(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  close(): void {
    this.#server.close();
    this.dropConnections();
  }

  #accept(client: Socket, server: Socket): void {
    let fault: Fault | undefined;
    let path = '';
    let isBroken = false;
    const forward = (from: Socket, to: Socket, limitOf: (chunk: Buffer) => number | undefined): void => {
      let left: number | undefined;
      this.#sockets.add(from);
      from.on('error', () => undefined);
      from.on('close', () => {
        this.#sockets.delete(from);
        if (!isBroken) to.end();
      });
      from.on('data', (chunk: Buffer) => {
        if (isBroken) return;
        left ??= limitOf(chunk);
        to.write(chunk.subarray(0, left));
        if (left === undefined || (left -= chunk.length) >= 0) return;
        isBroken = true;
        this.broken += 1;
        for (const end of [client, server]) {
          if (fault?.kind === 'stalled') end.pause();
          else if (fault?.kind === 'closed') end.end();
          // A reset discards the data that its receiver has not read yet.
          else setTimeout(() => end.destroyed || end.writableEnded || end.resetAndDestroy(), 5);
        }
      });
    };
    forward(client, server, (chunk) => {
      const [, requested] = /^(?:GET|POST) (\S+)/.exec(chunk.toString('latin1', 0, 100)) ?? [];
      if (requested === undefined) return undefined;
      path = requested;
      fault = this.#plan?.path.test(path) ? this.#plan.fault : undefined;
      if (fault?.stage === 'late in the request') return path === '/raft/snapshot' ? INSIDE_SNAPSHOT : chunk.length - 1;
      return fault?.stage === 'in the request head' ? INSIDE_HEAD : undefined;
    });
    forward(server, client, (chunk) => {
      // The first chunk of a stream is only its head.
      if (fault?.stage === 'late in the response') return chunk.length + (path.startsWith('/raft/stream/') ? 4 : -1);
      if (fault?.stage === 'in the response head') return INSIDE_HEAD;
      return fault?.stage === 'before the response' ? 0 : undefined;
    });
  }
}
