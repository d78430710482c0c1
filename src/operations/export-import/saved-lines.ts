import { hint } from '../../base/advice/message.ts';
import { type InputLimit, InputLimitError, inputLimits, utf8DecodeStrict } from '../../base/index.ts';
import { LineSplitter } from '../../base/input/line-splitter.ts';
import { OperationError } from '../../base/operation-error.ts';
import { READABLE_INPUTS } from './format.ts';

/** A line of a text file, without its line ending. */
export interface SavedLine {
  /** Counted from 1. */
  readonly number: number;
  readonly text: string;
}

const MAX_EMPTY_LINES = 100_000;

/**
 * Reads the lines of a UTF-8 file whose lines end with LF or CRLF. Skips empty
 * lines. Its methods throw OperationError `invalid-export` if the input is not text or exceeds a limit.
 */
export class SavedLines {
  readonly #splitter = new LineSplitter(inputLimits.exportHeader);
  readonly #lineLimit: InputLimit;
  #number = 0;
  #emptyLines = 0;

  /** @param lineLimit the maximum length of each line after the first */
  constructor(lineLimit: InputLimit) {
    this.#lineLimit = lineLimit;
  }

  /** Yields the lines that the chunk completes. */
  *push(chunk: Uint8Array, isLast = false): Generator<SavedLine, undefined> {
    try {
      for (const line of this.#splitter.push(chunk)) {
        const decoded = this.#decode(line);
        if (decoded !== undefined) yield decoded;
      }
    } catch (error) {
      if (!(error instanceof InputLimitError)) throw error;
      if (this.#splitter.limit !== this.#lineLimit)
        throw notText(`not a valid export file: ${error.message}`, READABLE_INPUTS);
      throw notText(
        `line ${this.#number + 1}: ${error.message}`,
        'for values of this size, raise --max-request-bytes=BYTES',
      );
    }
    const last = isLast ? this.#decode(this.#splitter.takeRest()) : undefined;
    if (last !== undefined) yield last;
  }

  #decode(bytes: Uint8Array): SavedLine | undefined {
    const number = ++this.#number;
    const text = utf8DecodeStrict(bytes)?.trim();
    if (text === undefined) throw notText(`line ${number} is not UTF-8`);
    if (text !== '') {
      this.#emptyLines = 0;
      this.#splitter.limit = this.#lineLimit;
      return { number, text };
    }
    if (++this.#emptyLines > MAX_EMPTY_LINES)
      throw notText(`line ${number}: more than ${MAX_EMPTY_LINES} empty lines in a row`, 'export again');
    return undefined;
  }
}

export const notText = (message: string, fix = 'save the file as UTF-8, or export again'): OperationError =>
  new OperationError('invalid-export', message, { details: [hint`${fix}`] });
