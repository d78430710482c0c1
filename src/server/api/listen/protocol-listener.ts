import net, { type Server, type Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { type LogSink, messageOf } from '../../../base/index.ts';
import type { Address } from '../../../protocol/grpc/index.ts';
import type { Peer } from '../../../protocol/grpc/server/index.ts';
import type { Listener, ServerTls } from '../types.ts';
import { tlsHandshakes } from './handshakes.ts';
import { openListener } from './open-listener.ts';
import { clientOf } from './tls.ts';

/** The HTTP/2 connection preface. */
const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';

type Protocol = 'h2' | 'http/1.1';

/** Whether the first byte is the TLS record type of a ClientHello. */
const isHandshake = (bytes: Buffer): boolean => bytes[0] === 0x16;

/**
 * Shows the client's first bytes to `detect` until it returns a result, without consuming them. If the client sends
 * nothing, the callback is never called.
 */
function peek<T>(socket: Socket, detect: (bytes: Buffer) => T | undefined, callback: (found: T) => void): void {
  let seen = Buffer.alloc(0);
  const onReadable = (): void => {
    const bytes: Buffer | null = socket.read();
    if (bytes === null) return;
    seen = Buffer.concat([seen, bytes]);
    const found = detect(seen);
    if (found === undefined) return;
    socket.removeListener('readable', onReadable);
    // The listener must be removed before `unshift`. Otherwise the returned bytes would trigger `onReadable` again, in
    // an endless loop.
    socket.unshift(seen);
    callback(found);
  };
  socket.on('readable', onReadable);
}

/** Returns undefined while the client's first bytes could still become the HTTP/2 preface. */
function protocolOf(bytes: Buffer): Protocol | undefined {
  const begin = bytes.subarray(0, PREFACE.length).toString('latin1');
  if (begin === PREFACE) return 'h2';
  return PREFACE.startsWith(begin) ? undefined : 'http/1.1';
}

/** Takes over a connection after its protocol has been detected. */
export type Take = (protocol: Protocol, socket: Socket, peer: Peer, serves: Listener['serves']) => void;

/** A connection with its detected protocol. */
type DetectedConnection = Parameters<Take>;

type Material = ServerTls | (() => ServerTls) | undefined;

/**
 * The listening side of a server: accepts connections, handles TLS, detects the protocol and tracks every socket.
 * Connections wait until `answer` or `answerForMetrics` provides a handler for them.
 */
export class ProtocolListener {
  readonly #log: LogSink;
  readonly #servers: { readonly server: Server; readonly isForMetrics: boolean }[] = [];
  #take: Take | undefined;
  #takeForMetrics: Take | undefined;
  #waiting: DetectedConnection[] = [];
  readonly #sockets = new Set<Socket>();

  constructor(log: LogSink) {
    this.#log = log;
  }

  /**
   * Sets the handler for connections to the listeners that serve only metrics. Connections that are already waiting are
   * passed to the handler.
   */
  answerForMetrics(take: Take): void {
    this.#takeForMetrics = take;
    this.#admit();
  }

  /**
   * Sets the handler for client connections, that is, for every listener except the metrics-only listeners. Connections
   * that are already waiting are passed to the handler.
   */
  answer(take: Take): void {
    this.#take = take;
    this.#admit();
  }

  /** @throws Error that names the listener or the invalid TLS material */
  async open(listener: Listener, material: Material): Promise<Address> {
    const { address, servers } = await openListener(() => this.#serverFor(listener, material), listener.address);
    for (const server of servers) {
      server.on('error', (error) =>
        this.#log({ level: 'error', message: 'a listener failed', fields: { error: error.message } }),
      );
      this.#servers.push({ server, isForMetrics: listener.serves === 'metrics' });
    }
    return address;
  }

  #serverFor({ secure = false, serves, holdsProcess = true }: Listener, material: Material): net.Server {
    const server = net.createServer({ noDelay: true }, (socket) => this.#track(socket));
    const plain = (socket: Socket): void => this.#identify(socket, { address: peerOf(socket) }, serves);
    if (secure) {
      const secured = this.#secured(material, serves);
      const either = (socket: Socket): void => peek(socket, isHandshake, (isTls) => (isTls ? secured : plain)(socket));
      server.on('connection', secure === true ? secured : either);
    } else server.on('connection', plain);
    if (!holdsProcess) server.unref().on('connection', (socket: Socket) => socket.unref());
    return server;
  }

  /** Closes all listeners except those for metrics. Resolves when their connections are closed. */
  async shutClients(): Promise<void> {
    await this.#shut(({ isForMetrics }) => !isForMetrics);
  }

  /** Closes all listeners and destroys all connections. */
  async close(): Promise<void> {
    const closed = this.#shut(() => true);
    for (const socket of this.#sockets) socket.destroy();
    await closed;
  }

  async #shut(shouldClose: (one: { readonly isForMetrics: boolean }) => boolean): Promise<void> {
    const closing = this.#servers.filter(shouldClose);
    for (const one of closing) this.#servers.splice(this.#servers.indexOf(one), 1);
    await Promise.all(closing.map(({ server }) => new Promise<void>((resolve) => server.close(() => resolve()))));
  }

  #dispatch(connection: DetectedConnection): void {
    const take = connection[3] === 'metrics' ? this.#takeForMetrics : this.#take;
    if (take === undefined) this.#waiting.push(connection);
    else take(...connection);
  }

  #admit(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const connection of waiting) this.#dispatch(connection);
  }

  #secured(material: Material, serves: Listener['serves']): (socket: Socket) => void {
    if (material === undefined) throw new Error('a TLS listener needs a certificate');
    return tlsHandshakes({
      material: typeof material === 'function' ? material : () => material,
      // A listener that does not serve gRPC offers only HTTP/1.1.
      ALPNProtocols: serves === 'http' || serves === 'metrics' ? ['http/1.1'] : ['h2', 'http/1.1'],
      admitted: (socket) => this.#takeSecure(socket, serves),
      rejected: (socket, reason) => this.#reject(socket, reason),
      notRenewed: (error) =>
        this.#reject({ remoteAddress: 'new connection' }, `the certificate cannot be read again: ${messageOf(error)}`),
    });
  }

  #takeSecure(socket: TLSSocket, serves: Listener['serves']): void {
    this.#track(socket);
    const peer = { address: peerOf(socket), commonName: clientOf(socket)?.commonName, isSecure: true };
    if (socket.alpnProtocol === 'h2') this.#dispatch(['h2', socket, peer, serves]);
    else this.#identify(socket, peer, serves);
  }

  #reject(socket: Partial<Pick<Socket, 'remoteAddress' | 'remotePort'>>, error: string): void {
    const fields = { 'remote-addr': peerOf(socket), error };
    this.#log({ level: 'warn', message: 'rejected connection on client endpoint', fields });
  }

  #identify(socket: Socket, peer: Peer, serves: Listener['serves']): void {
    peek(socket, protocolOf, (protocol) => this.#dispatch([protocol, socket, peer, serves]));
  }

  #track(socket: Socket): void {
    this.#sockets.add(socket);
    socket.on('error', () => {}); // Clients may disconnect at any time; that is not worth a log entry.
    socket.once('close', () => this.#sockets.delete(socket));
  }
}

const peerOf = ({ remoteAddress, remotePort }: Partial<Pick<Socket, 'remoteAddress' | 'remotePort'>>): string =>
  remoteAddress === undefined ? 'unix' : `${remoteAddress}:${remotePort}`;
