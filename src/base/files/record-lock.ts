import { spawnSync } from 'node:child_process';

/** Not 1, which is also the exit code of BusyBox for an unknown option. */
const CONFLICT_STATUS = 99;

let isSupported = true;

/**
 * Tries to take Linux's write lock of an open file description (F_OFD_SETLK) on a whole file. Node.js cannot make that
 * call, so the descriptor goes to the `flock` utility, which has `--fcntl` since util-linux 2.41.
 *
 * The standalone build replaces this file with standalone/record-lock.ts.
 */
export function recordLock(fd: number): 'locked' | 'busy' | 'unsupported' {
  if (!isSupported) return 'unsupported';
  const { status } = spawnSync('flock', ['--fcntl', '-x', '-n', '-E', String(CONFLICT_STATUS), '3'], {
    stdio: ['pipe', 'pipe', 'pipe', fd], // `ignore` would need /dev/null
  });
  if (status === 0) return 'locked';
  if (status === CONFLICT_STATUS) return 'busy';
  isSupported = false;
  return 'unsupported';
}
