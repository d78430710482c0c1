import {
  Http2ErrorCode,
  type MemoryBudget,
  type ReceivedHeaders,
  ServerSession,
  type Stream,
} from '../http2/server.ts';
import { encodePercent } from '../percent-encoding.ts';
import { StatusCode } from '../status.ts';
import type { Transport } from '../transport.ts';
import { beginCall } from './begin.ts';
import { CallDeadlines } from './call-deadlines.ts';
import { type CallHost, ServerCall } from './call.ts';
import { IdleWatch } from './idle-watch.ts';
import { PingStrikes } from './ping-strikes.ts';
import { plainRequest } from './plain-request.ts';
import type { Routes } from './routes.ts';
import type { GrpcServerOptions, Peer } from './types.ts';

const GRPC_CONTENT_TYPE = /^application\/grpc(?:[+;]|$)/;

/** If the request is not gRPC, answers it and returns true. Returns false for a gRPC request. */
function answerForeign(
  stream: Stream,
  headers: ReceivedHeaders,
  peer: Peer,
  fallback: GrpcServerOptions['fallback'],
): boolean {
  const contentType = String(headers['content-type'] ?? '');
  const method = headers[':method'];
  const isGrpc = GRPC_CONTENT_TYPE.test(contentType);
  if (isGrpc && method === 'POST') return false;
  if (!isGrpc && fallback?.(plainRequest(stream, headers, peer)) === true) return true;
  const [status, code, details] = isGrpc
    ? [
        '405',
        StatusCode.Internal,
        `Received a HEADERS frame with :method ${JSON.stringify(method)} which should be POST`,
      ]
    : ['415', StatusCode.InvalidArgument, `invalid gRPC request content-type ${JSON.stringify(contentType)}`];
  stream.sendHeaders({
    ':status': status,
    'content-type': 'application/grpc',
    'grpc-status': String(code),
    'grpc-message': encodePercent(details),
  });
  stream.halfClose();
  return true;
}

/** If the server wrote more than this many bytes since the last PING, it must have sent data and not only PING ACKs. */
const ANSWERS_BYTES = 256;

/**
 * Time limits of a graceful shutdown, the same as in grpc-go. The server first waits for the client to acknowledge a
 * PING, and later for the client to close the connection.
 */
const ANSWER_MS = 5_000;
const CLOSE_DELAY_MS = 1_000;

/** Flow-control window of a stream: how much unread request data is buffered. */
const STREAM_WINDOW_BYTES = 1024 * 1024;

/** The HTTP/2 connection of one client, with its calls. */
export class ServerConnection implements CallHost {
  readonly peer: Peer;
  readonly options: GrpcServerOptions;
  readonly deadlines: CallDeadlines;
  readonly budget: MemoryBudget;
  /** Resolves when the connection is closed. */
  readonly closed: Promise<void>;
  readonly #session: ServerSession;
  readonly #transport: Transport;
  readonly #routes: Routes;
  readonly #callEnded: () => void;
  readonly #calls = new Set<ServerCall>();
  readonly #pingStrikes: PingStrikes | undefined;

  #writtenAtPing = 0;
  #shutdown: { readonly error: unknown } | undefined;
  #cancelTimer: (() => void) | undefined;

  constructor(
    transport: Transport,
    context: {
      readonly peer: Peer;
      readonly options: GrpcServerOptions;
      readonly routes: Routes;
      readonly budget: MemoryBudget;
      readonly callEnded: () => void;
    },
  ) {
    this.#transport = transport;
    this.peer = context.peer;
    this.options = context.options;
    this.deadlines = new CallDeadlines(context.options.clock);
    this.budget = context.budget;
    this.#routes = context.routes;
    this.#callEnded = context.callEnded;
    const { clock, maxConcurrentStreams, minPingIntervalMs = 0, keepAlive } = context.options;
    const areCounted = minPingIntervalMs > 0 && context.peer.mayPing !== true;
    this.#pingStrikes = areCounted ? new PingStrikes(clock, minPingIntervalMs) : undefined;
    const limits = { maxConcurrentStreams, streamWindowBytes: STREAM_WINDOW_BYTES, budget: this.budget };
    const closed = Promise.withResolvers<void>();
    this.closed = closed.promise;
    this.#session = new ServerSession(transport, limits, {
      request: (stream, headers) => this.#take(stream, headers),
      pinged: () => this.#takePing(),
      left: () => this.#endAfter(CLOSE_DELAY_MS, () => this.destroy()),
      closed: () => {
        idleWatch?.stop();
        this.deadlines.close();
        this.#cancelTimer?.();
        closed.resolve();
      },
    });
    const idleWatch = keepAlive && new IdleWatch(clock, keepAlive, this.#watched());
  }

  get calls(): ReadonlySet<ServerCall> {
    return this.#calls;
  }

  forget(call: ServerCall): void {
    this.#calls.delete(call);
    this.#callEnded();
  }

  noteSent(): void {
    this.#pingStrikes?.noteSent();
  }

  /**
   * Sends GOAWAY and closes the connection after its last call. Ordinary calls may finish. Long-lived streams, such as
   * watches, end with `error`.
   */
  retire(error: unknown): void {
    this.endEndless(error);
    this.#session.retire();
    this.#endAfter(ANSWER_MS, () => this.#session.refuseNew());
  }

  /**
   * Ends all long-lived streams, including streams that are opened later. A `subscription` ends immediately, and a
   * `conversation` ends once all its requests have been answered (see `Span`).
   */
  endEndless(error: unknown): void {
    this.#shutdown = { error };
    for (const call of this.#calls) call.endWhenQuiet(error);
  }

  /** Closes the connection and all its calls immediately. */
  destroy(): void {
    this.#session.destroy();
  }

  #take(stream: Stream, headers: ReceivedHeaders): void {
    if (answerForeign(stream, headers, this.peer, this.options.fallback)) return;
    const path = String(headers[':path']);
    const route = this.#routes.find(path);
    const shape = { path, span: route?.span ?? 'finite', isServed: route !== undefined };
    const call = new ServerCall(stream, headers, shape, this);
    this.#calls.add(call);
    if (route === undefined) call.refuseWith(this.#routes.explain(path));
    else call.input = beginCall(call, route, this.options);
    if (this.#shutdown !== undefined) call.endWhenQuiet(this.#shutdown.error);
  }

  #endAfter(delayMs: number, end: () => void): void {
    this.#cancelTimer?.();
    this.#cancelTimer = this.options.clock.after(delayMs, end);
  }

  #takePing(): void {
    // Clients such as grpc-go send PINGs to measure bandwidth while they receive a large message. These PINGs must not
    // count as too frequent, so check whether the server has written data since the last PING.
    const written = 'bytesWritten' in this.#transport ? Number(this.#transport.bytesWritten) : 0;
    if (written - this.#writtenAtPing > ANSWERS_BYTES) this.noteSent();
    this.#writtenAtPing = written;
    if (this.#pingStrikes?.takePing(this.#calls.size > 0) !== true) return;
    this.#session.closeWithGoAway(Http2ErrorCode.EnhanceYourCalm, 'too_many_pings');
  }

  #watched(): ConstructorParameters<typeof IdleWatch>[2] {
    return {
      bytesRead: () => this.#transport.bytesRead,
      ping: () => this.#session.ping(),
      dead: () => this.destroy(),
    };
  }
}
