import { EventEmitter } from 'node:events';
import { isIpAddress } from '../protocol/grpc/address.ts';
import { forwardEvents } from '../protocol/grpc/late-socket.ts';
import type { ClientSocket } from '../protocol/grpc/transport.ts';

/** The part of Bun's socket API that this project uses. */
interface RawSocket {
  readonly alpnProtocol?: string | false | null;
  getSession(): Buffer | undefined;
  /** @returns the number of bytes that were written; the others must be written again after `drain` */
  write(bytes: Uint8Array): number;
  terminate(): void;
  ref(): void;
  unref(): void;
}

interface Handlers {
  open(socket: RawSocket): void;
  handshake(socket: RawSocket, isGood: boolean): void;
  data(socket: RawSocket, bytes: Buffer): void;
  drain(socket: RawSocket): void;
  end(socket: RawSocket): void;
  error(socket: RawSocket, error: Error): void;
  close(socket: RawSocket): void;
  connectError(socket: RawSocket, error: Error): void;
}

interface RawTarget {
  readonly hostname?: string;
  readonly port?: number;
  readonly unix?: string;
  readonly tls?: object;
}

declare const Bun: { connect(options: RawTarget & { readonly socket: Handlers }): Promise<RawSocket> };

/** Most connections are made within this time, and need no look-up of ours. */
const LOOKUP_DELAY_MS = 50;

/**
 * A socket that uses Bun's own API. It avoids loading Bun's implementations of Node's modules, which makes a short
 * command 2 ms faster, or 5 ms with TLS. If connecting fails, it retries with Node's API, because our error hints
 * depend on Node's error codes. The retry is safe, because no data has been sent yet.
 */
export class BunSocket extends EventEmitter implements ClientSocket {
  readonly encrypted: boolean;
  #connecting = true;
  #destroyed = false;
  #isReady = false;
  #isRef = true;
  #bytesRead = 0;
  #raw: RawSocket | undefined;
  #other: ClientSocket | undefined;
  readonly #accepts: (session: Buffer | undefined) => boolean;
  readonly #dialOther: () => ClientSocket;
  #unsent: Uint8Array[] = [];

  /**
   * @param accepts checks the server's certificates in the serialized TLS session
   * @param dialOther creates the socket that replaces this one if it cannot connect
   */
  constructor(target: RawTarget, accepts: (session: Buffer | undefined) => boolean, dialOther: () => ClientSocket) {
    super();
    this.encrypted = target.tls !== undefined;
    this.#accepts = accepts;
    this.#dialOther = dialOther;
    Bun.connect({ ...target, socket: this.#handlers() }).catch(() => this.#fallBack());
    const { hostname } = target;
    if (hostname === undefined || isIpAddress(hostname)) return;
    setTimeout(() => void this.#reportLookup(hostname).catch(() => undefined), LOOKUP_DELAY_MS).unref();
  }

  /** Bun does not say when it has resolved the name. A second look-up tells a silent host from a silent name server. */
  async #reportLookup(hostname: string): Promise<void> {
    const isWaiting = (): boolean => this.#connecting && !this.#destroyed && this.#other === undefined;
    if (!isWaiting()) return;
    const { lookup } = await import('node:dns/promises');
    await lookup(hostname);
    if (isWaiting()) this.emit('lookup');
  }

  get destroyed(): boolean {
    return this.#destroyed;
  }

  get connecting(): boolean {
    return this.#connecting;
  }

  get bytesRead(): number {
    return this.#other?.bytesRead ?? this.#bytesRead;
  }

  get alpnProtocol(): string | false | null | undefined {
    return (this.#other ?? this.#raw)?.alpnProtocol;
  }

  write(bytes: Uint8Array): boolean {
    if (this.#other !== undefined) return this.#other.write(bytes);
    this.#unsent.push(bytes);
    this.#flush();
    return this.#unsent.length === 0;
  }

  destroy(): void {
    if (this.#destroyed) return;
    this.#destroyed = true;
    if (this.#other !== undefined) this.#other.destroy();
    else if (this.#raw === undefined) queueMicrotask(() => this.emit('close'));
    else this.#raw.terminate();
  }

  ref(): void {
    this.#isRef = true;
    (this.#other ?? this.#raw)?.ref();
  }

  unref(): void {
    this.#isRef = false;
    (this.#other ?? this.#raw)?.unref();
  }

  #handlers(): Handlers {
    return {
      open: (raw) => this.#open(raw),
      handshake: (raw, isGood) => {
        if (this.#destroyed || !this.encrypted) return;
        // Bun passes the result of its certificate check as a third argument. We ignore it and use our own check.
        const isFine = isGood && raw.alpnProtocol === 'h2';
        if (isFine && this.#accepts(raw.getSession())) this.#ready('secureConnect');
        else this.#fallBack();
      },
      data: (raw, bytes) => {
        if (raw !== this.#raw) return;
        this.#bytesRead += bytes.length;
        this.emit('data', bytes);
      },
      drain: (raw) => {
        if (raw !== this.#raw) return;
        this.#flush();
        if (this.#unsent.length === 0) this.emit('drain');
      },
      end: (raw) => raw === this.#raw && this.#isReady && this.emit('end'),
      error: (raw, error) => raw === this.#raw && this.#isReady && this.emit('error', named(error)),
      close: (raw) => this.#close(raw),
      connectError: () => {}, // the promise of Bun.connect reports the error, too
    };
  }

  #open(raw: RawSocket): void {
    if (this.#destroyed) return raw.terminate();
    this.#raw = raw;
    if (!this.#isRef) raw.unref();
    if (!this.encrypted) return this.#ready('connect');
    this.#connecting = false;
    this.emit('connect');
  }

  #ready(event: 'connect' | 'secureConnect'): void {
    this.#connecting = false;
    this.#isReady = true;
    this.emit(event);
  }

  #close(raw: RawSocket): void {
    if (raw !== this.#raw) return;
    if (!this.#isReady && !this.#destroyed) return this.#fallBack();
    this.#destroyed = true;
    this.emit('close');
  }

  /** Writes as much as the socket accepts. */
  #flush(): void {
    while (this.#raw !== undefined && !this.#destroyed) {
      const [first] = this.#unsent;
      if (first === undefined) return;
      const taken = Math.max(0, this.#raw.write(first));
      if (taken < first.length) {
        this.#unsent[0] = first.subarray(taken);
        return;
      }
      this.#unsent.shift();
    }
  }

  #fallBack(): void {
    if (this.#destroyed || this.#other !== undefined) return;
    const raw = this.#raw;
    this.#raw = undefined;
    raw?.terminate();
    try {
      this.#other = this.#dialOther();
    } catch (error) {
      this.#destroyed = true;
      this.emit('error', error);
      this.emit('close');
      return;
    }
    const other = this.#other;
    forwardEvents(other, this);
    other.on('close', () => {
      this.#destroyed = true;
      this.emit('close');
    });
    if (!this.#isRef) other.unref();
  }
}

/** Adds Node's error code to an OpenSSL error. */
function named(error: Error): Error {
  const reason = /^error:[0-9a-f]+:[^:]*:[^:]*:(\w+)$/.exec(error.message)?.[1];
  return reason === undefined ? error : Object.assign(error, { code: `ERR_SSL_${reason}`, reason });
}
