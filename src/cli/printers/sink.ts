import { ATOMIC_WRITE_BYTES } from '../io/io.ts';
import type { Writer } from './options.ts';

const chunkBytes = 64 * 1024;
const textLimit = 8 * 1024;
const newline = 0x0a;

/**
 * Buffers output in chunks of up to 64 KiB, so that a million keys need only a few thousand writes.
 * Writes bytes unchanged and text as UTF-8.
 */
export class Sink {
  readonly #out: Writer;
  #text = '';
  #chunk: Buffer | undefined;
  #used = 0;
  /** The part of the chunk that holds whole records, and has not been written yet. */
  #records = { start: 0, end: 0 };

  constructor(out: Writer) {
    this.#out = out;
  }

  text(text: string): void {
    this.#text += text;
    if (this.#text.length >= textLimit) this.#encodeText();
  }

  bytes(bytes: Uint8Array): void {
    if (this.#text !== '') this.#encodeText();
    if (bytes.length >= chunkBytes) {
      this.#emit();
      this.#out.write(bytes);
      return;
    }
    this.#reserve(bytes.length).set(bytes, this.#used);
    this.#used += bytes.length;
  }

  /** Writes bytes and a newline. */
  line(bytes: Uint8Array): void {
    this.bytes(bytes);
    this.#reserve(1)[this.#used++] = newline;
  }

  /**
   * Lets `write` put up to `most` bytes directly into the buffer.
   * @param most must be less than the chunk size of 64 KiB
   * @param write gets the start offset, and returns the offset after the written bytes
   */
  fill(most: number, write: (bytes: Buffer, start: number) => number): void {
    if (this.#text !== '') this.#encodeText();
    this.#used = write(this.#reserve(most), this.#used);
  }

  /**
   * Ends a record of a stream. Records are joined only into writes that are atomic, because another process may write to
   * the same pipe.
   */
  endRecord(): void {
    if (this.#text !== '') this.#encodeText();
    if (this.#used - this.#records.start > ATOMIC_WRITE_BYTES) this.#emitRecords();
    this.#records.end = this.#used;
    // The next record must not be cut by the end of the chunk. Its text may reserve three times its size.
    if (this.#used + 4 * ATOMIC_WRITE_BYTES > chunkBytes) this.#emit();
  }

  /** Writes the buffered output. The sink can be used again. */
  flush(): void {
    if (this.#chunk === undefined) {
      if (this.#text !== '') this.#out.write(this.#text);
      this.#text = '';
      return;
    }
    this.#encodeText();
    this.#emit();
  }

  #encodeText(): void {
    const text = this.#text;
    this.#text = '';
    // A UTF-16 code unit needs at most three bytes in UTF-8.
    const most = text.length * 3;
    if (most > chunkBytes) {
      this.#emit();
      this.#out.write(text);
      return;
    }
    const chunk = this.#reserve(most);
    this.#used += chunk.write(text, this.#used);
  }

  #reserve(bytes: number): Buffer {
    if (this.#used + bytes > chunkBytes) this.#emit();
    this.#chunk ??= Buffer.allocUnsafe(chunkBytes);
    return this.#chunk;
  }

  #emitRecords(): void {
    const { start, end } = this.#records;
    if (this.#chunk !== undefined && end > start) this.#out.write(this.#chunk.subarray(start, end));
    this.#records.start = end;
  }

  #emit(): void {
    this.#emitRecords();
    this.#records.end = this.#used;
    this.#emitRecords();
    // Allocate a new chunk next time, because the writer may still be using this chunk.
    this.#chunk = undefined;
    this.#used = 0;
    this.#records = { start: 0, end: 0 };
  }
}

/** Returns a function that calls `write` with a new sink and flushes it. */
export function printTo(out: Writer): (write: (sink: Sink) => void) => void {
  return (write) => {
    const sink = new Sink(out);
    write(sink);
    sink.flush();
  };
}
