import { assert, type File, type FileSystem } from '../../../base/index.ts';
import type { TemporaryFile, TemporarySpace } from '../../../base/files/temporary-space.ts';
import { statedSize } from './stream.ts';

const BLOCK_BYTES = 1024 * 1024;
/** At most this much of a copy stays in memory if its file has no room. */
const MAX_MEMORY_BYTES = 1024 * BLOCK_BYTES;

/** Whether a copy of a known size fits the file and the memory together. */
export function hasRoomForCopy(space: TemporarySpace, bytes: number): boolean {
  const rest = bytes - space.roomBytes(bytes);
  return rest <= 0 || (rest <= MAX_MEMORY_BYTES && !space.isMemoryShort(rest, rest));
}

/** The bytes of a database. They begin in a temporary file, and continue in memory once that file has no more room. */
class TemporaryCopy {
  size = 0;
  readonly #space: TemporarySpace;
  #file: TemporaryFile | undefined;
  #blocks: Uint8Array[] = [];
  #users = 1;

  constructor(space: TemporarySpace) {
    this.#space = space;
  }

  /** The copy is discarded when it has been released, and every file that was opened on it is closed. */
  open(path: string): File {
    this.#users++;
    const fileAt = (bytes: Uint8Array, position: number): TemporaryFile | undefined => {
      assert(position === this.size, 'a temporary copy is written in order');
      return this.#fileFor(bytes);
    };
    const appended = (bytes: Uint8Array, isInFile: boolean | undefined): number => {
      if (isInFile) this.size += bytes.length;
      else this.#appendInMemory(bytes);
      return bytes.length;
    };
    return {
      path,
      size: () => this.size,
      readAt: (into, position) => this.#read(into, position),
      readAtAsync: async (into, position) => this.#read(into, position),
      writeAt: (bytes, position) => appended(bytes, fileAt(bytes, position)?.append(bytes)),
      writeAtAsync: async (bytes, position) => appended(bytes, await fileAt(bytes, position)?.appendAsync(bytes)),
      truncate: () => assert(false, 'a temporary copy only grows'),
      // A file without a name cannot survive a crash, so it need not be durable.
      fsync() {},
      fdatasync() {},
      async fdatasyncAsync() {},
      close: () => this.release(),
      [Symbol.dispose]: () => this.release(),
    };
  }

  release(): void {
    if (--this.#users > 0) return;
    this.#file?.close();
    this.#blocks = [];
  }

  /** The first bytes of a database state its size, so the directory is chosen only when they have arrived. */
  #fileFor(bytes: Uint8Array): TemporaryFile | undefined {
    if (this.size === 0) this.#file ??= this.#space.create(statedSize(bytes) || undefined);
    return this.#blocks.length === 0 ? this.#file : undefined;
  }

  get #fileBytes(): number {
    return this.#file?.size ?? 0;
  }

  #appendInMemory(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length;) {
      const heldBytes = this.size - this.#fileBytes;
      const offset = heldBytes % BLOCK_BYTES;
      if (offset === 0) {
        if (heldBytes >= MAX_MEMORY_BYTES || this.#space.isMemoryShort(heldBytes))
          throw this.#space.noRoomError(this.#file);
        this.#blocks.push(new Uint8Array(BLOCK_BYTES));
      }
      const part = bytes.subarray(at, at + BLOCK_BYTES - offset);
      this.#blocks.at(-1)?.set(part, offset);
      at += part.length;
      this.size += part.length;
    }
  }

  /** A read ends at the end of the file or of a block. */
  #read(into: Uint8Array, position: number): number {
    const wanted = Math.max(0, Math.min(into.length, this.size - position));
    const inMemory = position - this.#fileBytes;
    if (inMemory < 0) {
      const part = into.subarray(0, Math.min(wanted, -inMemory));
      this.#file?.read(part, position);
      return part.length;
    }
    const offset = inMemory % BLOCK_BYTES;
    const part = this.#blocks[Math.floor(inMemory / BLOCK_BYTES)]?.subarray(offset, offset + wanted) ?? [];
    into.set(part);
    return part.length;
  }
}

export interface TemporaryCopies {
  /** A path that no other file has. It is only a name for messages. */
  readonly path: string;
  /**
   * A file that is created in this file system with a name that begins with `path` is a temporary copy. The file system
   * finds the copy until `removeTree` is called for its name. All other paths lead to the real files.
   */
  readonly files: FileSystem;
}

/** Writing a copy, and reading it, may throw TemporaryFileError. */
export function temporaryCopies(files: FileSystem, space: TemporarySpace): TemporaryCopies {
  const prefix = `${space.directory}/etcd-snapshot-${crypto.randomUUID()}`;
  const copies = new Map<string, TemporaryCopy>();
  const withCopies: FileSystem = {
    open(path, mode) {
      if (mode === 'create' && path.startsWith(prefix)) copies.set(path, new TemporaryCopy(space));
      return copies.get(path)?.open(path) ?? files.open(path, mode);
    },
    stat(path) {
      if (!path.startsWith(prefix)) return files.stat(path);
      const copy = copies.get(path);
      return copy && { kind: 'file', size: copy.size, mode: 0o600 };
    },
    removeTree(path) {
      if (!path.startsWith(prefix)) return files.removeTree(path);
      copies.get(path)?.release();
      copies.delete(path);
    },
    list: (directory) => files.list(directory),
    makeDirectories: (path) => files.makeDirectories(path),
    chmod: (path, mode) => files.chmod(path, mode),
    rename: (from, to) => files.rename(from, to),
    remove: (path) => files.remove(path),
    removeEmpty: (directory) => files.removeEmpty(directory),
    syncDirectory: (path) => files.syncDirectory(path),
    syncDirectoryAsync: (path) => files.syncDirectoryAsync(path),
  };
  return { path: prefix, files: withCopies };
}
