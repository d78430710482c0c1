import { type InputLimit, InputLimitError, LineSplitter, rawText } from '../../base/index.ts';
import { invalidInput } from '../errors/errors.ts';

/**
 * Streams hand-written input. UTF-16 with a byte order mark, as PowerShell writes it, is converted to UTF-8. The
 * mark itself is removed, also from UTF-8.
 */
export async function* textOf(input: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, undefined> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  let isFirst = true;
  for await (const chunk of input) {
    if (isFirst && chunk[0] === 0xff && chunk[1] === 0xfe) decoder = new TextDecoder('utf-16le');
    const hasMark = isFirst && chunk[0] === 0xef && chunk[1] === 0xbb && chunk[2] === 0xbf;
    isFirst = false;
    yield decoder === undefined
      ? chunk.subarray(hasMark ? 3 : 0)
      : Buffer.from(decoder.decode(chunk, { stream: true }));
  }
}

/** Reads an input line by line. */
export class LineReader {
  readonly #chunks: AsyncIterator<Uint8Array>;
  readonly #splitter: LineSplitter;
  readonly #maxLines: number;
  #lines: Iterator<Buffer, undefined> | undefined;
  #count = 0;

  /** @param limit the size limit for one line */
  constructor(input: AsyncIterable<Uint8Array>, limit: InputLimit, maxLines = Infinity) {
    this.#chunks = input[Symbol.asyncIterator]();
    this.#splitter = new LineSplitter(limit);
    this.#maxLines = maxLines;
  }

  /**
   * Returns the next line without its line feed, or undefined at the end of the input. Like
   * etcdctl, it ignores a last line without a line feed.
   * @throws {CliError} exit code 3 if the input exceeds a limit
   */
  async next(): Promise<string | undefined> {
    try {
      for (;;) {
        const line = this.#lines?.next().value;
        if (line !== undefined) return this.#counted(line);
        const { value, done } = await this.#chunks.next();
        if (done === true) return undefined;
        this.#lines = this.#splitter.push(value);
      }
    } catch (error) {
      throw error instanceof InputLimitError ? invalidInput(error.message) : error;
    }
  }

  #counted(line: Buffer): string {
    if (++this.#count > this.#maxLines) throw invalidInput(`the input has more than ${this.#maxLines} lines`);
    return rawText(line);
  }
}
