import { readFully } from '../../base/files/read-write.ts';
import type { File } from '../../base/index.ts';
import { BboltError } from './errors.ts';

const CHUNK_SIZE = 64 * 1024;
const CHUNKS = 128;
/**
 * The number of bytes that are read at once during sequential access. Reading only 64 KiB at a time would take a third
 * longer.
 */
const WINDOW_SIZE = 4 * CHUNK_SIZE;
/**
 * A chunk replaces another chunk only after this many reads have missed it. Reading records in the order of their keys
 * jumps through the file, and would otherwise read 64 KiB for each of them. One page can take three reads.
 */
const MISSES_TO_REPLACE = 4;

/**
 * Reads a file through two caches: a 256 KiB window for sequential access, and an 8 MiB direct-mapped cache of 64 KiB
 * chunks. The pages of a tree are mostly stored in the order in which they are read, so one chunk serves many pages.
 * `read` copies the bytes, because the cache memory is reused.
 */
export class PageSource {
  readonly #file: File;
  readonly #size: number;
  readonly #chunks: (Stretch | undefined)[] = [];
  /** For each slot of `#chunks`, the offset of the chunk that was missed last, and how often in a row. */
  readonly #missed: ({ readonly at: number; readonly times: number } | undefined)[] = [];
  #window: Stretch | undefined;
  /** The file offset at which the last chunk that was read ends. A read at this offset indicates sequential access. */
  #next = -1;

  /** @param size the number of bytes that can be read */
  constructor(file: File, size: number) {
    this.#file = file;
    this.#size = size;
  }

  /**
   * Copies `length` bytes from `position` in the file to `offset` in `into`.
   * @throws BboltError `truncated` if the file is too short
   */
  read(position: number, into: Buffer, offset: number, length: number): void {
    if (position + length > this.#size) this.#fail(position + length);
    const inChunk = position % CHUNK_SIZE;
    const stretch = inChunk + length > CHUNK_SIZE ? undefined : this.#stretchOf(position - inChunk);
    if (stretch === undefined) {
      const got = readFully(this.#file, into.subarray(offset, offset + length), position);
      if (got < length) this.#fail(position + length);
      return;
    }
    if (position + length > stretch.end) this.#fail(position + length);
    stretch.copy(position, into, offset, length);
  }

  /** Returns the cached part of the file that contains the chunk at `at`. Reads it if that is worthwhile. */
  #stretchOf(at: number): Stretch | undefined {
    const window = this.#window;
    if (window?.covers(at)) return window;
    const slot = (at / CHUNK_SIZE) % CHUNKS;
    const known = this.#chunks[slot];
    if (known?.covers(at)) return known;
    if (at === this.#next || (window && at === window.start + WINDOW_SIZE)) {
      return (this.#window ??= new Stretch(WINDOW_SIZE)).load(this.#file, at);
    }
    const missed = this.#missed[slot];
    const times = missed?.at === at ? missed.times + 1 : 1;
    this.#missed[slot] = { at, times };
    if (known && times < MISSES_TO_REPLACE) return undefined;
    this.#next = at + CHUNK_SIZE;
    return (this.#chunks[slot] ??= new Stretch(CHUNK_SIZE)).load(this.#file, at);
  }

  #fail(needed: number): never {
    throw new BboltError('truncated', `truncated database: a page ends at byte ${needed}, beyond the end of the file`);
  }
}

/** A cached part of the file. */
class Stretch {
  readonly #buffer: Buffer;
  /** The file offset of the first byte. */
  start = Number.NaN;
  /** The file offset after the last byte read. At the end of the file, the buffer is not full. */
  end = Number.NaN;

  constructor(size: number) {
    this.#buffer = Buffer.allocUnsafeSlow(size);
  }

  load(file: File, start: number): this {
    this.start = Number.NaN; // `covers` must return false if the read fails.
    this.end = start + readFully(file, this.#buffer, start);
    this.start = start;
    return this;
  }

  covers(position: number): boolean {
    return position >= this.start && position < this.start + this.#buffer.length;
  }

  copy(position: number, into: Buffer, offset: number, length: number): void {
    const start = position - this.start;
    this.#buffer.copy(into, offset, start, start + length);
  }
}
