/**
 * Recognizes the records that `etcdctl migrate` of etcd 3.3 has copied from the v2 store. Each has the key's last v2
 * index as its revision, so the history has gaps although nothing was compacted or lost.
 */
import { Flag, type Records, type Row } from '../records.ts';

const SLASH = 0x2f;
/** A member adds and publishes itself in the v2 store before a client can write a key. */
const FIRST_KEY_INDEX = 3n;

/**
 * Returns the last revision that is known to come from a migration, or 0. A migrated history starts with one record for
 * each key, with version 1. A store in which keys were only created starts in the same way, and a gap in such a store
 * is damage. So a record counts only if it or a later record of that kind has a positive sign of a migration.
 * @param v2Keys the keys of the member's v2 store, where a migration leaves the originals
 */
export function findMigratedRevision(
  records: Records,
  history: readonly Row[],
  compactRevision: bigint,
  v2Keys: readonly Uint8Array[],
): bigint {
  if (history[0] === undefined || records.main(history[0]) < FIRST_KEY_INDEX) return 0n;
  const originals = new Set(v2Keys.map((key) => key.toHex()));
  let migrated = 0n;
  for (const row of history) {
    if (records.is(row, Flag.TOMBSTONE | Flag.LEASED) || records.sub(row) > 0) break;
    const { key, version, createRevision, modRevision } = records.read(row);
    if (version !== 1n) break;
    // etcd gives version 1 only to the record that creates a key.
    const wasUpdated = createRevision < modRevision;
    // Lost pages cannot leave a gap between two neighbours on one page. Only a compaction can.
    const followsGap = records.is(row, Flag.ADJACENT) && !records.follows(row, row - 1) && compactRevision === 0n;
    // The log does not show the name that a POST gives to a key, so `v2Keys` has the key's directory instead.
    const names = [key, key.subarray(0, key.lastIndexOf(SLASH) + 1)];
    if (wasUpdated || followsGap || names.some((name) => originals.has(name.toHex()))) migrated = modRevision;
  }
  return migrated;
}
