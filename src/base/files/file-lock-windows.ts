/**
 * The file lock on Windows. Node cannot call LockFileEx as bbolt does, but it can open a file exclusively. An exclusive
 * open fails while any other process has the file open, so it detects a running server (etcd or ours). Keeping the
 * database open exclusively would block our own reads, so we hold our lock on a second file in the temporary directory.
 */
import { createHash } from 'node:crypto';
import fs from 'node:fs';
// oxlint-disable-next-line no-restricted-imports -- the lock file is empty
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { onRelease, type Releasable } from '../release.ts';
import { fileError } from './system-files.ts';
import { openUnshared } from './open-unshared.ts';

const NOT_HELD = { held: false, ...onRelease(() => undefined) };

/** @returns undefined if another process holds the lock */
export function tryLockOnWindows(path: string, isShared: boolean): (Releasable & { held: boolean }) | undefined {
  const realPath = realPathOf(path).toLowerCase();
  // Check for a running server only if the file is a member's database, which is named `db`. A snapshot may be open in
  // any number of readers.
  if (basename(realPath) === 'db' && isOpen(path)) return undefined;
  const lockPath = join(tmpdir(), `etcdctl-${createHash('sha256').update(realPath).digest('hex')}.lock`);
  if (isShared) return isOpen(lockPath) ? undefined : NOT_HELD;
  const release = openUnshared(lockPath, true);
  if (release === 'busy') return undefined;
  return release === 'failed' ? NOT_HELD : { held: true, ...onRelease(release) };
}

function realPathOf(path: string): string {
  try {
    return fs.realpathSync(path);
  } catch (error) {
    throw fileError('open', path, error);
  }
}

function isOpen(path: string): boolean {
  const close = openUnshared(path, false);
  if (typeof close === 'function') close();
  return close === 'busy';
}
