import { failedWith } from '../../client/index.ts';
import { SideError } from './side.ts';
import type { Change, Mirror } from './types.ts';

/**
 * Gives the keys of a single copy the remaining TTL of their leases. A mirror that goes on deletes a key when its lease
 * ends at the source. After a single copy, nobody would, so the key needs a lease of its own.
 */
export class LeaseCopies {
  readonly #mirror: Mirror;
  /** For each lease of the source, its counterpart at the destination. */
  readonly #granted = new Map<bigint, Promise<bigint | undefined>>();

  constructor(mirror: Mirror) {
    this.#mirror = mirror;
  }

  /** Calls `write` with the destination's lease in the change. Returns false if the lease has ended, so that nothing was written. */
  async write(change: Change, sourceLease: bigint, write: (leased: Change) => Promise<void>): Promise<boolean> {
    const lease = await this.#granted.getOrInsertComputed(sourceLease, (ID) => this.#grantRemainingTtl(ID));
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

  /** Returns undefined if the source's lease has expired. */
  async #grantRemainingTtl(ID: bigint): Promise<bigint | undefined> {
    const { source, destination } = this.#mirror;
    const { TTL } = await source.call(({ lease }, bounds) => lease.leaseTimeToLive({ ID }, bounds));
    if (TTL < 0n) return undefined;
    return (await destination.call(({ lease }, bounds) => lease.leaseGrant({ TTL: TTL || 1n }, bounds))).ID;
  }
}
