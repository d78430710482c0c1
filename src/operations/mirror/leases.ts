import { failedWith } from '../../client/index.ts';
import { type Side, SideError } from './side.ts';
import type { Change, LeasedChange, Mirror } from './types.ts';

/** etcd rounds each TTL down to seconds, and the two clusters are asked one after the other. */
const SAME_TTL_SECONDS = 3;
const SAME_TTL_SHARE = 0.01;

/** Returns the remaining seconds, or -1 if the lease has ended. */
const ttlOf = async (side: Side, ID: bigint): Promise<number> =>
  Number((await side.call(({ lease }, bounds) => lease.leaseTimeToLive({ ID }, bounds))).TTL);

/**
 * Gives the keys of a single copy the remaining TTL of their leases. A mirror that goes on deletes a key when its lease
 * ends at the source. After a single copy, nobody would, so the key needs a lease of its own.
 */
export class LeaseCopies {
  readonly #mirror: Mirror;
  /** For each lease of the source, its new counterpart at the destination. */
  readonly #granted = new Map<bigint, Promise<bigint | undefined>>();
  /** For a lease of the source and a lease of an earlier copy, whether both end at about the same time. */
  readonly #matches = new Map<string, Promise<boolean>>();

  constructor(mirror: Mirror) {
    this.#mirror = mirror;
  }

  /** Calls `write` with the destination's lease in the change. Returns false if the lease has ended, so that nothing was written. */
  async write(change: LeasedChange, write: (leased: Change) => Promise<void>): Promise<boolean> {
    const { sourceLease, copyLease = 0n } = change;
    const lease = (await this.#endTogether(sourceLease, copyLease))
      ? copyLease
      : await this.#granted.getOrInsertComputed(sourceLease, (ID) => this.#grantRemainingTtl(ID));
    if (lease === undefined) return false;
    try {
      await write({ ...change, lease });
      return true;
    } catch (error) {
      // The lease has ended during the copy, and has taken its other keys with it.
      if (error instanceof SideError && failedWith(error.cause, 'lease-not-found')) return false;
      throw error;
    }
  }

  async #endTogether(sourceLease: bigint, copyLease: bigint): Promise<boolean> {
    if (copyLease === 0n) return false;
    return this.#matches.getOrInsertComputed(`${sourceLease} ${copyLease}`, async () => {
      const { source, destination } = this.#mirror;
      const [original, copy] = await Promise.all([ttlOf(source, sourceLease), ttlOf(destination, copyLease)]);
      return (
        Math.min(original, copy) > 0 &&
        Math.abs(original - copy) <= Math.max(SAME_TTL_SECONDS, SAME_TTL_SHARE * original)
      );
    });
  }

  /** Returns undefined if the source's lease has expired. */
  async #grantRemainingTtl(ID: bigint): Promise<bigint | undefined> {
    const { source, destination } = this.#mirror;
    const ttl = await ttlOf(source, ID);
    if (ttl < 0) return undefined;
    return (await destination.call(({ lease }, bounds) => lease.leaseGrant({ TTL: BigInt(ttl || 1) }, bounds))).ID;
  }
}
