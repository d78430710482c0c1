/**
 * Checks a database against a log without replaying the log. Log entries do not record their revisions, so they are
 * matched with database records by key and value.
 */
import { equalBytes } from '../../../base/index.ts';
import type { BucketName } from '../../../storage/schema/index.ts';
import type { Buckets } from '../database/buckets.ts';
import type { Records, Row } from '../records.ts';
import type { Steps, Workspace } from '../workspace.ts';
import { Admission } from './admission.ts';
import { alignRows, type Anchor, findCountedPuts } from './alignment.ts';
import { type Comparison, type JudgedRecords, judgeRecords } from './judge-records.ts';
import { locateLoss, type Loss } from './loss.ts';
import { operationsOf } from './requests.ts';
import type { SurvivingLog } from './surviving-log.ts';
import { type Position, Traces } from './traces.ts';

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
export interface Evidence extends JudgedRecords, Loss {
  /** The ids of keys that the database lacks, although the log's last change to them is a put. */
  readonly missing: readonly number[];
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
  return { ...conclude({ records, traces, revision: database.revision, hasAllWrites }, live, database), isAhead };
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

function conclude(comparison: Comparison, live: readonly Row[], database: Tested): Omit<Evidence, 'isAhead'> {
  const { records, traces } = comparison;
  const alignment = alignRows(records, traces, live, database.revision);
  const { lostAt, ...judged } = judgeRecords(comparison, live, alignment);
  const missing = missingKeys(traces, alignment.anchors, database.revision);
  const bounds = { revision: database.revision, compactRevision: database.buckets.compactRevision };
  const loss = locateLoss(bounds, alignment.anchors, traces, [...lostAt, ...missing.values()]);
  return { ...judged, missing: [...missing.keys()], ...loss };
}

/** Returns the keys that the database lacks, each with the entry that proves it. */
function missingKeys(traces: Traces, anchors: readonly Anchor[], revision: bigint): Map<number, Position> {
  const missing = findCountedPuts(traces, anchors, revision);
  for (const [id, trace] of traces.byKey) {
    const refutation = trace.row === undefined && trace.isRefuted ? traces.refutationOf(trace) : undefined;
    if (refutation) missing.set(id, refutation);
  }
  return missing;
}
