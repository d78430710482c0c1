import { messageOf } from '../../base/index.ts';
import { OperationError } from '../errors.ts';
import { checkHeader, type Entry, parseLine } from './format.ts';
import { type Chunks, type SavedLine, savedLines } from './saved-lines.ts';

/**
 * Yields the keys of an export. Reads to the end, so that whoever has read all of them knows that the file is whole.
 * @throws OperationError `invalid-export` if the file is cut short, damaged, or of another tool
 */
export function* readExport(chunks: Chunks): Generator<Entry, undefined> {
  let isFirst = true;
  let count = 0n;
  let end: bigint | undefined;
  for (const line of savedLines(chunks)) {
    if (end !== undefined) throw fault(`line ${line.number} follows the end of the export`, oneByOne);
    if (isFirst) {
      isFirst = false;
      checkFirst(line);
      continue;
    }
    const entry = parsed(line);
    if (typeof entry === 'bigint') {
      end = entry;
      continue;
    }
    count++;
    yield entry;
  }
  if (isFirst) throw fault('the export is empty', 'hint: did the command that wrote it fail?');
  if (end === undefined) throw fault(`the export was cut short after ${count} keys`, again);
  if (end !== count) {
    const fix = `if lines were added or removed on purpose, the last line has to be {"end":${count}}`;
    throw fault(`the export has ${count} keys, and its last line says ${end}`, `hint: ${fix}`);
  }
}

function checkFirst({ text }: SavedLine): void {
  try {
    checkHeader(text);
  } catch (error) {
    throw fault(`not a valid export file: ${messageOf(error)}`, foreign);
  }
}

function parsed({ number, text }: SavedLine): Entry | bigint {
  try {
    return parseLine(text);
  } catch (error) {
    throw fault(`line ${number} of the export is damaged or cut short: ${messageOf(error)}`, again);
  }
}

const again = 'hint: export again, or use another copy';
const oneByOne = 'hint: import several exports one after the other';
const foreign =
  'hint: etcdctl export writes one; unpack an archive first; a snapshot is read by etcdctl snapshot get and restore';

const fault = (message: string, hint: string): OperationError =>
  new OperationError('invalid-export', message, { details: [hint, 'nothing was imported'] });
