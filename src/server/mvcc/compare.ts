import { compareBytes, NO_BYTES } from '../../base/index.ts';
import {
  type Compare,
  Compare_CompareResult,
  Compare_CompareTarget,
  type KeyValue,
} from '../../protocol/wire/index.ts';
import { LATEST } from './key-space.ts';
import type { ReadView } from './read-view.ts';
import { compareNumbers } from './range-sort.ts';

/** A comparison uses this record in place of a key that does not exist. */
const NOTHING: KeyValue = {
  key: NO_BYTES,
  create_revision: 0n,
  mod_revision: 0n,
  version: 0n,
  value: NO_BYTES,
  lease: 0n,
};

/**
 * Whether the comparison holds for every key in its range. A missing key, or a range without keys, is compared as if
 * its revisions, version and lease were 0. A value comparison with a missing key never holds.
 */
export function compareHolds(view: ReadView, compare: Compare): boolean {
  let holds = true;
  let found = false;
  view.space.visit(compare.key, compare.range_end, LATEST, (segment, slot) => {
    found = true;
    view.space.readRecord(segment, slot);
    holds = holdsFor(compare, view.space.reader.keyValue());
    return holds;
  });
  if (found) return holds;
  return compare.target !== Compare_CompareTarget.VALUE && holdsFor(compare, NOTHING);
}

function holdsFor(compare: Compare, kv: KeyValue): boolean {
  const difference = differenceOf(compare, kv);
  // The value comes from the wire and may be outside the enum.
  const result: number = compare.result;
  if (result === Compare_CompareResult.EQUAL) return difference === 0;
  if (result === Compare_CompareResult.NOT_EQUAL) return difference !== 0;
  if (result === Compare_CompareResult.GREATER) return difference > 0;
  if (result === Compare_CompareResult.LESS) return difference < 0;
  return true;
}

function differenceOf(compare: Compare, kv: KeyValue): number {
  switch (compare.target) {
    case Compare_CompareTarget.VERSION:
      return compareNumbers(kv.version, compare.version ?? 0n);
    case Compare_CompareTarget.CREATE:
      return compareNumbers(kv.create_revision, compare.create_revision ?? 0n);
    case Compare_CompareTarget.MOD:
      return compareNumbers(kv.mod_revision, compare.mod_revision ?? 0n);
    case Compare_CompareTarget.VALUE:
      return compareBytes(kv.value, compare.value ?? NO_BYTES);
    case Compare_CompareTarget.LEASE:
      return compareNumbers(kv.lease, compare.lease ?? 0n);
    default:
      // As in etcd, an unknown target always compares as equal.
      return 0;
  }
}
