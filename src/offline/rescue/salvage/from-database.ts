import { encodeUint64, hint, maxInt64 } from '../../../base/index.ts';
import { OperationError } from '../../../base/operation-error.ts';
import { LeaseRecord } from '../../../protocol/wire/disk.ts';
import { salvageCommand } from '../advice.ts';
import type { Buckets } from '../database/buckets.ts';
import { evidenceOf, isOtherLog, withLostRevisions } from '../database/checked.ts';
import { fillHoles, type Remains } from '../database/remains.ts';
import { findAnchor } from '../log/anchor.ts';
import { contradictedKeys, type Evidence } from '../log/evidence.ts';
import { operationsOf } from '../log/requests.ts';
import { clipRanges, isInRanges, max, mergeRanges, min } from '../ranges.ts';
import { Flag } from '../records.ts';
import type { Steps } from '../workspace.ts';
import { isAuthDamaged } from './auth.ts';
import { type Candidate, crossCheck } from './cross-check.ts';
import { repairAndReplay } from './repair.ts';
import { type Job, type MemberState, replay } from './replay.ts';
import { doubtAbout } from './result.ts';

/**
 * To find where a replay can start, this many database records before a damaged revision range are looked up in the
 * log.
 */
const ANCHOR_ROWS = 1000;
/** The TTL of a lease whose record is lost: long enough to inspect its keys after the restore. */
export const LOST_LEASE_TTL_SECONDS = 3600n;

export function recreateLease(buckets: Buckets, id: bigint): void {
  buckets.put(
    'lease',
    encodeUint64(id),
    LeaseRecord.encode({ ID: id, TTL: LOST_LEASE_TTL_SECONDS, RemainingTTL: 0n }).finish(),
  );
}

/** Fills the damaged revision ranges of a database with records from an earlier state of the same cluster. */
function withEarlierState({ work: { records } }: Job, database: Remains, earlier: MemberState): Remains {
  if (earlier.revision >= database.buckets.compactRevision && earlier.revision <= database.revision) {
    const later = database.history.slice(records.countUpTo(database.history, earlier.revision));
    const holes = clipRanges(database.holes, earlier.revision + 1n, maxInt64);
    return { ...database, history: earlier.history.concat(later), holes };
  }
  // A key may have been deleted between the earlier state and the database's state, and a compaction may have removed
  // its tombstone. So mark the earlier records as uncertain, like records found on free pages.
  const rows = earlier.history.filter((row) => isInRanges(database.holes, records.main(row)));
  for (const row of rows) records.mark(row, Flag.UNLINKED);
  const history = fillHoles(records, database.history, rows, database.holes);
  return { ...database, history, revision: max(database.revision, records.revisionOf(history)) };
}

/**
 * Starts from the readable parts of a database, and completes them from the log where possible.
 * @param earlier an earlier state of the same cluster, built from files that have checksums
 */
export function* fromDatabase(job: Job, source: Remains, earlier?: MemberState): Steps<Candidate> {
  const { work, log, options } = job;
  const { toRevision } = options;
  // Skip the comparison with the log if a matching digest rules out damage. Skip it also if the tree comes from an
  // older root page, whose index is unreliable.
  const isTestable = log.exists && source.digest !== 'matches' && source.origin === 'newest' && hasIndex(source);
  const evidence = isTestable ? yield* evidenceOf(work, log, source) : undefined;
  const withLost = evidence ? yield* withLostRevisions(work, source, evidence) : source;
  const isOther = evidence !== undefined && (yield* isOtherLog(work, log, source, evidence, withLost));
  const checked = isOther ? source : withLost;
  const database = earlier ? withEarlierState(job, checked, earlier) : checked;
  if (toRevision !== undefined && toRevision < database.revision) {
    const result = rewind(job, database, toRevision);
    const keys = evidence ? contradictedKeys(work.records, evidence) : [];
    const message = 'the database and the log disagree about these keys; without --to-rev, the log corrects them';
    return { ...result, doubts: [...result.doubts, ...doubtAbout(keys, 'value', message)] };
  }
  const buckets = database.buckets.copy();
  // With lost users or roles, permission checks would reject writes that succeeded. `settleAuth` turns authentication
  // on again.
  if (isAuthDamaged(database)) buckets.isAuthEnabled = false;
  const stored = { history: database.history, revision: database.revision, index: buckets.index, buckets };
  if (!isOther)
    return (
      (yield* fromAnchor(job, database, stored)) ??
      (yield* fromIndex(job, database, stored, database === source ? evidence : undefined))
    );
  const replayed = yield* replay(job, stored);
  const message = 'the log may belong to another database: it confirms no record, and disagrees about these keys';
  const doubts = doubtAbout(contradictedKeys(work.records, evidence), 'mismatch', message);
  return { ...replayed, database, holes: [], doubts: [...doubts, ...replayed.doubts] };
}

/**
 * Whether the database's stored applied index matches its records. If it does not, a replay from that index would apply
 * entries twice.
 */
const hasIndex = ({ damaged, isAhead, origin, treeRevision, revision }: Remains): boolean =>
  !damaged.has('meta') && !isAhead && (origin === 'newest' || treeRevision === revision);

/**
 * Rebuilds damaged revisions by replaying the log from the entry that wrote a record before the damage. Returns
 * undefined if no such replay agrees with the database's records after the damage.
 */
function* fromAnchor(job: Job, database: Remains, { history, buckets }: MemberState): Steps<Candidate | undefined> {
  for (const find of startingPoints(job, database)) {
    const point = yield* find;
    if (!point) continue;
    const start = { ...point, history: job.work.records.upTo(history, point.revision), buckets: buckets.copy() };
    yield* restoreLeases(job, start, database);
    const replayed = yield* repairAndReplay(job, database, start, clipRanges(database.holes, 1n, point.revision));
    const { different } = yield* crossCheck(job, replayed, database, point.revision);
    if (different.length > 0 || replayed.revision < database.revision || replayed.index < buckets.index) continue;
    const message =
      'these revisions were rebuilt from the log, which was aligned with the database by comparing their contents';
    const revisions = [{ from: point.revision + 1n, to: replayed.revision }];
    return { ...replayed, database, doubts: [{ kind: 'revisions', message, revisions }, ...replayed.doubts] };
  }
  return undefined;
}

function* fromIndex(job: Job, database: Remains, stored: MemberState, evidence?: Evidence): Steps<Candidate> {
  const { log } = job;
  const start = { ...stored, index: hasIndex(database) ? stored.index : max(log.lastIndex, stored.index) };
  yield* restoreLeases(job, start, database);
  if (database.digest === 'matches') return { ...(yield* replay(job, start)), database, holes: database.holes };
  if (hasIndex(database) || !log.exists)
    return { ...(yield* repairAndReplay(job, database, start, database.holes, evidence)), database };
  const holes = mergeRanges([...database.holes, { from: database.revision + 1n, to: maxInt64 }]);
  // If the database may be newer than the log, use an index beyond the log's end. The repair then assumes that missing
  // entries may have written any key.
  const index = (yield* mayOutlastLog(job, database)) ? start.index + 1n : start.index;
  const replayed = yield* repairAndReplay(job, database, { ...start, index }, holes);
  const message = 'the log could not be aligned with the database: it was used for individual keys, not replayed';
  return { ...replayed, index: start.index, database, doubts: [{ kind: 'log', message }, ...replayed.doubts] };
}

/** Whether the log has lost its end, and lacks the newest put of the database. */
function* mayOutlastLog({ work, log }: Job, { history }: Remains): Steps<boolean> {
  const newest = history.findLast((row) => !work.records.is(row, Flag.TOMBSTONE));
  return !log.hasCleanEnd && newest !== undefined && (yield* findAnchor(work, log, [newest])) === undefined;
}

function rewind({ work, options }: Job, database: Remains, revision: bigint): Candidate {
  const { buckets, path } = database;
  if (revision < buckets.compactRevision) {
    throw new OperationError(
      'revision',
      `revision ${revision} is compacted in ${path}, and the log alone cannot rebuild it`,
      {
        details: [
          hint`give a backup from before that revision: ${salvageCommand({ ...options, base: 'BACKUP' })}`,
          hint`or take the oldest revision that is left: ${salvageCommand({ ...options, toRevision: buckets.compactRevision })}`,
        ],
      },
    );
  }
  const message = `leases, users, roles and members are as of revision ${database.revision}, not ${revision}`;
  const history = work.records.upTo(database.history, revision);
  const holes = clipRanges(database.holes, 1n, revision);
  return {
    history,
    revision,
    index: buckets.index,
    buckets: buckets.copy(),
    entries: 0,
    database,
    holes,
    doubts: [{ kind: 'bucket', message }],
  };
}

/**
 * Returns searches for log positions from which a replay would rebuild lost revisions. The most useful search comes
 * first.
 */
function startingPoints({ work, log }: Job, database: Remains): ReturnType<typeof findAnchor>[] {
  const { records } = work;
  const { compactRevision } = database.buckets;
  const holes = clipRanges(database.holes, compactRevision + 1n, maxInt64);
  if (
    !log.exists ||
    (holes.length === 0 && database.origin !== 'scan' && !database.isAhead && !database.damaged.has('meta'))
  )
    return [];
  // Start only from records after the compaction revision. An earlier state cannot be rebuilt, because the compaction
  // removed some of its records.
  const rows = database.history.slice(records.countUpTo(database.history, compactRevision));
  const ends = new Set(
    [holes[0]?.from, holes.at(-1)?.from, maxInt64].map((end = maxInt64) => min(end, database.revision)),
  );
  return [...ends].map((end) => findAnchor(work, log, records.upTo(rows, end).slice(-ANCHOR_ROWS)));
}

/**
 * Resets the bucket `lease` to its state at the log entry from which the replay starts, because the stored bucket may
 * include later entries. Also recreates lost leases.
 */
function* restoreLeases({ work, log }: Job, { index, buckets, history }: MemberState, { damaged }: Remains): Steps {
  const isLost = damaged.has('lease');
  if (!isLost && index >= buckets.index) return;
  const { records } = work;
  // Ignore records that were found outside the database's B+tree, because free pages still hold the keys of revoked
  // leases.
  const leased = records.live(history).filter((row) => records.is(row, Flag.LEASED) && !records.is(row, Flag.UNLINKED));
  const attached = new Set(leased.map((row) => records.read(row).lease));
  const existed = new Map<bigint, boolean>();
  const settled = new Set<bigint>([0n]);
  const stored = buckets.position;
  // Also look at entries after the database's applied index, because etcd 3.4 stores a lease without advancing that
  // index.
  for (const entry of log.entries()) {
    if (work.step()) yield;
    const { lease_grant: grant, lease_revoke: revoke } = entry.request ?? {};
    const id = (grant ?? revoke)?.ID;
    if (entry.index <= index) {
      if (id !== undefined && log.reach(entry.index) >= index) existed.set(id, grant !== undefined);
      continue;
    }
    const isStored = entry.index <= stored.index || stored.precision !== 'exact';
    const used = isLost ? operationsOf(entry).puts.map(({ lease }) => lease) : [];
    for (const lease of id !== undefined && (isLost || isStored) ? [id] : used) {
      if (settled.has(lease)) continue;
      settled.add(lease);
      // Infer from this request whether the lease existed before it. A grant succeeds only if the lease does not exist.
      // A revocation or a put succeeds only if the lease exists.
      const exists = existed.get(lease) ?? (attached.has(lease) || grant === undefined);
      if (!exists) buckets.delete('lease', encodeUint64(lease));
      else if (!buckets.get('lease', encodeUint64(lease))) recreateLease(buckets, lease);
    }
  }
}
