import { type InputLimit, InputLimitError, rawText } from '../../base/index.ts';
import { LineSplitter } from '../../base/input/line-splitter.ts';
import { invalidInput } from '../errors/errors.ts';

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
