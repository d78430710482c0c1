import { type InputLimit, messageOf } from '../../base/index.ts';
import { checkHeader, type Entry, invalidInput, parseLine, READABLE_INPUTS } from './format.ts';
import { type SavedLine, SavedLines } from './saved-lines.ts';

/**
 * Yields the keys of an export as it arrives, and stops at the first line that is invalid or too long. If the generator
 * finishes without an error, the file was complete.
 * @param input UTF-8
 * @throws OperationError `invalid-export` if the file is cut short, damaged, or from another tool
 */
export async function* readExport(
  input: AsyncIterable<Uint8Array>,
  lineLimit: InputLimit,
): AsyncGenerator<readonly Entry[], undefined> {
  const reader = new ExportReader(lineLimit);
  for await (const chunk of input) yield [...reader.push(chunk)];
  yield [...reader.end()];
}

class ExportReader {
  readonly #lines: SavedLines;
  #isFirst = true;
  #count = 0n;
  #end: bigint | undefined;

  constructor(lineLimit: InputLimit) {
    this.#lines = new SavedLines(lineLimit);
  }

  *push(chunk: Uint8Array, isLast = false): Generator<Entry, undefined> {
    for (const line of this.#lines.push(chunk, isLast)) {
      if (this.#end !== undefined) throw invalidInput(`line ${line.number} follows the end of the export`, oneByOne);
      if (this.#isFirst) {
        this.#isFirst = false;
        checkFirst(line);
        continue;
      }
      const entry = parsed(line);
      if (typeof entry === 'bigint') {
        this.#end = entry;
        continue;
      }
      this.#count++;
      yield entry;
    }
  }

  *end(): Generator<Entry, undefined> {
    yield* this.push(new Uint8Array(), true);
    const [count, end] = [this.#count, this.#end];
    if (this.#isFirst) throw invalidInput('the export is empty', 'did the command that wrote it fail?');
    if (end === undefined) throw invalidInput(`the export was cut short after ${count} keys`, again);
    if (end !== count) {
      const fix = `if lines were added or removed on purpose, the last line has to be {"end":${count}}`;
      throw invalidInput(`the export has ${count} keys, and its last line says ${end}`, fix);
    }
  }
}

function checkFirst({ number, text }: SavedLine): void {
  try {
    checkHeader(text, number);
  } catch (error) {
    throw invalidInput(`not a valid export file: ${messageOf(error)}`, READABLE_INPUTS);
  }
}

function parsed({ number, text }: SavedLine): Entry | bigint {
  try {
    return parseLine(text);
  } catch (error) {
    throw invalidInput(`line ${number} of the export is damaged or cut short: ${messageOf(error)}`, again);
  }
}

const again = 'export again, or use another copy';
const oneByOne = 'import several exports one after the other';
