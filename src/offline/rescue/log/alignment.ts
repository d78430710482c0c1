/** Matches the revisions of a database with the entries of a log. Log entries do not record their revisions. */
import { min } from '../ranges.ts';
import { Flag, type Records, type Row } from '../records.ts';
import type { Position, Traces } from './traces.ts';

/** A log entry, and the revision that it created. */
export interface Anchor extends Position {
  readonly revision: bigint;
  /**
   * Whether an earlier entry puts the same key and value. If the database has lost its newest records, the revision may
   * belong to that entry instead.
   */
  readonly isRepeated: boolean;
}

export interface Alignment {
  /**
   * An index into the current records of the keys, in revision order. The records from this index on were all written
   * by entries in the log.
   */
  readonly firstInLog: number;
  readonly anchors: Anchor[];
  /** The database records that equal no put in the log, but resemble a put that could have created their revision. */
  readonly fitting: ReadonlySet<Row>;
}

/**
 * Finds the database records that were written since the log began, by matching their values with the log's puts. A
 * single match proves nothing, because a failed transaction can contain the same value as an older record. So the
 * search goes back from the newest record, and accepts matches only if they are in log order and outweigh the records
 * without a match.
 */
export function alignRows(records: Records, traces: Traces, live: readonly Row[], revision: bigint): Alignment {
  const fitting = new Set<Row>();
  const anchors: (Anchor & { place: number })[] = [];
  let firstInLog = live.length;
  let limit = traces.position.index;
  let score = 0;
  for (let place = live.length - 1; place >= 0; place--) {
    const row = live[place] ?? 0;
    // Whether the entry at this log position can have written the record. An entry creates at most one revision, so the
    // log must have at least as many later writes as the database has later revisions.
    const canHaveWritten = ({ index, writes }: Position): boolean =>
      index <= limit && revision - records.main(row) <= traces.position.writes - writes;
    if (!canHaveWritten(traces.start)) break;
    const trace = traces.byKey.get(records.keyId(row));
    const { firstEqual, lastEqual, closest } = trace ?? {};
    if (trace?.mayKeepValue) {
      if (closest && canHaveWritten(closest)) fitting.add(row);
    } else if (trace && firstEqual && lastEqual && canHaveWritten(firstEqual)) {
      const isRepeated = trace.isRepeated === true;
      if (firstEqual === lastEqual) anchors.push({ ...lastEqual, revision: records.main(row), isRepeated, place });
      limit = min(limit, lastEqual.index);
      // A program may try to create its settings at each start, so the values of such puts match without having been written.
      if (!traces.refutationOf(trace) && (!trace.hasPlainEqual || ++score <= 0)) continue;
      firstInLog = place;
      score = 0;
    } else if (closest && canHaveWritten(closest)) fitting.add(row);
    else if (!trace?.isRefuted && !records.is(row, Flag.UNLINKED)) score -= 2;
  }
  return { firstInLog, anchors: anchors.filter(({ place }) => place >= firstInLog).reverse(), fitting };
}

/** The number of anchors (log entries whose revision is known) before a position in the log. */
export function countBefore(anchors: readonly Anchor[], { index }: Position): number {
  let low = 0;
  for (let high = anchors.length; low < high;) {
    const middle = (low + high) >>> 1;
    if ((anchors[middle]?.index ?? 0n) < index) low = middle + 1;
    else high = middle;
  }
  return low;
}

/**
 * Finds conditional puts that succeeded although the database lacks their keys. Such a put alone proves nothing,
 * because it may have failed. But between two log entries whose revisions are known (anchors), the number of created
 * revisions is known too. If the other entries between the anchors cannot have created that many revisions, the
 * conditional puts must have succeeded. Returns the last such put for each key id.
 */
export function findCountedPuts(traces: Traces, anchors: readonly Anchor[], revision: bigint): Map<number, Position> {
  const sections = new Map<number, { entries: Set<Position>; keys: Map<number, Position> }>();
  for (const [id, { puts = [] }] of traces.byKey) {
    for (const position of puts) {
      const number = countBefore(anchors, position);
      const section = sections.getOrInsertComputed(number, () => ({ entries: new Set(), keys: new Map() }));
      section.entries.add(position);
      section.keys.set(id, position);
    }
  }
  const found = new Map<number, Position>();
  for (const [number, { entries, keys }] of sections) {
    const end = anchors[number] ?? { ...traces.position, revision };
    // Before the first anchor, the revision at the start of the log is only a lower bound, so counting proves nothing.
    const start = anchors[number - 1];
    if (start === undefined || end.revision - start.revision <= end.writes - start.writes - entries.size) continue;
    for (const [id, position] of keys) found.set(id, position);
  }
  return found;
}
