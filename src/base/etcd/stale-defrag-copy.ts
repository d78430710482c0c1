import { join } from 'node:path';
import { ifReadable, isDeniedFile, isMissingFile } from '../files/file-errors.ts';
import { tryLockFile } from '../files/file-lock.ts';

/**
 * Returns the path of the `db.tmp` that a killed defragmentation has left in a data directory. Before 3.3.19 and 3.4.4,
 * etcd adds the current keys to that file at its next defragmentation, so deleted keys come back. A file that
 * this user may not open counts as missing.
 * @throws FileError if an I/O error hides whether there is such a file
 */
export function staleDefragCopy(dataDir: string): string | undefined {
  const path = join(dataDir, 'member', 'snap', 'db.tmp');
  // A defragmentation that is running holds the lock of the file.
  using lock = ifReadable(
    () => tryLockFile(path, 'shared'),
    (error) => isMissingFile(error) || isDeniedFile(error),
  );
  return lock && path;
}
