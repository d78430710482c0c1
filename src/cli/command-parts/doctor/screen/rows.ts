/** Wraps the labelled rows of the screen, and keeps the rows that fit. */
import { printable } from '../../../../base/index.ts';
import type { FixLine } from '../../../../operations/doctor/report.ts';
import { displayWidth } from '../../../printers/table/width.ts';
import { wrapWords } from '../../../printers/wrap-advice.ts';
import { wrapFix, wrapFixTightly } from './fix-lines.ts';

/** If the screen is too small, the rows with the highest numbers are left out first. */
export const NEED = {
  always: 0,
  failure: 1,
  furtherFix: 2,
  sameCure: 3,
  high: 4,
  medium: 5,
  low: 6,
  verbose: 7,
} as const;

/** Scripts look for these labels, also behind `kubectl exec -it` or `ssh -t`. */
export const MARKS = { fail: 'FAIL', warn: 'WARN' } as const;

export interface Row {
  /** A row with an empty label takes the whole width. */
  readonly label: string;
  /** A list stands for the lines of a table. */
  readonly text: string | readonly string[];
  readonly need: number;
  /** Whether the row continues the list of the row before it, and needs no label of its own. */
  readonly isListItem?: boolean;
  /** Whether the lines of the text are aligned, and must not be wrapped. */
  readonly isTable?: boolean;
  /** The steps that the row has in place of a text. */
  readonly steps?: readonly FixLine[];
  /** Whether a row that is always needed still gives way, if the verdict would otherwise scroll off the screen. */
  readonly givesWay?: boolean;
  /** The row without which this row would be misread. */
  readonly belongsTo?: Row;
}

export const fixRows = (belongsTo: Row, steps: readonly FixLine[], need = belongsTo.need): Row[] =>
  steps.length === 0 ? [] : [{ label: 'fix', text: [], steps, need, belongsTo }];

export const LABEL_WIDTH = 12;
/** On a narrower terminal, long lines are easier to read than a column of single words. */
const MIN_COLUMNS = 40;

/** The terminal itself breaks a word that is longer than a line. */
const heightOf = (lines: readonly string[], columns: number): number =>
  lines.reduce((sum, line) => sum + Math.max(1, Math.ceil(displayWidth(line) / Math.max(columns, 1))), 0);

/** A long word moves to the left if it then fits the line. */
const labelled = (label: string, lines: readonly string[], columns: number): string[] =>
  lines.flatMap((line, at) => {
    const lead = at === 0 ? label : '';
    const room = columns - displayWidth(line.trimStart());
    if (displayWidth(line) + LABEL_WIDTH <= columns || room < -2) return lead.padEnd(LABEL_WIDTH) + line;
    return [...(lead === '' ? [] : [lead]), ''.padEnd(room) + line.trimStart()];
  });

interface Block {
  readonly row: Row;
  lines: string[];
}

function blockOf(row: Row, columns: number, wrapSteps = wrapFix): Block {
  const { label, text, steps } = row;
  const width = columns - (label === '' ? 0 : LABEL_WIDTH);
  const lines = steps
    ? wrapSteps(steps, width)
    : [text].flat().flatMap((line) => (row.isTable ? line : wrapWords(printable(line), width)));
  return { row, lines: label === '' ? lines : labelled(label, lines, columns) };
}

/** Only a fix that is always needed may exceed the height. */
function fitted(blocks: readonly Block[], columns: number, height: number): Block[] {
  const sizeOf = (some: readonly Block[]): number =>
    heightOf(
      some.flatMap(({ lines }) => lines),
      columns,
    );
  const kept = blocks.filter(({ row }) => row.need === NEED.always);
  const texts = kept.filter(({ row }) => row.steps === undefined);
  while (sizeOf(texts) > height) {
    const longest = texts.reduce((a, b) => (b.lines.length > a.lines.length ? b : a));
    if (longest.lines.length <= 2) break;
    longest.lines.splice(-2, 2, '…'.padStart(LABEL_WIDTH + 1));
  }
  // Short commands give up their own lines before the verdict scrolls away.
  for (const block of kept)
    if (block.row.steps && sizeOf(kept) > height) block.lines = blockOf(block.row, columns, wrapFixTightly).lines;
  for (const block of kept.filter(({ row }) => row.givesWay))
    if (sizeOf(kept) > height) kept.splice(kept.indexOf(block), 1);
  const optional = blocks.filter(({ row }) => row.need !== NEED.always && row.need !== NEED.verbose);
  let isFailureCut = false;
  for (const block of optional.toSorted((a, b) => a.row.need - b.row.need)) {
    const { label, need, belongsTo } = block.row;
    if (isFailureCut && need >= NEED.high && label !== '') continue;
    if (belongsTo && !kept.some(({ row }) => row === belongsTo)) continue;
    if (sizeOf([...kept, block]) <= height) kept.push(block);
    else isFailureCut ||= label === MARKS.fail;
  }
  return blocks.filter((block) => kept.includes(block));
}

/**
 * Returns the lines, and the labels of the rows that they show.
 * @param height undefined keeps all rows
 */
export function layOut(rows: readonly Row[], terminalColumns: number, height?: number) {
  const columns = Math.max(terminalColumns, MIN_COLUMNS);
  const all = rows.map((row) => blockOf(row, columns));
  const blocks = height === undefined ? all : fitted(all, columns, height);
  const lines = blocks.flatMap(({ row: { label, isListItem }, lines: [first = '', ...rest] }, at) => {
    const isContinued = isListItem && label === blocks[at - 1]?.row.label;
    if (first === '' && blocks[at - 1]?.row.text === '') return [];
    return [isContinued ? first.replace(label, ''.padEnd(label.length)) : first, ...rest];
  });
  return { lines, labels: blocks.map(({ row }) => row.label) };
}
