import type { CancelSignal, Clock } from '../../../base/index.ts';
import type { ReceivedHeaders } from '../http2/server.ts';
import type { Metadata } from '../types.ts';

/**
 * One RPC method on the server's side: its path (`/package.Service/Method`), whether each side streams, and the codecs
 * of both messages.
 */
export interface ServedMethod<Req, Res> {
  readonly path: string;
  readonly requestStream: boolean;
  readonly responseStream: boolean;
  /** The decoded request may keep views of `bytes`, because the server does not reuse that memory. */
  decodeRequest(bytes: Uint8Array): Req;
  encodeResponse(message: Res): Uint8Array;
  /**
   * Encodes a long response of a unary method in parts. Returns undefined if `encodeResponse` should be used instead.
   */
  encodeInParts?(message: Res): MessageParts | undefined;
}

/**
 * An encoded message in parts. Each part is encoded only when it is sent, so that other responses can be sent in
 * between.
 */
export interface MessageParts {
  /** The total length of all parts. */
  readonly byteLength: number;
  parts(): Iterator<Uint8Array, undefined>;
}

/** The client of a connection. */
export interface Peer {
  /** `host:port`, `unix` or `in-process`; for logs. */
  readonly address: string;
  /** Common name of the client certificate, if one was verified. */
  readonly commonName?: string | undefined;
  /**
   * The client is in this process and forwards requests of other clients, so its connection stays open while the server
   * drains.
   */
  readonly isLocal?: boolean;
  /** The client may send PINGs at any rate; `minPingIntervalMs` does not apply. */
  readonly mayPing?: boolean;
  /** The connection uses TLS. */
  readonly isSecure?: boolean;
  /** The client has connected to a listener that serves only gRPC. */
  readonly isGrpcOnly?: boolean;
}

/** A call, as its handler sees it. Properties are computed when they are read. */
export interface CallContext {
  readonly path: string;
  readonly peer: Peer;
  /** The request's metadata. */
  readonly metadata: Metadata;
  /** One request header as text, without parsing the rest of the metadata. */
  header(name: string): string | undefined;
  /**
   * Aborted when the call ends: the client disconnected or cancelled, the deadline passed, or the server ended the
   * call.
   */
  readonly signal: CancelSignal;
  /** Ends the call immediately; later responses of its handler are dropped. Without an error the status is OK. */
  end(error?: unknown): void;
}

/** The responses of a streaming handler. After the end of the call, messages are dropped. */
export interface Responses<Res> {
  /**
   * False while flow control delays the messages written so far. The handler should then send as little as possible.
   */
  readonly isReady: boolean;
  send(message: Res): void;
  /** Resolves when `isReady` is true again or the call has ended; check `isOver` afterwards. */
  ready(): Promise<void>;
  /** Calls the listener whenever `isReady` becomes true again. There can be only one listener. */
  onReady(listener: () => void): void;
  /** Makes memory that the handler holds for this call count towards `maxStreamMemoryBytes`. */
  reportMemory(heldBytes: () => number): void;
  readonly isOver: boolean;
}

/**
 * The requests of a bidirectional call. The iteration ends when the client half-closes, and throws if the call ends
 * otherwise.
 */
export type Requests<Req> = AsyncIterable<Req>;

export type UnaryHandler<Req, Res> = (request: Req, context: CallContext) => Promise<Res>;
/** The call ends with OK when the promise resolves. */
export type ServerStreamHandler<Req, Res> = (
  request: Req,
  responses: Responses<Res>,
  context: CallContext,
) => Promise<void>;
export type DuplexHandler<Req, Res> = (
  requests: Requests<Req>,
  responses: Responses<Res>,
  context: CallContext,
) => Promise<void>;

/**
 * How the calls of a method end. A `finite` call ends when its handler has finished. A `subscription` or `conversation`
 * lasts until the client ends it. When the server drains, it ends a `subscription` immediately, and a `conversation`
 * once all its requests have been answered.
 */
export type Span = 'finite' | 'subscription' | 'conversation';

/** The gRPC status with which a call ends. */
export interface Outcome {
  readonly code: number;
  readonly details: string;
  readonly trailers?: Metadata | undefined;
}

/** Callbacks for metrics about calls. */
export interface Observer {
  /** @param isServed false if no such method is registered */
  started?(path: string, isServed: boolean): void;
  ended?(path: string, code: number): void;
  received?(path: string, bytes: number): void;
  sent?(path: string, bytes: number): void;
}

/**
 * An HTTP/2 request that is not gRPC, with methods to answer it. After the end of the response, everything written is
 * dropped.
 */
export interface PlainRequest {
  /** Includes the pseudo-headers `:method`, `:path` and `:authority`. */
  readonly headers: ReceivedHeaders;
  readonly peer: Peer;
  readonly body: AsyncIterable<Uint8Array>;
  /** Aborted when the stream is closed. */
  readonly signal: AbortSignal;
  /** @param headers names in lower case */
  respond(status: number, headers: Readonly<Record<string, string>>): void;
  /** Resolves when flow control allows more data. */
  write(text: string): Promise<void>;
  end(text?: string): void;
}

export interface GrpcServerOptions {
  readonly clock: Clock;
  /** Largest request message accepted, in bytes. Default: 4 MiB. */
  readonly maxReceiveBytes?: number;
  /** Maximum number of concurrent calls on one connection. Default: no limit. */
  readonly maxConcurrentStreams?: number;
  /** Maximum memory that the streams of all connections hold. Default: 512 MiB, or 32 requests of the largest size. */
  readonly maxStreamMemoryBytes?: number;
  /** Called after streams were reset because of `maxStreamMemoryBytes`. */
  readonly onStreamsReset?: (streams: number) => void;
  /**
   * The minimum interval between a client's PINGs. The server disconnects a client that sends them more often, by the
   * same rules as grpc-go. With 0 or no value, there is no limit.
   */
  readonly minPingIntervalMs?: number;
  /**
   * After `idleMs` without received data the server sends a PING; it closes the connection if nothing arrives within
   * `timeoutMs`.
   */
  readonly keepAlive?: { readonly idleMs: number; readonly timeoutMs: number };
  /**
   * Converts a handler's error to a status. By default, a GrpcError keeps its status and any other error becomes
   * Unknown with its message.
   */
  readonly outcomeOf?: (error: unknown, path: string) => Outcome;
  /** Answers a request whose content type is not gRPC. If absent, or if it returns false, the response is 415. */
  readonly fallback?: (request: PlainRequest) => boolean;
  readonly observer?: Observer;
}
