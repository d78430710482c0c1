import type { RevisionRange } from '../../base/etcd/revision-ranges.ts';

export { isInRanges, mergeRanges, type RevisionRange } from '../../base/etcd/revision-ranges.ts';

export const max = (a: bigint, b: bigint): bigint => (a > b ? a : b);
export const min = (a: bigint, b: bigint): bigint => (a < b ? a : b);

/** Cuts each range down to the revisions between `from` and `to`, and drops the ranges that are entirely outside. */
export function clipRanges(ranges: readonly RevisionRange[], from: bigint, to: bigint): RevisionRange[] {
  return ranges
    .map((range) => ({ from: max(range.from, from), to: min(range.to, to) }))
    .filter((range) => range.from <= range.to);
}
