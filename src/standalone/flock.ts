import { dlopen, read } from 'bun:ffi';
import type { flock as flockByUtility } from '../base/files/flock.ts';

interface Libc {
  flock(fd: number, operation: number): number;
  __errno_location(): number;
}

const OPERATIONS = { shared: 1, exclusive: 2 };
const LOCK_NB = 4;
const EWOULDBLOCK = 11;

let libc: Libc | undefined;

/** The standalone build for Linux calls the C library, so that it also locks in a container without utilities. */
export const flock: typeof flockByUtility = (fd, kind) => {
  libc ??= dlopen<Libc>('libc.so.6', {
    flock: { args: ['i32', 'i32'], returns: 'i32' },
    __errno_location: { args: [], returns: 'ptr' },
  }).symbols;
  const errno = libc['__errno_location']();
  if (libc.flock(fd, OPERATIONS[kind] | LOCK_NB) === 0) return 'locked';
  return read.i32(errno) === EWOULDBLOCK ? 'busy' : 'unsupported';
};

export const NO_LOCK_REASON = 'on this file system';
