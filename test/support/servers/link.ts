/**
 * A TCP proxy in front of one port. It can hold back traffic, as in a partition, and delivers it when the partition
 * ends.
 */
import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { Writable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { portOf } from './ports.ts';

interface Connection {
  readonly ends: readonly [Socket, Socket];
  readonly answers: Writable;
  /** The ID of the member that opened the connection. Empty for clients. */
  readonly sender: string;
  isOpen: boolean;
  isForgotten?: boolean;
}

export class Link {
  /** How long the bytes of the server are under way. They keep their order when this changes. */
  answerDelayMs = 0;
  readonly #server: Server;
  readonly #connections = new Set<Connection>();
  #isSilent: (sender: string) => boolean = () => false;

  private constructor(target: number) {
    this.#server = createServer((socket) => this.#accept(socket, connect(target, '127.0.0.1')));
  }

  /** @param port the port to listen on. Default: a free port. */
  static async to(target: number, port = 0): Promise<Link> {
    const link = new Link(target);
    link.#server.listen(port, '127.0.0.1');
    await once(link.#server, 'listening');
    return link;
  }

  get port(): number {
    return portOf(this.#server);
  }

  /** @param isSilent whether connections of this sender are silent from now on */
  silence(isSilent: (sender: string) => boolean): void {
    this.#isSilent = isSilent;
    for (const connection of this.#connections) this.#update(connection);
  }

  /** Acts like a firewall that has lost its state: existing connections stay silent, and new connections work. */
  forget(): void {
    for (const connection of this.#connections) {
      connection.isForgotten = true;
      this.#update(connection);
    }
  }

  heal(): void {
    this.silence(() => false);
  }

  /** Closes all connections. Data that was held back is lost. */
  reset(): void {
    for (const { ends } of this.#connections) for (const end of ends) end.destroy();
  }

  close(): void {
    this.#server.close();
    this.reset();
  }

  #accept(inbound: Socket, outbound: Socket): void {
    const ends = [inbound, outbound] as const;
    for (const end of ends) {
      end.on('error', () => undefined);
      end.on('close', () => ends.forEach((other) => void other.destroy()));
    }
    inbound.once('readable', () => {
      const first: Buffer | null = inbound.read();
      if (first === null) return;
      // Members say who they are in the headers of their first request.
      const sender = /^X-Server-From: (\w+)/im.exec(first.toString('latin1'))?.[1] ?? '';
      inbound.unshift(first);
      const connection = { ends, answers: this.#delayed(inbound), sender, isOpen: false };
      this.#connections.add(connection);
      inbound.once('close', () => this.#connections.delete(connection));
      this.#update(connection);
    });
  }

  #delayed(client: Socket): Writable {
    let last: Promise<unknown> | undefined;
    return new Writable({
      write: (chunk: Buffer, _encoding, done) => {
        if (last === undefined && this.answerDelayMs === 0)
          return client.write(chunk) ? done() : void client.once('drain', done);
        last = Promise.all([last, sleep(this.answerDelayMs)]).then(() => client.write(chunk));
        done();
      },
      final: (done) => void client.end(() => done()),
    });
  }

  #update(connection: Connection): void {
    const isOpen = !connection.isForgotten && !this.#isSilent(connection.sender);
    if (isOpen === connection.isOpen) return;
    connection.isOpen = isOpen;
    const [inbound, outbound] = connection.ends;
    for (const [from, to] of [[inbound, outbound] as const, [outbound, connection.answers] as const]) {
      if (isOpen) from.pipe(to);
      else from.unpipe(to).pause();
    }
  }
}
