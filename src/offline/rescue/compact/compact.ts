import { dirname } from 'node:path';
import { DEFAULT_QUOTA_BYTES } from '../../../base/etcd/default-quota.ts';
import { NOT_LOCKED } from '../../../base/files/file-lock.ts';
import { discardTree } from '../../../base/files/directories.ts';
import { attempt, FileError, formatSize, hint, type Warning, warning, workError } from '../../../base/index.ts';
import { OperationError } from '../../../base/operation-error.ts';
import { type DataDirPaths, existingDataDir } from '../../../storage/schema/index.ts';
import { LockedDatabase, readDatabase, refusePackedFile } from '../../snapshot/index.ts';
import { findDataDir, findLog } from '../paths.ts';
import { writeDatabase } from '../salvage/output.ts';
import { type RescueDependencies, Workspace } from '../workspace.ts';
import { changeLog } from './log-change.ts';
import { type Plan, planCompaction, type PlanCounts } from './plan.ts';

export interface CompactDependencies extends RescueDependencies {
  /** The number of bytes that can still be written in a directory. */
  readonly freeBytes: (directory: string) => number;
}

export interface CompactOptions {
  readonly dataDir: string;
  readonly walDir?: string | undefined;
  readonly dryRun?: boolean;
  /** Continues if the database cannot be locked. */
  readonly force?: boolean;
  /** etcd's `--quota-backend-bytes`. It has to be given, because etcd does not store it in the data directory. */
  readonly quotaBytes?: number | undefined;
  readonly lockTimeoutMs: number;
}

export interface Compacted extends PlanCounts {
  readonly dataDir: string;
  readonly dryRun: boolean;
  readonly keys: number;
  readonly leases: number;
  readonly users: number;
  /** The database sizes in bytes, measured as etcd does for its quota. */
  readonly sizeBefore: number;
  readonly sizeAfter: number;
  /** Whether the new database still reaches `quotaBytes`. Undefined if that option was not given. */
  readonly isAboveQuota: boolean | undefined;
  readonly warnings: readonly Warning[];
}

/** etcd adds a few pages to its database when it starts. The quota check allows this many bytes for them. */
const STARTUP_BYTES = 32 * 1024;
/**
 * A database that raised NOSPACE was about as large as the quota. If this fraction of its size remains after the
 * compaction, the database will soon be full again.
 */
const NEARLY_FULL = 0.8;
const NO_SPACE = new Set(['ENOSPC', 'EDQUOT', 'EFBIG']);

/**
 * Compacts and defragments the database of a stopped member that is the only voter, and disarms its NOSPACE alarms.
 * `lock` must be exclusive, except for a dry run.
 *
 * The steps are: write and sync the new database, append to the log and sync it, rename the database. If the process
 * stops after any step, etcd still starts with all its data.
 * @throws OperationError, SnapshotError `exists`, FileError, WalError, the signal's reason
 */
export async function compact(dependencies: CompactDependencies, options: CompactOptions): Promise<Compacted> {
  const { files } = dependencies;
  refusePackedFile(files, options.dataDir);
  const { dataDir } = findDataDir(files, options.dataDir, options.walDir);
  const given = existingDataDir(files, dataDir, findLog(files, dataDir, options.walDir).walDir);
  const locking = { ...dependencies, lockTimeoutMs: options.lockTimeoutMs, acceptsNoLock: true };
  using database = await LockedDatabase.lock(given.database, locking);
  const paths = { ...given, database: database.path };
  const isUnprotected = database.isUnprotected && !options.dryRun;
  using work = new Workspace(dependencies);
  if (isUnprotected && !options.force) {
    const details = [
      hint`install flock (util-linux); or make sure that etcd is stopped and will not restart, and add --force`,
    ];
    throw new OperationError('not-locked', NOT_LOCKED.text, { details });
  }
  const plan = await work.run(planCompaction(work, given));
  const result = describe(dependencies, work, paths, plan, options);
  if (!options.dryRun) await apply(dependencies, work, paths, plan, database);
  return isUnprotected ? { ...result, warnings: [NOT_LOCKED, ...result.warnings] } : result;
}

async function apply(
  dependencies: CompactDependencies,
  work: Workspace,
  paths: DataDirPaths,
  plan: Plan,
  database: LockedDatabase,
): Promise<void> {
  const { files, signal } = dependencies;
  const temporary = database.temporaryPath();
  try {
    database.removeTemporaryFiles();
    const file = files.open(temporary, 'create');
    work.onClose(() => file.close());
    file.copyAccess?.(paths.database);
    await writeDatabase(work, file, plan);
    file.fsync();
    // Windows cannot replace an open file.
    work.close();
    signal?.throwIfAborted();
    await database.checkStopped();
    await changeLog(files, plan.logEnd, plan.logChange);
    await database.replace(temporary);
  } catch (thrown) {
    const error = workError(thrown);
    // A failed close must not hide this error.
    attempt(() => work.close());
    discardTree(files, temporary);
    if (!(error instanceof FileError && NO_SPACE.has(error.code) && error.path === temporary)) throw error;
    throw new OperationError('no-space', `${spaceNeeded(paths, plan)}: ${error.message}`, {
      details: [hint`nothing was changed; free that much space, or move the data directory to a larger disk`],
      cause: error,
    });
  }
}

const spaceNeeded = ({ database }: DataDirPaths, { size }: Plan): string =>
  `the new database needs ${formatSize(size)} in ${dirname(database)}, beside the old one`;

function describe(
  { files, freeBytes }: CompactDependencies,
  { records }: Workspace,
  paths: DataDirPaths,
  plan: Plan,
  { dryRun = false, quotaBytes }: CompactOptions,
): Compacted {
  const { buckets, size, memberId, revision, appliedEntries, removedRecords, disarmedAlarms } = plan;
  const sizeBefore = readDatabase(files, paths.database, (old) => old.size);
  const warnings = quotaWarnings(plan, Math.max(sizeBefore, plan.historyBytes), quotaBytes);
  // Only a dry run checks the free space. A real run just tries to write, because root may also use reserved blocks.
  const free = dryRun ? freeBytes(dirname(paths.database)) : size;
  if (free < size) warnings.push(warning`${spaceNeeded(paths, plan)}, but only ${formatSize(free)} are free`);
  return {
    dataDir: paths.dataDir,
    dryRun,
    memberId,
    revision,
    keys: records.live(plan.history).length,
    leases: buckets.count('lease'),
    users: buckets.count('authUsers'),
    appliedEntries,
    removedRecords,
    disarmedAlarms,
    sizeBefore,
    sizeAfter: size,
    isAboveQuota: quotaBytes === undefined ? undefined : isAbove(size, quotaBytes),
    warnings,
  };
}

const isAbove = (size: number, quotaBytes: number): boolean => size + STARTUP_BYTES >= quotaBytes;

function quotaWarnings({ size, disarmedAlarms }: Plan, sizeBefore: number, quotaBytes: number | undefined): Warning[] {
  const warn = (problem: string): Warning[] => [
    warning`the current keys alone take ${formatSize(size)}, ${problem}. Start etcd with a higher --quota-backend-bytes=BYTES, and delete keys`,
  ];
  if (quotaBytes !== undefined) {
    const problem = `which fills the quota of ${formatSize(quotaBytes)}: the next write raises NOSPACE again`;
    return isAbove(size, quotaBytes) ? warn(problem) : [];
  }
  if (disarmedAlarms > 0 && size >= NEARLY_FULL * sizeBefore)
    return warn('nearly as much as when the quota was reached: NOSPACE may soon be raised again');
  const problem = `which fills etcd's default quota: with that quota, the next write raises NOSPACE`;
  return isAbove(size, DEFAULT_QUOTA_BYTES) ? warn(problem) : [];
}
