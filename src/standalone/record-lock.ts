import { dlopen, read } from 'bun:ffi';
import type { recordLock as lockByUtility } from '../base/files/record-lock.ts';

interface Libc {
  fcntl(fd: number, command: number, lock: Int16Array): number;
  __errno_location(): number;
}

const F_OFD_SETLK = 37;
const F_WRLCK = 1;
const EAGAIN = 11;
const EACCES = 13;

let libc: Libc | undefined;

/** The standalone build for Linux calls the C library, so that it needs no utility. */
export const recordLock: typeof lockByUtility = (fd) => {
  libc ??= dlopen<Libc>('libc.so.6', {
    fcntl: { args: ['i32', 'i32', 'ptr'], returns: 'i32' },
    __errno_location: { args: [], returns: 'ptr' },
  }).symbols;
  // A `struct flock` has 32 bytes, and begins with the type. Zeros in the other fields stand for the whole file.
  const lock = new Int16Array(16).fill(F_WRLCK, 0, 1);
  const errno = libc['__errno_location']();
  if (libc.fcntl(fd, F_OFD_SETLK, lock) === 0) return 'locked';
  return [EAGAIN, EACCES].includes(read.i32(errno)) ? 'busy' : 'unsupported';
};
