import { EventEmitter } from 'node:events';
import { isError } from '../../base/index.ts';
import { OwnFailureCode } from './errors.ts';
import { FRAME_HEADER_BYTES, frameHeader, FrameType, PREFACE } from './http2/index.ts';
import type { ClientSocket } from './transport.ts';

/** Many servers send nothing before the client's preface. The session's own SETTINGS follow the empty frame later. */
const GREETING = Buffer.concat([PREFACE, frameHeader(FrameType.Settings, 0, 0, 0)]);

/**
 * A connection on which the server has already answered the HTTP/2 preface. A session can use it like a new connection,
 * because it drops the session's preface, and repeats the events that came before the session.
 */
export class GreetedSocket extends EventEmitter implements ClientSocket {
  readonly #socket: ClientSocket;
  #bytesToDrop = PREFACE.length;

  /** Destroys the socket unless the server answers with SETTINGS. The caller must listen to the result at once. */
  static greet(socket: ClientSocket, signal: AbortSignal): Promise<GreetedSocket> {
    return new Promise((resolve, reject) => {
      let received = Buffer.alloc(0);
      const stopListening = (): void => {
        signal.removeEventListener('abort', abandon);
        socket.off('data', take).off('close', closed);
      };
      const fail = (error: unknown): void => {
        stopListening();
        socket.destroy();
        // The message of an OpenSSL error refers to OpenSSL's source files.
        const hasReason = isError(error) && 'reason' in error && typeof error.reason === 'string';
        reject(hasReason ? Object.assign(error, { message: `TLS: ${String(error.reason)}` }) : error);
      };
      const abandon = (): void => fail(signal.reason);
      const closed = (): void => {
        // A server that has completed the TLS handshake may refuse a client's certificate without an alert.
        const code = socket.alpnProtocol === 'h2' ? OwnFailureCode.ClosedBeforeSettings : OwnFailureCode.Closed;
        fail(Object.assign(new Error('the connection was closed'), { code }));
      };
      const take = (chunk: Buffer): void => {
        received = Buffer.concat([received, chunk]);
        if (received.length < FRAME_HEADER_BYTES) return;
        if (received[3] !== FrameType.Settings) return fail(new Error('the answer is not HTTP/2'));
        stopListening();
        socket.off('error', fail);
        resolve(new GreetedSocket(socket, received));
      };
      socket.on('data', take).on('close', closed).on('error', fail);
      signal.addEventListener('abort', abandon);
      if (signal.aborted) abandon();
      else if (socket.encrypted === true)
        socket.once('secureConnect', () => socket.destroyed || socket.write(GREETING));
      else socket.write(GREETING);
    });
  }

  private constructor(socket: ClientSocket, received: Buffer) {
    super();
    this.#socket = socket;
    let held: [event: string, ...details: unknown[]][] | undefined = [['data', received]];
    if (socket.encrypted === true) held.unshift(['secureConnect']);
    for (const event of ['data', 'drain', 'end', 'error', 'close']) {
      socket.on(event, (detail: unknown) => (held ? held.push([event, detail]) : this.emit(event, detail)));
    }
    setImmediate(() => {
      const events = held ?? [];
      held = undefined;
      for (const event of events) this.emit(...event);
    });
  }

  get destroyed(): boolean {
    return this.#socket.destroyed;
  }

  get bytesRead(): number {
    return this.#socket.bytesRead;
  }

  get localAddress(): string | undefined {
    return this.#socket.localAddress;
  }

  get alpnProtocol(): string | false | null | undefined {
    return this.#socket.alpnProtocol;
  }

  write(bytes: Uint8Array, done?: (error?: Error | null) => void): boolean {
    const dropped = Math.min(this.#bytesToDrop, bytes.length);
    this.#bytesToDrop -= dropped;
    return this.#socket.write(bytes.subarray(dropped), done);
  }

  destroy(): void {
    this.#socket.destroy();
  }

  ref(): void {
    this.#socket.ref();
  }

  unref(): void {
    this.#socket.unref();
  }
}
