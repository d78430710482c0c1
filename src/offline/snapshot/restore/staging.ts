import { dirname, join, relative, resolve, sep } from 'node:path';
import { FileError, type FileSystem, makeDirectoriesDurably } from '../../../base/index.ts';
import { type DataDirPaths, dataDirPaths, isOccupied } from '../../../storage/schema/index.ts';
import { SnapshotError } from '../errors.ts';
import { quote } from '../../../base/index.ts';

const SUFFIX = '.restoring';

export const concurrentRestore = (dataDir: string): SnapshotError =>
  new SnapshotError('exists', `another restore is running in ${quote(dataDir)}`, { hint: 'wait until it has ended' });

/** The new places of directories that were in the way. */
export interface MovedAside {
  readonly dataDir?: string;
  readonly walDir?: string;
}

/**
 * A data directory under construction. The files are created next to the target and moved there with one rename (two if
 * the write-ahead log is elsewhere), so that the target never contains a partial member. After a failure, `discard`
 * removes everything that was created.
 */
export class Staging {
  readonly #files: FileSystem;
  readonly #target: DataDirPaths;
  readonly #memberDir: string;
  /** The temporary directory of the write-ahead log, if it is outside the member's directory. */
  readonly #walDir: string | undefined;
  /** Paths that have already been moved to their target. */
  readonly #placed: string[] = [];
  /** Renames that make room for the new files. They are undone after a failure. */
  readonly #moved: { readonly from: string; readonly to: string }[] = [];
  readonly #movedAside: { dataDir?: string; walDir?: string } = {};
  /** Whether the temporary directories belong to this restore and not to a concurrent one. */
  #isOwner = false;
  readonly #asideSuffix: string | undefined;
  /** Parent directories that were created. They are removed after a failure if they are empty. */
  readonly #parents: { readonly deepest: string; readonly topmost: string }[] = [];

  /**
   * @param asideSuffix `commit` moves a member that is in the way to a directory with this suffix. If undefined, the
   * target must be free.
   * @throws SnapshotError `exists` if the target is in use; FileError
   */
  constructor(files: FileSystem, dataDir: string, walDir: string | undefined, asideSuffix?: string) {
    this.#files = files;
    this.#target = dataDirPaths(dataDir, walDir);
    this.#asideSuffix = asideSuffix;
    if (asideSuffix === undefined && isOccupied(files, dataDir)) {
      const isLeftover = files.stat(dataDir)?.kind === 'directory' && files.stat(this.#target.memberDir + SUFFIX);
      const hint = `another restore is running there, or was killed: then remove ${this.#target.memberDir}${SUFFIX}`;
      throw new SnapshotError(
        'exists',
        `data-dir ${quote(dataDir)} not empty or could not be read`,
        isLeftover ? { hint } : {},
      );
    }
    if (asideSuffix === undefined && walDir && files.stat(walDir))
      throw new SnapshotError('exists', `wal-dir ${quote(walDir)} exists`);
    this.#memberDir = this.#target.memberDir + SUFFIX;
    this.#walDir = isWithin(this.#target.memberDir, this.#target.walDir)
      ? undefined
      : resolve(this.#target.walDir) + SUFFIX;
    if (asideSuffix === undefined && this.#walDir !== undefined && files.stat(this.#walDir)) {
      throw new SnapshotError('exists', `${quote(this.#walDir)} exists: remove it if a restore was killed there`);
    }
  }

  /** The final paths. */
  get target(): DataDirPaths {
    return this.#target;
  }

  /** The temporary paths, where the files are created. */
  get paths(): Pick<DataDirPaths, 'snapDir' | 'walDir' | 'database'> {
    const snapDir = join(this.#memberDir, 'snap');
    const walDir = this.#walDir ?? join(this.#memberDir, relative(this.#target.memberDir, this.#target.walDir));
    return { snapDir, walDir, database: join(snapDir, 'db') };
  }

  /** Where `commit` has moved the old member and the old write-ahead log, if there were any. */
  get movedAside(): MovedAside {
    return this.#movedAside;
  }

  /** @param lock excludes other restores from the data directory, so that the files of a killed one can be removed */
  begin(lock?: () => void): void {
    const { dataDir } = this.#target;
    if (lock) {
      this.#make(dataDir, dataDir);
      lock();
      this.#removeTemporary();
    }
    this.#isOwner = this.#make(this.paths.snapDir, dataDir);
    if (!this.#isOwner) throw concurrentRestore(dataDir);
    if (this.#walDir) this.#make(dirname(this.#walDir), dirname(this.#walDir));
  }

  /** Moves everything to its final path and syncs it to disk. */
  commit(): void {
    const { memberDir, walDir } = this.#target;
    this.#files.syncDirectory(this.paths.snapDir);
    this.#files.syncDirectory(this.#memberDir);
    if (this.#asideSuffix !== undefined) this.#makeRoom(this.#asideSuffix);
    if (this.#walDir) this.#place(this.#walDir, resolve(walDir));
    this.#place(this.#memberDir, memberDir);
  }

  /**
   * Moves the old member to `<data directory><suffix>`. The data directory itself stays, because it may be a mount
   * point or a link. If its parent is on another file system, or may not be written, the member stays in it.
   */
  #makeRoom(suffix: string): void {
    const { dataDir, memberDir, walDir } = this.#target;
    if (this.#walDir && this.#files.stat(walDir)) {
      this.#movedAside.walDir = resolve(walDir) + suffix;
      this.#moveAside(resolve(walDir), this.#movedAside.walDir);
    }
    if (!this.#files.stat(memberDir)) return;
    const old = resolve(dataDir) + suffix;
    try {
      this.#make(old, old);
      this.#files.rename(memberDir, join(old, 'member'));
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      this.#removeEmpty(old, old);
      this.#movedAside.dataDir = memberDir + suffix;
      return this.#moveAside(memberDir, memberDir + suffix);
    }
    this.#movedAside.dataDir = old;
    this.#moved.push({ from: memberDir, to: join(old, 'member') });
    this.#files.syncDirectory(old);
  }

  #moveAside(from: string, to: string): void {
    this.#files.rename(from, to);
    this.#moved.push({ from, to });
    this.#files.syncDirectory(dirname(to));
  }

  /** Removes only what was created here, because a server may have been started in the same place. */
  discard(): void {
    if (this.#isOwner) this.#removeTemporary();
    for (const path of this.#placed) this.#files.removeTree(path);
    for (const { from, to } of this.#moved.toReversed()) this.#files.rename(to, from);
    for (const { deepest, topmost } of this.#parents) this.#removeEmpty(deepest, topmost);
  }

  #removeTemporary(): void {
    if (this.#walDir) this.#files.removeTree(this.#walDir);
    this.#files.removeTree(this.#memberDir);
  }

  #removeEmpty(deepest: string, topmost: string): void {
    try {
      for (let path = deepest; path.length >= topmost.length; path = dirname(path)) this.#files.removeEmpty(path);
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
    }
  }

  #place(from: string, to: string): void {
    this.#files.rename(from, to);
    this.#placed.push(to);
    this.#files.syncDirectory(dirname(to));
  }

  /**
   * Returns false if the directory existed.
   * @param directory inside `parent`, which is kept when the rest is removed
   */
  #make(directory: string, parent: string): boolean {
    const topmost = makeDirectoriesDurably(this.#files, directory);
    if (topmost !== undefined) this.#parents.push({ deepest: resolve(parent), topmost: resolve(topmost) });
    return topmost !== undefined;
  }
}

/** Whether `path` is below `directory`. */
export function isWithin(directory: string, path: string): boolean {
  const way = relative(directory, path);
  return way !== '' && way.split(sep)[0] !== '..';
}
