import {
  type InputLimit,
  InputLimitError,
  inputLimits,
  LineSplitter,
  peek,
  utf8DecodeStrict,
} from '../../base/index.ts';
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
 * Reads the lines of a UTF-8 file that any editor may have saved: with a byte order mark, or with CRLF. Skips empty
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
    // `trim` also removes a byte order mark.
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

/**
 * Converts a file that may be in UTF-16, as PowerShell writes it.
 * @throws OperationError `invalid-export` if the file is compressed, or is invalid UTF-16
 */
export async function* asUtf8(input: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, undefined> {
  const { head, chunks } = await peek(input, 4);
  let toUtf8: ToUtf8 | undefined;
  // The converter is chosen within the loop, so that the input is closed if it is refused.
  for await (const chunk of chunks) yield (toUtf8 ??= converterFor(head))(chunk, false);
  if (toUtf8 !== undefined) yield toUtf8(new Uint8Array(), true);
}

type ToUtf8 = (chunk: Uint8Array, isLast: boolean) => Uint8Array;

/** An input in UTF-16 has a zero byte in its first character, or a byte order mark. */
function converterFor(head: Uint8Array): ToUtf8 {
  const start = Buffer.from(head.subarray(0, 4)).toString('hex');
  if (/^(?:fffe0000|0000feff)/.test(start)) throw notText('the input is in UTF-32');
  if (/^(?:0000|(?!fffe|feff|00|..00))/.test(start)) return (chunk) => chunk;
  const isBigEndian = /^(?:feff|00)/.test(start);
  // Some builds of Node cannot decode big-endian UTF-16.
  const decoder = new TextDecoder('utf-16le', { fatal: true });
  let odd = Buffer.alloc(0);
  return (chunk, isLast) => {
    const bytes = Buffer.concat([odd, chunk]);
    const whole = bytes.subarray(0, isLast ? bytes.length : bytes.length - (bytes.length % 2));
    odd = bytes.subarray(whole.length);
    try {
      return Buffer.from(decoder.decode(isBigEndian ? whole.swap16() : whole, { stream: !isLast }));
    } catch {
      throw notText(`the file is not UTF-16${isBigEndian ? 'BE' : 'LE'}`);
    }
  };
}

const notText = (message: string, hint = 'save the file as UTF-8, or export again'): OperationError =>
  new OperationError('invalid-export', message, { details: [`hint: ${hint}`] });
