/**
 * The only source of temporary files for data. A member may have its data on the same disk, or share our memory limit, so
 * every file leaves the member room and time.
 */
import { accessSync, constants } from 'node:fs';
// oxlint-disable-next-line no-restricted-imports -- this is TemporarySpace
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { attempt } from '../attempt.ts';
import { builtins } from '../builtins.ts';
import { discardTree } from './directories.ts';
import { FileError } from './file-errors.ts';
import type { File, FileSystem } from './files.ts';
import { readFully, writeFully, writeFullyAsync } from './read-write.ts';
import { memoryGauge, type MemoryLimit } from '../process/free-memory.ts';
import { nodeFiles } from './node-files.ts';
import { type Volume, volumeOf } from './volume.ts';

const MIB = 1024 * 1024;
/**
 * etcd stops if it cannot allocate its next log file, which has 64 MB. The rest of the smallest reserve is for its
 * database, and for the writes that other processes make after they have seen the same free space as we have.
 */
const DISK_RESERVE = { share: 0.1, minBytes: 128 * MIB, maxBytes: 256 * MIB };
/** The bytes that our files leave free on a volume of this size. */
export const reserveOf = (totalBytes: number): number =>
  Math.max(DISK_RESERVE.minBytes, Math.min(DISK_RESERVE.maxBytes, DISK_RESERVE.share * totalBytes));
/** Files in memory count for no process. If they reach a limit, the kernel kills the member instead of us. */
const MEMORY_RESERVE = { share: 0.5, maxBytes: 1024 * MIB };
/** Data that finds no room in a file takes at most half of the free memory, or all of it except this amount. */
const SPARE_MEMORY_BYTES = 128 * MIB;
/** The room is measured again after this many bytes, because other processes use it up too. */
const STEP_BYTES = MIB;
/** A file of unknown size prefers a directory that has this much room. */
const USUAL_BYTES = 1024 * MIB;
/**
 * A file is synced after this many new bytes, although it need not be durable. Otherwise the kernel writes hundreds of
 * megabytes at once, and etcd's next sync of its log waits for all of them.
 */
const SYNC_BYTES = 4 * MIB;
/** A file is freed in parts of this size. While the file system frees gigabytes at once, etcd's syncs wait. */
const RELEASE_BYTES = 16 * MIB;
/** It is on a disk even on the systems whose /tmp is in memory. */
const LARGE_DIRECTORY = '/var/tmp';

const AES_KEY_BYTES = 32;
const AES_BLOCK_BYTES = 16;

let hasDecryptedData = false;

/**
 * Has to be called before this process holds data that is otherwise stored encrypted. All temporary files then encrypt
 * what they take, because a disk keeps the blocks of a deleted file.
 */
export function encryptTemporaryFiles(): void {
  hasDecryptedData = true;
}

/** What a temporary space needs from the system. */
export interface Machine {
  readonly files: FileSystem;
  /** Returns undefined if the directory cannot be written. */
  volumeOf(directory: string): Pick<Volume, 'totalBytes' | 'freeBytes' | 'isMemory'> | undefined;
  memoryLimits(): readonly MemoryLimit[];
}

let gauge: Machine['memoryLimits'] | undefined;

export const thisMachine: Machine = {
  files: nodeFiles,
  volumeOf: (directory) =>
    attempt(() => {
      accessSync(directory, constants.W_OK);
      return volumeOf(directory);
    }),
  memoryLimits: () => (gauge ??= memoryGauge())(),
};

/** An error that is caused by the temporary directory, and not by the data. */
export class TemporaryFileError extends FileError {
  readonly directory: string;

  constructor(operation: 'read' | 'write', directory: string, code: string, reason: string, cause?: unknown) {
    super(operation, directory, code, reason, { cause });
    const advice = operation === 'read' ? 'another directory' : 'a writable directory with more room';
    this.message = `cannot ${operation} a temporary file in ${directory}: ${reason}; set TMPDIR to ${advice}`;
    this.directory = directory;
  }
}

export class TemporarySpace {
  /** TMPDIR, or the system's directory. It is created if it is missing. */
  readonly directory: string;
  readonly #directories: readonly string[];
  readonly #machine: Machine;

  /** @param chosen the value of TMPDIR. Default: the variable of this process */
  constructor(chosen?: string, machine = thisMachine) {
    const named = chosen || process.env['TMPDIR'];
    this.directory = named || tmpdir();
    this.#directories = named ? [named] : [this.directory, LARGE_DIRECTORY];
    this.#machine = machine;
  }

  /** The number of bytes that a new file can take. */
  roomBytes(expectedBytes = USUAL_BYTES): number {
    return this.#choose(expectedBytes)?.bytes ?? 0;
  }

  /** The directory that a new file would get. */
  directoryFor(expectedBytes = USUAL_BYTES): string {
    return this.#choose(expectedBytes)?.directory ?? this.directory;
  }

  /**
   * Returns undefined if no directory can be written, or if only the reserves are left.
   * @param full the files that take no more data. The new file goes to another directory.
   */
  create(expectedBytes = USUAL_BYTES, full: readonly TemporaryFile[] = []): TemporaryFile | undefined {
    const others = this.#directories.filter((each) => !full.some((file) => file.directory === each));
    const { directory, bytes = 0 } = this.#choose(expectedBytes, others) ?? {};
    if (directory === undefined || bytes === 0) return undefined;
    const { files } = this.#machine;
    const file = attempt(() => files.open(join(directory, `etcdctl-${crypto.randomUUID()}`), 'create'));
    return file && new TemporaryFile(files, file, directory, () => this.#roomIn(directory)?.bytes ?? 0);
  }

  /**
   * Whether data that has found no room in a file has taken all the memory that it may take.
   * @param comingBytes the part of `heldBytes` that has not been allocated yet
   */
  isMemoryShort(heldBytes: number, comingBytes = 0): boolean {
    const neededBytes = comingBytes + Math.min(heldBytes, SPARE_MEMORY_BYTES);
    return this.#machine.memoryLimits().some(({ freeBytes }) => freeBytes < neededBytes);
  }

  /** The refusal of a job whose data fits neither its file, if it has got a file, nor the memory. */
  noRoomError(file: TemporaryFile | undefined): TemporaryFileError {
    const directory = file?.directory ?? this.directoryFor();
    const reason = this.#choose(0) === undefined ? 'it cannot be written' : 'too little space is left there';
    return new TemporaryFileError('write', directory, 'ENOSPC', `${reason}, and the data does not fit in memory`);
  }

  /** Prefers a disk, because a member on the same machine may need the memory. */
  #choose(expectedBytes: number, directories = this.#directories): Room | undefined {
    const { files } = this.#machine;
    attempt(() => files.stat(this.directory) ?? files.makeDirectories(this.directory));
    const rooms = directories.flatMap((directory) => this.#roomIn(directory) ?? []);
    const roomy = rooms.filter(({ bytes }) => bytes >= expectedBytes);
    return roomy.find(({ isMemory }) => !isMemory) ?? roomy[0] ?? rooms.sort((a, b) => b.bytes - a.bytes)[0];
  }

  #roomIn(directory: string): Room | undefined {
    const volume = this.#machine.volumeOf(directory);
    if (volume === undefined) return undefined;
    const { totalBytes, freeBytes, isMemory } = volume;
    const onVolume = freeBytes - reserveOf(totalBytes);
    const inMemory = (isMemory ? this.#machine.memoryLimits() : []).map(
      (limit) => limit.freeBytes - Math.min(MEMORY_RESERVE.maxBytes, MEMORY_RESERVE.share * limit.limitBytes),
    );
    return { directory, isMemory, bytes: Math.max(0, Math.min(onVolume, ...inMemory)) };
  }
}

interface Room {
  readonly directory: string;
  readonly bytes: number;
  readonly isMemory: boolean;
}

/**
 * A file that grows at its end. It has mode 0600 and is unlinked before its first write, because it may hold secrets: not
 * even a killed process leaves it behind.
 */
class TemporaryFile {
  readonly directory: string;
  readonly #files: FileSystem;
  readonly #file: File;
  readonly #measureRoom: () => number;
  #size = 0;
  #syncedBytes = 0;
  #isSyncing = false;
  #syncFailure: { readonly error: unknown } | undefined;
  /** The number of bytes that may be written before the room is measured again. */
  #grantedBytes = 0;
  /** The key, which only this process has, and the position from which the file is encrypted. */
  #encryption: { readonly key: Uint8Array; readonly start: number } | undefined;

  constructor(files: FileSystem, file: File, directory: string, measureRoom: () => number) {
    this.#files = files;
    this.#file = file;
    this.directory = directory;
    this.#measureRoom = measureRoom;
    discardTree(files, file.path);
  }

  get size(): number {
    return this.#size;
  }

  /** Returns false if the bytes would take from the reserve, or if the write has failed. They are then not appended. */
  append(bytes: Uint8Array): boolean {
    try {
      for (const [part, position] of this.#steps(bytes)) {
        if (this.#isSyncDue(position)) this.#syncBehind();
        writeFully(this.#file, part, position);
      }
      return true;
    } catch (error) {
      return refusedBy(error);
    }
  }

  /** Like `append`, without blocking. Only one call may be under way. */
  async appendAsync(bytes: Uint8Array): Promise<boolean> {
    try {
      for (const [part, position] of this.#steps(bytes)) {
        if (this.#isSyncDue(position)) await this.#sync();
        await writeFullyAsync(this.#file, part, position);
      }
      return true;
    } catch (error) {
      return refusedBy(error);
    }
  }

  /** Fills `into` with bytes that have been appended. @throws TemporaryFileError */
  read(into: Uint8Array, position: number): void {
    try {
      if (this.#syncFailure) throw this.#syncFailure.error;
      if (readFully(this.#file, into, position) === into.length) return this.#decrypt(into, position);
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      const reason = error.message.slice(`${error.operation} ${error.path}: `.length);
      throw new TemporaryFileError('read', this.directory, error.code, reason, error);
    }
    throw new TemporaryFileError('read', this.directory, 'EIO', 'unexpected EOF');
  }

  /** Discards the data. It never fails, because the job's result does not depend on it. */
  close(): void {
    const file = this.#file;
    attempt(() => {
      for (let size = file.size() - RELEASE_BYTES; size > 0; size -= RELEASE_BYTES) {
        file.truncate(size);
        file.fdatasync();
      }
    });
    attempt(() => file.close());
    // Some systems cannot unlink an open file.
    discardTree(this.#files, file.path);
  }

  /** Yields the parts of a write with their positions, as long as the room lasts. The size grows after the last part. */
  *#steps(bytes: Uint8Array): Generator<[Uint8Array, number], undefined> {
    if (hasDecryptedData) this.#encryption ??= { key: builtins.crypto.randomBytes(AES_KEY_BYTES), start: this.#size };
    for (let at = 0; at < bytes.length; at += STEP_BYTES) {
      const part = bytes.subarray(at, at + STEP_BYTES);
      if (part.length > this.#grantedBytes) {
        const room = this.#measureRoom();
        if (room < bytes.length - at)
          throw new FileError('write', this.#file.path, 'ENOSPC', 'only the reserve is left');
        this.#grantedBytes = Math.min(room, STEP_BYTES);
      }
      this.#grantedBytes -= part.length;
      const position = this.#size + at;
      yield [this.#encryption ? applyCipher(this.#encryption.key, part, position) : part, position];
    }
    this.#size += bytes.length;
  }

  #decrypt(bytes: Uint8Array, position: number): void {
    if (this.#encryption === undefined) return;
    const { key, start } = this.#encryption;
    const encrypted = bytes.subarray(Math.max(0, start - position));
    encrypted.set(applyCipher(key, encrypted, Math.max(start, position)));
  }

  /** Syncs while the job goes on. If the previous sync has not ended, the job waits, so that little data is ever unsynced. */
  #syncBehind(): void {
    if (this.#syncFailure) throw this.#syncFailure.error;
    if (this.#isSyncing) {
      try {
        return this.#file.fdatasync();
      } catch (error) {
        return this.#failSync(error);
      }
    }
    this.#isSyncing = true;
    this.#sync().then(
      () => (this.#isSyncing = false),
      () => undefined, // The next sync or read reports the failure.
    );
  }

  #sync(): Promise<void> {
    return this.#file.fdatasyncAsync().catch((error: unknown) => this.#failSync(error));
  }

  /**
   * After a failed sync, the kernel may have dropped bytes that were appended earlier, so the file can no longer be read.
   * A file system that does not support syncs has dropped nothing.
   */
  #failSync(error: unknown): void {
    if (error instanceof FileError && ['EINVAL', 'ENOTSUP', 'EOPNOTSUPP'].includes(error.code)) return;
    this.#syncFailure = { error };
    throw error;
  }

  #isSyncDue(position: number): boolean {
    if (position - this.#syncedBytes < SYNC_BYTES) return false;
    this.#syncedBytes = position;
    return true;
  }
}

export type { TemporaryFile };

/** Encrypts or decrypts. In counter mode, any part of a file can be read alone. */
function applyCipher(key: Uint8Array, bytes: Uint8Array, position: number): Uint8Array {
  const counter = Buffer.alloc(AES_BLOCK_BYTES);
  counter.writeBigUInt64BE(BigInt(Math.floor(position / AES_BLOCK_BYTES)), AES_BLOCK_BYTES / 2);
  const cipher = builtins.crypto.createCipheriv('aes-256-ctr', key, counter);
  const skipped = position % AES_BLOCK_BYTES;
  // Even an empty update takes a third of the time for a database's page.
  if (skipped > 0) cipher.update(counter.subarray(0, skipped));
  return cipher.update(bytes);
}

function refusedBy(error: unknown): false {
  if (error instanceof FileError) return false;
  throw error;
}
