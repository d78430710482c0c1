import { defaultAuthority } from './address.ts';
import { watchBounds } from './bounds.ts';
import { StreamingCall } from './call.ts';
import { decodeMessage, encodeMessage } from './codec.ts';
import type { Connection } from './connection.ts';
import { Connector } from './connector.ts';
import { GrpcError, type TransportFailure } from './errors.ts';
import { Exchange, type Receiver, type Start } from './exchange.ts';
import type { SentHeaders } from './http2/index.ts';
import { addMetadata } from './metadata.ts';
import { canceled, closedChannel, deadlineExceeded, lostConnection, wrongMessageCount } from './outcomes.ts';
import { formatTimeout } from './timeout-header.ts';
import type { Address, Call, CallOptions, ChannelOptions, Method, RetiredCall } from './types.ts';

const DEFAULT_MAX_RECEIVE_BYTES = 2 ** 31 - 1;
const DEFAULT_USER_AGENT = 'grpc-node-http2';

/**
 * A client for one server. It connects on the first call, uses one connection at a time, and reconnects on the next
 * call after a connection is lost. It never retries: if connecting fails, the call fails with Unavailable and the
 * caller decides what to do.
 */
export class Channel {
  readonly #connector: Connector;
  readonly #target: RequestTarget;
  readonly #maxSendBytes: number;
  readonly #maxReceiveBytes: number;

  constructor(address: Address, options: ChannelOptions = {}) {
    this.#connector = new Connector(address, options);
    this.#target = {
      scheme: options.tls === undefined ? 'http' : 'https',
      authority: options.authority ?? defaultAuthority(address),
      userAgent: options.userAgent ?? DEFAULT_USER_AGENT,
    };
    this.#maxSendBytes = options.maxSendBytes ?? Number.POSITIVE_INFINITY;
    this.#maxReceiveBytes = options.maxReceiveBytes ?? DEFAULT_MAX_RECEIVE_BYTES;
  }

  /** The address, as `host:port` or `unix:path`. */
  get peer(): string {
    return this.#connector.peer;
  }

  /** True while the current connection is established. */
  get connected(): boolean {
    return this.#connector.current?.isEstablished === true;
  }

  /** Why the last connection failed. Undefined once a later connection has been established. */
  get lastFailure(): TransportFailure | undefined {
    return this.#connector.lastFailure;
  }

  /**
   * Waits until the server's HTTP/2 SETTINGS have arrived. Calling this method is optional. If it is skipped, the first
   * request is sent without waiting for the server, which saves a round trip. The drawback is that, if the connection
   * then fails, it may be unknown whether the server received the request.
   * @throws GrpcError (Unavailable, DeadlineExceeded, Canceled), always `unprocessed`.
   */
  async connect(options: Pick<CallOptions, 'deadline' | 'signal'> = {}): Promise<void> {
    this.#admit(options);
    if (!this.connected) await establish(this.#connector, options);
  }

  /** @throws GrpcError */
  unary<Req, Res>(method: Method<Req, Res>, request: Req, options: CallOptions = {}): Promise<Res> {
    return callUnary(method, request, this.#maxSendBytes, (receiver) => this.#start(method, options, receiver));
  }

  /** Never throws. If the call cannot start, the returned call has already failed. */
  open<Req, Res>(method: Method<Req, Res>, options: CallOptions = {}): Call<Req, Res> {
    return new StreamingCall(method, this.#maxSendBytes, (receiver) => this.#start(method, options, receiver));
  }

  /** The number of bytes that the current connection has received. */
  get bytesRead(): number {
    return this.#connector.current?.bytesRead ?? 0;
  }

  /** Identifies the current connection, if there is one. */
  get connectionId(): symbol | undefined {
    return this.#connector.current?.id;
  }

  /**
   * Stops using the current connection for new calls. A retired connection is closed when its last call ends.
   * @returns the open calls, also those on connections that were retired earlier. They continue unless the caller ends them.
   */
  retire(): RetiredCall[] {
    return this.#connector.retire();
  }

  /** Gives up the current connection without closing it, so that another channel can adopt it. */
  handOver(): Connection | undefined {
    return this.#connector.handOver();
  }

  /** Uses an established connection to the same address for new calls. The current connection must be retired first. */
  adopt(connection: Connection): void {
    this.#connector.adopt(connection);
  }

  /** Ends open calls with Canceled and closes all connections immediately. Later calls also fail with Canceled. */
  close(): void {
    this.#connector.close();
  }

  #start<Req, Res>(
    { path, requestStream, divert }: Method<Req, Res>,
    options: CallOptions,
    receiver: Receiver,
  ): Exchange | undefined {
    try {
      this.#admit(options);
      const setup = {
        headers: requestHeaders(this.#target, path, options),
        maxReceiveBytes: this.#maxReceiveBytes,
        divert,
        isDownload: !requestStream,
        options,
        connectionTrouble: () => this.#connector.connectionError,
      };
      return new Exchange(this.#connector.connection(), setup, receiver);
    } catch (cause) {
      const error = GrpcError.from(cause);
      receiver.end({ code: error.code, details: error.details, trailers: {} }, error);
      return undefined;
    }
  }

  /** @throws GrpcError if the channel is closed, the call is aborted, or its deadline has passed. */
  #admit({ deadline, signal }: CallOptions): void {
    if (this.#connector.isClosed) throw closedChannel(true);
    if (signal?.aborted === true) throw canceled(signal.reason, true);
    if (deadline?.hasPassed === true) throw deadlineExceeded(this.#connector.connectionError, true);
  }
}

/**
 * Waits until the connection is established, that is, until the server's SETTINGS have arrived.
 * @throws GrpcError, always `unprocessed`.
 */
function establish(connector: Connector, bounds: Pick<CallOptions, 'deadline' | 'signal'>): Promise<void> {
  const connection = connector.connection();
  return new Promise((resolve, reject) => {
    const settle = (error: GrpcError | undefined): void => {
      stopWatch();
      connection.release(holder);
      if (error === undefined) resolve();
      else reject(error);
    };
    const holder = { abandon: () => settle(closedChannel(true)) };
    const stopWatch = watchBounds(bounds, {
      deadlinePassed: () => settle(deadlineExceeded(connector.connectionError, true)),
      aborted: (reason) => settle(canceled(reason, true)),
    });
    connection.hold(holder);
    void connection.settled.then((failure) => settle(failure && lostConnection(failure, true)));
  });
}

/** The request headers that are the same for all calls of a channel. */
interface RequestTarget {
  readonly scheme: 'http' | 'https';
  readonly authority: string;
  readonly userAgent: string;
}

/** @throws GrpcError if the metadata cannot be sent */
function requestHeaders(target: RequestTarget, path: string, options: CallOptions): SentHeaders {
  const headers: Record<string, string> = {
    ':method': 'POST',
    ':scheme': target.scheme,
    ':path': path,
    ':authority': target.authority,
    'content-type': 'application/grpc',
    te: 'trailers',
    'user-agent': target.userAgent,
  };
  if (options.deadline?.isFinite === true) headers['grpc-timeout'] = formatTimeout(options.deadline.remainingMs());
  if (options.metadata !== undefined) addMetadata(headers, options.metadata);
  return headers;
}

/** Makes a unary call without the queue and the promises that a streaming call needs. */
function callUnary<Req, Res>(method: Method<Req, Res>, request: Req, maxSendBytes: number, start: Start): Promise<Res> {
  return new Promise((resolve, reject) => {
    const frame = encodeMessage(method, request, maxSendBytes);
    let response: Uint8Array | undefined;
    let messages = 0;
    const settle = (error: GrpcError | undefined): Res => {
      if (error !== undefined) throw error;
      if (response === undefined || messages !== 1) throw wrongMessageCount(messages);
      return decodeMessage(method, response);
    };
    const exchange = start({
      message: (bytes) => {
        response = bytes;
        messages += 1;
        if (messages > 1) exchange?.fail(wrongMessageCount(messages));
      },
      end: (_status, error) => {
        try {
          resolve(settle(error));
        } catch (failure) {
          reject(failure);
        }
      },
    });
    void exchange?.send(frame);
    exchange?.halfClose();
  });
}
