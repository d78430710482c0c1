import { writeFully } from '../../base/files/read-write.ts';
import type { File } from '../../base/index.ts';

/** A multiple of the sector size, so that a write before the flush never ends in the middle of a sector. */
const PAGE_BYTES = 4096;
const BUFFER_BYTES = 32 * PAGE_BYTES;

/** Buffers appended bytes and writes them to the file in whole pages. Only `flush` writes a partial page. */
export class PageBuffer {
  readonly #file: File;
  readonly #buffer = new Uint8Array(BUFFER_BYTES);
  #length = 0;
  /** The file offset of the buffer's first byte. */
  #start: number;

  constructor(file: File, offset: number) {
    this.#file = file;
    this.#start = offset;
  }

  /** The file offset of the next appended byte. */
  get offset(): number {
    return this.#start + this.#length;
  }

  append(bytes: Uint8Array): void {
    for (let done = 0; done < bytes.length;) {
      if (this.#length === BUFFER_BYTES) this.#write(this.#wholePages());
      const room = BUFFER_BYTES - this.#length;
      const piece = done === 0 && bytes.length <= room ? bytes : bytes.subarray(done, done + room);
      this.#buffer.set(piece, this.#length);
      this.#length += piece.length;
      done += piece.length;
    }
  }

  flush(): void {
    if (this.#length > 0) this.#write(this.#length);
  }

  /** The number of buffered bytes up to the last page boundary of the file. */
  #wholePages(): number {
    return this.#length - (this.offset % PAGE_BYTES);
  }

  #write(length: number): void {
    writeFully(this.#file, this.#buffer.subarray(0, length), this.#start);
    this.#buffer.copyWithin(0, length, this.#length);
    this.#start += length;
    this.#length -= length;
  }
}
