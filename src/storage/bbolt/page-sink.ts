import { writeFully } from '../../base/files/read-write.ts';
import type { File } from '../../base/index.ts';

const BUFFER_SIZE = 1024 * 1024;
/**
 * The initial size of the write buffer. It is enough for most transactions of a server, which commits several times per
 * second.
 */
const FIRST_BUFFER_SIZE = 64 * 1024;

/** Writes the content of consecutive pages into a zeroed buffer. */
export type FillPages = (run: Buffer, id: number, overflow: number) => void;

/** Where a builder puts its pages. */
export interface NewPages {
  readonly pageSize: number;
  /** The id of the next new page: the high-water mark. */
  readonly nextId: number;
  /** Allocates consecutive pages for `size` bytes, and calls `fill` if it needs their content. Returns the first id. */
  take(size: number, fill: FillPages): number;
}

/** Appends new pages to the end of a file. Buffers them and writes up to 1 MiB at a time. */
export class PageSink implements NewPages {
  readonly pageSize: number;
  readonly #file: File;
  #buffer: Buffer = Buffer.allocUnsafe(FIRST_BUFFER_SIZE);
  /** The number of buffered bytes. */
  #used = 0;
  /** The file offset of the buffer's first byte. */
  #position: number;
  #nextId: number;

  /** @param firstId the id of the first new page */
  constructor(file: File, pageSize: number, firstId: number) {
    this.#file = file;
    this.pageSize = pageSize;
    this.#nextId = firstId;
    this.#position = firstId * pageSize;
  }

  get nextId(): number {
    return this.#nextId;
  }

  take(size: number, fill: FillPages): number {
    const pages = Math.ceil(size / this.pageSize);
    const length = pages * this.pageSize;
    if (this.#used + length > this.#buffer.length) {
      this.flush();
      const wanted = Math.max(length, Math.min(2 * this.#buffer.length, BUFFER_SIZE));
      if (wanted !== this.#buffer.length) this.#buffer = Buffer.allocUnsafe(wanted);
    }
    const id = this.#nextId;
    fill(this.#buffer.subarray(this.#used, this.#used + length).fill(0), id, pages - 1);
    this.#used += length;
    this.#nextId += pages;
    return id;
  }

  /** Writes all buffered pages to the file. The caller must call `fdatasync`. */
  flush(): void {
    if (this.#used === 0) return;
    writeFully(this.#file, this.#buffer.subarray(0, this.#used), this.#position);
    this.#position += this.#used;
    this.#used = 0;
  }
}
