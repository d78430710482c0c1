import { join } from 'node:path';
import type { FileSystem } from '../../base/index.ts';
import { type DataDirPaths, snapDatabaseName } from '../../storage/schema/index.ts';
import { findLogStart, logExists } from '../../storage/wal/index.ts';
import { readBuckets } from './upgrade/stored-state.ts';
import { readV2Content } from './upgrade/v2-content.ts';

interface DatabaseGap {
  /** The database's consistent index. Undefined if the database is missing or empty. */
  readonly index: bigint | undefined;
  /** The index of the Raft snapshot at which the log replay starts. */
  readonly start: bigint;
}

/**
 * Finds out whether the database is older than the Raft snapshot at which the log replay starts, for example after a
 * power failure. etcd then exits with "failed to find database snapshot file". Reads no keys.
 * @throws Error if the files are damaged or cannot be read
 */
export function findDatabaseGap(
  files: FileSystem,
  { database, snapDir, walDir }: DataDirPaths,
): DatabaseGap | undefined {
  const start = findLogStart(files, walDir).start.index;
  const index = files.stat(database)?.size ? readBuckets(files, database).index : undefined;
  // An old database is no problem if the leader has sent a newer database, because etcd then switches to that file.
  if ((index ?? 0n) >= start || files.stat(join(snapDir, snapDatabaseName(start)))) return undefined;
  return { index, start };
}

/**
 * Finds out whether the database is ahead of the log, for example after the log was deleted. etcd then skips each new
 * entry up to the database's index. The member may be running. Reads no keys.
 * @param reached an index that the log is known to have. The log is read only if the database is beyond it.
 * @throws Error if the files are damaged or cannot be read
 */
export function findDatabaseLead(files: FileSystem, paths: DataDirPaths, reached: bigint) {
  const { index, clusterVersion } = readBuckets(files, paths.database);
  if (index <= reached) return undefined;
  const lastIndex = logExists(files, paths.walDir) ? readV2Content(files, paths, { clusterVersion }).lastIndex : 0n;
  return index > lastIndex ? { index, lastIndex } : undefined;
}
