/**
 * Checks a database against a log without replaying the log. Log entries do not record their revisions, so they are
 * matched with database records by key and value.
 */
import { equalBytes, maxInt64 } from '../../../base/index.ts';
import type { BucketName } from '../../../storage/schema/index.ts';
import type { Buckets } from '../database/buckets.ts';
import { clipRanges, max, type RevisionRange } from '../ranges.ts';
import type { Records, Row } from '../records.ts';
import type { Steps, Workspace } from '../workspace.ts';
import { Admission } from './admission.ts';
import { alignRows, type Anchor, countBefore, findCountedPuts } from './alignment.ts';
import { operationsOf } from './requests.ts';
import type { SurvivingLog } from './surviving-log.ts';
import { type Position, type PutPosition, type Trace, Traces } from './traces.ts';

/**
 * A stored value is probably a damaged copy of a put's value if it has at least `minLength` bytes, and at most
 * `maxDifferentBytes` of them differ.
 */
const SIMILAR = { minLength: 32, maxDifferentBytes: 4 } as const;

/** The records of a database as of a certain log entry. */
export interface Tested {
  readonly history: readonly Row[];
  readonly revision: bigint;
  readonly index: bigint;
  readonly buckets: Buckets;
  readonly damaged: ReadonlySet<BucketName>;
  readonly isMigrated: boolean;
}

/** The result of comparing a database with a log. Every `Row` in it refers to the current database record of a key. */
export interface Evidence {
  /** The database records whose value appears in a put in the log. */
  readonly confirmed: readonly Row[];
  /**
   * The confirmed records that match an update of an earlier revision, after which the log has as many writes as the
   * database has revisions.
   */
  readonly updated: readonly Row[];
  /** The database records that a put in the log wrote, but whose stored value differs from that put's value. */
  readonly altered: ReadonlyMap<Row, PutPosition>;
  /**
   * The database records whose key was changed or deleted by a later log entry, although the database does not show
   * that change.
   */
  readonly outdated: readonly Row[];
  /** The ids of keys that the database lacks, although the log's last change to them is a put. */
  readonly missing: readonly number[];
  /** The database records that are newer than the start of the log, but match no put in the log. */
  readonly unexplained: readonly Row[];
  /**
   * The database records that resemble a put in the log. Each record is either a damaged copy of that put, or an
   * unrelated write from before the log began.
   */
  readonly similar: readonly Row[];
  /** The revision ranges in which the lost records of the `outdated` and `missing` keys would be. */
  readonly lost: readonly RevisionRange[];
  /** The index of the newest entry that proves a key to be `outdated` or `missing`, or 0. */
  readonly lastLostIndex: bigint;
  /** The log entries whose revision is known, in ascending order. */
  readonly anchors: readonly Anchor[];
  /**
   * Whether the newest record comes from an entry after the database's stored index. That happens if the file was
   * copied while etcd ran.
   */
  readonly isAhead: boolean;
}

/** The keys for which the log proves that the database is wrong. */
export const contradictedKeys = (records: Records, { altered, outdated, missing }: Evidence): Uint8Array[] => [
  ...[...altered.keys(), ...outdated].map((row) => records.key(row)),
  ...missing.map((id) => Buffer.from(records.keyOf(id))),
];

/** Compares the live keys of a database with the entries up to its index. */
export function* compareWithLog(work: Workspace, log: SurvivingLog, database: Tested): Steps<Evidence> {
  const { records } = work;
  const { index, buckets, damaged } = database;
  const live = log.exists ? records.live(database.history) : [];
  const isAuthKnown = ![...damaged].some((name) => name.startsWith('auth'));
  const traces = new Traces(records, new Admission(buckets, isAuthKnown), live);
  work.begin('comparing with the log', Number(log.lastIndex - log.firstIndex));
  for (const entry of log.entries(0n, index)) {
    if (work.step()) yield;
    traces.take(entry);
  }
  if (traces.position.index < index) traces.skipTo(index);
  if (buckets.count('alarm') > 0 || damaged.has('alarm')) traces.voidRefutations();

  const startsEmpty = !log.isRestored && !database.isMigrated && traces.start.index === 0n;
  const stray = traces.start.index < index ? strayRecord(records, traces, live, startsEmpty) : undefined;
  const mayIncludeLater = index !== buckets.index || buckets.position.precision !== 'exact';
  const laterEntries = stray !== undefined || mayIncludeLater ? log.entries(index + 1n) : [];
  let isAhead = false;
  for (const entry of laterEntries) {
    if (work.step()) yield;
    if (mayIncludeLater) traces.takeLater(entry);
    if (stray !== undefined) isAhead ||= operationsOf(entry).puts.some((put) => isSamePair(put, records.read(stray)));
  }

  // If the log is complete, every revision comes from one of its entries, unless etcd was started on a copied or
  // migrated database.
  const hasAllWrites = startsEmpty && database.revision - 1n <= traces.position.writes;
  return { ...conclude(records, traces, live, database, hasAllWrites), isAhead };
}

/** Returns the newest record if it should come from the log, although no entry up to the database's index explains it. */
function strayRecord(records: Records, traces: Traces, live: readonly Row[], startsEmpty: boolean): Row | undefined {
  const traceOf = (row: Row) => traces.byKey.get(records.keyId(row));
  const newest = live.at(-1);
  if (newest === undefined || traceOf(newest)?.lastEqualIndex || traceOf(newest)?.mayKeepValue) return undefined;
  // The newest record may be older than the log, and a later put with its value may have failed.
  const isInLog = startsEmpty || live.some((row) => traceOf(row)?.hasPlainEqual);
  return isInLog ? newest : undefined;
}

type Pair = Readonly<Record<'key' | 'value', Uint8Array>>;
const isSamePair = (a: Pair, b: Pair): boolean => equalBytes(a.key, b.key) && equalBytes(a.value, b.value);

function conclude(
  records: Records,
  traces: Traces,
  live: readonly Row[],
  database: Tested,
  hasAllWrites: boolean,
): Omit<Evidence, 'isAhead'> {
  const { firstInLog, anchors, fitting } = alignRows(records, traces, live, database.revision);
  const confirmed: Row[] = [];
  const altered = new Map<Row, PutPosition>();
  const outdated: Row[] = [];
  const unexplained: Row[] = [];
  const similar: Row[] = [];
  const lostAt: Position[] = [];
  const isCounted = (row: Row, put: Position | undefined): boolean =>
    put !== undefined && database.revision - records.main(row) === BigInt(traces.position.writes - put.writes);
  // An update of an existing key usually succeeds, because it fails only in a race with another client. Any other put
  // has probably succeeded if the log has as many writes after the put as the database has revisions after the record.
  const mayBeCopyOf = (row: Row, put: NonNullable<Trace['closest']>): boolean =>
    isSimilar(records, row, put) || put.isUpdate || isCounted(row, put);
  for (const [at, row] of live.entries()) {
    const trace = traces.byKey.get(records.keyId(row));
    const refutation = trace?.isRefuted ? traces.refutationOf(trace) : undefined;
    const closest = fitting.has(row) && !trace?.lastEqualIndex ? trace?.closest : undefined;
    const isInLog = at >= firstInLog;
    if (refutation && closest) altered.set(row, closest);
    else if (refutation) {
      outdated.push(row);
      lostAt.push(refutation);
    } else if (trace?.lastEqualIndex) confirmed.push(row);
    else if (trace?.mayKeepValue) continue;
    else if (closest && (isInLog || hasAllWrites)) altered.set(row, closest);
    else if (isInLog) unexplained.push(row);
    else if (closest && mayBeCopyOf(row, closest)) similar.push(row);
  }
  const missing = findCountedPuts(traces, anchors, database.revision);
  for (const [id, trace] of traces.byKey) {
    const refutation = trace.row === undefined && trace.isRefuted ? traces.refutationOf(trace) : undefined;
    if (refutation) missing.set(id, refutation);
  }
  const loss = locateLoss(database, anchors, traces, [...lostAt, ...missing.values()]);
  const updated = confirmed.filter((row) => isCounted(row, traces.byKey.get(records.keyId(row))?.equalUpdate));
  return { confirmed, updated, altered, outdated, missing: [...missing.keys()], unexplained, similar, ...loss };
}

/** @param positions the log entries whose records the database lacks */
function locateLoss(
  database: Tested,
  matched: readonly Anchor[],
  traces: Traces,
  positions: readonly Position[],
): Pick<Evidence, 'lost' | 'lastLostIndex' | 'anchors'> {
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

const isSimilar = (records: Records, row: Row, { differentBytes }: NonNullable<Trace['closest']>): boolean =>
  differentBytes <= SIMILAR.maxDifferentBytes && records.read(row).value.length >= SIMILAR.minLength;

/**
 * Returns the revisions that a log entry may have created, for an entry whose record is lost. If the database has a
 * record from a later entry, the range ends at the compaction revision, because the history after the compaction is
 * known to be complete.
 */
function lostRange(
  { revision, buckets }: Tested,
  anchors: readonly Anchor[],
  traces: Traces,
  position: Position,
): RevisionRange[] {
  const next = countBefore(anchors, position);
  const earliest = max(anchors[next - 1]?.revision ?? 1n, revision - BigInt(traces.position.writes - position.writes));
  const latest = anchors[next]?.revision ?? maxInt64;
  if (latest === maxInt64) return [{ from: earliest, to: maxInt64 }];
  return clipRanges([{ from: earliest, to: latest }], 1n, buckets.compactRevision);
}
