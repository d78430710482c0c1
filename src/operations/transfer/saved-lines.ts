import { concatBytes, decodeSavedText, messageOf, utf8DecodeStrict } from '../../base/index.ts';
import { OperationError } from '../errors.ts';

/** The bytes of an input. They can be iterated repeatedly, and are the same each time. */
export type Chunks = Iterable<Uint8Array>;

/** A line of a text file, without its end. */
export interface SavedLine {
  /** Counted from 1. */
  readonly number: number;
  readonly text: string;
}

const NEWLINE = 0x0a;
const MAGIC_BYTES = 4;
const compressions = { gzip: '1f8b', zip: '504b0304', zstd: '28b52ffd', xz: 'fd377a58', bzip2: '425a68' };

/**
 * Yields the lines of a file that any editor may have saved: with a byte order mark, with CRLF, or in UTF-16. Skips
 * empty lines. A file in UTF-8 is never held as a whole.
 * @throws OperationError `invalid-export` if it is not text
 */
export function* savedLines(chunks: Chunks): Generator<SavedLine, undefined> {
  let number = 0;
  for (const bytes of byteLines(asUtf8(chunks))) {
    number++;
    // `trim` also removes a byte order mark.
    const text = utf8DecodeStrict(bytes)?.trim();
    if (text === undefined) throw notText(`line ${number} is not UTF-8`);
    if (text !== '') yield { number, text };
  }
}

/** Converts an input in UTF-16, which has a zero byte in its first character or a byte order mark. */
function asUtf8(chunks: Chunks): Chunks {
  let start = '';
  for (const chunk of chunks) {
    start += Buffer.from(chunk.subarray(0, MAGIC_BYTES)).toString('hex');
    if (start.length >= 2 * MAGIC_BYTES) break;
  }
  for (const [name, magic] of Object.entries(compressions)) {
    if (start.startsWith(magic)) throw notText(`the input is compressed with ${name}`, 'unpack it first');
  }
  if (!/^(?:fffe|feff|00|..00)/.test(start)) return chunks;
  try {
    return [Buffer.from(decodeSavedText(concatBytes([...chunks])))];
  } catch (error) {
    throw notText(messageOf(error));
  }
}

function* byteLines(chunks: Chunks): Generator<Uint8Array, undefined> {
  let parts: Uint8Array[] = [];
  for (const chunk of chunks) {
    let from = 0;
    for (let end = chunk.indexOf(NEWLINE); end >= 0; end = chunk.indexOf(NEWLINE, from)) {
      yield Buffer.concat([...parts, chunk.subarray(from, end)]);
      parts = [];
      from = end + 1;
    }
    parts.push(chunk.subarray(from));
  }
  yield Buffer.concat(parts);
}

const notText = (message: string, hint = 'save the file as UTF-8, or export again'): OperationError =>
  new OperationError('invalid-export', message, { details: [`hint: ${hint}`] });
