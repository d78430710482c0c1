import type { CancelSignal } from '../../../base/index.ts';
import { encodeFrame } from '../framing.ts';
import type { MemoryBudget, ReceivedHeaders, Stream, StreamListener } from '../http2/server.ts';
import { readMetadata } from '../metadata.ts';
import type { Metadata } from '../types.ts';
import type { CallDeadlines, Due } from './call-deadlines.ts';
import { CallSignal } from './call-signal.ts';
import { canceled, canceledError, OK, outcomeOf } from './outcomes.ts';
import { Reply } from './reply.ts';
import type { CallContext, GrpcServerOptions, MessageParts, Outcome, Peer, Span } from './types.ts';

/** Receives the request data of a call. */
export interface CallInput {
  /** The chunk's memory is reused after this returns. */
  data(chunk: Uint8Array): void;
  /** The client half-closed the stream. */
  end(): void;
  /** The memory of requests that are incomplete, unread or being handled. */
  heldBytes(): number;
}

/** The operations of a connection that its calls use. */
export interface CallHost {
  readonly peer: Peer;
  readonly options: GrpcServerOptions;
  readonly deadlines: CallDeadlines;
  readonly budget: MemoryBudget;
  /** The call's stream is closed, and no response data is left to send. */
  forget(call: ServerCall): void;
  /** Called when the call sends data to the client. */
  noteSent(): void;
}

/** One call, from its headers to its status. The route's handler decides how its requests are processed. */
export class ServerCall implements CallContext {
  readonly path: string;
  readonly #span: Span;
  #received = 0;
  #sent = 0;
  /** Set by `endWhenQuiet`. The call ends with this error as soon as all its requests have been answered. */
  #shutdown: { readonly error: unknown } | undefined;
  input: CallInput | undefined;
  /** The memory that the handler holds. */
  handlerBytes: (() => number) | undefined;
  readonly #stream: Stream;
  readonly #host: CallHost;
  readonly #headers: ReceivedHeaders;
  readonly #reply: Reply;
  #deadline: Due | undefined;
  #signal: CallSignal | undefined;
  #whenOver: Array<() => void> = [];
  #whenDrained: Array<() => void> = [];
  #isOver = false;

  constructor(
    stream: Stream,
    headers: ReceivedHeaders,
    { path, span, isServed }: { readonly path: string; readonly span: Span; readonly isServed: boolean },
    host: CallHost,
  ) {
    this.path = path;
    this.#span = span;
    this.#stream = stream;
    this.#headers = headers;
    this.#host = host;
    this.#reply = new Reply(stream);
    stream.listener = this.#listener();
    host.options.observer?.started?.(path, isServed);
  }

  get peer(): Peer {
    return this.#host.peer;
  }

  get metadata(): Metadata {
    return readMetadata(this.#headers);
  }

  get signal(): CancelSignal {
    this.#signal ??= new CallSignal();
    if (this.#isOver) this.#signal.abort(canceledError);
    return this.#signal;
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  header(name: string): string | undefined {
    const value = this.#headers[name];
    return typeof value === 'number' ? String(value) : value;
  }

  /** Stops reading requests, so that flow control stops the client once the stream's window is used up. */
  pause(): void {
    this.#stream.pause();
  }

  resume(): void {
    this.#stream.resume();
  }

  /** False if too much written data is still waiting to be sent. */
  get isDrained(): boolean {
    return !this.#stream.outgoing.mustDrain;
  }

  /** Calls the listener each time that `isDrained` changes from false to true. */
  whenDrained(listener: () => void): void {
    this.#whenDrained.push(listener);
  }

  /** Calls the listener once the call has ended, for any reason; immediately if it already has. */
  whenOver(listener: () => void): void {
    if (this.#isOver) listener();
    else this.#whenOver.push(listener);
  }

  endAfter(timeoutMs: number, outcome: Outcome): void {
    this.#deadline = this.#host.deadlines.add(timeoutMs, () => this.#finish(outcome));
  }

  /** @param bytes a message without its frame header */
  send(bytes: Uint8Array): void {
    if (this.#isOver) return;
    this.#count(bytes);
    this.#reply.write(encodeFrame(bytes, Number.POSITIVE_INFINITY));
    this.#sent += 1;
    this.#endIfQuiet();
  }

  /**
   * Counts a request buffer towards the server's memory limit. The buffer may be allocated for the whole message before
   * all of its data has arrived.
   */
  noteAllocated(bytes: number): void {
    this.#host.budget.grow(bytes);
  }

  noteReceived(bytes: Uint8Array): void {
    this.#received += 1;
    this.#host.options.observer?.received?.(this.path, bytes.byteLength);
  }

  /**
   * Ends a long-lived stream at shutdown. A `subscription`, such as a watch, ends immediately. A `conversation` ends
   * once all its requests have been answered (see `Span`).
   */
  endWhenQuiet(error: unknown): void {
    if (this.#span === 'finite') return;
    this.#shutdown = { error };
    this.#endIfQuiet();
  }

  /** Sends the single response of a unary call, and the OK status. */
  answer(message: Uint8Array | MessageParts): void {
    if (this.#isOver) return;
    this.#count(message);
    this.#reply.answer(message);
    this.#leave(OK);
    // Check the server's memory limit now. Many large responses could otherwise pile up before the scheduled check
    // runs.
    this.#host.budget.enforce();
  }

  end(error?: unknown): void {
    this.#finish(error === undefined ? OK : (this.#host.options.outcomeOf ?? outcomeOf)(error, this.path));
  }

  /** Ends the call with an error that comes from the gRPC server itself and not from the handler. */
  refuse(error: unknown): void {
    this.#finish(outcomeOf(error));
  }

  /**
   * @param httpStatus the HTTP status, which is 200 unless the gRPC specification requires another. It can be chosen
   * only before the response headers are sent.
   */
  refuseWith(outcome: Outcome, httpStatus = 200): void {
    this.#finish(outcome, httpStatus);
  }

  #endIfQuiet(): void {
    if (this.#shutdown === undefined) return;
    const isAnswered = this.#sent > 0 && this.#sent >= this.#received;
    if (isAnswered || this.#span === 'subscription') this.end(this.#shutdown.error);
  }

  #finish(outcome: Outcome, httpStatus = 200): void {
    if (this.#isOver) return;
    this.#host.noteSent();
    this.#reply.finish(outcome, httpStatus);
    this.#leave(outcome);
  }

  #count({ byteLength }: { readonly byteLength: number }): void {
    this.#host.noteSent();
    this.#host.options.observer?.sent?.(this.path, byteLength);
  }

  #listener(): StreamListener {
    return {
      headers: () => {}, // gRPC requests have no meaningful trailers
      data: (chunk) => {
        if (!this.#isOver) this.input?.data(chunk);
      },
      end: () => {
        if (!this.#isOver) this.input?.end();
      },
      heldBytes: () => (this.input?.heldBytes() ?? 0) + (this.handlerBytes?.() ?? 0),
      drain: () => {
        for (const listener of this.#whenDrained) listener();
      },
      close: () => {
        this.#leave(canceled);
        this.#host.forget(this);
      },
    };
  }

  #leave(outcome: Outcome): void {
    if (this.#isOver) return;
    this.#isOver = true;
    if (this.#deadline !== undefined) this.#host.deadlines.forget(this.#deadline);
    this.#host.options.observer?.ended?.(this.path, outcome.code);
    this.#signal?.abort(canceledError);
    for (const listener of this.#whenOver.splice(0)) listener();
  }
}
