import Table from 'cli-table3';
import { trimSpace } from '../../../base/go/space.ts';
import { escapeControls } from '../../../base/index.ts';
import { type Block, type ColumnWidths, fit, fitWhole, type Placed } from './fit.ts';
import { displayWidth } from './width.ts';
import { wrap } from './wrap.ts';

/** A function stands for a text that is costly to make. It is called only if the text can still change the layout. */
export type Cell = string | bigint | (() => string);

/** The contents of a table. */
export interface Listing<Text extends Cell = string> {
  readonly head: readonly string[];
  /**
   * The rows are iterated several times: once to measure the widths, and once per table. A long list therefore need not
   * be kept in memory as text.
   */
  readonly rows: Iterable<readonly Text[]>;
  /** The titles of the columns that hold keys or values. Those columns are left-aligned and keep their spaces. */
  readonly texts?: readonly string[];
  /** The titles of the columns that hold URLs. A URL is not wrapped, so that it can be copied. */
  readonly urls?: readonly string[];
  /** If the table would be split, a person at a shell gets this listing in one table, without its empty columns. */
  readonly narrow?: Listing<Text>;
}

/**
 * Without a terminal, only cells wider than this are wrapped. Every row is padded to the widest cell, so one large
 * value would otherwise inflate all rows.
 */
const widestCell = 1000;

/**
 * Draws a list as a table, and yields the text piece by piece. If the table is wider than the terminal, its columns are
 * split into several tables.
 * @param columns the terminal's width; undefined if there is none
 */
export function* draw(listing: Listing<Cell>, columns = Infinity, isAtShell?: () => boolean): Generator<string> {
  const usual = prepare(listing);
  const blocks = fit(usual.widths, columns);
  const narrow = blocks.length > 1 && listing.narrow && isAtShell?.() ? prepare(listing.narrow) : undefined;
  const whole = narrow && fitWhole(narrow.widths, narrow.isText, columns);
  const contents = whole ? narrow : usual;
  for (const block of whole ? [whole] : blocks) yield* drawBlock(tighten(block, contents), contents);
}

interface Contents {
  readonly head: readonly string[];
  readonly rows: Iterable<readonly Cell[]>;
  /** For each column, whether it holds keys or values. */
  readonly isText: readonly boolean[];
  readonly widths: readonly ColumnWidths[];
}

function prepare({ head, rows, texts = [], urls = [] }: Listing<Cell>): Contents {
  const isText = head.map((title) => texts.includes(title));
  const cells = widestCells(rows, isText);
  const widths = head.map((title, column) => ({
    title: displayWidth(title),
    titleWord: Math.max(...title.split(' ').map(displayWidth)),
    cell: Math.min(cells[column] ?? 0, widestCell),
    url: urls.includes(title) ? widestUrl(Array.from(rows, (row) => textOf(row[column], isText[column]))) : 0,
  }));
  return { head, rows, isText, widths };
}

function widestCells(rows: Contents['rows'], isText: readonly boolean[]): number[] {
  const widths = isText.map(() => 0);
  for (const row of rows) {
    for (let column = 0; column < widths.length; column++) {
      const widest = widths[column] ?? 0;
      if (widest < widestCell) widths[column] = Math.max(widest, displayWidth(textOf(row[column], isText[column])));
    }
  }
  return widths;
}

/** A list of URLs is wrapped after a comma, so the comma counts too. */
const widestUrl = (cells: readonly string[]): number =>
  Math.max(0, ...cells.flatMap((cell) => cell.split(/\s|(?<=,)/)).map(displayWidth));

function textOf(cell: Cell = '', isText = false): string {
  if (typeof cell === 'bigint') return String(cell);
  const text = typeof cell === 'string' ? cell : cell();
  return isText ? text : tidy(text);
}

/**
 * Trims each line of a cell and replaces tabs with spaces, because the table adds its own padding. Other control
 * characters, such as in the message of a server, become escape sequences.
 */
function tidy(cell: string): string {
  if (/^[!-~]*$/.test(cell)) return cell;
  const lines = trimSpace(cell).split('\n');
  const text = lines.map((line) => trimSpace(line).replaceAll('\t', '    ')).join('\n');
  return escapeControls(text);
}

/** Shrinks narrowed columns to their longest wrapped line, which is often shorter than the assigned width. */
function tighten(block: Block, { head, rows, isText, widths: natural }: Contents): Block {
  const isNarrowed = ({ column, width }: Placed): boolean => {
    const { title = 0, cell = 0 } = natural[column] ?? {};
    return width < Math.max(title, cell);
  };
  if (!block.some(isNarrowed)) return block;
  const used = block.map(({ column, width }) => displayWidth(wrap(head[column] ?? '', width).join('\n')));
  for (const row of rows) {
    block.forEach(({ column, width }, index) => {
      if ((used[index] ?? 0) >= width) return;
      for (const line of wrap(textOf(row[column], isText[column]), width))
        used[index] = Math.max(used[index] ?? 0, displayWidth(line));
    });
  }
  return block.map(({ column, width }, index) => ({ column, width: used[index] ?? width }));
}

function* drawBlock(block: Block, { head, rows, isText }: Contents): Generator<string> {
  const { top, middle, bottom } = frame(block, head, isText);
  yield top;
  let between = middle;
  for (const row of rows) {
    yield between + drawRow(block, row, isText);
    between = '';
  }
  yield bottom;
}

/**
 * Draws the borders and titles with cli-table3. The rows are drawn separately, because cli-table3 takes half a minute
 * for a hundred thousand rows.
 */
function frame(
  block: Block,
  head: readonly string[],
  isText: readonly boolean[],
): Record<'top' | 'middle' | 'bottom', string> {
  const table = new Table({
    head: block.map(({ column, width }) => wrap(head[column] ?? '', width).join('\n')),
    colWidths: block.map(({ width }) => width + 2),
    // Titles are centred. If the padding is uneven, the right side gets the extra space.
    colAligns: block.map(({ column }) => (isText[column] === true ? 'left' : 'center')),
    style: { head: [], border: [], compact: true },
  });
  table.push(block.map(() => ''));
  const lines = table
    .toString()
    .split('\n')
    .map((line) => `${line}\n`);
  return { top: lines.slice(0, -3).join(''), middle: lines.at(-3) ?? '', bottom: lines.at(-1) ?? '' };
}

function drawRow(block: Block, row: readonly Cell[], isText: readonly boolean[]): string {
  const cells = block.map(({ column, width }) => wrap(textOf(row[column], isText[column]), width));
  const height = cells.reduce((most, { length }) => Math.max(most, length), 1);
  let text = '';
  for (let line = 0; line < height; line++) {
    let index = 0;
    for (const { column, width } of block) {
      const content = cells[index]?.[line] ?? '';
      const padding = spaces(Math.max(0, width - displayWidth(content)));
      text += index++ === 0 ? '│ ' : ' │ ';
      text += isText[column] === true ? content + padding : padding + content;
    }
    text += ' │\n';
  }
  return text;
}

const paddings: string[] = [];
const spaces = (count: number): string => (paddings[count] ??= ' '.repeat(count));
