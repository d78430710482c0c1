/** The locks that a running member holds on its write-ahead log. Every test of these locks is made here. */
import { closeSync } from 'node:fs';
import { dirname } from 'node:path';
import { onRelease, type Releasable } from '../release.ts';
import { isLockedByAnother, openForLock, tryLockFile } from './file-lock.ts';
import { isMissingFile } from './file-errors.ts';
import { recordLock } from './record-lock.ts';
import { closing } from './system-files.ts';

const NO_LOCK = onRelease(() => undefined);

/**
 * Keeps a second process out of a member's log. The database's lock is not enough, because two data directories can have
 * the same `--wal-dir`. etcd locks every segment that it reads or writes, which always includes the last segment.
 */
export class LogLock {
  /** Not every system lets us take etcd's lock. This lock still keeps two of our servers apart. */
  #directory: Releasable | undefined;
  readonly #segments: Releasable[] = [];

  /** Locks the last segment, or the file that is about to become it. Returns false if the log is in use. */
  tryTake(segment: string): boolean {
    this.#directory ??= tryLockFile(dirname(segment), 'exclusive');
    const lock = this.#directory && lockAsEtcd(segment);
    // The previous segment stays locked, because it is the last segment until the new file has its name.
    if (lock && this.#segments.push(lock) > 2) this.#segments.shift()?.release();
    return lock !== undefined;
  }

  release(): void {
    for (const lock of this.#segments.splice(0)) lock.release();
    this.#directory?.release();
    this.#directory = undefined;
  }

  [Symbol.dispose](): void {
    this.release();
  }
}

/** Whether a member runs on the log that ends with this segment. @throws FileError */
export function isLogInUse(lastSegment: string): boolean {
  using lock = new LogLock();
  try {
    return !lock.tryTake(lastSegment);
  } catch (error) {
    // The segment is a link to a disk that is gone, which is a reason for a restore.
    if (isMissingFile(error)) return false;
    throw error;
  }
}

/** Returns undefined if another process holds the lock. etcd uses fcntl(2) on Linux, and flock(2) on other Unixes. */
function lockAsEtcd(path: string): Releasable | undefined {
  if (process.platform === 'win32') return NO_LOCK;
  if (process.platform !== 'linux') return tryLockFile(path, 'exclusive');
  const fd = openForLock(path, 'exclusive');
  const result = recordLock(fd);
  if (result === 'locked') return closing(fd);
  const isBusy = result === 'busy' || isLockedByAnother(fd, 'exclusive', 'OFDLCK');
  closeSync(fd);
  return isBusy ? undefined : NO_LOCK;
}
