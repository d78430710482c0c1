import { spawnSync } from 'node:child_process';

/** The exit code of the utility if another process holds the lock. */
const CONFLICT_STATUS = 1;

/**
 * Tries flock(2) on an open file, without waiting. Node.js cannot make that call, so the descriptor goes to the `flock`
 * utility (util-linux, busybox). The lock belongs to the open file, so we still hold it after the utility exits.
 *
 * The standalone build replaces this file with standalone/flock.ts.
 */
export function flock(fd: number, kind: 'shared' | 'exclusive'): 'locked' | 'busy' | 'unsupported' {
  const { status, error } = spawnSync('flock', [kind === 'shared' ? '-s' : '-x', '-n', '3'], {
    stdio: ['pipe', 'pipe', 'pipe', fd], // `ignore` would need /dev/null
  });
  if (error) return 'unsupported';
  if (status === 0) return 'locked';
  return status === CONFLICT_STATUS ? 'busy' : 'unsupported';
}

/** Why `flock` may have returned `unsupported`, for warnings. */
export const NO_LOCK_REASON: string = 'without a working flock utility';
