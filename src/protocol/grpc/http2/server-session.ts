import { equalBytes } from '../../../base/index.ts';
import type { Transport } from '../transport.ts';
import { type ConnectionHandler, Http2Connection } from './connection.ts';
import { http2Error, Http2ErrorCode } from './errors.ts';
import { FrameType, goAwayFrame, numbersFrame, PREFACE, Setting } from './frames.ts';
import type { ReceivedHeaders } from './hpack-decoder.ts';
import type { MemoryBudget } from './memory-budget.ts';
import { Stream } from './stream.ts';

const COLON = ':'.charCodeAt(0);
const PSEUDO = new Set([':method', ':scheme', ':path', ':authority', ':protocol']);
/** Connection-specific headers, which HTTP/2 does not allow. */
const CONNECTION_HEADERS = new Set(['connection', 'keep-alive', 'proxy-connection', 'transfer-encoding', 'upgrade']);
const NAME = /^[!#$%&'*+\-.^_`|~0-9a-z]+$/;
// oxlint-disable-next-line no-control-regex -- these control characters are not allowed in a header value
const BAD_VALUE = /[\0\r\n]/;

/**
 * Whether the headers are a valid request (RFC 9113, 8.2 and 8.3). `:authority` is not checked, because Go's clients
 * put whole URLs there.
 */
function isRequest(headers: ReceivedHeaders): boolean {
  let isPastPseudo = false;
  for (const name in headers) {
    if (name.charCodeAt(0) === COLON) {
      if (isPastPseudo || !PSEUDO.has(name)) return false;
    } else {
      isPastPseudo = true;
      if (!isField(name, headers[name])) return false;
    }
  }
  return isFilled(headers[':method']) && isFilled(headers[':scheme']) && isFilled(headers[':path']);
}

/** Whether the headers are valid trailers. */
function areTrailers(headers: ReceivedHeaders): boolean {
  return Object.entries(headers).every(([name, value]) => name.charCodeAt(0) !== COLON && isField(name, value));
}

function isField(name: string, value: unknown): boolean {
  if (CONNECTION_HEADERS.has(name) || !NAME.test(name) || typeof value !== 'string') return false;
  return !BAD_VALUE.test(value) && (name !== 'te' || value === 'trailers');
}

const isFilled = (value: unknown): boolean => typeof value === 'string' && value !== '';

export interface ServerSessionListener {
  /** A request has started. The listener must set the stream's `listener` before it returns. */
  request(stream: Stream, headers: ReceivedHeaders): void;
  pinged(): void;
  /**
   * Called during a graceful shutdown (`retire`), once all responses have been sent. The client is now expected to
   * close the connection.
   */
  left(): void;
  /** The connection has ended. Its streams are closed after this call. */
  closed(): void;
}

export interface ServerSessionOptions {
  /** Maximum number of concurrent requests. Default: no limit. */
  readonly maxConcurrentStreams?: number | undefined;
  /** Flow-control window of a stream: how much unread data of a request is buffered. */
  readonly streamWindowBytes: number;
  readonly budget?: MemoryBudget;
}

/** The memory of a stream with its call and handler, rounded up. */
const STREAM_BYTES = 8 * 1024;
const HEADER_OVERHEAD_BYTES = 32;

/** The highest possible stream id. */
const LAST_STREAM_ID = 2 ** 31 - 1;
/** The debug data of the GOAWAY, the same as in grpc-go. */
const GRACEFUL_STOP = 'graceful_stop';
/**
 * The payload of the PING that grpc-go uses to estimate bandwidth. grpc-go sends this PING after every DATA frame,
 * unless it is still waiting for an ACK. Acknowledging each PING immediately would therefore double the writes on both
 * sides.
 */
const BANDWIDTH_PING = Uint8Array.of(2, 4, 16, 16, 9, 14, 7, 7);

/** The server's side of an HTTP/2 connection. */
export class ServerSession {
  readonly #transport: Transport;
  readonly #options: ServerSessionOptions;
  readonly #listener: ServerSessionListener;
  readonly #link: Http2Connection;
  /** How many bytes of the client's preface have arrived. */
  #prefaceBytes = 0;
  #lastId = 0;
  /** The headers of the last valid request. */
  #checked: ReceivedHeaders | undefined;
  #checkedBytes = 0;
  /**
   * True once the first GOAWAY of a graceful shutdown has been sent. The client may still open streams until that frame
   * reaches it.
   */
  #isWarned = false;
  /**
   * True once the second GOAWAY of a graceful shutdown has been sent. Streams that the client opens after that are
   * ignored.
   */
  #isRetiring = false;
  /** True once `closeWithGoAway` has named the last stream. Frames may still arrive until the connection is closed. */
  #isClosing = false;

  /** @param transport a connected transport; bytes that were already read must have been pushed back */
  constructor(transport: Transport, options: ServerSessionOptions, listener: ServerSessionListener) {
    this.#transport = transport;
    this.#options = options;
    this.#listener = listener;
    this.#link = new Http2Connection(transport, this.#side());
    options.budget?.add(this.#link.streams);
    const { maxConcurrentStreams: limit, streamWindowBytes } = options;
    this.#link.sendInitialSettings([
      [Setting.InitialWindowSize, streamWindowBytes],
      ...(limit === undefined ? [] : [[Setting.MaxConcurrentStreams, limit] as const]),
    ]);
    this.#link.outbox.open();
    transport.on('data', (chunk: Buffer) => this.#receive(chunk));
    transport.once('end', () => this.destroy());
    transport.once('close', () => this.destroy());
    // The transport may have been closed before its listeners were added.
    if (transport.destroyed) queueMicrotask(() => this.destroy());
  }

  get isDestroyed(): boolean {
    return this.#link.isDestroyed;
  }

  ping(): void {
    if (!this.isDestroyed) this.#link.ping(() => {});
  }

  /**
   * Shuts the connection down gracefully: the client may open no more streams, and the connection ends after the last
   * open stream. Requests may still be in flight, so this takes two GOAWAYs. The first is followed by a PING. When the
   * client acknowledges the PING, all its requests have arrived, and the second GOAWAY gives the last stream id.
   */
  retire(): void {
    if (this.#isWarned || this.isDestroyed) return;
    this.#isWarned = true;
    this.#link.outbox.add(goAwayFrame(LAST_STREAM_ID, Http2ErrorCode.NoError, GRACEFUL_STOP));
    this.#link.ping(() => this.refuseNew());
  }

  /** Sends the second GOAWAY of `retire`. Called directly if the client does not acknowledge the PING in time. */
  refuseNew(): void {
    if (this.#isRetiring || this.isDestroyed) return;
    this.#isRetiring = true;
    this.#link.outbox.add(goAwayFrame(this.#lastId, Http2ErrorCode.NoError, GRACEFUL_STOP));
    if (this.#link.streams.size === 0) this.#leave();
  }

  /** Closes the connection immediately, after a GOAWAY with the reason. */
  closeWithGoAway(http2Code: number, debug: string): void {
    if (this.#isClosing || this.isDestroyed) return;
    this.#isClosing = true;
    this.#link.outbox.close();
    this.#transport.write(goAwayFrame(this.#lastId, http2Code, debug));
    // The GOAWAY must be sent before the connection is closed.
    setImmediate(() => this.destroy());
  }

  /** Closes the connection and all its streams immediately. */
  destroy(): void {
    this.#link.destroy();
  }

  #receive(chunk: Buffer): void {
    this.#options.budget?.grow(chunk.length);
    if (this.#prefaceBytes === PREFACE.length) return this.#link.receive(chunk);
    const wanted = PREFACE.subarray(this.#prefaceBytes, this.#prefaceBytes + chunk.length);
    if (!chunk.subarray(0, wanted.length).equals(wanted)) {
      return this.#link.destroy(http2Error(Http2ErrorCode.ProtocolError, 'the connection preface is wrong'));
    }
    this.#prefaceBytes += wanted.length;
    if (chunk.length > wanted.length) this.#link.receive(chunk.subarray(wanted.length));
  }

  #begin(streamId: number, headers: ReceivedHeaders, isEnd: boolean): void {
    if (streamId <= this.#lastId) {
      // Ignore trailers for a stream that we have already closed. The client may have sent them before it learned of
      // that.
      if (areTrailers(headers)) return;
      throw http2Error(Http2ErrorCode.ProtocolError, 'the stream ID is not greater than the previous one');
    }
    this.#lastId = streamId;
    if (this.#isRetiring || this.#isClosing) return; // the GOAWAY told the client that this stream is not processed
    const refusal = this.#refusalOf(headers);
    if (refusal !== undefined) {
      this.#link.outbox.add(numbersFrame(FrameType.RstStream, streamId, refusal));
      return;
    }
    const stream = new Stream(this.#link, this.#options.streamWindowBytes);
    stream.baseBytes = STREAM_BYTES + this.#checkedBytes;
    this.#options.budget?.grow(stream.baseBytes);
    this.#link.enter(streamId, stream);
    this.#listener.request(stream, headers);
    if (isEnd) stream.takeEnd();
  }

  #refusalOf(headers: ReceivedHeaders): number | undefined {
    const { maxConcurrentStreams = Number.POSITIVE_INFINITY } = this.#options;
    if (this.#link.streams.size >= maxConcurrentStreams) return Http2ErrorCode.RefusedStream;
    if (headers === this.#checked) return undefined;
    if (!isRequest(headers)) return Http2ErrorCode.ProtocolError;
    this.#checked = headers;
    this.#checkedBytes = 0;
    for (const name in headers)
      this.#checkedBytes += name.length + String(headers[name]).length + HEADER_OVERHEAD_BYTES;
    return undefined;
  }

  /** The response is complete. If the client is still sending, it gets RST_STREAM with NO_ERROR, as Go's servers do. */
  #endStream(stream: Stream): void {
    if (stream.hasReceivedEnd) stream.finish();
    else stream.close(Http2ErrorCode.NoError);
  }

  /**
   * Closes the server's side of the connection once everything has been sent. The client's data must still be read:
   * closing a TCP connection with unread data resets it, and the client could lose the last responses.
   */
  #leave(): void {
    this.#link.outbox.whenSent(() => {
      this.#link.outbox.close();
      this.#transport.end();
      this.#listener.left();
    });
  }

  #side(): ConnectionHandler {
    return {
      admits: (streamId, isHeaders) => streamId % 2 === 1 && (isHeaders || streamId <= this.#lastId),
      headers: (stream, streamId, headers, isEnd) => {
        if (stream === undefined) this.#begin(streamId, headers, isEnd);
        else if (isEnd && areTrailers(headers)) stream.takeHeaders(headers, true);
        else stream.close(Http2ErrorCode.ProtocolError);
      },
      goAway: () => {}, // a client closes the connection itself after its GOAWAY
      settled: () => {},
      mayPostponeAck: (payload) => equalBytes(payload, BANDWIDTH_PING),
      pinged: () => this.#listener.pinged(),
      emptied: () => {
        if (this.#isRetiring && !this.isDestroyed) this.#leave();
      },
      lastPeerStreamId: () => this.#lastId,
      grow: (bytes) => this.#options.budget?.grow(bytes),
      closed: () => {
        this.#options.budget?.delete(this.#link.streams);
        this.#listener.closed();
      },
      beforeFlush: () => {},
      sentEnd: (stream) => this.#endStream(stream),
    };
  }
}
