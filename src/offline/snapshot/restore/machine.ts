import { dirname, resolve } from 'node:path';
import type { TakeLock } from '../../../base/files/file-lock.ts';
import { isPresent } from '../../../base/index.ts';
import { isLogInUse } from '../../../base/files/log-lock.ts';
import { volumeOf } from '../../../base/files/volume.ts';
import { lockForChange } from '../member-files/locked-database.ts';

/** The system functions, other than file access, that replacing a data directory needs. Tests replace them. */
export interface Machine {
  /** Takes the exclusive lock of a database or a directory. */
  readonly lock: TakeLock;
  isLogInUse(lastSegment: string): boolean;
  /** The number of bytes that can still be written below a directory, which need not exist yet. */
  freeBytes(directory: string): number;
}

export const thisMachine: Machine = {
  lock: lockForChange,
  isLogInUse,

  freeBytes(directory) {
    let at = resolve(directory);
    while (!isPresent(at)) at = dirname(at);
    return volumeOf(at).freeBytes;
  },
};
