import { Deadline } from '../../base/index.ts';
import type { CallBounds, Client, KeepAliveBounds } from '../api.ts';
import { within } from '../pause.ts';

/** The TTL used when the given one is not positive, as in etcd's concurrency.Session. */
const DEFAULT_TTL_SECONDS = 60;

/** The part of the client that locks and elections use. */
export type ConcurrencyClient = Pick<Client, 'kv' | 'lease' | 'watch'>;

/**
 * A lease that is renewed until `close` or `orphan` is called. When the lease is lost, etcd deletes the keys attached
 * to it.
 */
export class Session {
  readonly client: ConcurrencyClient;
  readonly lease: bigint;
  readonly ttlSeconds: number;
  /** Resolves with true at the first confirmed renewal, or with false if the renewals end before that. */
  readonly firstRenewal: Promise<boolean>;
  readonly #stop = new AbortController();
  readonly #lost = new AbortController();
  readonly #renewal: Promise<void>;
  #overdueCause: string | undefined;
  #expiry: Deadline;
  #isRevoked = false;

  /** @param expiry when the lease expires without a renewal */
  constructor(client: ConcurrencyClient, lease: bigint, ttlSeconds: number, expiry: Deadline) {
    this.client = client;
    this.lease = lease;
    this.ttlSeconds = ttlSeconds;
    this.#expiry = expiry;
    const { promise, resolve: settle } = Promise.withResolvers<boolean>();
    this.firstRenewal = promise;
    this.#renewal = this.#renew(expiry, () => settle(true)).then(() => settle(false));
  }

  /**
   * Fires when the lease has expired, was revoked, or can no longer be renewed. Does not fire after `orphan` or
   * `close`.
   */
  get lost(): AbortSignal {
    return this.#lost.signal;
  }

  /** If the lease counts as lost because no renewal was confirmed for its whole TTL, the cause of that. */
  get overdueCause(): string | undefined {
    return this.#overdueCause;
  }

  /**
   * Whether a confirmed renewal covers this moment. Unlike `lost`, this needs no timer, so it is also right just after
   * the process was stalled.
   */
  get isCovered(): boolean {
    return !this.#isRevoked && !this.hasLapsed;
  }

  /** Whether the renewals went unanswered for a whole TTL. If not, a lease that is gone was revoked by somebody. */
  get hasLapsed(): boolean {
    return !this.#isRevoked && this.#expiry.hasPassed;
  }

  /** Stops renewing the lease. The lease and its keys remain until the TTL has passed. */
  async orphan(): Promise<void> {
    this.#stop.abort();
    await this.#renewal;
  }

  /**
   * Stops renewing and revokes the lease, which deletes its keys.
   * @throws ClientError if the revocation fails. The lease then expires after its TTL.
   */
  async close(bounds?: CallBounds): Promise<void> {
    await this.orphan();
    await this.client.lease.leaseRevoke({ ID: this.lease }, bounds);
  }

  /**
   * Goes on renewing an overdue lease until the session is closed, or etcd reports that the lease is gone. The lease may
   * still exist, because only the responses may have been late, and a new leader gives each lease its whole TTL again.
   */
  async renewAfterLoss(): Promise<void> {
    const { signal } = this.#stop;
    try {
      for (let isOverdue = true; isOverdue && !signal.aborted;) {
        isOverdue = false;
        await this.#keepAlive({ onOverdue: () => (isOverdue = true) });
      }
    } catch {
      // The loss has been reported already.
    }
  }

  async #renew(expiry: Deadline, onRenewal: () => void): Promise<void> {
    let details = {};
    try {
      await this.#keepAlive({ expiry, onOverdue: (cause) => void (this.#overdueCause = cause) }, onRenewal);
    } catch (cause) {
      // Without renewals the lease will expire, so any error counts as the loss of the lease.
      details = { cause };
    }
    if (!this.#stop.signal.aborted)
      this.#lost.abort(Object.assign(new DOMException('the lease was lost', 'AbortError'), details));
  }

  async #keepAlive(options: KeepAliveBounds, onRenewal?: () => void): Promise<void> {
    const { signal } = this.#stop;
    const onExtended = (expiry: Deadline): void => void (this.#expiry = expiry);
    let isOverdue = false;
    const onOverdue = (cause: string): void => {
      isOverdue = true;
      options.onOverdue?.(cause);
    };
    const bounds = { ...options, signal, onExtended, onOverdue };
    for await (const _ of this.client.lease.keepAlive(this.lease, bounds)) onRenewal?.();
    if (isOverdue) this.#expiry = Deadline.after(0);
    else if (!signal.aborted) this.#isRevoked = !this.#expiry.hasPassed;
  }
}

/**
 * Creates a lease and starts to renew it.
 * @param ttlSeconds how long the lease remains after the last renewal; 60 if zero or less
 * @throws ClientError
 */
export async function openSession(
  client: ConcurrencyClient,
  ttlSeconds: number,
  bounds?: CallBounds,
): Promise<Session> {
  const ttl = ttlSeconds > 0 ? Math.trunc(ttlSeconds) : DEFAULT_TTL_SECONDS;
  for (let attempt = 0; ; attempt++) {
    // Compute the lease's expiry before sending the request. The server starts the TTL when it grants the lease, which
    // may be long before the response arrives.
    const expiry = Deadline.after(Math.max(ttl, 1) * 1000);
    const { ID } = await client.lease.leaseGrant({ TTL: BigInt(ttl) }, bounds);
    if (expiry.remainingMs() > (ttl * 1000) / 2) return new Session(client, ID, ttl, expiry);
    // The first renewal could come too late. After an election, a second grant is fast.
    if (attempt === 0) continue;
    // All answers are slow. The lease may have expired already, so nobody may rely on it before it has been renewed.
    const session = new Session(client, ID, ttl, Deadline.after(Math.max(ttl, 1) * 1000));
    // If the bounds have ended the wait, the next grant throws their error.
    if (await within(session.firstRenewal, bounds ?? {}).catch(() => false)) return session;
    await session.orphan();
    if (session.lost.reason?.cause !== undefined) throw session.lost.reason.cause;
  }
}
