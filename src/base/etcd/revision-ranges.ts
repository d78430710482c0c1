import { partitionPoint } from '../collections/partition-point.ts';

/** Revisions from `from` to `to`, both included. `to` is `maxInt64` if the end is unknown. */
export interface RevisionRange {
  readonly from: bigint;
  readonly to: bigint;
}

/** Sorts ranges, and joins those that overlap or touch. */
export function mergeRanges(ranges: readonly RevisionRange[]): RevisionRange[] {
  const merged: { from: bigint; to: bigint }[] = [];
  for (const { from, to } of ranges.toSorted((a, b) => Number(a.from - b.from))) {
    const last = merged.at(-1);
    if (last && from <= last.to + 1n) last.to = to > last.to ? to : last.to;
    else merged.push({ from, to });
  }
  return merged;
}

/** @param ranges as `mergeRanges` returns them */
export function isInRanges(ranges: readonly RevisionRange[], revision: bigint): boolean {
  const range = ranges[partitionPoint(ranges.length, (at) => (ranges[at]?.to ?? revision) < revision)];
  return range !== undefined && range.from <= revision;
}
