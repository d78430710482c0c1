/** Finds the revisions at which a database has lost the records of some log entries. */
import { maxInt64 } from '../../../base/index.ts';
import { clipRanges, max, type RevisionRange } from '../ranges.ts';
import { type Anchor, countBefore } from './alignment.ts';
import { type Position, Traces } from './traces.ts';

export interface Loss {
  /** The revision ranges in which the lost records of the `outdated` and `missing` keys would be. */
  readonly lost: readonly RevisionRange[];
  /** The index of the newest entry that proves a key to be `outdated` or `missing`, or 0. */
  readonly lastLostIndex: bigint;
  /** The log entries whose revision is known, in ascending order. */
  readonly anchors: readonly Anchor[];
}

interface RevisionBounds {
  readonly revision: bigint;
  readonly compactRevision: bigint;
}

/** @param positions the log entries whose records the database lacks */
export function locateLoss(
  database: RevisionBounds,
  matched: readonly Anchor[],
  traces: Traces,
  positions: readonly Position[],
): Loss {
  const unique = matched.slice(0, matched.findLastIndex(({ isRepeated }) => !isRepeated) + 1);
  // A record cannot be lost where the history is complete. If the last anchors say so and have repeated values, their
  // records were written by earlier entries, and the database has lost its end.
  const isMisaligned = positions.some(
    (position) =>
      position.index > (unique.at(-1)?.index ?? 0n) && lostRange(database, matched, traces, position).length === 0,
  );
  const anchors = isMisaligned ? unique : matched;
  const lastLostIndex = positions.reduce((last, { index }) => max(last, index), 0n);
  return {
    lost: positions.flatMap((position) => lostRange(database, anchors, traces, position)),
    lastLostIndex,
    anchors,
  };
}

/**
 * Returns the revisions that a log entry may have created, for an entry whose record is lost. If the database has a
 * record from a later entry, the range ends at the compaction revision, because the history after the compaction is
 * known to be complete.
 */
function lostRange(
  { revision, compactRevision }: RevisionBounds,
  anchors: readonly Anchor[],
  traces: Traces,
  position: Position,
): RevisionRange[] {
  const next = countBefore(anchors, position);
  const earliest = max(anchors[next - 1]?.revision ?? 1n, revision - BigInt(traces.position.writes - position.writes));
  const latest = anchors[next]?.revision ?? maxInt64;
  if (latest === maxInt64) return [{ from: earliest, to: maxInt64 }];
  return clipRanges([{ from: earliest, to: latest }], 1n, compactRevision);
}
