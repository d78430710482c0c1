/**
 * Replaces all files of a member. An etcd that starts at any moment, even after this process was killed, gets all of
 * the old files or all of the new files, or fails. The steps are:
 *
 * 1. The old files are hard-linked into another directory. The member is unchanged.
 * 2. A short text file (the placeholder) replaces the database. From here on, etcd fails to start.
 * 3. The log and the .snap files are replaced.
 * 4. The new database replaces the placeholder.
 *
 * The directories themselves are not renamed, because etcd would start as an empty member between two renames. Leaving
 * them in place also preserves their owners, mounts and links.
 */
import { basename, dirname, join, resolve } from 'node:path';
import { discardTree } from '../../../base/files/directories.ts';
import { FileError, type FileSystem, type LogSink, messageOf } from '../../../base/index.ts';
import type { DataDirPaths } from '../../../storage/schema/index.ts';
import { type LockedDatabase, startedMeanwhile } from './locked-database.ts';
import { isRestoreUnfinished, writePlaceholder } from './placeholder.ts';
import { copyFile, isWithin, makeDirectoryLike, moveFile, shareFile, type Transfer, transferTree } from './transfer.ts';

/** The places in which the old files are kept. */
export interface MovedAside {
  readonly dataDir?: string;
  readonly walDir?: string;
}

export interface Replacement {
  readonly files: FileSystem;
  readonly target: DataDirPaths;
  /** The database of `target`. */
  readonly database: LockedDatabase;
  /**
   * The new files, complete and synced. `memberDir` is in the data directory. `walDir` is set only for a log outside
   * the member's directory. The caller removes any staged files that remain.
   */
  readonly staged: { readonly memberDir: string; readonly walDir: string | undefined };
  /** The suffix of the directories in which the old files are kept. Undefined is allowed only if no old files exist. */
  readonly asideSuffix: string | undefined;
  /** Throws if a member runs on the old log. A restore into a free target needs no such check. */
  readonly requireLogUnused?: () => void;
  readonly hasRoomForCopy: (bytes: number) => boolean;
  readonly log: LogSink;
  readonly signal?: AbortSignal | undefined;
}

const databaseIn = (memberDir: string): string => join(memberDir, 'snap', 'db');

/**
 * Replaces a member's files, and puts the old files back if that fails.
 * @throws SnapshotError `exists`, FileError, the signal's reason
 */
export const replaceMember = (job: Replacement): Promise<MovedAside> => new MemberReplacement(job).run();

class MemberReplacement {
  readonly #job: Replacement;
  readonly #files: FileSystem;
  readonly #hadDatabase: boolean;
  /** The directories of the target that did not exist, the deepest first. */
  readonly #missing: readonly string[];
  readonly #movedAside: { dataDir?: string; walDir?: string } = {};
  #keptMemberDir: string | undefined;

  constructor(job: Replacement) {
    const { walDir, snapDir, memberDir } = job.target;
    this.#job = job;
    this.#files = job.files;
    this.#hadDatabase = job.database.exists;
    this.#missing = [walDir, snapDir, memberDir].filter((path) => !job.files.stat(path));
  }

  async run(): Promise<MovedAside> {
    const { staged, log, signal, target } = this.#job;
    try {
      await this.#keepOldFiles();
      signal?.throwIfAborted();
      // The database's lock does not stop a member with another data directory from starting during the copy.
      this.#job.requireLogUnused?.();
      await this.#putPlaceholder();
      this.#removeFiles();
      await this.#bringFiles(staged.memberDir, staged.walDir, moveFile);
      await this.#bringDatabase(databaseIn(staged.memberDir), moveFile);
      return this.#movedAside;
    } catch (error) {
      await this.#undo().catch((cause: unknown) => {
        const kept = Object.values(this.#movedAside).join(', ');
        const fields = { 'data-dir': target.dataDir, 'old-files': kept, error: messageOf(cause) };
        log({ level: 'warn', message: 'failed to put the old files back', fields });
      });
      throw error;
    }
  }

  async #keepOldFiles(): Promise<void> {
    const { target, staged, database, asideSuffix } = this.#job;
    const hasMember = !this.#missing.includes(target.memberDir);
    const hasSeparateLog = staged.walDir !== undefined && !this.#missing.includes(target.walDir);
    if (asideSuffix === undefined) {
      if (hasMember || hasSeparateLog) throw startedMeanwhile(target.dataDir);
      return;
    }
    const isLeftOut = (path: string): boolean => this.#staysInPlace(path);
    if (hasSeparateLog) {
      this.#movedAside.walDir = resolve(target.walDir) + asideSuffix;
      await transferTree(this.#files, target.walDir, this.#movedAside.walDir, shareFile, isLeftOut);
    }
    if (!hasMember) return;
    const memberDir = this.#makeKeptMemberDir(asideSuffix);
    await transferTree(this.#files, target.memberDir, memberDir, shareFile, isLeftOut);
    if (database.exists) await this.#keepDatabase(databaseIn(memberDir));
  }

  /**
   * Creates the directory in which the old member's files are kept, and returns its path. That is `<data
   * directory><suffix>/member`, or `member<suffix>` if the data directory is a mount point.
   */
  #makeKeptMemberDir(suffix: string): string {
    const files = this.#files;
    const { dataDir, memberDir } = this.#job.target;
    // Try to rename an empty directory, because only a rename shows whether two directories are on the same mount.
    const empty = join(this.#job.staged.memberDir, 'old');
    makeDirectoryLike(files, memberDir, empty);
    this.#movedAside.dataDir = resolve(dataDir) + suffix;
    try {
      this.#keptMemberDir = join(this.#movedAside.dataDir, 'member');
      makeDirectoryLike(files, dataDir, this.#movedAside.dataDir);
      files.rename(empty, this.#keptMemberDir);
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      removeIfEmpty(files, this.#movedAside.dataDir);
      this.#keptMemberDir = this.#movedAside.dataDir = memberDir + suffix;
      files.rename(empty, this.#keptMemberDir);
    }
    files.syncDirectory(dirname(this.#keptMemberDir));
    return this.#keptMemberDir;
  }

  /**
   * Saves the old database at `kept`. It makes a copy, because the original file is made invalid when it is replaced.
   * On a full or failing disk, it makes a hard link instead.
   */
  async #keepDatabase(kept: string): Promise<void> {
    const files = this.#files;
    const { database, hasRoomForCopy, signal } = this.#job;
    try {
      if (hasRoomForCopy(files.stat(database.path)?.size ?? 0)) await copyFile(files, database.path, kept, signal);
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
    }
    if (!files.stat(kept)) await shareFile(files, database.path, kept);
    files.syncDirectory(dirname(kept));
  }

  async #putPlaceholder(): Promise<void> {
    const { target, staged, database } = this.#job;
    makeDirectoryLike(this.#files, staged.memberDir, target.memberDir);
    makeDirectoryLike(this.#files, dirname(databaseIn(staged.memberDir)), target.snapDir);
    const like = database.exists ? database.path : databaseIn(staged.memberDir);
    await this.#replaceDatabase((path) => writePlaceholder(this.#files, path, like));
  }

  #bringDatabase(from: string, transfer: Transfer): Promise<void> {
    return this.#replaceDatabase((path) => transfer(this.#files, from, path));
  }

  async #replaceDatabase(create: (path: string) => void | Promise<void>): Promise<void> {
    const temporary = this.#job.database.temporaryPath();
    try {
      await create(temporary);
      await this.#job.database.replace(temporary);
    } catch (error) {
      discardTree(this.#files, temporary);
      throw error;
    }
  }

  /**
   * Two paths are left alone: the database, which is replaced in a separate step, and `lost+found`, which belongs to
   * the file system.
   */
  #staysInPlace(path: string): boolean {
    const { target, database } = this.#job;
    const name = basename(path);
    if (name === 'lost+found') return true;
    return resolve(dirname(path)) === resolve(target.snapDir) && ['db', basename(database.path)].includes(name);
  }

  /** Removes all files of the target except the database. */
  #removeFiles(): void {
    const { target, staged } = this.#job;
    const needed = [target.snapDir, target.walDir].map((path) => resolve(path));
    const empty = (directory: string): void => {
      if (!this.#files.stat(directory)) return;
      for (const path of this.#files.list(directory).map((name) => resolve(directory, name))) {
        if (needed.some((each) => each === path || isWithin(path, each))) empty(path);
        else if (!this.#staysInPlace(path)) this.#files.removeTree(path);
      }
      this.#files.syncDirectory(directory);
    };
    empty(target.memberDir);
    if (staged.walDir !== undefined) empty(target.walDir);
  }

  /** Transfers all files except the database to the target. */
  async #bringFiles(memberDir: string | undefined, walDir: string | undefined, transfer: Transfer): Promise<void> {
    const { target } = this.#job;
    if (walDir !== undefined) await transferTree(this.#files, walDir, target.walDir, transfer, () => false);
    if (memberDir === undefined) return;
    const isDatabase = (path: string): boolean => path === databaseIn(memberDir);
    await transferTree(this.#files, memberDir, target.memberDir, transfer, isDatabase);
  }

  async #undo(): Promise<void> {
    const { database } = this.#job;
    const memberDir = this.#keptMemberDir;
    if (database.isReplaced && Object.keys(this.#movedAside).length === 0) {
      // The target had no files before the restore, so just remove the directories that the restore created.
      for (const path of this.#missing) this.#files.removeTree(path);
    } else if (database.isReplaced) {
      if (!isRestoreUnfinished(this.#files, database.path)) await this.#putPlaceholder();
      this.#removeFiles();
      await this.#bringFiles(memberDir, this.#movedAside.walDir, shareFile);
      if (this.#hadDatabase && memberDir) await this.#bringDatabase(databaseIn(memberDir), shareFile);
      else this.#files.remove(database.path);
    }
    for (const path of this.#missing) removeIfEmpty(this.#files, path);
    for (const path of Object.values(this.#movedAside)) this.#files.removeTree(path);
  }
}

function removeIfEmpty(files: FileSystem, directory: string): void {
  try {
    files.removeEmpty(directory);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
  }
}
