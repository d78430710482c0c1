import { dirname, join } from 'node:path';
import { FileError } from '../../base/index.ts';
import { OperationError } from '../../operations/index.ts';
import { encodeRevisionKey, META, snapDatabaseName } from '../../schema/index.ts';
import { refusePackedFile } from '../../snapshot/index.ts';
import { isIntact, readRemains, type Remains } from '../database/remains.ts';
import { SurvivingLog } from '../log/surviving-log.ts';
import { max, min } from '../ranges.ts';
import { Flag, type Row } from '../records.ts';
import { findDataDir, type RescueDependencies, requireLog, type Steps, Workspace } from '../workspace.ts';
import { settleAuth } from './auth.ts';
import { chooseState } from './choose.ts';
import type { Candidate } from './cross-check.ts';
import { databaseDoubts, endDoubts, missingKeyDoubts, recreateMissingLeases } from './doubts.ts';
import { refuseExisting, Spool, writeSnapshot } from './output.ts';
import type { Job } from './replay.ts';
import type { Salvaged, SalvageOptions } from './result.ts';

export interface SalvageDependencies extends RescueDependencies {
  /** Whether an existing directory is `ancestor` or below it, also through symbolic links. */
  readonly isInside: (directory: string, ancestor: string) => boolean;
}

interface SourcePaths {
  readonly database: string;
  readonly walDir: string | undefined;
  /** Undefined if the source is a file. */
  readonly dataDir?: string;
}

/**
 * Writes a snapshot with all that can be recovered from a source.
 * @throws OperationError, FileError, SnapshotError `packed`, the signal's reason; no file is left then
 */
export async function salvage(dependencies: SalvageDependencies, options: SalvageOptions): Promise<Salvaged> {
  const paths = await checkPaths(dependencies, options);
  const work = new Workspace(dependencies);
  try {
    await work.lock(paths.database, options.lockTimeoutMs);
    const spool = new Spool(work, options.output);
    const log = await work.run(SurvivingLog.read(work, paths.walDir));
    const source = await work.run(readSource(work, paths, log));
    const base = options.base === undefined ? undefined : await work.run(readBase(work, options.base));
    const applied = source?.origin === 'newest' ? source.buckets.index : 0n;
    const commit = max(log.commit, applied <= log.lastIndex ? applied : 0n);
    const job: Job = { work, log, spool, options, commit, appliedRevision: source?.revision ?? 0n };
    const result = await work.run(chooseState(job, source, base));
    if (options.toRevision !== undefined && result.revision < options.toRevision) {
      throw new OperationError(
        'revision',
        `revision ${options.toRevision} cannot be reached: the data ends at revision ${result.revision}`,
      );
    }
    const history = compact(job, result);
    const report = await work.run(assess(job, result, source, paths));
    await writeSnapshot(work, options.output, result.buckets, history);
    return report;
  } finally {
    work.close();
  }
}

async function checkPaths(
  { files, isInside }: SalvageDependencies,
  { source, output, walDir, base }: SalvageOptions,
): Promise<SourcePaths> {
  for (const path of [source, dirname(output), ...(base === undefined ? [] : [base])]) {
    const info = files.stat(path);
    if (!info) throw new FileError('stat', path, 'ENOENT', 'no such file or directory');
    if (info.kind === 'other' || (path === base && info.kind !== 'file'))
      throw new OperationError('not-a-file', `${path} is not a regular file`);
    await refusePackedFile(files, path);
  }
  requireLog(files, walDir);
  refuseExisting(files, output);
  const paths: SourcePaths =
    files.stat(source)?.kind === 'file' ? { database: source, walDir } : findDataDir(files, source, walDir);
  for (const directory of [paths.dataDir, paths.walDir]) {
    if (directory === undefined || !files.stat(directory) || !isInside(dirname(output), directory)) continue;
    throw new OperationError('in-source', `${output} is inside ${directory}, which salvage does not change`, {
      details: ['hint: choose another --output, on another disk if this one is failing'],
    });
  }
  return paths;
}

/** Returns undefined if nothing is left of the database. */
function* readSource(
  work: Workspace,
  { database, dataDir }: SourcePaths,
  log: SurvivingLog,
): Steps<Remains | undefined> {
  let remains = work.files.stat(database) && (yield* readRemains(work, database));
  // The member may have stopped before it replaced its database with one from the leader.
  const received = join(dirname(database), snapDatabaseName(log.snapshotIndex));
  const isOlder = !remains || (remains.buckets.index < log.snapshotIndex && remains.holes.length === 0);
  if (dataDir !== undefined && isOlder && work.files.stat(received)) remains = yield* readRemains(work, received);
  return remains && (remains.keyTree || remains.history.length > 0) ? remains : undefined;
}

function* readBase(work: Workspace, path: string): Steps<Remains> {
  const base = yield* readRemains(work, path);
  if (isIntact(base)) return base;
  throw new OperationError('damaged-base', `${path} is damaged or is not a snapshot`, {
    details: ['hint: use another backup, or omit --base'],
  });
}

/** Completes the compactions. Also compacts up to the last hole, so that no client reads or watches an incomplete history. */
function compact({ work: { records } }: Job, { history, buckets, holes, revision }: Candidate): readonly Row[] {
  const compacted = max(buckets.compactRevision, min(holes.at(-1)?.to ?? 0n, revision));
  if (compacted === 0n) return history;
  for (const key of [META.scheduledCompaction, META.finishedCompaction])
    buckets.put('meta', key, encodeRevisionKey(compacted, 0, false));
  const old = records.upTo(history, compacted);
  const kept = records.latest(old).filter((row) => !records.is(row, Flag.TOMBSTONE) || records.main(row) === compacted);
  return kept.concat(history.slice(old.length));
}

function* assess(job: Job, result: Candidate, source: Remains | undefined, paths: SourcePaths): Steps<Salvaged> {
  const { buckets, database } = result;
  const live = job.work.records.live(result.history);
  // A backup says nothing about what a damaged source had after it.
  const expectsLog = paths.dataDir !== undefined || (job.options.base !== undefined && database?.path !== source?.path);
  const doubts = [
    ...databaseDoubts(job, result, live),
    ...result.doubts,
    ...(yield* missingKeyDoubts(job, result)),
    ...recreateMissingLeases(job, result, live),
    ...(yield* endDoubts(job, result, source, expectsLog)),
  ];
  // Uncommitted entries are known, unlike those in a gap. The log of a restore does not continue the index of its backup.
  const start = job.log.isRestored ? 0n : (database?.buckets.index ?? 0n);
  const mayHaveGap = job.log.reach(start) < job.log.lastIndex;
  const isComplete = !doubts.some(
    ({ kind }) => kind === 'root' || kind === 'log' || (kind === 'entries' && mayHaveGap),
  );
  const warnings = yield* settleAuth(job, result, source, isComplete);
  if (buckets.count('alarm') > 0) warnings.push('an alarm is active: see `etcdctl alarm list` after the restore');
  if (buckets.count('members') > 1 && job.log.exists && job.options.toRevision === undefined) {
    warnings.push('other members may have later entries: compare the data directories with `etcdutl inspect`');
  }
  const hasChecksums = database === undefined || database.digest === 'matches';
  return {
    verdict: doubts.length > 0 ? 'doubtful' : hasChecksums ? 'exact' : 'unverified',
    output: job.options.output,
    database: database?.path,
    replayedEntries: result.entries,
    index: result.index,
    revision: result.revision,
    compactRevision: buckets.compactRevision,
    keys: live.length,
    leases: buckets.count('lease'),
    users: buckets.count('authUsers'),
    roles: buckets.count('authRoles'),
    members: buckets.count('members'),
    isAuthEnabled: buckets.isAuthEnabled,
    doubts,
    warnings,
  };
}
