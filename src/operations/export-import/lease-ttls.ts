import type { LeaseTimeToLiveResponse } from '../../protocol/wire/index.ts';
import { forEachParallel } from '../keys/index.ts';

/** The TTL that is exported for a key whose lease expired during the export. */
export const EXPIRED_TTL = 1n;

const MAX_CONCURRENT_READS = 32;
const MAX_CACHED_LEASES = 50_000;

/** The granted TTLs of leases, in seconds. */
export class LeaseTtls {
  readonly #read: (ID: bigint) => Promise<LeaseTimeToLiveResponse>;
  readonly #known = new Map<bigint, bigint | undefined>();

  constructor(read: (ID: bigint) => Promise<LeaseTimeToLiveResponse>) {
    this.#read = read;
  }

  async load(ids: readonly bigint[]): Promise<void> {
    if (this.#known.size > MAX_CACHED_LEASES) this.#known.clear();
    const missing = new Set(ids.filter((id) => id !== 0n && !this.#known.has(id)));
    await forEachParallel(missing, MAX_CONCURRENT_READS, async (id) => {
      const { TTL, grantedTTL } = await this.#read(id);
      // In its last second, a lease has a TTL of 0.
      this.#known.set(id, TTL < 0n ? undefined : grantedTTL);
    });
  }

  /** Returns the TTL of a lease that was passed to the last `load`, or undefined if the lease has expired. */
  of(id: bigint): bigint | undefined {
    return this.#known.get(id);
  }
}
