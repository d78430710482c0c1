import { OwnFailureCode, TransportFailure } from './errors.ts';
import { explainLoss } from './failure.ts';
import { type GoAway, goAwayFailure, lossText, readGoAway } from './goaway.ts';
import { Handshake } from './handshake.ts';
import { ClientSession, Http2ErrorCode } from './http2/index.ts';
import { KeepAlive, type KeepAliveTimes, type Pinged } from './keepalive.ts';
import type { ClientSocket } from './transport.ts';
import type { Address, RetiredCall } from './types.ts';

/** For the error of a call, the ID of the connection that carried the call. */
export const connectionOfError = new WeakMap<Error, symbol>();

/** The addresses that have answered this process in plaintext HTTP/2. */
export const plaintextPeers = new Set<string>();

export interface ConnectionSetup {
  readonly address: Address;
  readonly peer: string;
  readonly socket: ClientSocket;
  readonly connectTimeoutMs: number;
  readonly keepAlive: KeepAliveTimes | undefined;
}

export interface ConnectionListener {
  /** The peer's first SETTINGS have arrived. */
  established(): void;
  /** The connection has ended, for any reason. Called once. */
  lost(connection: Connection, failure: TransportFailure): void;
}

/**
 * An open call, or a caller that waits for the connection to be established. The connection counts as in use while it
 * has an ActiveCall.
 */
export interface ActiveCall {
  /** The channel was closed. */
  abandon(): void;
  asRetired?(failure: TransportFailure): RetiredCall;
}

/** One HTTP/2 connection, from DNS lookup until it is lost. It never reconnects. */
export class Connection {
  readonly id = Symbol('connection');
  /** Changes when another channel adopts the connection. */
  listener: ConnectionListener;
  readonly session: ClientSession;
  readonly peer: string;
  /** Resolves to undefined once the connection is established, or to the failure if it is lost before that. */
  readonly settled: Promise<TransportFailure | undefined>;
  readonly #settle: (failure: TransportFailure | undefined) => void;
  readonly #socket: ClientSocket;
  readonly #handshake: Handshake;
  readonly #keepAlive: KeepAlive | undefined;
  readonly #connectTimer: NodeJS.Timeout;
  readonly #holders = new Set<ActiveCall>();
  #established = false;
  #retirement: TransportFailure | undefined;
  #failure: TransportFailure | undefined;
  #goAway: GoAway | undefined;

  constructor(setup: ConnectionSetup, listener: ConnectionListener) {
    const { socket, peer, connectTimeoutMs } = setup;
    this.peer = peer;
    this.listener = listener;
    this.#socket = socket;
    ({ promise: this.settled, resolve: this.#settle } = Promise.withResolvers<TransportFailure | undefined>());
    // Create the Handshake before the HTTP/2 session, so that its socket listeners run first. It records why the
    // connection failed before the session closes the calls.
    this.#handshake = new Handshake(socket, setup.address, peer, (error) => this.#end(this.#explain(error)));
    this.#followSocket(socket);
    this.session = new ClientSession(socket, this.#handshake.readyEvent, {
      settled: () => this.#establish(),
      goAway: (code, lastStreamId, debug) => this.#takeGoAway(readGoAway(code, lastStreamId, debug)),
      closed: (error) => this.#lose(error),
    });
    this.#keepAlive = setup.keepAlive && new KeepAlive(this.#pinged(), setup.keepAlive);
    socket.on('data', () => this.#keepAlive?.received());
    this.#connectTimer = setTimeout(
      () => this.#end(this.#handshake.timeout(connectTimeoutMs)),
      connectTimeoutMs,
    ).unref();
    this.#followHolders();
  }

  /** True if new calls can start on this connection. */
  get isUsable(): boolean {
    return this.#failure === undefined && this.#retirement === undefined && this.session.isUsable;
  }

  get isEstablished(): boolean {
    return this.#established;
  }

  /** True if we abandoned the connection before it was established. That is no evidence of a problem with the peer. */
  get wasGivenUp(): boolean {
    return !this.#established && this.#retirement !== undefined;
  }

  /** While connecting, returns a failure that names the current phase. Undefined once the connection is established. */
  get progress(): TransportFailure | undefined {
    return this.#established ? undefined : this.#handshake.progress();
  }

  /** Keeps the process alive and enables keepalive PINGs until `release`. */
  hold(holder: ActiveCall): void {
    this.#holders.add(holder);
    if (this.#holders.size === 1) this.#followHolders();
  }

  release(holder: ActiveCall): void {
    if (this.#holders.delete(holder) && this.#holders.size === 0) this.#followHolders();
  }

  /** Why the connection was lost; undefined while it is open. */
  get lossCause(): TransportFailure | undefined {
    return this.#failure;
  }

  /**
   * The message that Go's client would give for the lost connection. Undefined if the connection was never established.
   */
  get lossText(): string | undefined {
    return this.#failure !== undefined && this.#established ? lossText(this.#failure, this.#goAway) : undefined;
  }

  /** True if the stream's id is above the last stream id in the peer's GOAWAY, so that the peer did not process it. */
  isAfterGoAway(streamId: number): boolean {
    return this.#goAway !== undefined && streamId > this.#goAway.lastStreamId;
  }

  /**
   * True if the server certainly processed no request on this connection: the TCP or TLS handshake failed, or the peer
   * replied with something other than HTTP/2.
   */
  get wasRejected(): boolean {
    const failure = this.#failure;
    if (failure === undefined || this.#established) return false;
    if (failure.phase !== 'http2') return true;
    return failure.code === OwnFailureCode.NotHttp2 && this.#socket.bytesRead > 0;
  }

  get bytesRead(): number {
    return this.#socket.bytesRead;
  }

  /** See Channel.retire. */
  retire(): RetiredCall[] {
    const failure = new TransportFailure(
      'http2',
      OwnFailureCode.KeepAliveTimeout,
      this.peer,
      'the peer does not respond',
    );
    this.#retirement = failure;
    this.#followHolders();
    return [...this.#holders].flatMap((holder) => holder.asRetired?.(failure) ?? []);
  }

  /** Ends all calls on the connection and closes it. */
  destroy(): void {
    for (const holder of this.#holders) holder.abandon();
    this.#end(new TransportFailure('http2', OwnFailureCode.Closed, this.peer, 'closed by this side'));
  }

  #followSocket(socket: ClientSocket): void {
    // Node creates a new socket handle for each address that it tries, so apply ref() or unref() again after
    // connecting.
    socket.once('connect', () => this.#followHolders());
    socket.on('error', (error) => this.#lose(error));
    socket.once('close', () => this.#lose());
  }

  #establish(): void {
    clearTimeout(this.#connectTimer);
    this.#established = true;
    if (!this.#handshake.isEncrypted) plaintextPeers.add(this.peer);
    this.#followHolders();
    this.#settle(undefined);
    this.listener.established();
  }

  /**
   * A GOAWAY with an error code ends the connection. After a GOAWAY with NO_ERROR, the calls that the peer has accepted
   * continue.
   */
  #takeGoAway(goAway: GoAway): void {
    this.#goAway = goAway;
    if (goAway.code !== Http2ErrorCode.NoError) this.#fail(goAwayFailure(goAway, this.peer));
  }

  #lose(error?: unknown): void {
    this.#fail(this.#explain(error));
  }

  #explain(error: unknown): TransportFailure {
    if (this.#goAway !== undefined) return goAwayFailure(this.#goAway, this.peer, error);
    const { phase, isEncrypted } = this.#handshake;
    return explainLoss({ peer: this.peer, phase, encrypted: isEncrypted, established: this.#established, error });
  }

  #fail(failure: TransportFailure): void {
    if (this.#failure !== undefined) return;
    this.#failure = failure;
    clearTimeout(this.#connectTimer);
    this.#keepAlive?.stop();
    this.#settle(failure);
    this.listener.lost(this, failure);
  }

  #end(failure: TransportFailure): void {
    this.#fail(failure);
    this.session.destroy();
    this.#socket.destroy();
  }

  /** Only a connection with active calls sends keepalive PINGs and keeps the process alive. */
  #followHolders(): void {
    const isHeld = this.#holders.size > 0;
    const retirement = this.#retirement;
    // Close the connection in a microtask, because the HTTP/2 session may still be delivering the last response.
    if (!isHeld && retirement !== undefined) queueMicrotask(() => this.#end(retirement));
    if (isHeld) this.#socket.ref();
    else this.#socket.unref();
    if (isHeld && this.#established && this.#failure === undefined) this.#keepAlive?.start();
    else this.#keepAlive?.stop();
  }

  #pinged(): Pinged {
    return {
      bytesRead: () => this.#socket.bytesRead,
      ping: (onAnswer) => {
        if (!this.session.isDestroyed) this.session.ping(onAnswer);
      },
      dead: () => {
        const message = 'the peer did not answer a keep-alive ping';
        this.#end(new TransportFailure('http2', OwnFailureCode.KeepAliveTimeout, this.peer, message));
      },
    };
  }
}
