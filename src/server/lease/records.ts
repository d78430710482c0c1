import type { Record } from '../backend/index.ts';
import { encodeUint64 } from '../../base/index.ts';
import { LeaseRecord } from '../../protocol/wire/disk.ts';
import { LeaseState } from './lease.ts';

/** The key of a lease's record: its id as eight bytes, big-endian. */
export const recordKey = (id: bigint): Uint8Array => encodeUint64(id);

export function recordValue(lease: Pick<LeaseState, 'id' | 'ttlSeconds' | 'checkpointSeconds'>): Uint8Array {
  return LeaseRecord.encode({
    ID: lease.id,
    TTL: lease.ttlSeconds,
    RemainingTTL: lease.checkpointSeconds,
  }).finish();
}

/** Decodes a lease record. The store attaches the keys later, from the lease ids in the key-value records. */
export function readRecord(value: Uint8Array, minTtlSeconds: bigint): LeaseState {
  const { ID, TTL, RemainingTTL } = LeaseRecord.decode(value);
  return new LeaseState(ID, TTL < minTtlSeconds ? minTtlSeconds : TTL, RemainingTTL);
}

/** Copies the leases now and encodes their records lazily during iteration. */
export function captureRecords(leases: Iterable<LeaseState>): Iterable<Record> {
  const seen = Array.from(leases, ({ id, ttlSeconds, checkpointSeconds }) => ({ id, ttlSeconds, checkpointSeconds }));
  seen.sort((a, b) => (BigInt.asUintN(64, a.id) < BigInt.asUintN(64, b.id) ? -1 : 1));
  return {
    *[Symbol.iterator]() {
      for (const lease of seen) yield [recordKey(lease.id), recordValue(lease)];
    },
  };
}
