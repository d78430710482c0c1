import { EventEmitter } from 'node:events';
import type { ClientSocket } from './transport.ts';

const carrierEvents = ['lookup', 'connect', 'data', 'drain', 'end', 'error'] as const;

/** Forwards all events of `from` to `to`, except `close`. */
export function forwardEvents(from: ClientSocket, to: EventEmitter): void {
  for (const event of carrierEvents) from.on(event, (...details: unknown[]) => to.emit(event, ...details));
  // If the server is not trusted, the socket is already destroyed at this point, and the event must not be forwarded.
  from.on('secureConnect', () => from.destroyed || to.emit('secureConnect'));
}

/**
 * A socket for connections that need asynchronous steps before the real socket exists: DNS lookup, a proxy tunnel, or
 * reading files.
 */
export class LateSocket extends EventEmitter implements ClientSocket {
  readonly encrypted: boolean;
  #socket: ClientSocket | undefined;
  #destroyed = false;
  #isRef = true;
  readonly #abandoned = new AbortController();

  /**
   * @param prepare returns the real socket, which may be connected already. It may emit `lookup` on this LateSocket.
   */
  constructor(isEncrypted: boolean, prepare: (late: EventEmitter, signal: AbortSignal) => Promise<ClientSocket>) {
    super();
    this.encrypted = isEncrypted;
    prepare(this, this.#abandoned.signal).then(
      (socket) => this.#take(socket),
      (error: unknown) => this.#fail(error),
    );
  }

  get destroyed(): boolean {
    return this.#destroyed;
  }

  get connecting(): boolean {
    return this.#socket?.connecting ?? true;
  }

  get bytesRead(): number {
    return this.#socket?.bytesRead ?? 0;
  }

  get alpnProtocol(): string | false | null | undefined {
    return this.#socket?.alpnProtocol;
  }

  /** Must not be called before the socket is connected. */
  write(bytes: Uint8Array, done?: (error?: Error | null) => void): boolean {
    return this.#socket?.write(bytes, done) ?? false;
  }

  destroy(): void {
    if (this.#destroyed) return;
    this.#destroyed = true;
    if (this.#socket !== undefined) {
      this.#socket.destroy();
      return;
    }
    this.#abandoned.abort();
    queueMicrotask(() => this.emit('close'));
  }

  ref(): void {
    this.#isRef = true;
    this.#socket?.ref();
  }

  unref(): void {
    this.#isRef = false;
    this.#socket?.unref();
  }

  #take(socket: ClientSocket): void {
    if (this.#destroyed) {
      socket.on('error', () => {}).destroy();
      return;
    }
    this.#socket = socket;
    if (!this.#isRef) socket.unref();
    forwardEvents(socket, this);
    socket.on('close', () => {
      this.#destroyed = true;
      this.emit('close');
    });
    if (socket.connecting !== true) this.emit('connect');
  }

  #fail(error: unknown): void {
    if (this.#destroyed) return;
    this.#destroyed = true;
    this.emit('error', error);
    this.emit('close');
  }
}
