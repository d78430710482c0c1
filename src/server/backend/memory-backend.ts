import type { BucketName } from '../../storage/schema/index.ts';
import { type Backend, type BackendSizes, type LogPosition, START } from './backend.ts';
import { type BucketReader, NO_RECORDS } from './buckets.ts';

const PAGE_BYTES = 4096;
/** The pages of a new database: two meta pages, the root page, and the buckets too large to be stored inline in it. */
const EMPTY_PAGES = 5;
/** The average fill ratio of pages. */
const FILL = 0.9;

/**
 * Estimates the size that a database file would have. Like a real file, it does not shrink before `defragment`: the
 * size is the largest one that `sizes` has returned since then.
 */
export class SizeTally {
  readonly #recordBytes: () => number;
  #pages = EMPTY_PAGES;

  /** @param recordBytes returns the current size of all keys and values, with the page overhead of each record */
  constructor(recordBytes: () => number) {
    this.#recordBytes = recordBytes;
  }

  sizes(): BackendSizes {
    const inUse = this.#inUse();
    this.#pages = Math.max(this.#pages, inUse);
    return { sizeBytes: this.#pages * PAGE_BYTES, inUseBytes: inUse * PAGE_BYTES };
  }

  defragment(): void {
    this.#pages = this.#inUse();
  }

  #inUse(): number {
    return EMPTY_PAGES - 1 + Math.ceil(this.#recordBytes() / FILL / PAGE_BYTES);
  }
}

/** Stores nothing, only estimates the size of the database. For a member that is never restarted. */
export class MemoryBackend implements Backend {
  readonly #tally: SizeTally;
  readonly #buckets: BucketReader;
  #position: LogPosition = START;

  /**
   * @param recordBytes see {@link SizeTally}
   * @param buckets the initial records that `reader` returns
   */
  constructor(recordBytes: () => number, buckets: BucketReader = NO_RECORDS) {
    this.#tally = new SizeTally(recordBytes);
    this.#buckets = buckets;
  }

  get position(): LogPosition {
    return this.#position;
  }

  put(_bucket: BucketName, _key: Uint8Array, _value: Uint8Array): void {}

  delete(_bucket: BucketName, _key: Uint8Array): void {}

  applied(position: LogPosition): void {
    this.#position = position;
  }

  commit(): undefined {}

  sizes(): BackendSizes {
    return this.#tally.sizes();
  }

  defragment(): undefined {
    this.#tally.defragment();
  }

  reader(): BucketReader {
    return this.#buckets;
  }

  close(): undefined {}
}
