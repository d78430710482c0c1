/**
 * The database of a stopped member. Every offline command that changes a member uses this class to lock and replace the
 * database. A supervisor such as systemd can start etcd at any moment. That etcd opens the database file, waits for the
 * file lock, and only then reads the log. Two rules prevent it from serving the wrong file:
 *
 * - The path of the database always leads to a file that we have locked.
 * - A file that was replaced is made invalid before we unlock it.
 */
import { randomBytes } from 'node:crypto';
import { dirname, join } from 'node:path';
import { type FileLock, lockFile, NOT_LOCKED, type TakeLock } from '../../../base/files/file-lock.ts';
import { discardTree } from '../../../base/files/directories.ts';
import { writeFully } from '../../../base/files/read-write.ts';
import { type File, FileError, type FileSystem, onRelease, quote, sleep } from '../../../base/index.ts';
import { BboltError, Database, META_PAGE_BYTES } from '../../../storage/bbolt/index.ts';
import { SnapshotError } from '../errors.ts';

/** etcd uses this prefix for its own unfinished copies of the database, and removes such files when it starts. */
const TEMPORARY_PREFIX = 'db.tmp.';

/**
 * How long we give a waiting etcd to take the database's file lock after we release it. etcd tries to take the lock
 * every 50 ms.
 */
const WAITING_SERVER_MS = 1000;

export const STOP_ETCD = 'a kubelet keeps restarting etcd until its manifest is moved out of /etc/kubernetes/manifests';

export const startedMeanwhile = (path: string, cause?: unknown): SnapshotError =>
  new SnapshotError('exists', `etcd was started on ${quote(path)} meanwhile, so its files were not replaced`, {
    hint: `stop etcd and run this again; ${STOP_ETCD}`,
    reason: 'etcd-runs',
    cause,
  });

export const lockForChange: TakeLock = (path, timeoutMs, signal) => lockFile(path, 'exclusive', timeoutMs, signal);

export interface LockOptions {
  readonly files: FileSystem;
  readonly lock: TakeLock;
  readonly lockTimeoutMs: number;
  readonly signal?: AbortSignal | undefined;
  /** The caller decides itself what to do if the database cannot be locked. */
  readonly acceptsNoLock?: boolean;
}

export class LockedDatabase {
  /**
   * The database's path, or its target if the path is a symbolic link. Replacing the link itself would move the
   * database to another disk.
   */
  readonly path: string;
  readonly #files: FileSystem;
  readonly #takeLock: TakeLock;
  /** The lock of the file at `path`; undefined while there is no file. */
  #lock: FileLock | undefined;
  #isReplaced = false;

  private constructor({ files, lock }: LockOptions, path: string, held: FileLock | undefined) {
    this.path = path;
    this.#files = files;
    this.#takeLock = lock;
    this.#lock = held;
  }

  /**
   * Locks a database, which need not exist.
   * @throws SnapshotError `exists` if a running etcd could go unnoticed; FileError, with code EWOULDBLOCK after the lock
   * timeout; the signal's reason
   */
  static async lock(path: string, options: LockOptions): Promise<LockedDatabase> {
    const { files, lock, lockTimeoutMs, signal } = options;
    if (!files.stat(path)) return new LockedDatabase(options, path, undefined);
    const taken = await lock(path, lockTimeoutMs, signal);
    // Windows finds a running server without the lock.
    if (!taken.held && !taken.isSurelyFree && process.platform !== 'win32' && !options.acceptsNoLock) {
      throw new SnapshotError('exists', `${NOT_LOCKED.text}, so nothing was changed`, {
        hint: 'install flock (util-linux) or use the standalone executable, on a file system that has locks',
      });
    }
    return new LockedDatabase(options, files.linkTarget?.(path) ?? path, taken);
  }

  /** Whether file locks are unavailable on this machine. A running etcd may then go unnoticed. */
  get isUnprotected(): boolean {
    return this.#lock?.held === false;
  }

  get exists(): boolean {
    return this.#lock !== undefined;
  }

  /** Whether `replace` has put another file in place, even if it failed afterwards. */
  get isReplaced(): boolean {
    return this.#isReplaced;
  }

  /** Returns an unused temporary path for a file that will be passed to `replace`. */
  temporaryPath(): string {
    return this.#unusedPath(TEMPORARY_PREFIX);
  }

  /** Removes the copies that a killed process has left beside the database. */
  removeTemporaryFiles(): void {
    const directory = dirname(this.path);
    for (const name of this.#files.list(directory)) {
      if (name.startsWith(TEMPORARY_PREFIX)) this.#files.remove(join(directory, name));
    }
  }

  /**
   * If we could not take the file lock, checks again that no server has the database open. @throws FileError
   * EWOULDBLOCK
   */
  async checkStopped(): Promise<void> {
    if (this.isUnprotected) (await this.#takeLock(this.path, 0)).release();
  }

  /**
   * Replaces the database with `next`, a complete and synced file, atomically and durably. A server that is already
   * waiting for the old file's lock then fails to start, but succeeds when it is started again.
   * @throws SnapshotError `exists` if a server has locked the old database, which is then kept; FileError
   */
  async replace(next: string): Promise<void> {
    await this.checkStopped();
    if (!this.exists) return this.#create(next);
    // We normally make the replaced file invalid, so that no server starts on it. But a file with another hard link is
    // somebody's backup, and must stay valid.
    const isShared = process.platform !== 'win32' && (this.#files.stat(this.path)?.links ?? 1) > 1;
    return isShared ? this.#replaceShared(next) : this.#swap(next);
  }

  release(): void {
    this.#lock?.release();
    this.#lock = undefined;
  }

  [Symbol.dispose](): void {
    this.release();
  }

  #unusedPath(prefix: string): string {
    return join(dirname(this.path), prefix + randomBytes(5).toString('hex'));
  }

  /** Locks `next` before `move` puts it in place. Returns the lock of the replaced file. */
  async #lockAndMove(next: string, move: () => void): Promise<FileLock | undefined> {
    const lock = await this.#takeLock(next, 0);
    try {
      move();
    } catch (error) {
      lock.release();
      throw error;
    }
    const previous = this.#lock;
    this.#lock = lock;
    this.#isReplaced = true;
    return previous;
  }

  /**
   * Puts `next` in place when no database exists, so that there was no file to lock. It uses a hard link, which unlike
   * a rename fails if a server has created its own database meanwhile.
   */
  async #create(next: string): Promise<void> {
    const files = this.#files;
    await this.#lockAndMove(next, () => {
      if (tryLink(files, next, this.path)) return;
      if (files.stat(this.path)) throw startedMeanwhile(this.path);
      files.rename(next, this.path);
    });
    files.removeTree(next);
    files.syncDirectory(dirname(this.path));
  }

  async #swap(next: string): Promise<void> {
    using old = openForInvalidation(this.#files, this.path);
    using _oldLock = await this.#lockAndMove(next, () => this.#files.rename(next, this.path));
    this.#files.syncDirectory(dirname(this.path));
    if (old?.isDeleted?.()) invalidate(old);
  }

  /**
   * Replaces a database that has other hard links. The old file must stay valid, so we cannot invalidate it to stop a
   * server that is waiting for the old file's lock. Instead, we give such a server time to take the lock, and undo the
   * replacement if it does.
   */
  async #replaceShared(next: string): Promise<void> {
    const old = this.#unusedPath('db.old.');
    const wasReplaced = this.#isReplaced;
    this.#files.link?.(this.path, old);
    using _link = onRelease(() => discardTree(this.#files, old));
    await this.#swap(next);
    await sleep(WAITING_SERVER_MS);
    if (!(await this.#isLocked(old))) return;
    using withdrawn = openForInvalidation(this.#files, this.path);
    this.#files.rename(old, this.path);
    this.#isReplaced = wasReplaced;
    this.#files.syncDirectory(dirname(this.path));
    if (withdrawn?.isDeleted?.()) invalidate(withdrawn);
    throw startedMeanwhile(this.path);
  }

  async #isLocked(path: string): Promise<boolean> {
    try {
      (await this.#takeLock(path, 0)).release();
      return false;
    } catch (error) {
      if (isLockTimeout(error)) return true;
      throw error;
    }
  }
}

export const isLockTimeout = (error: unknown): boolean => error instanceof FileError && error.code === 'EWOULDBLOCK';

/**
 * Creates a hard link. Returns false if that fails, as it does across file systems or where hard links are unsupported.
 */
export function tryLink(files: FileSystem, from: string, to: string): boolean {
  try {
    files.link?.(from, to);
    return files.link !== undefined;
  } catch (error) {
    if (error instanceof FileError) return false;
    throw error;
  }
}

function openForInvalidation(files: FileSystem, path: string): File | undefined {
  // Windows does not replace a file that any process has open.
  if (process.platform === 'win32') return undefined;
  try {
    return files.open(path, 'update');
  } catch (error) {
    // If the old database is read-only, we need not make it invalid, because a server cannot open it for writing
    // either.
    if (error instanceof FileError && error.code === 'EACCES') return undefined;
    throw error;
  }
}

function invalidate(file: File): void {
  let pageSize: number;
  try {
    ({ pageSize } = new Database(file).meta);
  } catch (error) {
    if (!(error instanceof BboltError || error instanceof FileError)) throw error;
    // We cannot parse the file, but etcd might still accept it. Make it invalid by truncating it to one byte, because
    // etcd refuses any non-empty file that is shorter than a page.
    return file.truncate(1);
  }
  for (const position of [0, pageSize]) writeFully(file, new Uint8Array(META_PAGE_BYTES), position);
}
