import fs from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { type FileLock, tryLockFile } from '../../../base/file-lock.ts';

/** What replacing a data directory needs of this machine, beside its files. Tests replace it. */
export interface Machine {
  /** Takes the lock of a database or a directory. Returns undefined if another process holds it. */
  lock(path: string): FileLock | undefined;
  /** The number of bytes that can still be written below a directory, which need not exist yet. */
  freeBytes(directory: string): number;
  /** The owner of a directory; undefined if it does not exist, or this process may not give files to others. */
  ownerOf(directory: string): Owner | undefined;
  /** Changes the owner of directories and all that is in them. */
  giveTo(owner: Owner, directories: readonly string[]): void;
}

export interface Owner {
  readonly uid: number;
  readonly gid: number;
}

export const thisMachine: Machine = {
  lock: (path) => tryLockFile(path, 'exclusive'),

  freeBytes(directory) {
    let at = resolve(directory);
    while (!fs.existsSync(at)) at = dirname(at);
    const { bavail, bsize } = fs.statfsSync(at);
    return bavail * bsize;
  },

  ownerOf: (directory) => (process.getuid?.() === 0 ? fs.statSync(directory, { throwIfNoEntry: false }) : undefined),

  giveTo({ uid, gid }, directories) {
    for (const directory of directories) {
      const names = fs.readdirSync(directory, { recursive: true, encoding: 'utf8' });
      for (const path of [directory, ...names.map((name) => join(directory, name))]) fs.lchownSync(path, uid, gid);
    }
  },
};
