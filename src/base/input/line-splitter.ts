import { checkLimit, type InputLimit } from './limits.ts';

/** Splits chunks into lines, and limits the length of each line. The line feed does not count towards that length. */
export class LineSplitter {
  /** The maximum length of a line. The caller may change it from one line to the next. */
  limit: InputLimit;
  #parts: Uint8Array[] = [];
  #bytes = 0;

  constructor(limit: InputLimit) {
    this.limit = limit;
  }

  /** Adds a chunk and yields each line that is now complete, without its line feed. @throws InputLimitError */
  *push(chunk: Uint8Array): Generator<Buffer, undefined> {
    let from = 0;
    for (let end = chunk.indexOf(0x0a); end >= 0; end = chunk.indexOf(0x0a, from)) {
      this.#add(chunk.subarray(from, end));
      from = end + 1;
      yield this.takeRest();
    }
    this.#add(chunk.subarray(from));
  }

  /** Removes and returns the bytes after the last line feed. */
  takeRest(): Buffer {
    const line = Buffer.concat(this.#parts);
    this.#parts = [];
    this.#bytes = 0;
    return line;
  }

  #add(part: Uint8Array): void {
    this.#bytes += part.length;
    checkLimit(this.#bytes, this.limit);
    this.#parts.push(part);
  }
}
