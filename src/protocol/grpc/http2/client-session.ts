import type { ClientSocket } from '../transport.ts';
import { Http2ErrorCode } from './errors.ts';
import { PREFACE, Setting } from './frames.ts';
import type { SentHeaders } from './hpack-encoder.ts';
import { Http2Connection, type ConnectionHandler } from './connection.ts';
import { readResponse, type ResponseListener } from './response-reader.ts';
import { Stream } from './stream.ts';

export interface ClientSessionListener {
  /** The peer's first SETTINGS have arrived. */
  settled(): void;
  goAway(code: number, lastStreamId: number, debug: Buffer): void;
  /**
   * Called when the connection has ended, before its streams are closed. `error` is set if the peer violated the
   * protocol.
   */
  closed(error: Error | undefined): void;
}

/**
 * The flow-control window of a stream. It is large enough to use the full bandwidth, and small enough to buffer if the
 * caller stops reading.
 */
const STREAM_WINDOW_BYTES = 4 * 1024 * 1024;
/**
 * Maximum flow-control window for downloads, as in grpc-go. A distant server can send only one window per round trip.
 */
const DOWNLOAD_WINDOW_BYTES = 16 * 1024 * 1024;
const LAST_STREAM_ID = 2 ** 31 - 1;

/**
 * The client's side of an HTTP/2 connection. Requests can be made immediately; they are sent once the transport is
 * ready.
 */
export class ClientSession {
  readonly #transport: ClientSocket;
  readonly #listener: ClientSessionListener;
  readonly #link: Http2Connection;
  /** Streams that have no id yet, because none of their frames has been sent. */
  readonly #waiting = new Set<Stream>();
  #nextId: number;
  #isClosing = false;

  /**
   * @param readyEvent the event to wait for before writing to the transport, or undefined if the transport is already
   * writable
   * @param firstId lets a test reach the last stream ID
   */
  constructor(transport: ClientSocket, readyEvent: string | undefined, listener: ClientSessionListener, firstId = 1) {
    this.#nextId = firstId;
    this.#transport = transport;
    this.#listener = listener;
    this.#link = new Http2Connection(transport, this.#side());
    this.#link.outbox.add(PREFACE);
    this.#link.sendInitialSettings([
      [Setting.EnablePush, 0],
      [Setting.InitialWindowSize, STREAM_WINDOW_BYTES],
    ]);
    transport.on('data', (chunk: Buffer) => this.#link.receive(chunk));
    transport.once('close', () => this.destroy());
    if (readyEvent === undefined) queueMicrotask(() => this.#begin());
    else transport.once(readyEvent, () => this.#begin());
  }

  /** True if new requests can be made. */
  get isUsable(): boolean {
    return !this.#isClosing && !this.isDestroyed && this.#hasIds;
  }

  get isDestroyed(): boolean {
    return this.#link.isDestroyed;
  }

  /**
   * @param isDownload true if the response ends by itself. Other streams get a smaller flow-control window, because
   * many of them may stay open without being read.
   * @throws Error if the session is not usable
   */
  request(headers: SentHeaders, listener: ResponseListener, isDownload = false): Stream {
    if (!this.isUsable) throw new Error('the connection accepts no more requests');
    const { outbox } = this.#link;
    const stream = new Stream(
      this.#link,
      STREAM_WINDOW_BYTES,
      isDownload ? DOWNLOAD_WINDOW_BYTES : STREAM_WINDOW_BYTES,
    );
    stream.listener = readResponse(listener, () => this.#forget(stream));
    stream.sendHeaders(headers);
    this.#waiting.add(stream);
    outbox.schedule();
    return stream;
  }

  ping(onAnswer: () => void): void {
    this.#link.ping(onAnswer);
  }

  /** Closes the connection and all its streams immediately. */
  destroy(error?: Error): void {
    this.#link.destroy(error);
  }

  get #hasIds(): boolean {
    return this.#nextId <= LAST_STREAM_ID;
  }

  #begin(): void {
    if (this.isDestroyed || this.#transport.destroyed) return;
    this.#transport.once('end', () => this.destroy());
    this.#link.outbox.open();
  }

  /**
   * Opens as many waiting streams as SETTINGS_MAX_CONCURRENT_STREAMS allows. Ids are assigned here, because HEADERS
   * must be sent in the order of their stream ids.
   */
  #beginStreams(): void {
    const { outbox, streams } = this.#link;
    for (const stream of this.#waiting) {
      if (streams.size >= outbox.settings.maxConcurrentStreams || !this.#hasIds) break;
      this.#waiting.delete(stream);
      this.#link.enter(this.#nextId, stream);
      this.#nextId += 2;
      outbox.sendHead(stream);
    }
    if (this.#hasIds) return;
    this.#isClosing = true;
    for (const stream of this.#waiting) refuse(stream);
  }

  #forget(stream: Stream): void {
    if (this.#waiting.delete(stream)) return;
    if (this.#waiting.size > 0) this.#link.outbox.schedule();
  }

  /**
   * After a GOAWAY with NO_ERROR, streams up to the last stream id continue. All others are closed with REFUSED_STREAM,
   * so that they can be retried on another connection.
   */
  #takeGoAway(code: number, lastStreamId: number, debug: Buffer): void {
    this.#isClosing = true;
    this.#listener.goAway(code, lastStreamId, debug);
    if (code !== Http2ErrorCode.NoError) return this.destroy();
    for (const stream of [...this.#link.streams.values(), ...this.#waiting]) {
      if (stream.id === undefined || stream.id > lastStreamId) refuse(stream);
    }
    if (this.#link.streams.size === 0) this.destroy();
  }

  #side(): ConnectionHandler {
    return {
      opensStreams: true,
      admits: (streamId) => streamId % 2 === 1 && streamId < this.#nextId,
      // Ignore headers for a stream that we have reset. The peer sent them before it received our RST_STREAM.
      headers: (stream, _streamId, headers, isEnd) => stream?.takeHeaders(headers, isEnd),
      goAway: (code, lastStreamId, debug) => this.#takeGoAway(code, lastStreamId, debug),
      settled: () => this.#listener.settled(),
      pinged: () => {},
      emptied: () => {
        if (this.#isClosing) this.destroy();
      },
      lastPeerStreamId: () => 0,
      closed: (error) => {
        this.#listener.closed(error);
        for (const stream of this.#waiting) stream.finish();
      },
      beforeFlush: () => this.#beginStreams(),
      sentEnd: (stream) => {
        if (stream.isDone) stream.finish();
      },
    };
  }
}

/** Ends a stream that the server has not processed, so that its call is repeated on another connection. */
function refuse(stream: Stream): void {
  stream.resetCode = Http2ErrorCode.RefusedStream;
  stream.finish();
}
