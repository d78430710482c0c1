import { codeOf, messageOf } from '../../base/index.ts';
import { formatAddress } from './address.ts';
import { Connection, type ConnectionListener } from './connection.ts';
import { Dialer } from './dialer.ts';
import { OwnFailureCode, TransportFailure } from './errors.ts';
import { lostConnection } from './outcomes.ts';
import type { ClientSocket } from './transport.ts';
import type { Address, ChannelOptions, RetiredCall } from './types.ts';

const DEFAULT_CONNECT_TIMEOUT_MS = 20_000;
const DEFAULT_KEEP_ALIVE_TIMEOUT_MS = 20_000;

/**
 * Manages the connections of a channel. Opens a connection when a new call needs it and no usable connection exists.
 */
export class Connector {
  readonly peer: string;
  readonly #address: Address;
  readonly #options: ChannelOptions;
  readonly #dialer: Dialer;
  #current: Connection | undefined;
  /**
   * All open connections: the current connection, and older connections that are finishing their calls after a GOAWAY.
   */
  readonly #connections = new Set<Connection>();
  readonly #listener: ConnectionListener = {
    established: () => this.#remember(undefined, false),
    lost: (connection, failure) => this.#forget(connection, failure),
  };
  #keepAliveTimeMs: number | undefined;
  #lastFailure: TransportFailure | undefined;
  #hasFailedToConnect = false;
  #isClosed = false;

  constructor(address: Address, options: ChannelOptions) {
    this.peer = formatAddress(address);
    this.#address = address;
    this.#options = options;
    this.#dialer = new Dialer(address, options);
    this.#keepAliveTimeMs = options.keepAliveTimeMs;
  }

  get current(): Connection | undefined {
    return this.#current?.isUsable === true ? this.#current : undefined;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Why the last connection failed. Undefined once a later connection has been established. */
  get lastFailure(): TransportFailure | undefined {
    return this.#lastFailure;
  }

  /**
   * The connection problem that explains why calls get no response, or undefined if the connection is established. The
   * first of these that exists is returned: the failure of the last attempt to connect, the phase of the current
   * attempt, or the loss of an established connection.
   */
  get connectionError(): TransportFailure | undefined {
    const connection = this.current;
    if (connection?.isEstablished === true) return undefined;
    const progress = this.#hasFailedToConnect ? undefined : connection?.progress;
    return progress ?? this.#lastFailure;
  }

  /**
   * The connection for a new call; it may still be connecting.
   * @throws GrpcError (Unavailable) if the TLS files or the address are invalid
   */
  connection(): Connection {
    this.#current = this.current ?? this.#connect();
    return this.#current;
  }

  /** See Channel.retire. */
  retire(): RetiredCall[] {
    return Array.from(this.#connections).flatMap((connection) => connection.retire());
  }

  /** See Channel.handOver. */
  handOver(): Connection | undefined {
    const { current } = this;
    if (current !== undefined) this.#connections.delete(current);
    this.#current = undefined;
    return current;
  }

  /** See Channel.adopt. */
  adopt(connection: Connection): void {
    connection.listener = this.#listener;
    this.#connections.add(connection);
    this.#current = connection;
    this.#remember(undefined, false);
  }

  /** Ends all calls and closes all connections immediately. */
  close(): void {
    this.#isClosed = true;
    for (const connection of this.#connections) connection.destroy();
  }

  #connect(): Connection {
    const timeMs = this.#keepAliveTimeMs;
    const timeoutMs = this.#options.keepAliveTimeoutMs ?? DEFAULT_KEEP_ALIVE_TIMEOUT_MS;
    const setup = {
      address: this.#address,
      peer: this.peer,
      socket: this.#openSocket(),
      connectTimeoutMs: this.#options.connectTimeoutMs ?? DEFAULT_CONNECT_TIMEOUT_MS,
      keepAlive: timeMs === undefined ? undefined : { timeMs, timeoutMs },
    };
    const connection = new Connection(setup, this.#listener);
    this.#connections.add(connection);
    return connection;
  }

  #openSocket(): ClientSocket {
    try {
      return this.#options.connect?.(this.#address) ?? this.#dialer.dial();
    } catch (error) {
      const phase = this.#dialer.lacksContext ? 'tls' : 'connect';
      const message = messageOf(error);
      const failure = new TransportFailure(phase, codeOf(error) ?? 'INVALID', this.peer, message, error);
      this.#remember(failure, true);
      throw lostConnection(failure, true);
    }
  }

  #forget(connection: Connection, failure: TransportFailure): void {
    this.#connections.delete(connection);
    if (this.#isClosed || connection.wasGivenUp) return;
    if (connection === this.#current) this.#remember(failure, !connection.isEstablished);
    // The server closed the connection because of too many PINGs, without saying what rate it allows. Like grpc-go,
    // double the keepalive interval for the next connection.
    if (failure.code === OwnFailureCode.TooManyPings && this.#keepAliveTimeMs !== undefined) this.#keepAliveTimeMs *= 2;
  }

  #remember(failure: TransportFailure | undefined, hasFailedToConnect: boolean): void {
    this.#lastFailure = failure;
    this.#hasFailedToConnect = hasFailedToConnect;
    this.#options.onConnectivity?.();
  }
}
