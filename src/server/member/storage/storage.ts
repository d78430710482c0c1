import {
  type Backend,
  type BucketReader,
  type Capture,
  MemoryBackend,
  MemoryFile,
  piecesOf,
  readDatabase,
  writeImage,
} from '../../backend/index.ts';
import type { Clock, File } from '../../../base/index.ts';
import { type LogStore, MemoryLogStore } from '../consensus/log-store.ts';

/** A complete image of a database. */
export interface Image {
  readonly sizeBytes: number;
  readonly pieces: AsyncIterable<Uint8Array>;
  /** Releases the image. */
  discard(): void;
}

/** The storage of a member: its log, its database, and the images for snapshots. */
export interface MemberStorage {
  readonly logStore: LogStore;
  /** The current database; `installSnapshot` replaces it. */
  readonly backend: Backend;
  /** Writes the captured records as a database image. */
  makeImage(captures: readonly Capture[]): Promise<Image>;
  /**
   * Stores an image that another member sends, until it is installed or replaced by a newer one. Returns its size in
   * bytes.
   */
  receiveImage(index: bigint, pieces: AsyncIterable<Uint8Array>): Promise<number>;
  /** Replaces the database with the image that was received for the snapshot at `index`. */
  installSnapshot(index: bigint): Backend;
  /** Deletes the log entries and snapshot files that are no longer needed after a snapshot at `index`. */
  purge(index: bigint): void;
  /** Writes everything to disk and closes the storage. */
  close(): Promise<void>;
  /** Closes the storage without further writes, as a crash would. */
  abandon(): Promise<void>;
}

/** Storage in memory only. */
export class MemoryStorage implements MemberStorage {
  readonly logStore: LogStore = new MemoryLogStore();
  readonly #clock: Clock;
  readonly #recordBytes: () => number;
  #backend: Backend;
  #received: { readonly index: bigint; readonly file: File } | undefined;

  /** @param recordBytes returns the size of all records, from which the size of the database is estimated */
  constructor(clock: Clock, recordBytes: () => number) {
    this.#clock = clock;
    this.#recordBytes = recordBytes;
    this.#backend = new MemoryBackend(recordBytes);
  }

  get backend(): Backend {
    return this.#backend;
  }

  async makeImage(captures: readonly Capture[]): Promise<Image> {
    const file = new MemoryFile();
    await inSteps(this.#clock, writeImage(file, captures));
    return { sizeBytes: file.size(), pieces: piecesOf(file), discard: () => undefined };
  }

  async receiveImage(index: bigint, pieces: AsyncIterable<Uint8Array>): Promise<number> {
    const file = new MemoryFile();
    for await (const piece of pieces) file.writeAt(piece, file.size());
    this.#received = { index, file };
    return file.size();
  }

  installSnapshot(index: bigint): Backend {
    if (this.#received?.index !== index) throw new Error(`no database was received for the snapshot at ${index}`);
    const buckets: BucketReader = readDatabase(this.#received.file);
    this.#received = undefined;
    this.#backend = new MemoryBackend(this.#recordBytes, buckets);
    return this.#backend;
  }

  purge(): void {}

  close(): Promise<void> {
    return Promise.resolve();
  }

  abandon(): Promise<void> {
    return Promise.resolve();
  }
}

/** Runs a generator to its end and returns to the event loop after each step. */
export async function inSteps(clock: Clock, steps: Generator<void, void, void>): Promise<void> {
  while (steps.next().done !== true) await new Promise<void>((resolve) => void clock.after(0, resolve));
}
