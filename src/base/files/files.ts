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
