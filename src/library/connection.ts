import { childController, Deadline, rawText, sharedSignal, Timer } from '../base/index.ts';
import { type CallBounds, type Client, within } from '../client/index.ts';
import { EtcdError, isOutage, reportError, runCallback, toEtcdError } from './errors.ts';
import type { CallOptions, ConnectionState } from './options.ts';
import { RetryQueue } from './retry-queue.ts';
import { isTraced, trace } from './tracing.ts';

const RELEASE_WAIT_MS = 2000;
/** How long a caller in a hurry waits for a release. After this time, the release continues in the background. */
const RELEASE_GRACE_MS = 100;
/** A release that begins this soon after a failed clean-up is taken to be a later step of the same shutdown. */
const SAME_OUTAGE_MS = 5000;

interface Request {
  readonly method: string;
  readonly key?: Uint8Array | undefined;
  readonly isWrite?: boolean;
}

/** The state that a client shares with all clients derived from it by `namespace` and `withValues`. */
export class Connection {
  readonly client: Client;
  readonly timeoutMs: number;
  readonly retries = new RetryQueue();
  /** The leases of locks and elections that could not be revoked when they were released. */
  readonly abandonedLeases = new Set<bigint>();
  /**
   * The pending releases, which `close` waits for. They are tracked here because a cancelled call returns before its
   * release has finished.
   */
  readonly #releases = new Set<Promise<unknown>>();
  #outageUntil = Deadline.after(0);
  readonly #closed = new AbortController();
  readonly #onState: ((state: ConnectionState) => void) | undefined;
  #reportedState: string;
  #syncTimer: Timer | undefined;

  constructor(client: Client, timeoutMs: number, onState?: (state: ConnectionState) => void) {
    this.client = client;
    this.timeoutMs = timeoutMs;
    this.#onState = onState;
    // Start from "not connected", so that `onConnection` is also called for the connection that a sign-in has opened.
    this.#reportedState = JSON.stringify({ ...this.state, isConnected: false, endpoint: undefined });
    this.checkState();
  }

  get state(): ConnectionState {
    const { connected, endpoints } = this.client.connectivity();
    return { isConnected: connected !== undefined, endpoint: connected, endpoints };
  }

  /**
   * Calls `onConnection` if the state has changed. The call is deferred, so that it does not run inside transport code.
   */
  checkState(): void {
    if (this.#onState === undefined) return;
    setImmediate(() => {
      const { state } = this;
      if (this.closed.aborted || JSON.stringify(state) === this.#reportedState) return;
      this.#reportedState = JSON.stringify(state);
      void runCallback(() => this.#onState?.(state));
    });
  }

  /**
   * Updates the endpoints from the member list until the client is closed. The timer does not keep the process alive.
   */
  async syncEndpoints(intervalMs: number, lastRefusal?: string): Promise<void> {
    let refusal: string | undefined;
    try {
      await this.client.syncEndpoints();
      this.checkState();
    } catch (failure) {
      const error = toEtcdError(failure);
      refusal = isOutage(error) ? lastRefusal : String(error);
      if (refusal !== lastRefusal && !this.closed.aborted) reportError(error);
    }
    if (this.closed.aborted) return;

    this.#syncTimer = new Timer(intervalMs, () => void this.syncEndpoints(intervalMs, refusal)).unref();
  }

  get closed(): AbortSignal {
    return this.#closed.signal;
  }

  bounds({ signal, timeoutMs = this.timeoutMs }: CallOptions = {}): CallBounds & { readonly deadline: Deadline } {
    return { deadline: Deadline.after(timeoutMs), ...sharedSignal(signal) };
  }

  /** Sends a request. @throws EtcdError, or the reason of the signal */
  async call<T>(
    request: Request,
    options: CallOptions,
    send: (client: Client, bounds: CallBounds) => Promise<T>,
  ): Promise<T> {
    try {
      return await this.send(request, options, send);
    } catch (error) {
      throw toEtcdError(error, options.signal, request.isWrite ? request.method : undefined);
    }
  }

  /** Like `call`, but leaves the error unconverted, for callers that handle it themselves. @throws ClientError */
  send<T>(
    { method, key }: Request,
    options: CallOptions,
    send: (client: Client, bounds: CallBounds) => Promise<T>,
  ): Promise<T> {
    const { client } = this;
    if (!isTraced()) return send(client, this.bounds(options));
    return trace({ method, key: key && rawText(key), endpoints: client.endpoints }, () =>
      send(client, this.bounds(options)),
    );
  }

  closeOn(signal: AbortSignal): void {
    const either = childController(signal, this.closed).signal;
    if (either.aborted) this.close();
    else either.addEventListener('abort', () => this.close());
  }

  /** Records that a step of a clean-up has just waited for etcd in vain. */
  noteOutage(): void {
    this.#outageUntil = Deadline.after(SAME_OUTAGE_MS);
  }

  /**
   * Waits for the revocation of a lease that would expire anyway, so an outage is not an error. The wait is short if
   * the bounds end, or if the previous clean-up has just failed. A shutdown during an outage thus takes one timeout,
   * and not one timeout for each lock, lease and registration.
   * @throws the error of `revocation`, if etcd refuses it during the wait
   */
  async awaitRelease(revocation: Promise<void>, bounds: CallBounds = {}): Promise<void> {
    let refusal: unknown;
    const release = this.delayClose(
      revocation.catch((error: unknown) => {
        if (!isOutage(error)) refusal = error;
      }),
    );
    await within(release, this.#outageUntil.hasPassed ? bounds : { deadline: Deadline.after(0) })
      .catch(() => within(release, { deadline: Deadline.after(RELEASE_GRACE_MS) }))
      .catch(() => undefined);
    if (refusal !== undefined) throw refusal;
  }

  /** Makes `closeAfterReleases` wait for a release. */
  delayClose<T>(release: Promise<T>): Promise<T> {
    this.#releases.add(release);
    return release.finally(() => this.#releases.delete(release));
  }

  /** Waits for pending releases and then closes, so that other clients need not wait for those leases to expire. */
  async closeAfterReleases(): Promise<void> {
    if (this.#releases.size > 0)
      await within(Promise.all(this.#releases), { deadline: Deadline.after(RELEASE_WAIT_MS) }).catch(() => undefined);
    this.close();
  }

  close(): void {
    this.#syncTimer?.cancel();
    this.client.close();
    this.#closed.abort(new EtcdError('unavailable', 'the client is closed'));
  }
}
