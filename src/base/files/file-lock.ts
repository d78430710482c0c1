import fs from 'node:fs';
import { warning, type Warning } from '../advice/message.ts';
import { attempt } from '../attempt.ts';
import { sleep } from '../waiting/wait.ts';
import { onRelease, type Releasable } from '../release.ts';
import { tryLockOnWindows } from './file-lock-windows.ts';
import { FileError } from './file-errors.ts';
import { flock, NO_LOCK_REASON } from './flock.ts';
import { lockingDescriptors } from './node-files.ts';
import { fileError, systemPath } from './system-files.ts';

/**
 * The lock that bbolt takes on a database file: flock(2), shared for reading and exclusive for writing.
 *
 * On Linux, flock.ts takes the lock. If that fails, /proc/locks still shows whether another process in our PID namespace
 * holds the lock. On macOS, a flag of open(2) takes the lock. For Windows, see file-lock-windows.ts.
 *
 * index.ts does not export this file, because most commands should not load node:child_process.
 */
export interface FileLock extends Releasable {
  /**
   * Whether we hold the lock. False if this system gives us no way to take it. In that case, we only know that we found
   * no other process holding the lock.
   */
  readonly held: boolean;
  /** Set if we do not hold the lock, but would have found any process of this machine that holds it. */
  readonly isSurelyFree?: boolean;
}

/** The warning for work that goes on although its lock could not be taken. */
export const notLocked = (subject: string, risk: string): Warning =>
  warning`cannot lock ${subject} ${NO_LOCK_REASON}: ${risk}`;

/** The warning that is shown when a database is changed although its lock could not be taken. */
export const NOT_LOCKED: Warning = notLocked('the database', 'a running etcd may go unnoticed');

export type LockKind = 'shared' | 'exclusive';

/** The type of `lockFile` for a fixed kind of lock, so that tests can replace the function. */
export type TakeLock = (path: string, timeoutMs: number, signal?: AbortSignal) => Promise<FileLock>;

const RETRY_MS = 50;

/**
 * Waits for the lock on an existing file.
 * @param timeoutMs Infinity waits without a limit
 * @throws FileError with code `EWOULDBLOCK` when the time is up; the signal's reason when it fires
 */
export async function lockFile(
  path: string,
  kind: LockKind,
  timeoutMs: number,
  signal?: AbortSignal,
): Promise<FileLock> {
  const giveUpAt = performance.now() + timeoutMs;
  for (;;) {
    const lock = tryLockFile(path, kind);
    if (lock) return lock;
    if (performance.now() + RETRY_MS > giveUpAt) {
      throw new FileError('lock', path, 'EWOULDBLOCK', 'another process has it open, such as a running etcd');
    }
    await sleep(RETRY_MS);
    signal?.throwIfAborted();
  }
}

/** Like `lockFile`, but tries only once. Returns undefined if another process holds the lock. */
export function tryLockFile(path: string, kind: LockKind): FileLock | undefined {
  if (process.platform === 'win32') return tryLockOnWindows(path, kind === 'shared');
  const fd = process.platform === 'darwin' ? openLocked(path, kind) : openAndLock(path, kind);
  if (fd === 'busy') return undefined;
  if (fd === 'unsupported') return { held: false, isSurelyFree: seesAllLocks(), ...onRelease(() => undefined) };
  if (isSameFile(fd, path)) {
    if (kind === 'exclusive') lockingDescriptors.add(fd);
    const release = (): void => {
      lockingDescriptors.delete(fd);
      fs.closeSync(fd);
    };
    return { held: true, ...onRelease(release) };
  }
  // The path now leads to a different file than the one that we locked, for example after a defragmentation. Lock the
  // new file instead.
  fs.closeSync(fd);
  return tryLockFile(path, kind);
}

/** /proc/locks has the locks of all processes only in the first PID namespace, which has this fixed number. */
const seesAllLocks = (): boolean => attempt(() => fs.readlinkSync('/proc/self/ns/pid')) === 'pid:[4026531836]';

/** A file descriptor that holds the lock, or the reason why the lock was not taken. */
type Locked = number | 'busy' | 'unsupported';

function openAndLock(path: string, kind: LockKind): Locked {
  const fd = openForLock(path, kind);
  const result = flock(fd, kind);
  if (result === 'locked') return fd;
  const isBusy = result === 'busy' || isLockedByAnother(fd, kind);
  fs.closeSync(fd);
  return isBusy ? 'busy' : 'unsupported';
}

/** O_SHLOCK and O_EXLOCK of macOS, which Node does not export. */
const OPEN_LOCKS = { shared: 0x10, exclusive: 0x20 };

function openLocked(path: string, kind: LockKind): Locked {
  try {
    return fs.openSync(path, fs.constants.O_RDONLY | fs.constants.O_NONBLOCK | OPEN_LOCKS[kind]);
  } catch (cause) {
    if (fileError('open', path, cause).code === 'EAGAIN') return 'busy';
    // Either the file cannot be opened at all, in which case the next line throws, or its file system has no locks.
    fs.closeSync(openForLock(path, 'shared'));
    return 'unsupported';
  }
}

function isSameFile(fd: number, path: string): boolean {
  const [own, there] = [
    fs.fstatSync(fd, { bigint: true }),
    fs.statSync(systemPath(path), { bigint: true, throwIfNoEntry: false }),
  ];
  return there === undefined || (own.ino === there.ino && own.dev === there.dev);
}

/** NFS grants an exclusive lock only on a descriptor that is open for writing. */
export function openForLock(path: string, kind: LockKind): number {
  try {
    return fs.openSync(systemPath(path), kind === 'exclusive' ? 'r+' : 'r');
  } catch (error) {
    // Other file systems also lock a directory or a read-only file.
    if (kind === 'exclusive') return openForLock(path, 'shared');
    throw fileError('open', path, error);
  }
}

/** Checks in /proc/locks whether another process holds the lock. Returns false if /proc/locks does not exist. */
export function isLockedByAnother(fd: number, kind: LockKind, type: 'FLOCK' | 'OFDLCK' = 'FLOCK'): boolean {
  const list = attempt(() => fs.readFileSync('/proc/locks', 'latin1'));
  if (list === undefined) return false;
  const { dev, ino } = fs.fstatSync(fd, { bigint: true });
  return list.split('\n').some((line) => conflicts(line, type, deviceName(dev), String(ino), kind));
}

/**
 * A line has the form `1: FLOCK  ADVISORY  WRITE 4711 08:01:131090 0 EOF`, with `->` before FLOCK for a waiting
 * process.
 */
function conflicts(line: string, wanted: string, device: string, inode: string, kind: LockKind): boolean {
  const [, type, , access, , file] = line.trim().split(/\s+/);
  if (type !== wanted || (kind === 'shared' && access !== 'WRITE')) return false;
  return file === `${device}:${inode}`;
}

/** Converts Linux's packed device number to `major:minor` in hex. */
function deviceName(dev: bigint): string {
  const major = ((dev >> 8n) & 0xfffn) | ((dev >> 32n) & ~0xfffn);
  const minor = (dev & 0xffn) | ((dev >> 12n) & ~0xffn);
  return `${hex2(major)}:${hex2(minor)}`;
}

function hex2(value: bigint): string {
  return value.toString(16).padStart(2, '0');
}
