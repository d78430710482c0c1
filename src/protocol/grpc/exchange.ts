import { watchBounds } from './bounds.ts';
import { type Connection, connectionOfError } from './connection.ts';
import { GrpcError, OwnFailureCode, TransportFailure } from './errors.ts';
import { ForeignResponse } from './foreign-response.ts';
import { Deframer } from './framing.ts';
import {
  Http2ErrorCode,
  type ReceivedHeaders,
  type ResponseListener,
  type SentHeaders,
  type Stream,
} from './http2/index.ts';
import { readMetadata } from './metadata.ts';
import { canceled, closedChannel, closedStream, deadlineExceeded, drainedStream, lostConnection } from './outcomes.ts';
import { type Ending, isGrpcResponse, type ResponseHeaders, statusOf, withoutTrailers } from './response.ts';
import { StatusCode } from './status.ts';
import type { CallOptions, Divert, Metadata, RetiredCall, Status } from './types.ts';

/** Callbacks for the response of one call. None is called after `end`. */
export interface Receiver {
  /** Optional, so that unary calls do not have to parse the metadata. */
  headers?(metadata: Metadata): void;
  message(bytes: Uint8Array): void;
  /** Called once. `error` is undefined if the status is OK. */
  end(status: Status, error: GrpcError | undefined): void;
}

export interface ExchangeSetup {
  readonly headers: SentHeaders;
  readonly maxReceiveBytes: number;
  readonly divert: Divert | undefined;
  /** True if the client sends only one request. The stream then gets a larger flow-control window. */
  readonly isDownload: boolean;
  readonly options: CallOptions;
  /** Returns the current connection problem, if any. It is reported as the cause when the call's deadline passes. */
  readonly connectionTrouble: () => Error | undefined;
}

/** Starts a call. Returns undefined if it could not start; `receiver.end` has then been called with the error. */
export type Start = (receiver: Receiver) => Exchange | undefined;

/** One call on one HTTP/2 stream: sends framed messages, and reports received messages and the final status. */
export class Exchange {
  readonly #connection: Connection;
  readonly #stream: Stream;
  readonly #setup: ExchangeSetup;
  readonly #receiver: Receiver;
  readonly #deframer: Deframer;
  readonly #stopWatch: () => void;
  #trailers: ReceivedHeaders | undefined;
  #foreign: ForeignResponse | undefined;
  #isAnswered = false;
  #isOver = false;
  #drained: Array<() => void> = [];

  constructor(connection: Connection, setup: ExchangeSetup, receiver: Receiver) {
    this.#connection = connection;
    this.#setup = setup;
    this.#receiver = receiver;
    this.#deframer = new Deframer(setup.maxReceiveBytes, undefined, setup.divert);
    this.#stream = connection.session.request(setup.headers, this.#listener(), setup.isDownload);
    connection.hold(this);
    this.#stopWatch = watchBounds(setup.options, {
      deadlinePassed: () => this.fail(deadlineExceeded(setup.connectionTrouble(), this.#isUnsent)),
      aborted: (reason) => this.fail(canceled(reason, this.#isUnsent)),
    });
  }

  /** Sends one framed message. Returns a promise if flow control delays the next message; the promise never rejects. */
  send(frame: Uint8Array): Promise<void> | undefined {
    if (this.#isOver || this.#stream.write(frame)) return undefined;
    return new Promise((resolve) => this.#drained.push(resolve));
  }

  halfClose(): void {
    if (!this.#isOver) this.#stream.halfClose();
  }

  /** Stops reading, so that flow control stops the peer once the stream's window is used up. */
  pause(): void {
    if (!this.#isOver && this.#trailers === undefined) this.#stream.pause();
  }

  resume(): void {
    if (!this.#isOver) this.#stream.resume();
  }

  cancel(): void {
    this.fail(canceled(undefined, this.#isUnsent));
  }

  abandon(): void {
    this.fail(closedChannel(this.#isUnsent));
  }

  asRetired(failure: TransportFailure): RetiredCall {
    return {
      options: this.#setup.options,
      progress: () => {
        if (this.#isUnsent) return 'unsent';
        return this.#isAnswered ? 'answered' : 'sent';
      },
      end: () => this.fail(lostConnection(failure, this.#isUnsent)),
    };
  }

  /** Ends the call with a local error. */
  fail(error: GrpcError): void {
    if (this.#isOver) return;
    this.#finish({ code: error.code, details: error.details, trailers: error.metadata }, error);
  }

  /**
   * True if nothing of the call has been written to the connection. A stream gets its id only when its first frame is
   * written.
   */
  get #isUnsent(): boolean {
    return this.#stream.id === undefined;
  }

  #listener(): ResponseListener {
    return {
      response: (headers, isEnd) => this.#takeResponse(headers, isEnd),
      data: (chunk) => this.#takeData(chunk),
      trailers: (headers) => this.#takeTrailers(headers),
      end: () => this.#takeEnd(),
      drain: () => this.#releaseWriters(),
      close: () => this.#takeClose(),
    };
  }

  #takeResponse(headers: ResponseHeaders, isEnd: boolean): void {
    if (this.#isOver) return;
    if (!isGrpcResponse(headers)) {
      this.#foreign = new ForeignResponse(headers);
      if (this.#foreign.isUnderstood) this.#finishStatus(this.#foreign.ending());
    } else if (isEnd) {
      this.#trailers = headers;
    } else {
      this.#receiver.headers?.(readMetadata(headers));
    }
  }

  #takeData(chunk: Buffer): void {
    if (this.#isOver) return;
    if (this.#foreign !== undefined) return this.#takeForeignData(this.#foreign, chunk);
    if (!this.#isAnswered) this.#setup.options.onAnswer?.();
    this.#isAnswered = true;
    try {
      this.#deframer.push(chunk, (message) => {
        if (!this.#isOver) this.#receiver.message(message);
      });
    } catch (error) {
      this.fail(GrpcError.from(error));
    }
  }

  #takeForeignData(foreign: ForeignResponse, chunk: Buffer): void {
    foreign.push(chunk);
    if (foreign.isUnderstood) this.#finishStatus(foreign.ending());
  }

  /**
   * Trailers mean that the response is complete. Read the buffered data now, even if the stream is paused, so that
   * losing the connection cannot discard it.
   */
  #takeTrailers(headers: ReceivedHeaders): void {
    this.#trailers = headers;
    this.#stream.resume();
  }

  /** The peer ended the stream, with or without trailers. */
  #takeEnd(): void {
    if (this.#isOver) return;
    if (this.#trailers !== undefined) return this.#finishWith(this.#trailers);
    if (this.#foreign !== undefined) return this.#finishStatus(this.#foreign.ending());
    if (this.#stream.isReset) return this.fail(this.#closeError());
    this.#finishStatus(withoutTrailers());
  }

  #takeClose(): void {
    this.#releaseWriters();
    if (this.#isOver) return;
    const trailers = this.#trailers;
    if (trailers !== undefined && (this.#stream.hasEnded || statusOf(trailers).code !== StatusCode.OK)) {
      return this.#finishWith(trailers);
    }
    if (this.#foreign !== undefined) return this.#finishStatus(this.#foreign.ending());
    this.fail(this.#closeError());
  }

  #closeError(): GrpcError {
    const connection = this.#connection;
    const { id, resetCode } = this.#stream;
    const isDisowned = id !== undefined && connection.isAfterGoAway(id);
    const failure = connection.lossCause;
    // Do not report a refused stream as a lost connection. After a GOAWAY, the streams that the server did not accept
    // are closed with REFUSED_STREAM, even if the connection stays open for the others.
    if (failure !== undefined && resetCode !== Http2ErrorCode.RefusedStream) {
      const unprocessed = this.#isUnsent || isDisowned || connection.wasRejected;
      return lostConnection(failure, unprocessed, connection.lossText);
    }
    if (this.#isUnsent || isDisowned) return drainedStream(connection.peer);
    return closedStream(resetCode, connection.peer, this.#setup.options.deadline);
  }

  #finishWith(trailers: ReceivedHeaders): void {
    const status = statusOf(trailers);
    if (status.code === StatusCode.OK && !this.#deframer.isBetweenMessages) {
      const failure = {
        code: OwnFailureCode.NoStatus,
        message: 'the server ended the call in the middle of a message',
      };
      return this.#finishStatus({ ...status, code: StatusCode.Internal, details: 'unexpected EOF', failure });
    }
    this.#finishStatus(status);
  }

  #finishStatus({ failure, ...status }: Ending): void {
    const { code, details, trailers: metadata } = status;
    const cause = failure && new TransportFailure('stream', failure.code, this.#connection.peer, failure.message);
    this.#finish(status, code === StatusCode.OK ? undefined : new GrpcError(code, details, { metadata, cause }));
  }

  #finish(status: Status, error: GrpcError | undefined): void {
    this.#isOver = true;
    if (error !== undefined) connectionOfError.set(error, this.#connection.id);
    this.#stopWatch();
    this.#resetStream();
    this.#connection.release(this);
    this.#releaseWriters();
    this.#receiver.end(status, error);
  }

  /** Sends RST_STREAM (CANCEL) unless both sides have ended the stream. */
  #resetStream(): void {
    if (!this.#stream.isDone) this.#stream.close(Http2ErrorCode.Cancel);
  }

  #releaseWriters(): void {
    const waiting = this.#drained;
    this.#drained = [];
    for (const resolve of waiting) resolve();
  }
}
