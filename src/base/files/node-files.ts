import fs from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { File, FileSystem, OpenMode } from './files.ts';
import { FileError, ifReadable, isModeRefused } from './file-errors.ts';
import { closing, fileError, statFiles, systemPath } from './system-files.ts';
import { hasRawBytes, rawText } from '../text/raw-text.ts';
import { codeOf } from '../text/text-error.ts';

const OPEN_FLAGS: Record<OpenMode, string> = { read: 'r', update: 'r+', create: 'wx+', replace: 'w+' };

function attempt<T>(operation: string, path: string, run: () => T): T {
  // Refuse a path that is not valid UTF-8. Node would replace the invalid bytes with U+FFFD and so access a different
  // file.
  if (hasRawBytes(path)) throw new FileError(operation, path, 'EILSEQ', 'the file name is not valid UTF-8');
  return orFileError(operation, path, run);
}

function orFileError<T>(operation: string, path: string, run: () => T): T {
  try {
    return run();
  } catch (error) {
    throw fileError(operation, path, error);
  }
}

/** The descriptors with which this process holds exclusive file locks. file-lock.ts keeps the set current. */
export const lockingDescriptors: Set<number> = new Set();

/**
 * On a CIFS share, a lock is mandatory: reads and writes fail with EACCES on every descriptor except the one that holds the
 * lock, even in the same process (see flock(2)). Returns that descriptor if it explains the error, and throws otherwise.
 */
function lockingDescriptorFor(fd: number, error: unknown): number {
  if (!(error instanceof FileError) || error.code !== 'EACCES') throw error;
  const own = fs.fstatSync(fd, { bigint: true });
  for (const locking of lockingDescriptors) {
    const { dev, ino } = fs.fstatSync(locking, { bigint: true });
    if (dev === own.dev && ino === own.ino) return locking;
  }
  throw error;
}

class NodeFile implements File {
  readonly path: string;
  readonly #fd: number;
  /** A second descriptor for the same file, opened with O_DIRECT. */
  #directFd: number | undefined;

  constructor(path: string, fd: number) {
    this.path = path;
    this.#fd = fd;
  }

  size(): number {
    return orFileError('stat', this.path, () => fs.fstatSync(this.#fd).size);
  }

  readAt(into: Uint8Array, position: number): number {
    return this.#despiteOwnLock((fd) =>
      orFileError('read', this.path, () => fs.readSync(fd, into, 0, into.length, position)),
    );
  }

  readAtAsync(into: Uint8Array, position: number): Promise<number> {
    const read = (fd: number): Promise<number> =>
      this.#async('read', (done) => fs.read(fd, into, 0, into.length, position, done));
    return read(this.#fd).catch((error: unknown) => read(lockingDescriptorFor(this.#fd, error)));
  }

  writeAt(bytes: Uint8Array, position: number): number {
    return this.#despiteOwnLock((fd) =>
      attempt('write', this.path, () => fs.writeSync(fd, bytes, 0, bytes.length, position)),
    );
  }

  writeAtAsync(bytes: Uint8Array, position: number): Promise<number> {
    const write = (fd: number): Promise<number> =>
      this.#async('write', (done) => fs.write(fd, bytes, 0, bytes.length, position, done));
    const underLock = (error: unknown): Promise<number> => write(lockingDescriptorFor(this.#fd, error));
    if (this.#directFd === undefined) return write(this.#fd).catch(underLock);
    return write(this.#directFd).catch((error: unknown) => {
      // Fall back to an ordinary write on EINVAL. O_DIRECT needs aligned memory, positions and lengths, and Node
      // (unlike Bun) does not align large buffers.
      if (error instanceof FileError && error.code === 'EINVAL') return write(this.#fd).catch(underLock);
      return underLock(error);
    });
  }

  bypassCache(): void {
    if (process.platform !== 'linux') return;
    try {
      this.#directFd ??= fs.openSync(`/proc/self/fd/${this.#fd}`, fs.constants.O_WRONLY | fs.constants.O_DIRECT);
    } catch {
      // Some file systems do not support O_DIRECT, and /proc may be missing.
    }
  }

  copyAccess(from: string): void {
    if (process.platform !== 'win32') copyAccessTo(this.#fd, this.path, from, true);
  }

  isDeleted(): boolean {
    return attempt('stat', this.path, () => fs.fstatSync(this.#fd).nlink === 0);
  }

  truncate(size: number): void {
    this.#despiteOwnLock((fd) => attempt('truncate', this.path, () => fs.ftruncateSync(fd, size)));
  }

  fsync(): void {
    attempt('sync', this.path, () => fs.fsyncSync(this.#fd));
  }

  fdatasync(): void {
    attempt('sync', this.path, () => fs.fdatasyncSync(this.#fd));
  }

  async fdatasyncAsync(): Promise<void> {
    await this.#async<void>('sync', (done) => fs.fdatasync(this.#fd, (error) => done(error, undefined)));
  }

  close(): void {
    for (const fd of [this.#directFd, this.#fd]) {
      if (fd !== undefined) orFileError('close', this.path, () => fs.closeSync(fd));
    }
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #despiteOwnLock<T>(run: (fd: number) => T): T {
    try {
      return run(this.#fd);
    } catch (error) {
      return run(lockingDescriptorFor(this.#fd, error));
    }
  }

  #async<T>(operation: string, start: (done: (error: Error | null, result: T) => void) => void): Promise<T> {
    return new Promise((resolve, reject) => {
      start((error, result) => (error ? reject(fileError(operation, this.path, error)) : resolve(result)));
    });
  }
}

function copyAccessTo(fd: number, path: string, from: string, withMode: boolean): void {
  const source = attempt('stat', from, () => fs.statSync(from));
  const own = attempt('stat', path, () => fs.fstatSync(fd));
  const owner = own.uid === 0 ? source.uid : own.uid;
  try {
    if (own.uid !== owner || own.gid !== source.gid) attempt('chown', path, () => fs.fchownSync(fd, owner, source.gid));
  } catch (error) {
    // Ignore the failure if only the group was to change. A user other than root can assign a file only to a group that
    // the user belongs to.
    if (own.uid !== owner) throw error;
  }
  // For a directory, copy the set-group-ID bit too, because that bit decides the group of the files created in it.
  const mode = source.mode & (own.isDirectory() ? 0o3777 : 0o777);
  try {
    if (withMode && own.mode !== source.mode) attempt('chmod', path, () => fs.fchmodSync(fd, mode));
  } catch (error) {
    // The new file stays private, which locks out the owner of the source only if that is another user.
    if (!isModeRefused(error) || owner !== source.uid) throw error;
  }
}

/**
 * Returns the missing directories of a path, topmost first. Node's own recursive mkdir never returns on file systems
 * where mkdir fails with "no such file", such as /proc.
 */
function missingDirectories(path: string): string[] {
  const missing: string[] = [];
  for (let at = path; ; at = dirname(at)) {
    const stats = attempt('mkdir', at, () => fs.statSync(at, { throwIfNoEntry: false }));
    if (stats?.isDirectory()) return missing;
    // If a regular file is in the place of a parent directory, leave it out of the list. The caller's mkdir then fails
    // and reports the problem, which `statSync` does not do on newer versions of Node.
    if (stats === undefined || missing.length === 0) missing.unshift(at);
    if (stats || resolve(at) === resolve(dirname(at))) return missing;
  }
}

/** Windows cannot rename or remove an open file, and virus scanners briefly open each new file. */
const RETRIES = process.platform === 'win32' ? 10 : 0;
const RETRY_MS = 100;

function renameWhenClosed(from: string, to: string): void {
  for (let retries = RETRIES; ; retries--) {
    try {
      return fs.renameSync(from, to);
    } catch (error) {
      const mayBeOpen = ['EPERM', 'EBUSY'].includes(codeOf(error) ?? '');
      if (!mayBeOpen || retries === 0) throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_MS);
    }
  }
}

const openFile = (path: string, mode: OpenMode): number =>
  (mode === 'read' ? orFileError : attempt)('open', path, () => fs.openSync(systemPath(path), OPEN_FLAGS[mode], 0o600));

/** The file system of this machine. */
export const nodeFiles: FileSystem = {
  open: (path, mode) => new NodeFile(path, openFile(path, mode)),

  ...statFiles,

  inodeOf(path) {
    const stats = ifReadable(() => orFileError('stat', path, () => fs.statSync(systemPath(path), { bigint: true })));
    // Some file systems of Windows report 0 for every file.
    return stats?.ino ? `${stats.dev}:${stats.ino}` : undefined;
  },

  linkTarget(path) {
    const isLink = attempt('lstat', path, () => fs.lstatSync(path, { throwIfNoEntry: false }))?.isSymbolicLink();
    if (!isLink) return undefined;
    return attempt('readlink', path, () =>
      fs.existsSync(path) ? fs.realpathSync.native(path) : fs.readlinkSync(path),
    );
  },

  list(directory, form) {
    // Under Wine, Bun cannot list `.` or a relative path of several parts.
    const path = systemPath(process.platform === 'win32' ? resolve(directory) : directory);
    const names = orFileError('open', directory, () =>
      form === 'raw' ? fs.readdirSync(path, 'buffer').map((name) => rawText(name)) : fs.readdirSync(path),
    );
    return names.sort((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
  },

  makeDirectories(path) {
    const made: string[] = [];
    try {
      for (const directory of missingDirectories(path)) {
        attempt('mkdir', directory, () => fs.mkdirSync(directory, 0o700));
        made.unshift(directory);
      }
    } catch (error) {
      for (const directory of made) attempt('remove', directory, () => fs.rmdirSync(directory));
      throw error;
    }
    return made.at(-1);
  },

  chmod(path, mode) {
    attempt('chmod', path, () => fs.chmodSync(path, mode));
  },

  copyAccess(from, to, what) {
    if (process.platform === 'win32') return;
    const fd = attempt('open', to, () => fs.openSync(to, fs.constants.O_RDONLY | fs.constants.O_NOFOLLOW));
    using _file = closing(fd);
    copyAccessTo(fd, to, from, what === 'owner and mode');
  },

  rename(from, to) {
    attempt('rename', `${from} ${to}`, () => renameWhenClosed(from, to));
  },

  link(from, to) {
    attempt('link', `${from} ${to}`, () => fs.linkSync(from, to));
  },

  remove(path) {
    attempt('remove', path, () => fs.unlinkSync(path));
  },

  removeTree(path) {
    attempt('remove', path, () => fs.rmSync(path, { recursive: true, force: true, maxRetries: RETRIES }));
  },

  removeEmpty(directory) {
    attempt('remove', directory, () => fs.rmdirSync(directory));
  },

  syncDirectory(path) {
    const fd = openDirectory(path);
    if (fd === undefined) return;
    using _directory = closing(fd);
    try {
      fs.fsyncSync(fd);
    } catch (error) {
      throwUnlessUnsupported(path, error);
    }
  },

  async syncDirectoryAsync(path) {
    const fd = openDirectory(path);
    if (fd === undefined) return;
    const error = await new Promise((resolve) => fs.fsync(fd, resolve));
    fs.closeSync(fd);
    if (error) throwUnlessUnsupported(path, error);
  },

  retain(path) {
    // Windows cannot replace an open file. Elsewhere, the last close of a removed file frees its blocks.
    const fd = process.platform === 'win32' ? undefined : ifReadable(() => openFile(path, 'read'));
    return () => (fd === undefined ? undefined : fs.close(fd, () => undefined));
  },
};

/** A write-only directory cannot be opened, and Go's tools write there too. */
const isWriteOnly = ({ code }: FileError): boolean => code === 'EACCES';

/** Opens a directory for a sync. Returns undefined if it cannot be synced, and that is harmless. */
function openDirectory(path: string): number | undefined {
  // Windows cannot open a directory, and makes renames durable itself.
  if (process.platform === 'win32') return undefined;
  return ifReadable(() => attempt('open', path, () => fs.openSync(path, 'r')), isWriteOnly);
}

/** A share such as CIFS cannot sync a directory, and leaves the durability of a rename to its server. */
function throwUnlessUnsupported(directory: string, cause: unknown): void {
  const error = fileError('sync', directory, cause);
  if (!['EINVAL', 'ENOTSUP', 'EOPNOTSUPP'].includes(error.code)) throw error;
}

class UnsyncedFile extends NodeFile {
  override fsync(): void {}

  override fdatasync(): void {}

  override async fdatasyncAsync(): Promise<void> {}
}

/** Like `nodeFiles`, but never syncs. The latest writes survive a crash of the process, but not of the machine. */
export const unsyncedFiles: FileSystem = {
  ...nodeFiles,
  open: (path, mode) => new UnsyncedFile(path, openFile(path, mode)),
  syncDirectory() {},
  async syncDirectoryAsync() {},
};
