/**
 * The file lock on Windows. Node cannot call LockFileEx as bbolt does, but it can open a file without sharing it, which
 * fails while any other process has the file open. That shows a running server, etcd or ours. It would also exclude our
 * own reads, so the lock that we hold is a second file, in the temporary directory.
 */
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileError } from './node-files.ts';

/** Flags of libuv that Node does not export. */
const UV_FS_O_EXLOCK = 0x1000_0000;
/** Deletes the file when it is closed, also if the process is killed. */
const UV_FS_O_TEMPORARY = 0x40;

const NOT_HELD = { held: false, release: (): void => undefined };

/** @returns undefined if another process holds the lock */
export function tryLockOnWindows(path: string, isShared: boolean): { held: boolean; release(): void } | undefined {
  const realPath = realPathOf(path).toLowerCase();
  // Only the database of a member has a server. Snapshots may have any number of readers.
  if (basename(realPath) === 'db' && isOpen(path)) return undefined;
  const lockPath = join(tmpdir(), `etcdctl-${createHash('sha256').update(realPath).digest('hex')}.lock`);
  if (isShared) return isOpen(lockPath) ? undefined : NOT_HELD;
  const fd = openUnshared(lockPath, fs.constants.O_CREAT | UV_FS_O_TEMPORARY);
  if (fd === 'busy') return undefined;
  if (fd === 'failed') return NOT_HELD;
  // A runtime that ignores the flag opens the file a second time.
  return { held: isOpen(lockPath), release: () => fs.closeSync(fd) };
}

function realPathOf(path: string): string {
  try {
    return fs.realpathSync(path);
  } catch (error) {
    throw fileError('open', path, error);
  }
}

function isOpen(path: string): boolean {
  const fd = openUnshared(path, 0);
  if (typeof fd === 'number') fs.closeSync(fd);
  return fd === 'busy';
}

function openUnshared(path: string, flags: number): number | 'busy' | 'failed' {
  try {
    return fs.openSync(path, UV_FS_O_EXLOCK | flags);
  } catch (error) {
    return fileError('open', path, error).code === 'EBUSY' ? 'busy' : 'failed';
  }
}
