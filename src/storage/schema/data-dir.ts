import { join } from 'node:path';
import { FileError, type FileSystem, ifReadable } from '../../base/index.ts';

/** The paths in a member's data directory. */
export interface DataDirPaths {
  readonly dataDir: string;
  readonly memberDir: string;
  readonly snapDir: string;
  readonly walDir: string;
  readonly database: string;
}

/** @param walDir a separate directory for the write-ahead log, if there is one */
export function dataDirPaths(dataDir: string, walDir?: string): DataDirPaths {
  const memberDir = join(dataDir, 'member');
  const snapDir = join(memberDir, 'snap');
  return { dataDir, memberDir, snapDir, walDir: walDir || join(memberDir, 'wal'), database: join(snapDir, 'db') };
}

/**
 * Returns the paths of a data directory that contains a database.
 * @throws FileError `stat <path>: no such file or directory`
 */
export function existingDataDir(files: FileSystem, dataDir: string, walDir?: string): DataDirPaths {
  const paths = dataDirPaths(dataDir, walDir);
  if (!files.stat(paths.database)) throw new FileError('stat', paths.database, 'ENOENT', 'no such file or directory');
  return paths;
}

/** Whether a directory exists and is not empty, or cannot be read. */
export function isOccupied(files: FileSystem, directory: string): boolean {
  if (!files.stat(directory)) return false;
  return ifReadable(() => files.list(directory).length > 0) ?? true;
}
