import type { FileLock } from '../../../base/files/file-lock.ts';
import { nodeFiles } from '../../../base/files/node-files.ts';
import { type FileSystem, type LogSink, messageOf, workError } from '../../../base/index.ts';
import { EntryType, RequestVersion } from '../../../protocol/wire/disk.ts';
import { BboltError, updateFile } from '../../../storage/bbolt/index.ts';
import {
  compareVersions,
  type DataDirPaths,
  existingDataDir,
  formatVersion,
  META_BUCKET,
  parseVersion,
} from '../../../storage/schema/index.ts';
import { findLogStart, type Entry, readEntries, WalError } from '../../../storage/wal/index.ts';
import { SnapshotError } from '../errors.ts';
import { LockedDatabase, lockForChange } from '../member-files/locked-database.ts';
import { readDatabase } from '../read/position.ts';
import { followPlan, forceVersion, planMigration, storageVersion } from '../storage-version.ts';
import { formatMinor, V3_6, type Version } from '../version.ts';

/**
 * Returns the oldest etcd release that supports all log entries since the latest snapshot. Returns undefined if no
 * entry requires a particular release.
 * @throws SnapshotError `invalid`, WalError, FileError
 */
function minimalLogVersion(files: FileSystem, walDir: string): Version | undefined {
  const { start } = findLogStart(files, walDir);
  const { entries: versions } = readEntries(files, walDir, start, neededVersion);
  return versions.reduce<Version | undefined>(newer, undefined);
}

function neededVersion({ type, index, data }: Entry): Version | undefined {
  if (type !== EntryType.NORMAL) return undefined;
  try {
    const { downgrade_version_test: probe } = RequestVersion.decode(data);
    return probe && newer(V3_6, parseVersion(probe.ver));
  } catch (cause) {
    throw new SnapshotError('invalid', `entry ${index} of the log is not a valid request`, { cause });
  }
}

const newer = (a: Version | undefined, b: Version): Version => (a && compareVersions(a, b) > 0 ? a : b);

export interface MigrateOptions {
  readonly dataDir: string;
  /** See parseTargetVersion. */
  readonly target: Version;
  /** Set the version even if the migration is not supported. */
  readonly force?: boolean;
  /** How long to wait for a server to release its lock on the database; Infinity waits forever. */
  readonly lockTimeoutMs: number;
  readonly log?: LogSink;
  readonly files?: FileSystem;
  readonly lock?: (path: string, timeoutMs: number) => Promise<FileLock>;
}

/**
 * Migrates a data directory to another release. A downgrade is only possible if the older release supports all entries
 * in the log. Changes the database atomically and in place, so a server that is waiting for the database's file lock
 * gets the new content.
 * @throws SnapshotError `version`, `invalid`; FileError, with code EWOULDBLOCK after the lock timeout
 */
export async function migrate(options: MigrateOptions): Promise<void> {
  const { files = nodeFiles, lock = lockForChange } = options;
  const paths = existingDataDir(files, options.dataDir);
  using _lock = await LockedDatabase.lock(paths.database, { files, lock, lockTimeoutMs: options.lockTimeoutMs });
  try {
    migrateLocked(files, paths, options);
  } catch (thrown) {
    const error = workError(thrown);
    if (!(error instanceof BboltError)) throw error;
    throw new SnapshotError('invalid', `${paths.database}: ${error.message}`, { cause: error });
  }
}

function migrateLocked(files: FileSystem, paths: DataDirPaths, options: MigrateOptions): void {
  const { target, force = false, log = () => undefined } = options;
  const current = detect(files, paths.database, log);
  if (compareVersions(current, target) === 0) {
    const fields = { 'storage-version': formatMinor(current) };
    return log({ level: 'info', message: 'storage version up-to-date', fields });
  }
  const logVersion = readLogVersion(files, paths.walDir, log);
  let change: Parameters<typeof updateFile>[1];
  try {
    const plan = planMigration(current, target, log);
    checkDowngrade(current, target, logVersion);
    change = (root) => followPlan(root, plan, log);
  } catch (error) {
    if (!force || !(error instanceof SnapshotError)) throw error;
    log({ level: 'info', message: 'normal migrate failed, trying with force', fields: { error: error.message } });
    change = (root) => forceVersion(root, target, log);
  }
  updateFile(paths.database, change, files);
}

function detect(files: FileSystem, path: string, log: LogSink): Version {
  try {
    return readDatabase(files, path, (database) => storageVersion(database.bucket(META_BUCKET)));
  } catch (error) {
    const message =
      'failed to detect storage version. Please make sure you are using data dir from etcd v3.5 and older';
    if (error instanceof SnapshotError) log({ level: 'error', message, fields: {} });
    throw error;
  }
}

function readLogVersion(files: FileSystem, walDir: string, log: LogSink): Version | undefined {
  try {
    return minimalLogVersion(files, walDir);
  } catch (error) {
    const reason = messageOf(error);
    log({ level: 'error', message: 'Failed to finalize config', fields: { error: reason } });
    if (!(error instanceof WalError)) throw error;
    throw new SnapshotError('invalid', `failed to read wal: ${reason}`, { cause: error });
  }
}

function checkDowngrade(current: Version, target: Version, logVersion: Version | undefined): void {
  if (!logVersion || compareVersions(target, current) > 0 || compareVersions(target, logVersion) >= 0) return;
  const [wanted, found] = [formatVersion(target), formatVersion(logVersion)];
  throw new SnapshotError(
    'version',
    `cannot downgrade storage, WAL contains newer entries, as the target version (${wanted}) is lower than the version (${found}) detected from WAL logs`,
  );
}
