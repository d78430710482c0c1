/** Puts a new file in the place of a member's database. The caller holds the lock of the old one. */
import { randomBytes } from 'node:crypto';
import { dirname, join } from 'node:path';
import { type File, FileError, type FileSystem, writeFully } from '../../base/index.ts';
import { Database } from './database.ts';
import { META_PAGE_BYTES } from './meta.ts';

/** etcd gives its own unfinished copies this name, and removes them when it starts. */
const TEMPORARY_PREFIX = 'db.tmp.';

export const temporaryDatabasePath = (path: string): string =>
  join(dirname(path), TEMPORARY_PREFIX + randomBytes(5).toString('hex'));

/** Removes the copies that a killed process has left beside a database. */
export function removeTemporaryDatabases(files: FileSystem, path: string): void {
  for (const name of files.list(dirname(path))) {
    if (name.startsWith(TEMPORARY_PREFIX)) files.remove(join(dirname(path), name));
  }
}

/**
 * Renames a complete and durable file to `path`, durably.
 *
 * A server that was started meanwhile has the old file open and waits for its lock. It would then serve from a deleted
 * file, and lose what it writes there. So the old file is made invalid: that server fails, and its next start succeeds.
 */
export function replaceDatabase(files: FileSystem, temporary: string, path: string): void {
  const old = openForInvalidation(files, path);
  try {
    files.rename(temporary, path);
    files.syncDirectory(dirname(path));
    // A file that still has a name is somebody's backup.
    if (old?.isDeleted?.()) invalidate(old);
  } finally {
    old?.close();
  }
}

function openForInvalidation(files: FileSystem, path: string): File | undefined {
  // Windows does not replace a file that any process has open.
  if (process.platform === 'win32') return undefined;
  try {
    return files.open(path, 'update');
  } catch (error) {
    // A server cannot open a read-only file either.
    if (error instanceof FileError && error.code === 'EACCES') return undefined;
    throw error;
  }
}

function invalidate(file: File): void {
  const { pageSize } = new Database(file).meta;
  for (const position of [0, pageSize]) writeFully(file, new Uint8Array(META_PAGE_BYTES), position);
}
