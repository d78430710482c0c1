import { join } from 'node:path';
import { attempt } from '../attempt.ts';
import { tryLockFile } from '../files/file-lock.ts';

/**
 * Returns the path of the `db.tmp` that a killed defragmentation has left in a data directory. Before 3.3.19 and 3.4.4,
 * etcd adds the current keys to that file at its next defragmentation, so deleted keys come back.
 */
export function staleDefragCopy(dataDir: string): string | undefined {
  const path = join(dataDir, 'member', 'snap', 'db.tmp');
  // A defragmentation that is running holds the lock of the file.
  const lock = attempt(() => tryLockFile(path, 'shared'));
  lock?.release();
  return lock && path;
}
