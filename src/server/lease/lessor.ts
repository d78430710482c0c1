import { type Clock, encodeUint64, latin1 } from '../../base/index.ts';
import { LeaseRecord } from '../../protocol/wire/disk.ts';
import { etcdErrors } from '../../protocol/wire/etcd-error.ts';
import type { BucketReader, Capture, Journal, Record } from '../backend/index.ts';
import { Metrics } from '../metrics/index.ts';
import { Deadlines, type LeaseCheckpoint } from './deadlines.ts';
import { type Lease, LeaseState, MAX_TTL_SECONDS } from './lease.ts';
import { REVOKES_PER_SECOND } from './spread.ts';

/** The key of a lease's record: its id as eight bytes, big-endian. */
const recordKey = (id: bigint): Uint8Array => encodeUint64(id);

function recordValue(lease: Pick<LeaseState, 'id' | 'ttlSeconds' | 'checkpointSeconds'>): Uint8Array {
  return LeaseRecord.encode({
    ID: lease.id,
    TTL: lease.ttlSeconds,
    RemainingTTL: lease.checkpointSeconds,
  }).finish();
}

/** Decodes a lease record. The store attaches the keys later, from the lease ids in the key-value records. */
function readRecord(value: Uint8Array, minTtlSeconds: bigint): LeaseState {
  const { ID, TTL, RemainingTTL } = LeaseRecord.decode(value);
  return new LeaseState(ID, TTL < minTtlSeconds ? minTtlSeconds : TTL, RemainingTTL);
}

/** Copies the leases now and encodes their records lazily during iteration. */
function captureRecords(leases: Iterable<LeaseState>): Iterable<Record> {
  const seen = Array.from(leases, ({ id, ttlSeconds, checkpointSeconds }) => ({ id, ttlSeconds, checkpointSeconds }));
  seen.sort((a, b) => (BigInt.asUintN(64, a.id) < BigInt.asUintN(64, b.id) ? -1 : 1));
  return {
    *[Symbol.iterator]() {
      for (const lease of seen) yield [recordKey(lease.id), recordValue(lease)];
    },
  };
}

export interface LessorOptions {
  readonly journal: Journal;
  readonly clock: Clock;
  /** Where the lessor counts grants, revokes and renewals. */
  readonly metrics?: Metrics | undefined;
  /**
   * The minimum TTL of a lease. Shorter TTLs are raised to it. It is 1.5 times the election timeout, rounded up to a
   * whole second.
   */
  readonly minTtlSeconds: bigint;
  /**
   * Proposes checkpoints, which record the remaining TTL of leases in the log, and resolves when they are applied. If
   * absent, there are no checkpoints (etcd's default), and a new leader restarts every lease with its whole TTL.
   */
  readonly proposeCheckpoints?: ((checkpoints: readonly LeaseCheckpoint[]) => Promise<void>) | undefined;
  /** How often the remaining TTL of a lease is checkpointed; 300,000 by default. */
  readonly checkpointIntervalMs?: number | undefined;
}

/** Manages all leases of a member. See the contract in index.ts. */
export class Lessor {
  readonly #options: LessorOptions;
  readonly #leases = new Map<bigint, LeaseState>();
  readonly #deadlines: Deadlines;
  readonly #metrics: Metrics;
  #isPrimary = false;
  #closed = false;

  private constructor(options: LessorOptions) {
    this.#options = options;
    this.#metrics = options.metrics ?? new Metrics();
    const { clock, proposeCheckpoints, checkpointIntervalMs = 300_000 } = options;
    this.#deadlines = new Deadlines(clock, proposeCheckpoints && checkpointIntervalMs);
  }

  /**
   * Loads the leases from the bucket `lease`. They do not expire until `promote` is called. The MVCC store attaches
   * their keys when it opens.
   */
  static open(buckets: BucketReader, options: LessorOptions): Lessor {
    const lessor = new Lessor(options);
    for (const [, value] of buckets.records('lease')) {
      const lease = readRecord(value, options.minTtlSeconds);
      lessor.#leases.set(lease.id, lease);
    }
    return lessor;
  }

  get size(): number {
    return this.#leases.size;
  }

  get isPrimary(): boolean {
    return this.#isPrimary;
  }

  /** @throws leaseTtlTooLarge, leaseExists; leaseNotFound for the id 0, which means "no lease" */
  grant(id: bigint, ttlSeconds: bigint): Lease {
    if (id === 0n) throw etcdErrors.leaseNotFound();
    if (ttlSeconds > MAX_TTL_SECONDS) throw etcdErrors.leaseTtlTooLarge();
    if (this.#leases.has(id)) throw etcdErrors.leaseExists();
    const { minTtlSeconds } = this.#options;
    const lease = new LeaseState(id, ttlSeconds < minTtlSeconds ? minTtlSeconds : ttlSeconds);
    this.#leases.set(id, lease);
    this.#persist(lease);
    this.#metrics.add('etcd_debugging_lease_granted_total');
    this.#metrics.observe('etcd_debugging_lease_ttl_total', Number(lease.ttlSeconds));
    if (this.#isPrimary) this.#deadlines.begin(lease, 0);
    return lease;
  }

  /**
   * Deletes a lease.
   * @returns the attached keys in byte order; the caller deletes them in one revision
   * @throws leaseNotFound
   */
  revoke(id: bigint): Uint8Array[] {
    const lease = this.#find(id);
    const keys = sortedKeys(lease);
    this.#metrics.add('etcd_debugging_lease_revoked_total');
    this.#leases.delete(id);
    this.#deadlines.forget(id);
    this.#options.journal.delete('lease', recordKey(id));
    lease.wake();
    return keys;
  }

  /** Records the remaining TTL of a lease. Ignores a lease that no longer exists. */
  checkpoint(id: bigint, remainingTtlSeconds: bigint): void {
    const lease = this.#leases.get(id);
    if (lease === undefined) return;
    lease.checkpointSeconds = remainingTtlSeconds;
    this.#persist(lease);
    if (this.#isPrimary) this.#deadlines.scheduleCheckpoint(lease);
  }

  /** Ignores an unknown lease, because a database may contain a key whose lease no longer exists. */
  attach(id: bigint, key: Uint8Array): void {
    this.#leases.get(id)?.attach(latin1(key));
  }

  detach(id: bigint, key: Uint8Array): void {
    this.#leases.get(id)?.detach(latin1(key));
  }

  exists(id: bigint): boolean {
    return this.#leases.has(id);
  }

  lookup(id: bigint): Lease | undefined {
    return this.#leases.get(id);
  }

  /** Returns the attached keys in the order in which they were attached; empty if the lease does not exist. */
  keysOf(id: bigint): Uint8Array[] {
    return Array.from(this.#leases.get(id)?.keys ?? [], bytesOf);
  }

  /** Returns all leases sorted by expiry, then by id. */
  leases(): Lease[] {
    return this.#byExpiry();
  }

  /**
   * Restarts the TTL of a lease. An expired lease cannot be renewed, because its revocation may already have been
   * proposed. In that case, the call waits until the lease is revoked or this member is no longer the primary.
   * @returns the TTL in seconds
   * @throws notPrimary, leaseNotFound, and any error of `proposeCheckpoints`
   */
  async renew(id: bigint): Promise<bigint> {
    if (!this.#isPrimary) throw etcdErrors.notPrimary();
    const lease = this.#find(id);
    let cleared = false;
    for (;;) {
      if (!this.#isPrimary) throw etcdErrors.notPrimary();
      if (this.#leases.get(id) !== lease) throw etcdErrors.leaseNotFound();
      if (this.#deadlines.isExpired(lease)) {
        await lease.changed();
      } else if (lease.checkpointSeconds > 0n && !cleared && this.#options.proposeCheckpoints !== undefined) {
        // Clear the remaining TTL that an earlier checkpoint recorded. Otherwise the next leader would use that shorter
        // TTL instead of the renewed TTL.
        cleared = true;
        await this.#options.proposeCheckpoints([{ id, remainingTtl: 0n }]);
      } else {
        this.#deadlines.renew(lease);
        this.#metrics.add('etcd_debugging_lease_renewed_total');
        return lease.ttlSeconds;
      }
    }
  }

  /**
   * Returns the whole seconds until the lease expires. The result is negative once the lease has been expired for a
   * second. Returns undefined if this lessor is not the primary, because leases expire only on the primary.
   * @throws leaseNotFound
   */
  remainingSeconds(id: bigint): bigint | undefined {
    const remainingMs = this.#deadlines.remainingMs(this.#find(id));
    return remainingMs === undefined ? undefined : BigInt(Math.trunc(remainingMs / 1000));
  }

  /**
   * Makes this lessor the primary, which expires leases. Call it when the member becomes the leader. Each lease then
   * expires after `extendMs` plus its remaining TTL from the last checkpoint, or plus its whole TTL if it has no
   * checkpoint. `extendMs` is at least the election timeout, because clients could not renew during the election. If
   * there are many leases, their expiry times are spread out to limit the rate of revocations.
   */
  promote(extendMs: number): void {
    if (this.#closed) return;
    this.#isPrimary = true;
    for (const lease of this.#leases.values()) this.#deadlines.begin(lease, extendMs);
    if (this.#leases.size >= REVOKES_PER_SECOND) this.#deadlines.spread(this.#byExpiry());
    this.#wakeAll();
  }

  /**
   * Makes this lessor stop being the primary. Leases no longer expire on this member, and pending `renew` calls fail
   * with notPrimary.
   */
  demote(): void {
    this.#isPrimary = false;
    this.#deadlines.stop(this.#leases.values());
    this.#wakeAll();
  }

  /**
   * Returns the expired leases, which the caller revokes through the log. A lease that still exists after three seconds
   * is returned again.
   * @param limit by default the number of leases that may be revoked within 500 ms
   */
  takeExpired(limit = REVOKES_PER_SECOND / 2): bigint[] {
    return this.#deadlines.takeExpired(limit);
  }

  /** Returns the checkpoints that are due, which the caller proposes. */
  takeDueCheckpoints(limit = 1000): LeaseCheckpoint[] {
    return this.#deadlines.takeDueCheckpoints(limit, this.#leases);
  }

  /**
   * The time of the next lease expiry or checkpoint. Undefined if none is scheduled, for example when this lessor is
   * not the primary.
   */
  get nextDueMs(): number | undefined {
    return this.#deadlines.nextMs;
  }

  capture(): Capture {
    return new Map([['lease', captureRecords(this.#leases.values())]]);
  }

  /** Called when the member stops or a snapshot replaces this lessor. Pending `renew` calls fail as after `demote`. */
  close(): void {
    this.#closed = true;
    this.demote();
  }

  #find(id: bigint): LeaseState {
    const lease = this.#leases.get(id);
    if (lease === undefined) throw etcdErrors.leaseNotFound();
    return lease;
  }

  #persist(lease: LeaseState): void {
    this.#options.journal.put('lease', recordKey(lease.id), recordValue(lease));
  }

  #byExpiry(): LeaseState[] {
    return [...this.#leases.values()].sort(byExpiry);
  }

  #wakeAll(): void {
    for (const lease of this.#leases.values()) lease.wake();
  }
}

function byExpiry(a: LeaseState, b: LeaseState): number {
  if (a.expiresAtMs !== b.expiresAtMs) return a.expiresAtMs < b.expiresAtMs ? -1 : 1;
  return a.id < b.id ? -1 : 1;
}

const bytesOf = (text: string): Uint8Array => Buffer.from(text, 'latin1');

/** Sorted, because every member must delete the keys in the same order. */
const sortedKeys = ({ keys }: LeaseState): Uint8Array[] => [...keys].sort().map(bytesOf);
