import { Deadline } from '../../base/index.ts';
import type { CallBounds, Client } from '../api.ts';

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
  readonly #stop = new AbortController();
  readonly #lost = new AbortController();
  readonly #renewal: Promise<void>;
  #isOverdue = false;

  /** @param expiry when the lease expires without a renewal */
  constructor(client: ConcurrencyClient, lease: bigint, ttlSeconds: number, expiry: Deadline) {
    this.client = client;
    this.lease = lease;
    this.ttlSeconds = ttlSeconds;
    this.#renewal = this.#renew(expiry);
  }

  /**
   * Fires when the lease has expired, was revoked, or can no longer be renewed. Does not fire after `orphan` or
   * `close`.
   */
  get lost(): AbortSignal {
    return this.#lost.signal;
  }

  /** Whether the lease counts as lost because no renewal was confirmed for its whole TTL. */
  get isOverdue(): boolean {
    return this.#isOverdue;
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

  async #renew(expiry: Deadline): Promise<void> {
    const bounds = { signal: this.#stop.signal, expiry, onOverdue: () => void (this.#isOverdue = true) };
    let details = {};
    try {
      for await (const answer of this.client.lease.keepAlive(this.lease, bounds)) void answer;
    } catch (cause) {
      // Without renewals the lease will expire, so any error counts as the loss of the lease.
      details = { cause };
    }
    if (!this.#stop.signal.aborted)
      this.#lost.abort(Object.assign(new DOMException('the lease was lost', 'AbortError'), details));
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
    // If the grant took more than half of the TTL, for example during an election, the first renewal could come too
    // late. In that case, request a new lease once.
    const leastMs = attempt === 0 ? (ttl * 1000) / 2 : 0;
    if (expiry.remainingMs() > leastMs) return new Session(client, ID, ttl, expiry);
  }
}
