import { basename, dirname, join, resolve } from 'node:path';
import { hint, type Message } from '../advice/message.ts';
import { detailsOf, ExplainedError } from '../explained-error.ts';
import { workError } from '../text-error.ts';
import { onRelease } from '../release.ts';

/**
 * The file interface of the storage modules. It is small, so that tests can replace it and simulate short writes, a
 * full disk, a failing fsync or a crash at any call. `node-files.ts` has the implementation on real files.
 *
 * Calls block, except those named `...Async`, which are for long copies and for an fsync on a hot path. Every failure
 * is a `FileError`. Positions and sizes are in bytes.
 */
export interface File extends Disposable {
  /** The path passed to `open`. */
  readonly path: string;
  /** The current size of the file. */
  size(): number;
  /**
   * Reads from `position` into `into`. Returns the number of bytes read, which may be fewer than requested; 0 only at
   * the end of the file.
   */
  readAt(into: Uint8Array, position: number): number;
  readAtAsync(into: Uint8Array, position: number): Promise<number>;
  /** Writes at `position`. Returns the number of bytes written, which may be fewer than given. */
  writeAt(bytes: Uint8Array, position: number): number;
  writeAtAsync(bytes: Uint8Array, position: number): Promise<number>;
  /**
   * Declares that this large file will not be read again, so that `writeAtAsync` may bypass the page cache. The data is
   * still only durable after a sync.
   */
  bypassCache?(): void;
  /** Copies the mode of the file `from` to this file, and also its owner and group if this process is allowed to. */
  copyAccess?(from: string): void;
  /** Whether the file has been unlinked, so that only processes that have it open can use it. */
  isDeleted?(): boolean;
  /** Shortens the file, or extends it with zeros. */
  truncate(size: number): void;
  /** Makes content and metadata durable. */
  fsync(): void;
  /** Makes content durable, with the metadata needed to read it back. */
  fdatasync(): void;
  fdatasyncAsync(): Promise<void>;
  close(): void;
}

/**
 * - `read`: opens an existing file, read-only
 * - `update`: opens an existing file for reading and writing
 * - `create`: creates a file for reading and writing, mode 0600; fails with EEXIST if it exists
 * - `replace`: like `create`, but truncates an existing file
 */
export type OpenMode = 'read' | 'update' | 'create' | 'replace';

export interface FileInfo {
  readonly kind: 'file' | 'directory' | 'other';
  readonly size: number;
  /** Only the permission bits, such as 0o600. */
  readonly mode: number;
  /** The owner and the group; 0 on Windows. */
  readonly uid?: number;
  readonly gid?: number;
  /** The number of hard links to the file. */
  readonly links?: number;
}

export interface FileSystem {
  open(path: string, mode: OpenMode): File;
  /** Returns undefined if the path does not exist; throws any other error. */
  stat(path: string): FileInfo | undefined;
  /**
   * Returns the target of a symbolic link, even if the target is missing. Returns undefined if the path is not a link.
   */
  linkTarget?(path: string): string | undefined;
  /** Returns a text that is equal for all paths that lead to one file. Undefined if the path leads to no file. */
  inodeOf?(path: string): string | undefined;
  /**
   * Names in a directory, sorted bytewise.
   * @param names with `raw`, a name that is not valid UTF-8 is returned as by `rawText`. `stat`, `list` and `open` for
   * reading accept such a name.
   */
  list(directory: string, names?: 'raw'): string[];
  /**
   * Creates a directory and its missing parents, mode 0700. Returns the topmost directory created; undefined if all
   * existed.
   */
  makeDirectories(path: string): string | undefined;
  chmod(path: string, mode: number): void;
  /**
   * Copies the owner and group, and optionally the mode, from the file `from` to the file `to`. The owner and group are
   * copied only if this process is allowed to set them. `to` must not be a symbolic link.
   */
  copyAccess?(from: string, to: string, what: 'owner' | 'owner and mode'): void;
  rename(from: string, to: string): void;
  /** Creates a hard link. Fails with EEXIST if `to` exists. */
  link?(from: string, to: string): void;
  /** Removes one file. */
  remove(path: string): void;
  /** Removes a file or a directory with its contents. Does nothing if the path does not exist. */
  removeTree(path: string): void;
  /** Removes an empty directory; fails if it is not empty. */
  removeEmpty(directory: string): void;
  /** Makes changes to a directory's entries (files created, renamed, removed) durable, where the system allows that. */
  syncDirectory(path: string): void;
  syncDirectoryAsync(path: string): Promise<void>;
  /**
   * Keeps the blocks of a file allocated although the file is removed or replaced. The returned function frees them
   * without blocking. Neither call fails.
   */
  retain?(path: string): () => void;
}

function hintsFor(code: string, cause: unknown): readonly Message[] {
  if (code === 'ENOSPC') return [hint`free disk space, or choose another directory`];
  if (code !== 'EWOULDBLOCK') return detailsOf(cause);
  return [
    hint`stop that process, or wait longer with etcdutl's --timeout=DURATION; if the member is running, take a snapshot of it instead`,
  ];
}

/** A failed file operation, with a message in Go's form: `open nofile.db: no such file or directory`. */
export class FileError extends ExplainedError {
  override readonly name = 'FileError';
  /** The operation, such as `open`. */
  readonly operation: string;
  readonly path: string;
  /** The system error code, such as `ENOENT`. */
  readonly code: string;

  constructor(operation: string, path: string, code: string, reason: string, options?: ErrorOptions) {
    super(`${operation} ${path}: ${reason}`, { details: hintsFor(code, options?.cause), ...options });
    this.operation = operation;
    this.path = path;
    this.code = code;
  }
}

/** Creates a directory and its missing parents durably. Returns the topmost directory created, if any. */
export function makeDirectoriesDurably(files: FileSystem, path: string): string | undefined {
  const topmost = files.makeDirectories(path);
  if (topmost === undefined) return undefined;
  try {
    for (let made = resolve(path); made.length >= resolve(topmost).length; made = dirname(made)) {
      files.syncDirectory(dirname(made));
    }
  } catch (error) {
    discardTree(files, topmost);
    throw error;
  }
  return topmost;
}

/** Gives a complete and synced file or directory its final name, durably. @throws FileError */
export function moveIntoPlace(files: FileSystem, from: string, to: string): void {
  files.rename(from, to);
  files.syncDirectory(dirname(to));
}

/** Removes a file without waiting until its blocks are free, which can take seconds. @throws FileError */
export function removeLargeFile(files: FileSystem, path: string): void {
  const free = files.retain?.(path);
  using _blocks = free && onRelease(free);
  files.removeTree(path);
}

/**
 * Removes the files that a failed operation has left. If the removal throws a FileError, that error is ignored, so that
 * the caller can report the operation's own error.
 */
export function discardTree(files: FileSystem, path: string): void {
  try {
    files.removeTree(path);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
  }
}

/** Whether an error proves that the path leads to no file. After any other error, the file may exist. */
export const isMissingFile = (error: unknown): boolean =>
  error instanceof FileError && ['ENOENT', 'ENOTDIR', 'ENAMETOOLONG', 'ELOOP'].includes(error.code);

export const isDeniedFile = (error: unknown): error is FileError =>
  error instanceof FileError && (error.code === 'EACCES' || error.code === 'EPERM');

/**
 * Looks for an optional file. A file in a folder that the user may not enter counts as missing, because `sudo -u` keeps
 * another user's HOME. Unlike `existsSync`, this does not take an I/O error for absence. @throws FileError
 */
export function statIfPermitted(files: Pick<FileSystem, 'stat'>, path: string): FileInfo | undefined {
  try {
    return files.stat(path);
  } catch (error) {
    if (isMissingFile(error) || isDeniedFile(error)) return undefined;
    throw error;
  }
}

/** Returns undefined if `read` fails with an expected FileError. The default must not decide whether a file exists. */
export function ifReadable<Result>(read: () => Result, isExpected = (_error: FileError) => true): Result | undefined {
  try {
    return read();
  } catch (thrown) {
    const error = workError(thrown);
    if (error instanceof FileError && isExpected(error)) return undefined;
    throw error;
  }
}

/** Reads until `into` is full or the file ends; returns the bytes read. */
export function readFully(file: File, into: Uint8Array, position: number): number {
  let done = 0;
  while (done < into.length) {
    const count = file.readAt(into.subarray(done), position + done);
    if (count === 0) break;
    done += count;
  }
  return done;
}

/** Like `readFully`, without blocking. */
export async function readFullyAsync(file: File, into: Uint8Array, position: number): Promise<number> {
  let done = 0;
  while (done < into.length) {
    const count = await file.readAtAsync(into.subarray(done), position + done);
    if (count === 0) break;
    done += count;
  }
  return done;
}

/** Writes all of `bytes`, with as many calls as needed. */
export function writeFully(file: File, bytes: Uint8Array, position: number): void {
  for (let done = 0; done < bytes.length;) {
    done += progress(file, file.writeAt(bytes.subarray(done), position + done));
  }
}

/** Like `writeFully`, without blocking. */
export async function writeFullyAsync(file: File, bytes: Uint8Array, position: number): Promise<void> {
  for (let done = 0; done < bytes.length;) {
    done += progress(file, await file.writeAtAsync(bytes.subarray(done), position + done));
  }
}

/** Throws if a write stored no bytes, because the caller would otherwise retry forever. */
function progress(file: File, written: number): number {
  if (written <= 0) throw new FileError('write', file.path, 'EIO', 'short write');
  return written;
}

/**
 * Lists the files `<path>.<unique>.part`, to which other runs of a command have written their output. Returns no files
 * if the directory cannot be read.
 * @param unique matches the random part of the names
 */
export function partFilesOf(files: FileSystem, path: string, unique: RegExp): string[] {
  const [directory, prefix] = [dirname(path), `${basename(path)}.`];
  return (ifReadable(() => files.list(directory)) ?? [])
    .filter((name) => name.startsWith(prefix) && name.endsWith('.part'))
    .filter((name) => unique.test(name.slice(prefix.length, -'.part'.length)))
    .map((name) => join(directory, name));
}

/** Whether chmod has failed because the file system does not let us choose modes, as on CIFS or FAT. An I/O error does not count. */
export const isModeRefused = (error: unknown): boolean =>
  error instanceof FileError && ['EPERM', 'EACCES', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS', 'EINVAL'].includes(error.code);

/**
 * Whether a path is `directory` or below it, also through symbolic links and bind mounts. The path need not exist. Inodes
 * are compared, because Bun's `realpath` needs /proc, which a rescue system may lack.
 */
export function isInside(files: FileSystem, path: string, directory: string): boolean {
  const wanted = files.inodeOf?.(directory);
  if (wanted === undefined) return false;
  let at = path;
  while (files.inodeOf?.(at) === undefined && resolve(at) !== resolve(at, '..')) at = resolve(at, '..');
  // Not `join`, which would resolve `..` without following symbolic links.
  for (let below: string | undefined; ; at += '/..') {
    const inode = files.inodeOf?.(at);
    if (inode === wanted || inode === below) return inode === wanted;
    below = inode;
  }
}
