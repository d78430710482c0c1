import { isDeepStrictEqual } from 'node:util';
import { hint, maxUint64 } from '../../../base/index.ts';
import { OperationError } from '../../../base/operation-error.ts';
import { UserRecord } from '../../../protocol/wire/disk.ts';
import type { Buckets } from '../database/buckets.ts';
import { evidenceOf } from '../database/checked.ts';
import { isIntact, type Remains } from '../database/remains.ts';
import { salvageCommand } from '../advice.ts';
import type { Steps } from '../workspace.ts';
import { type Candidate, crossCheck } from './cross-check.ts';
import { fromBase, fromLog } from './from-base.ts';
import { fromDatabase } from './from-database.ts';
import type { Job } from './replay.ts';
import type { Doubt } from './result.ts';

const withDoubts = (candidate: Candidate, doubts: readonly Doubt[]): Candidate => ({
  ...candidate,
  doubts: [...candidate.doubts, ...doubts],
});

/**
 * Chooses the data from which the salvaged snapshot is built. A backup and the log have checksums, so replaying the log
 * on the backup is preferred if the result is as recent as the member's own database.
 */
export function* chooseState(job: Job, source: Remains | undefined, base: Remains | undefined): Steps<Candidate> {
  const { work, log, options } = job;
  const isLogWhole = log.firstIndex === 1n && !log.isRestored;
  // If the log has a gap, it is better to start from the database than to replay across the gap.
  const strict =
    source && log.reach(base?.buckets.index ?? 0n) < source.buckets.index
      ? { ...job, options: { ...options, allEntries: false } }
      : job;
  const rebuilt = base ? yield* fromBase(strict, base, source) : isLogWhole ? yield* fromLog(strict) : undefined;
  if (!source) return rebuilt ?? (yield* fromPartialLog(job));
  if (!rebuilt) return yield* fromSource(job, source);

  // A log that starts at entry 1 may still lack keys, if etcd was started on a copied database. Only a replay of the
  // whole log reveals that.
  const isPartial = options.toRevision !== undefined;
  const toEnd = { ...job, options: { ...strict.options, toRevision: undefined } };
  const full = isPartial && !base ? yield* fromLog(toEnd) : rebuilt;
  const comparison = base ? undefined : yield* crossCheck(job, full, source);
  // A migration writes to the database without the log. A replay then lacks those keys, and has other revisions.
  if (source.isMigrated && comparison?.equal === 0) return yield* fromSource(job, source);
  const lacksRevisions =
    !base && isIntact(source) && full.index >= source.buckets.index && full.revision < source.revision;
  if (comparison?.isOtherHistory || lacksRevisions) {
    const keys = work.records.latest(comparison?.different ?? []).map((row) => work.records.key(row));
    const message = 'replaying the log gives a different history than the database has; the database was used';
    return withDoubts(yield* fromDatabase(job, source), [{ kind: 'mismatch', message, keys }]);
  }
  const isBehind =
    rebuilt.revision < source.revision || (rebuilt.index < source.buckets.index && source.origin === 'newest');
  if (!isBehind || rebuilt.revision === options.toRevision) {
    const hasDoubts = rebuilt.doubts.length > 0;
    // The database can only confirm a replay that goes on to the end of the log.
    const latest = hasDoubts && isPartial && base ? yield* fromBase(toEnd, base, source) : full;
    const confirmed = hasDoubts ? yield* confirmedIndex(job, latest, source) : 0n;
    const open = rebuilt.doubts.filter(({ confirmedAt = maxUint64 }) => confirmedAt > confirmed);
    return { ...rebuilt, doubts: [...open, ...(yield* compareAtSameEntry(job, full, source))] };
  }
  const doubts = rebuilt.doubts.filter(({ kind, confirmedAt }) => kind === 'base' || confirmedAt !== undefined);
  const isUsed = !base || doubts.length === 0 || source.holes.length > 0;
  const result = isUsed
    ? withDoubts(yield* fromDatabase(job, source, rebuilt), doubts)
    : yield* fromDatabase(job, source);
  return base ? { ...result, warnings: [unusedBase(job, base, rebuilt, source, isUsed)] } : result;
}

/** A snapshot with a valid digest is treated like a backup, which includes checking that the log belongs to it. */
function fromSource(job: Job, source: Remains): Steps<Candidate> {
  return source.digest === 'matches' && job.log.exists ? fromBase(job, source, undefined) : fromDatabase(job, source);
}

function unusedBase({ log }: Job, base: Remains, rebuilt: Candidate, source: Remains, isUsed: boolean): string {
  const ambiguity = rebuilt.doubts.find(({ confirmedAt }) => confirmedAt !== undefined)?.message;
  const reason = !log.exists
    ? 'there is no log to apply to it'
    : rebuilt.index < source.buckets.index
      ? `the log lacks the entries after index ${rebuilt.index}`
      : `with the log it reaches revision ${rebuilt.revision}, not ${source.revision}, so it is not the backup that was restored`;
  const use = isUsed && source.holes.length > 0 ? 'was only used for damaged pages' : 'was not used';
  return `${base.path} ${use}, and the result comes from ${source.path}: ${ambiguity ?? reason}`;
}

/** Whether the log proves that the database lacks a write that the replay places after the database's last revision. */
function* hasLostEnd({ work, log }: Job, { firstNewerIndex }: Candidate, source: Remains): Steps<boolean> {
  return firstNewerIndex !== undefined && (yield* evidenceOf(work, log, source)).lastLostIndex >= firstNewerIndex;
}

const contentOf = (buckets: Buckets): Record<string, unknown> => ({
  lease: buckets.records('lease').map(([id]) => id),
  authUsers: buckets.records('authUsers').map(([name, user]) => [name, UserRecord.decode(user).roles]),
  authRoles: buckets.records('authRoles'),
  auth: buckets.isAuthEnabled,
});

/** The buckets beside the keys in which two states differ. Passwords are left out, because each member has its own salt. */
function differentBuckets(one: Buckets, other: Buckets): string[] {
  const [own, others] = [contentOf(one), contentOf(other)];
  return Object.keys(own).filter((name) => !isDeepStrictEqual(own[name], others[name]));
}

/** Returns the index up to which an intact database confirms the outcomes of a replay, or 0. */
function* confirmedIndex(job: Job, rebuilt: Candidate, source: Remains): Steps<bigint> {
  if (!isIntact(source)) return 0n;
  // If the rest of the log raises no doubt on this database, the result is what the member has after its next start.
  const started = yield* fromDatabase({ ...job, options: { ...job.options, toRevision: undefined } }, source);
  const own = started.doubts.length === 0 ? started : { ...source, index: source.buckets.index };
  if (rebuilt.revision !== own.revision || differentBuckets(rebuilt.buckets, own.buckets).length > 0) return 0n;
  // A compaction may have removed all records of a key that only the replay has, so the keys are counted too.
  const { records } = job.work;
  if (records.live(rebuilt.history).length !== records.live(own.history).length) return 0n;
  return (yield* crossCheck(job, rebuilt, { ...source, history: own.history })).different.length === 0 ? own.index : 0n;
}

function* compareAtSameEntry(job: Job, rebuilt: Candidate, source: Remains): Steps<Doubt[]> {
  if (!isIntact(source) || rebuilt.index !== source.buckets.index) return [];
  const names = differentBuckets(rebuilt.buckets, source.buckets);
  // The replay may reach a higher revision than the database. That counts as a mismatch unless the log shows that the
  // database has lost its newest records, which explains the difference.
  const isAhead = rebuilt.revision > source.revision && !(yield* hasLostEnd(job, rebuilt, source));
  const revisions = isAhead ? [{ from: source.revision + 1n, to: rebuilt.revision }] : [];
  if (revisions.length > 0) names.push('key');
  const message = `the result differs from the database, which is at the same log entry, in these buckets: ${names.join(', ')}`;
  return names.length > 0 ? [{ kind: 'mismatch', message, revisions }] : [];
}

function* fromPartialLog(job: Job): Steps<Candidate> {
  const { log, options } = job;
  if (log.firstIndex === 0n) throw new OperationError('nothing-found', `no etcd data was found in ${options.source}`);
  const message = `the database is lost, and the log ${log.isRestored ? 'starts at a restore' : `starts at entry ${log.firstIndex}`}`;
  if (options.allEntries)
    return withDoubts(yield* fromLog(job), [{ kind: 'root', message: `${message}: all earlier data is missing` }]);
  throw new OperationError('no-base', message, {
    details: [
      hint`apply the log to a backup: ${salvageCommand({ ...options, base: 'BACKUP' })}`,
      hint`without a backup, recover only the keys that these entries write: ${salvageCommand({ ...options, allEntries: true })}`,
    ],
  });
}
