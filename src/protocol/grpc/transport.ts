import type { EventEmitter } from 'node:events';
import type { Duplex } from 'node:stream';

/**
 * The socket of a client connection, or an object with the subset of its interface that HTTP/2 needs. Its events are
 * `lookup`, `connect`, `secureConnect`, `data` (the chunk's memory may be reused after the listener returns), `drain`,
 * `end`, `error` and `close`.
 */
export interface ClientSocket extends EventEmitter {
  readonly destroyed: boolean;
  readonly bytesRead: number;
  /** True until the socket is connected, which it reports with `connect`. */
  readonly connecting?: boolean;
  /** The socket uses TLS and emits `secureConnect` after the handshake. */
  readonly encrypted?: boolean;
  /** The protocol that the TLS server selected with ALPN. */
  readonly alpnProtocol?: string | false | null | undefined;
  /**
   * @param done called when the memory of the bytes may be used again, or with an error
   * @returns false if the caller should wait for `drain` before the next write
   */
  write(bytes: Uint8Array, done?: (error?: Error | null) => void): boolean;
  destroy(): unknown;
  /** `ref` keeps the process alive while the connection is open; `unref` does not. */
  ref(): unknown;
  unref(): unknown;
}

/** A duplex stream that can be used as a socket, on the client's or the server's side. */
export interface Transport extends Duplex {
  readonly bytesRead: number;
  /** `ref` keeps the process alive while the connection is open; `unref` does not. */
  ref(): unknown;
  unref(): unknown;
}
