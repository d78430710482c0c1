import { dirname, join } from 'node:path';
import { isInside } from '../../../base/files/directories.ts';
import { advice, type Advice, etcdutl, FileError, hint, type Message, warning } from '../../../base/index.ts';
import { OperationError } from '../../../base/operation-error.ts';
import { snapDatabaseName } from '../../../storage/schema/index.ts';
import { refusePackedFile, unusedPath } from '../../snapshot/index.ts';
import { betterSourceSteps, otherBaseHint, restoreSteps, salvageCommand, walCommand } from '../advice.ts';
import { type DatabaseContext, isIntact, readRemains, type Remains } from '../database/remains.ts';
import { SurvivingLog } from '../log/surviving-log.ts';
import { formerMembers, readV2Store } from '../log/v2-store.ts';
import { max, min } from '../ranges.ts';
import type { Row } from '../records.ts';
import { findSource, type SourcePaths } from '../paths.ts';
import { type RescueDependencies, type Steps, Workspace } from '../workspace.ts';
import { settleAuth } from './auth.ts';
import { chooseState } from './choose.ts';
import type { Candidate } from './cross-check.ts';
import { databaseDoubts, endDoubts, laterReleaseDoubts, recreateMissingLeases } from './doubts.ts';
import { correctMembers } from './members.ts';
import { compactHistory, FileSpool, refuseExisting, writeSnapshot } from './output.ts';
import type { Job } from './replay.ts';
import { type Doubt, doubtAbout, type Salvaged, type SalvageOptions } from './result.ts';
import { laterReleaseText } from '../../../base/etcd/releases.ts';

/**
 * Writes a snapshot with all data that can be recovered from a source. Leaves no file behind if it fails.
 * @throws OperationError, FileError, SnapshotError `packed`, the signal's reason
 */
export async function salvage(dependencies: RescueDependencies, options: SalvageOptions): Promise<Salvaged> {
  const paths = await checkPaths(dependencies, options);
  using work = new Workspace(dependencies);
  if (paths.database !== undefined) await work.lock(paths.database, options.lockTimeoutMs);
  const spool = new FileSpool(work, options.output);
  const log = await work.run(SurvivingLog.read(work, paths.walDir));
  const source = await work.run(readSource(work, paths, log));
  const base =
    options.base === undefined
      ? undefined
      : await work.run(
          readBase(work, options.base, { log, snapDir: paths.snapDir }, otherBaseHint(options, source !== undefined)),
        );
  const applied = source?.origin === 'newest' ? source.buckets.index : 0n;
  const commit = max(log.commit, applied <= log.lastIndex ? applied : 0n);
  const v2 = await work.run(readV2Store(work, log, paths.snapDir, commit));
  const former = formerMembers(
    [source, base].flatMap((each) => each?.buckets.members ?? []),
    v2,
  ).map(({ id }) => id);
  const job: Job = {
    work,
    log,
    spool,
    options,
    commit,
    appliedRevision: source?.revision ?? 0n,
    formerMembers: former,
  };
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
}

async function checkPaths(
  { files }: RescueDependencies,
  { source, output, walDir, base }: SalvageOptions,
): Promise<SourcePaths> {
  for (const path of [source, dirname(output), ...(base === undefined ? [] : [base])]) {
    const info = files.stat(path);
    if (!info) throw new FileError('stat', path, 'ENOENT', 'no such file or directory');
    if (info.kind === 'other' || (path === base && info.kind !== 'file'))
      throw new OperationError('not-a-file', `${path} is not a regular file`);
    refusePackedFile(files, path);
  }
  const paths = findSource(files, source, walDir);
  refuseExisting(files, output);
  // If the source is a database file, allow output beside it: the user may have copied it and its log to the working
  // directory.
  for (const directory of paths.database === source ? [walDir] : [paths.dataDir, paths.walDir]) {
    if (directory === undefined || !isInside(files, dirname(output), directory)) continue;
    throw new OperationError('in-source', `${output} is inside ${directory}, which salvage does not change`, {
      details: [hint`choose another --output, on another disk if this one is failing`],
    });
  }
  return paths;
}

/** Returns undefined if nothing is left of the database. */
function* readSource(
  work: Workspace,
  { database, snapDir }: SourcePaths,
  log: SurvivingLog,
): Steps<Remains | undefined> {
  if (database === undefined) return undefined;
  let remains = work.files.stat(database) && (yield* readRemains(work, database, { log, snapDir }));
  // The member may have stopped before it replaced its database with the snapshot that the leader sent.
  const received = join(dirname(database), snapDatabaseName(log.snapshotIndex));
  const isOlder = !remains || (remains.buckets.index < log.snapshotIndex && remains.holes.length === 0);
  if (snapDir !== undefined && isOlder && work.files.stat(received))
    remains = yield* readRemains(work, received, { log, snapDir });
  return remains && (remains.keyTree || remains.history.length > 0) ? remains : undefined;
}

function* readBase(work: Workspace, path: string, context: DatabaseContext, fix: Message): Steps<Remains> {
  const base = yield* readRemains(work, path, context);
  if (isIntact(base)) return base;
  throw new OperationError('damaged-base', `${path} is damaged or is not a snapshot`, {
    details: [fix],
  });
}

/**
 * Finishes any compaction that the member had scheduled. Also compacts up to the last damaged revision, so that no
 * client reads or watches an incomplete history.
 */
function compact({ work: { records } }: Job, { history, buckets, holes, revision }: Candidate): readonly Row[] {
  const compacted = max(buckets.compactRevision, min(holes.at(-1)?.to ?? 0n, revision));
  return compacted === 0n ? history : compactHistory(records, history, buckets, compacted);
}

/**
 * Suggests `--all-entries` when the result omits log entries, which a restore would lose. That happens, for example, if
 * a backup is older than the log.
 */
function allEntriesStep({ work, options }: Job): Advice[] {
  if (options.allEntries || options.toRevision !== undefined) return [];
  const stem = options.output.replace(/\.db$/, '');
  const output = unusedPath(work.files, `${stem}-all`, '.db');
  const command = salvageCommand({ ...options, allEntries: true, output });
  return [
    advice`the result lacks the last entries of the log; to create a snapshot that includes them, and restore that snapshot instead, run: ${command}`,
  ];
}

/**
 * Whether an older snapshot may hold the data that a `Doubt` reports as uncertain. No snapshot can supply the last
 * entries of the log or v2 keys.
 */
const mayBeInBackup = ({ kind }: Doubt, hasGap: boolean): boolean =>
  kind === 'entries' ? hasGap : kind !== 'log' && kind !== 'v2' && kind !== 'release';

/** Suggests `--base` when the result may lack keys, because a restored cluster would continue without them. */
function baseStep({ work, options }: Job): Advice {
  const output = unusedPath(work.files, `${options.output.replace(/\.db$/, '')}-with-backup`, '.db');
  const command = salvageCommand({ ...options, base: 'BACKUP', output });
  const which =
    options.base === undefined ? 'a backup; before you restore, try the newest backup' : 'another backup; try it';
  return advice`keys that are lost or doubtful may be in ${which}: ${command}`;
}

/** The damage of archives that no doubt names, because it cannot have changed the result. */
const archiveWarnings = ({ options }: Job, doubts: readonly Doubt[]): string[] =>
  [...(options.archiveDamage?.values() ?? [])].filter(
    (text) => !doubts.some(({ message }) => message.startsWith(text)),
  );

function* assess(job: Job, result: Candidate, source: Remains | undefined, paths: SourcePaths): Steps<Salvaged> {
  const { buckets, database } = result;
  const live = job.work.records.live(result.history);
  // A missing log is a problem if the source is a data directory, or if the result is based on a backup. A backup alone
  // lacks the member's later changes.
  const expectsLog = paths.dataDir !== undefined || (job.options.base !== undefined && database?.path !== source?.path);
  const v2 = yield* readV2Store(job.work, job.log, paths.snapDir, result.index);
  const doubts = [
    ...databaseDoubts(job, result, live),
    ...result.doubts,
    ...(yield* laterReleaseDoubts(job, result, source)),
    ...recreateMissingLeases(job, result, live),
    ...(yield* endDoubts(job, result, source, expectsLog)),
    ...doubtAbout(v2.keys, 'v2', 'these keys of the v2 API are not in the result, because a snapshot cannot hold them'),
  ];
  // Check the log for a gap. Omitted entries make the final state unknown only if they are lost in a gap, because
  // uncommitted entries can still be read. After a restore, the log's indexes start again instead of continuing from
  // the backup's index.
  const start = job.log.isRestored ? 0n : (database?.buckets.index ?? 0n);
  const mayHaveGap = job.log.reach(start) < job.log.lastIndex;
  const isComplete = !doubts.some(
    ({ kind }) => kind === 'root' || kind === 'log' || (kind === 'entries' && mayHaveGap),
  );
  const texts = [...(yield* settleAuth(job, result, source, isComplete)), ...(result.warnings ?? [])];
  texts.push(...correctMembers(job, buckets, v2.members), ...archiveWarnings(job, doubts));
  const warnings: Message[] = texts.map((text) => warning`${text}`);
  const laterRelease = source?.laterRelease ?? buckets.laterRelease;
  if (laterRelease !== undefined) warnings.push(warning`the files were ${laterReleaseText(laterRelease)}`);
  if (!job.log.exists && !expectsLog && source?.digest === 'absent')
    warnings.push(
      warning`no log was found beside ${source.path}: the last writes of a member are only in its log; give it with --wal-dir=DIR`,
    );
  if (job.log.exists && paths.database === job.options.source && job.options.walDir === undefined)
    warnings.push(warning`the log in ${String(paths.walDir)} was used, because it is beside the database`);
  if (buckets.count('alarm') > 0)
    warnings.push(warning`an alarm is active in the result: the restored cluster rejects writes until it is disarmed`);
  const end = { term: job.log.lastTerm, index: job.log.lastIndex };
  const origin = { members: buckets.members, memberId: job.log.owner?.memberId, end };
  // Whoever gives --to-rev wants an earlier state, and not the best copy of the latest state.
  const wantsLatest = job.options.toRevision === undefined;
  const hasWholeLog = job.log.exists ? !mayHaveGap : !expectsLog;
  const isDamaged = !source || !isIntact(source) || !hasWholeLog || doubts.some(({ kind }) => kind === 'mismatch');
  if (buckets.count('members') > 1 && paths.dataDir !== undefined && job.log.exists && wantsLatest && !isDamaged) {
    const inspect = etcdutl`inspect ${paths.dataDir} ${{ walDir: job.options.walDir }}`;
    warnings.push(
      warning`other members may have later entries; compare the term and index that this command prints on each host: ${inspect}`,
    );
  }
  const doubted = doubts.find(({ kind }) => kind === 'value' || kind === 'mismatch')?.keys?.[0];
  const nextSteps = [
    ...(isDamaged && wantsLatest ? betterSourceSteps(origin, doubts.length > 0) : []),
    ...(doubts.some(({ kind }) => kind === 'entries') && result.index < job.log.lastIndex ? allEntriesStep(job) : []),
    ...(doubts.some((doubt) => mayBeInBackup(doubt, mayHaveGap)) ? [baseStep(job)] : []),
    ...(doubted && job.log.exists ? [advice`to see the entries for a key: ${walCommand(job.options, doubted)}`] : []),
    ...restoreSteps(job.work.files, job.options, paths, origin),
  ];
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
    nextSteps,
  };
}
