import { Deadline } from '../../base/index.ts';
import type { Channel } from '../../protocol/grpc/index.ts';
import type { Endpoint } from './endpoints.ts';

/** The part of a gRPC channel that the client uses. */
export type Link = Pick<
  Channel,
  'connected' | 'connectionId' | 'connect' | 'unary' | 'open' | 'close' | 'bytesRead' | 'retire' | 'handOver' | 'adopt'
>;

/** One endpoint with its channel and its last error. */
export class Node {
  readonly endpoint: Endpoint;
  /** The last error of this endpoint, a TransportFailure or a GrpcError. Undefined after a successful call. */
  failure: unknown;
  /** When an overdue response last caused a check of the connection, by `performance.now()`. */
  checkedAtMs = Number.NEGATIVE_INFINITY;
  /** After a failure to connect, the endpoint is left alone until this time, provided that another endpoint is connected. */
  nextDial = Deadline.after(0);
  readonly #makeLink: (endpoint: Endpoint) => Link;
  #link: Link | undefined;
  readonly #trials = new Set<Link>();

  constructor(endpoint: Endpoint, makeLink: (endpoint: Endpoint) => Link) {
    this.endpoint = endpoint;
    this.#makeLink = makeLink;
  }

  get link(): Link {
    this.#link ??= this.#makeLink(this.endpoint);
    return this.#link;
  }

  get isConnected(): boolean {
    return this.#link?.connected ?? false;
  }

  /**
   * Returns the reason why the channel is not connected yet, or why the last attempt failed. Returns undefined if it is
   * connected or has never tried to connect.
   */
  async connectionError(): Promise<unknown> {
    if (this.#link === undefined || this.isConnected) return undefined;
    return this.#link.connect({ deadline: Deadline.after(0) }).catch((error: Error) => error.cause);
  }

  /** Returns an additional channel, to test whether a new connection would work. */
  openTrial(): Link {
    const trial = this.#makeLink(this.endpoint);
    this.#trials.add(trial);
    return trial;
  }

  closeTrial(trial: Link): void {
    if (this.#trials.delete(trial)) trial.close();
  }

  /** Closes the connection. The next use opens a new one. */
  drop(): void {
    for (const trial of this.#trials) this.closeTrial(trial);
    this.#link?.close();
    this.#link = undefined;
  }
}
