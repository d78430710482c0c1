/** Wraps the labelled rows of the screen, and keeps the rows that fit. */
import { printable } from '../../../../base/index.ts';
import type { Finding, FixLine } from '../../../../operations/doctor/report.ts';
import { displayWidth } from '../../../printers/table/width.ts';
import { wrapAdvice, wrapCommand, wrapWords } from '../../../printers/wrap-advice.ts';

/** If the screen is too small, the rows with the highest numbers are left out first. */
export const NEED = { always: 0, high: 1, medium: 2, low: 3, verbose: 4 } as const;

export interface Row extends Pick<Finding, 'fix' | 'fixLines'> {
  /** A row with an empty label takes the whole width. */
  readonly label: string;
  /** A list stands for the lines of a table. */
  readonly text: string | readonly string[];
  readonly need: number;
  /** Whether the row continues the list of the row before it, and needs no label of its own. */
  readonly isListItem?: boolean;
}

const LABEL_WIDTH = 12;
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

function wrapStep({ kind, text }: FixLine, width: number): string[] {
  if (kind === 'command') return wrapCommand(text, width - 2).map((line) => `  ${line}`);
  const long = [...text.matchAll(/`([^`]+)`[,;.]? ?/g)].find(([all]) => displayWidth(all) > width);
  if (long === undefined) return text === '' ? [] : wrapAdvice(text, width);
  // A command can be copied from several lines only if it has these lines to itself.
  return [
    ...wrapStep({ kind, text: text.slice(0, long.index).trimEnd() }, width),
    ...wrapStep({ kind: 'command', text: long[1] ?? '' }, width),
    ...wrapStep({ kind, text: text.slice(long.index + long[0].length) }, width),
  ];
}

interface Block {
  readonly row: Row;
  lines: string[];
  fix: string[];
}

function blockOf(row: Row, columns: number): Block {
  const { label, text, fix = '', fixLines = [{ kind: 'text', text: fix }] } = row;
  const width = columns - (label === '' ? 0 : LABEL_WIDTH);
  const lines = [text].flat().flatMap((line) => wrapWords(printable(line), width));
  const steps = fixLines.flatMap((step) => wrapStep({ ...step, text: printable(step.text) }, width));
  return { row, lines: label === '' ? lines : labelled(label, lines, columns), fix: labelled('fix', steps, columns) };
}

/** Only the fix of a row that is always needed may exceed the height. The other fixes get the room that is left. */
function fitted(blocks: readonly Block[], columns: number, height: number): Block[] {
  const kept = blocks.filter(({ row }) => row.need === NEED.always);
  const sizeOf = (part: 'lines' | 'fix'): number =>
    heightOf(
      kept.flatMap((block) => block[part]),
      columns,
    );
  while (sizeOf('lines') > height) {
    const longest = kept.reduce((a, b) => (b.lines.length > a.lines.length ? b : a));
    if (longest.lines.length <= 2) break;
    longest.lines.splice(-2, 2, '…'.padStart(LABEL_WIDTH + 1));
  }
  // Short commands give up their own lines before the verdict scrolls away.
  if (sizeOf('lines') + sizeOf('fix') > height)
    for (const block of kept) {
      const { fixLines: _, ...row } = block.row;
      const { fix } = blockOf(row, columns);
      if (fix.length < block.fix.length) block.fix = fix;
    }
  let left = height - sizeOf('lines') - sizeOf('fix');
  const takes = (lines: readonly string[]): boolean => {
    const size = heightOf(lines, columns);
    if (size > left) return false;
    left -= size;
    return true;
  };
  const added: Block[] = [];
  for (const need of [NEED.high, NEED.medium, NEED.low]) {
    const fitting = blocks.filter(({ row, lines }) => row.need === need && takes(lines));
    for (const block of fitting) if (!takes(block.fix)) block.fix = [];
    added.push(...fitting);
  }
  return blocks.filter((block) => kept.includes(block) || added.includes(block));
}

/** @param height undefined keeps all rows */
export function layOut(rows: readonly Row[], terminalColumns: number, height?: number): string[] {
  const columns = Math.max(terminalColumns, MIN_COLUMNS);
  const all = rows.map((row) => blockOf(row, columns));
  const blocks = height === undefined ? all : fitted(all, columns, height);
  return blocks.flatMap(({ row: { label, isListItem }, lines: [first = '', ...rest], fix }, at) => {
    const isContinued = isListItem && label === blocks[at - 1]?.row.label;
    if (first === '' && blocks[at - 1]?.row.text === '') return [];
    return [isContinued ? first.replace(label, ''.padEnd(label.length)) : first, ...rest, ...fix];
  });
}
