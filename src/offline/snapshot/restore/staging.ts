import { dirname, join, relative, resolve } from 'node:path';
import type { FileLock, TakeLock } from '../../../base/files/file-lock.ts';
import { makeDirectoriesDurably } from '../../../base/files/directories.ts';
import { FileError, type FileSystem, ifReadable, quote } from '../../../base/index.ts';
import { type DataDirPaths, dataDirPaths, isOccupied } from '../../../storage/schema/index.ts';
import { SnapshotError } from '../errors.ts';
import { isLockTimeout, startedMeanwhile } from '../member-files/locked-database.ts';
import { type MovedAside, type Replacement, replaceMember } from '../member-files/replace-member.ts';
import { isWithin } from '../member-files/transfer.ts';

const SUFFIX = '.restoring';

const concurrentRestore = (dataDir: string): SnapshotError =>
  new SnapshotError('exists', `another restore is running in ${quote(dataDir)}`, { hint: 'wait until it has ended' });

/**
 * A data directory under construction. The files are created next to the target, and `commit` puts them in place, so that
 * etcd never starts on a partial member. After a failure, `discard` removes everything that was created.
 */
export class Staging {
  readonly #files: FileSystem;
  /** The final paths. */
  readonly target: DataDirPaths;
  readonly #memberDir: string;
  /** The temporary directory of the write-ahead log, if it is outside the member's directory. */
  readonly #walDir: string | undefined;
  /** Whether another restore, killed or running, already had files in the data directory. */
  readonly #hadLeftover: boolean;
  /** Whether the member's directory was renamed to its target. */
  #isPlaced = false;
  /** Whether the temporary directories belong to this restore and not to a concurrent restore. */
  #isOwner = false;
  #lock: FileLock | undefined;
  readonly #asideSuffix: string | undefined;
  /** Parent directories that were created. They are removed after a failure if they are empty. */
  readonly #parents: { readonly deepest: string; readonly topmost: string }[] = [];

  /**
   * @param asideSuffix `commit` moves an existing member to a directory with this suffix. If undefined, the target must
   * be free.
   * @throws SnapshotError `exists` if the target is in use; FileError
   */
  constructor(files: FileSystem, dataDir: string, walDir: string | undefined, asideSuffix?: string) {
    this.#files = files;
    this.target = dataDirPaths(dataDir, walDir);
    this.#asideSuffix = asideSuffix;
    this.#memberDir = this.target.memberDir + SUFFIX;
    this.#hadLeftover = ifReadable(() => files.stat(this.#memberDir)) !== undefined;
    const hasOnlyLeftover = this.#hadLeftover && ifReadable(() => files.list(dataDir))?.length === 1;
    if (asideSuffix === undefined && !hasOnlyLeftover && isOccupied(files, dataDir)) throw this.#occupied();
    if (asideSuffix === undefined && walDir && files.stat(walDir))
      throw new SnapshotError('exists', `wal-dir ${quote(walDir)} exists`);
    this.#walDir = isWithin(this.target.memberDir, this.target.walDir)
      ? undefined
      : resolve(this.target.walDir) + SUFFIX;
    // A killed restore never leaves the temporary directory of the log without that of the member.
    if (asideSuffix === undefined && !this.#hadLeftover && this.#walDir !== undefined && files.stat(this.#walDir)) {
      throw new SnapshotError('exists', `${quote(this.#walDir)} exists: remove it if a restore was killed there`);
    }
  }

  #occupied(): SnapshotError {
    const hint = `another restore is running there or was killed; if it was killed, remove ${this.#memberDir}`;
    const message = `data-dir ${quote(this.target.dataDir)} not empty or could not be read`;
    return new SnapshotError('exists', message, this.#hadLeftover ? { hint } : {});
  }

  /** The temporary paths, where the files are created. */
  get paths(): DataDirPaths {
    const memberDir = this.#memberDir;
    const snapDir = join(memberDir, 'snap');
    const walDir = this.#walDir ?? join(memberDir, relative(this.target.memberDir, this.target.walDir));
    return { dataDir: this.target.dataDir, memberDir, snapDir, walDir, database: join(snapDir, 'db') };
  }

  /** The directories above the data directory and the log that `begin` has created, the topmost first. */
  get createdParents(): string[] {
    const created: string[] = [];
    for (const { deepest, topmost } of this.#parents) {
      for (let path = deepest; path.length >= topmost.length; path = dirname(path)) created.unshift(path);
    }
    return created.filter((path) => path !== resolve(this.target.dataDir));
  }

  /**
   * Removes the files of a killed restore, and creates the temporary directories.
   * @param lock keeps other restores out of the data directory until `release` is called
   */
  async begin(lock: TakeLock): Promise<void> {
    const { dataDir } = this.target;
    this.#make(dataDir, dataDir);
    this.#lock = await lock(dataDir, 0).catch((error: unknown) => {
      if (isLockTimeout(error)) throw concurrentRestore(dataDir);
      // Go's etcdutl takes no lock, so a restore into a free directory has to work without the lock.
      if (this.#asideSuffix === undefined && error instanceof FileError) return undefined;
      throw error;
    });
    // Only the lock proves that the files are not those of a running restore.
    if (this.#asideSuffix !== undefined || (this.#hadLeftover && this.#lock?.held === true)) this.#removeTemporary();
    else if (this.#hadLeftover) throw this.#occupied();
    this.#isOwner = this.#make(this.paths.snapDir, dataDir);
    if (!this.#isOwner) throw concurrentRestore(dataDir);
    if (this.#walDir) this.#make(dirname(this.#walDir), dirname(this.#walDir));
  }

  release(): void {
    this.#lock?.release();
  }

  /** Moves everything to its final path and syncs it to disk. Returns where the old files are, if there were any. */
  async commit(
    job: Pick<Replacement, 'database' | 'requireLogUnused' | 'hasRoomForCopy' | 'log' | 'signal'>,
  ): Promise<MovedAside> {
    const [files, target, asideSuffix] = [this.#files, this.target, this.#asideSuffix];
    files.syncDirectory(this.paths.snapDir);
    files.syncDirectory(this.#memberDir);
    const replaces = asideSuffix !== undefined && files.stat(target.memberDir) !== undefined;
    if (!replaces && this.#walDir === undefined) {
      this.#renameMemberDir();
      return {};
    }
    const staged = { memberDir: this.#memberDir, walDir: this.#walDir };
    const movedAside = await replaceMember({ ...job, files, target, staged, asideSuffix });
    try {
      this.#removeTemporary();
      for (const path of [this.#memberDir, this.#walDir]) if (path !== undefined) files.syncDirectory(dirname(path));
    } catch (error) {
      // Ignore the failure: the member is complete, and etcd ignores leftover temporary files.
      if (!(error instanceof FileError)) throw error;
    }
    return movedAside;
  }

  /** If all files of a new member are in one directory, a single rename installs them atomically. */
  #renameMemberDir(): void {
    const { dataDir, memberDir } = this.target;
    try {
      this.#files.rename(this.#memberDir, memberDir);
    } catch (error) {
      throw error instanceof FileError && error.code === 'ENOTEMPTY' ? startedMeanwhile(dataDir, error) : error;
    }
    this.#isPlaced = true;
    this.#files.syncDirectory(dataDir);
  }

  /**
   * Removes only the files that this restore created, because a server may meanwhile have been started in the same data
   * directory.
   */
  discard(): void {
    if (this.#isOwner) this.#removeTemporary();
    if (this.#isPlaced) this.#files.removeTree(this.target.memberDir);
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

  /**
   * Creates a directory and its missing parents. Returns false if the directory already existed.
   * @param parent `directory` or one of its ancestors. `discard` removes the newly created directories from `parent`
   * upwards, if they are empty.
   */
  #make(directory: string, parent: string): boolean {
    const topmost = makeDirectoriesDurably(this.#files, directory);
    if (topmost !== undefined) this.#parents.push({ deepest: resolve(parent), topmost: resolve(topmost) });
    return topmost !== undefined;
  }
}
