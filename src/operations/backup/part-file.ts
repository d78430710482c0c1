import { dirname } from 'node:path';
import { EarlySync } from '../../base/files/early-sync.ts';
import { discardTree, partFilesOf } from '../../base/files/directories.ts';
import { writeFully } from '../../base/files/read-write.ts';
import { systemClock, type File, type FileSystem, messageOf } from '../../base/index.ts';
import { localDisk } from './disk.ts';

/**
 * The size of the write buffer. It is small enough for the CPU cache: with 1 MiB, writing took three times as much
 * system time.
 */
const BUFFER_BYTES = 128 * 1024;

const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;
/** A partial file that has not changed for this long is assumed to belong to a killed run. */
const ABANDONED_MS = 15 * 60_000;

function discardAbandoned(files: FileSystem, path: string): void {
  for (const part of partFilesOf(files, path, UUID))
    if (systemClock.wallMs() - (localDisk.modifiedMs(part) ?? Infinity) > ABANDONED_MS) discardTree(files, part);
}

/** The file could not be created, or could not get its final name. The message is etcdctl's. */
export class PartFileError extends Error {
  readonly step: 'open' | 'rename';

  constructor(step: 'open' | 'rename', paths: string, cause: unknown) {
    super(`could not ${step} ${paths} (${messageOf(cause)})`, { cause });
    this.step = step;
  }
}

/**
 * A file that only its owner can access, and that appears under its name only when it is complete:
 * the data is written to `<name>.part`, synced and renamed. After `rename`, `discard` does nothing.
 */
export class PartFile {
  readonly #files: FileSystem;
  readonly #partPath: string;
  readonly #buffer = Buffer.allocUnsafe(BUFFER_BYTES);
  readonly #sync: EarlySync;
  #buffered = 0;
  #written = 0;
  #file: File | undefined;
  #isGone = false;

  private constructor(files: FileSystem, partPath: string, file: File) {
    this.#files = files;
    this.#partPath = partPath;
    this.#file = file;
    this.#sync = new EarlySync(file);
  }

  /** @throws PartFileError */
  static create(files: FileSystem, path: string): PartFile {
    const partPath = `${path}.part`;
    try {
      const isTaken = files.stat(partPath)?.kind === 'file';
      // An existing .part file is usually left over from a killed run. If another run is still writing to it, removing
      // the file makes that run fail. That is better than two runs writing into one file.
      if (isTaken) files.removeTree(partPath);
      discardAbandoned(files, path);
      const ownPath = isTaken ? `${path}.${crypto.randomUUID()}.part` : partPath;
      return new PartFile(files, ownPath, files.open(ownPath, 'create'));
    } catch (error) {
      throw new PartFileError('open', partPath, error);
    }
  }

  /** Bytes written so far, including buffered ones. */
  get size(): number {
    return this.#written + this.#buffered;
  }

  write(bytes: Uint8Array): void {
    if (this.#buffered + bytes.length > BUFFER_BYTES) this.#flush();
    if (bytes.length >= BUFFER_BYTES) {
      this.#writeOut(bytes);
      return;
    }
    this.#buffer.set(bytes, this.#buffered);
    this.#buffered += bytes.length;
  }

  /** Completes `<name>.part` and returns its path, so that it can be checked before `rename`. */
  async finish(): Promise<string> {
    if (this.#file === undefined && !this.#isGone) return this.#partPath;
    this.#flush();
    await this.#sync.settle();
    this.#open().fsync();
    this.#close();
    return this.#partPath;
  }

  /** Gives the finished file its name, durably. */
  rename(path: string): void {
    try {
      if (this.#files.stat(this.#partPath)?.size !== this.#written)
        throw new Error('another process removed or replaced it');
      this.#files.rename(this.#partPath, path);
      this.#isGone = true;
    } catch (error) {
      throw new PartFileError('rename', `${this.#partPath} to ${path}`, error);
    }
    // This is not `moveIntoPlace`, because only a failed rename has Go's message.
    this.#files.syncDirectory(dirname(path));
  }

  async discard(): Promise<void> {
    if (this.#isGone) return;
    this.#isGone = true;
    await this.#sync.settle().catch(() => undefined); // the data is not needed
    this.#close();
    this.#files.removeTree(this.#partPath);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.discard();
  }

  #open(): File {
    if (this.#file === undefined) throw new Error(`${this.#partPath} is closed`);
    return this.#file;
  }

  #close(): void {
    this.#file?.close();
    this.#file = undefined;
  }

  #flush(): void {
    this.#writeOut(this.#buffer.subarray(0, this.#buffered));
    this.#buffered = 0;
  }

  #writeOut(bytes: Uint8Array): void {
    try {
      writeFully(this.#open(), bytes, this.#written);
      this.#sync.grown(this.#written + bytes.length);
    } catch (error) {
      throw new Error(`could not write snapshot: ${messageOf(error)}`, { cause: error });
    }
    this.#written += bytes.length;
  }
}
