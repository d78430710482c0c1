import { encodeUint64, maxInt64 } from '../../base/index.ts';
import { OperationError } from '../../operations/index.ts';
import { LeaseRecord } from '../../wire/disk.ts';
import type { Buckets } from '../database/buckets.ts';
import { fillHoles, type Remains } from '../database/remains.ts';
import { compareWithLog, findAnchor } from '../log/evidence.ts';
import { operationsOf } from '../log/requests.ts';
import { clipRanges, isInRanges, max, min } from '../ranges.ts';
import { Flag, type Row } from '../records.ts';
import type { Steps } from '../workspace.ts';
import { isAuthDamaged } from './auth.ts';
import { type Candidate, crossCheck } from './cross-check.ts';
import { type Job, type MemberState, replay } from './replay.ts';
import { type Doubt, doubtAbout } from './result.ts';

/** How many records before a hole are searched in the log. */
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

/** Fills the holes of a database from an earlier state of the same history. */
export function withEarlierState({ work: { records } }: Job, database: Remains, earlier: MemberState): Remains {
  if (earlier.revision >= database.buckets.compactRevision && earlier.revision <= database.revision) {
    const later = database.history.slice(records.countUpTo(database.history, earlier.revision));
    const holes = clipRanges(database.holes, earlier.revision + 1n, maxInt64);
    return { ...database, history: earlier.history.concat(later), holes };
  }
  // Deletions between the two states may have been compacted, so the earlier records are no better than free pages.
  const rows = earlier.history.filter((row) => isInRanges(database.holes, records.main(row)));
  for (const row of rows) records.mark(row, Flag.UNLINKED);
  const history = fillHoles(records, database.history, rows, database.holes);
  return { ...database, history, revision: max(database.revision, records.revisionOf(history)) };
}

/** Starts from what is left of a database, and takes from the log what it can. */
export function* fromDatabase(job: Job, database: Remains): Steps<Candidate> {
  const { work, log, options } = job;
  const { records } = work;
  const { toRevision } = options;
  const buckets = database.buckets.copy();
  if (toRevision !== undefined && toRevision < database.revision) return rewind(job, database, toRevision);
  // With lost users or roles, permission checks would reject writes that succeeded. `settleAuth` turns it on again.
  if (isAuthDamaged(database)) buckets.isAuthEnabled = false;
  const { history, doubts } = yield* checkAgainstLog(job, database);

  for (const find of startingPoints(job, database)) {
    const point = yield* find;
    if (!point) continue;
    const start = { ...point, history: records.upTo(history, point.revision), buckets: buckets.copy() };
    yield* restoreLeases(job, start, database);
    const replayed = yield* replay(job, start);
    const { different } = yield* crossCheck(job, replayed, database, point.revision);
    if (different.length > 0 || replayed.revision < database.revision || replayed.index < buckets.index) continue;
    const message = 'these revisions were rebuilt from the log, which was aligned with the database by content';
    doubts.push({ kind: 'revisions', message, revisions: [{ from: point.revision + 1n, to: replayed.revision }] });
    return {
      ...replayed,
      database,
      holes: clipRanges(database.holes, 1n, point.revision),
      doubts: [...doubts, ...replayed.doubts],
    };
  }

  // Without the index that belongs to the records, a replay would apply entries twice.
  const hasIndex =
    !database.damaged.has('meta') && (database.origin === 'newest' || database.treeRevision === database.revision);
  if (!hasIndex && log.exists)
    doubts.push({
      kind: 'log',
      message: 'the log could not be aligned with the database: its writes were not applied',
    });
  const start = {
    history,
    buckets,
    revision: database.revision,
    index: hasIndex ? buckets.index : max(log.lastIndex, buckets.index),
  };
  yield* restoreLeases(job, start, database);
  const replayed = yield* replay(job, start);
  return { ...replayed, database, holes: database.holes, doubts: [...doubts, ...replayed.doubts] };
}

function rewind({ work }: Job, database: Remains, revision: bigint): Candidate {
  const { buckets, path } = database;
  if (revision < buckets.compactRevision) {
    throw new OperationError(
      'revision',
      `revision ${revision} is compacted in ${path}, and the log alone cannot rebuild it`,
      {
        details: [
          `hint: give a backup from before that revision with --base, or use --to-rev=${buckets.compactRevision} or later`,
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

/** Drops the unlinked records of keys that the log deletes, and names the other keys that the log contradicts. */
function* checkAgainstLog({ work, log }: Job, database: Remains): Steps<{ history: readonly Row[]; doubts: Doubt[] }> {
  const { records } = work;
  const { buckets, history } = database;
  if (!log.exists || database.origin !== 'newest' || database.damaged.has('auth') || buckets.count('alarm') > 0)
    return { history, doubts: [] };
  const { overwritten, deleted } = yield* compareWithLog(work, log, records.live(history), buckets);
  const { compactRevision } = buckets;
  const revived = new Set(
    deleted
      .filter((row) => records.is(row, Flag.UNLINKED) && records.main(row) <= compactRevision)
      .map((row) => records.keyId(row)),
  );
  const isKept = (row: Row): boolean => !revived.has(records.keyId(row));
  const keys = overwritten.concat(deleted.filter(isKept)).map((row) => records.key(row));
  return {
    history: history.filter(isKept),
    doubts: doubtAbout(keys, 'value', 'the database and the log disagree about these keys; see `etcdutl wal --key`'),
  };
}

/** Searches for positions from which a replay would rebuild lost revisions, the most useful first. */
function startingPoints({ work, log }: Job, database: Remains): ReturnType<typeof findAnchor>[] {
  const { records } = work;
  const { compactRevision } = database.buckets;
  const holes = clipRanges(database.holes, compactRevision + 1n, maxInt64);
  if (!log.exists || (holes.length === 0 && database.origin !== 'scan' && !database.damaged.has('meta'))) return [];
  // Earlier states cannot be rebuilt, because the compaction removed their records.
  const rows = database.history.slice(records.countUpTo(database.history, compactRevision));
  const ends = new Set(
    [holes[0]?.from, holes.at(-1)?.from, maxInt64].map((end = maxInt64) => min(end, database.revision)),
  );
  return [...ends].map((end) => findAnchor(work, log, records.upTo(rows, end).slice(-ANCHOR_ROWS)));
}

/** Adds the leases that the replay needs: those revoked between the history and the buckets, and lost ones. */
function* restoreLeases({ work, log }: Job, { index, buckets }: MemberState, { damaged }: Remains): Steps {
  const isLost = damaged.has('lease');
  const granted = new Set<bigint>();
  for (const entry of log.entries(index + 1n, isLost ? log.lastIndex : buckets.index)) {
    const { request } = entry;
    if (work.step()) yield;
    if (request?.lease_grant) granted.add(request.lease_grant.ID);
    const used = isLost ? operationsOf(entry).puts.map(({ lease }) => lease) : [];
    for (const id of [request?.lease_revoke?.ID, ...used]) {
      if (id && !granted.has(id) && !buckets.get('lease', encodeUint64(id))) recreateLease(buckets, id);
    }
  }
}
