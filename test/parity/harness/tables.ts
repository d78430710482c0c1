/**
 * Parses the tables that etcdctl draws. A correctly drawn table is replaced by its cells, so that normalising one cell
 * does not change the column widths.
 */

export interface Table {
  readonly header: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

interface Style {
  readonly vertical: string;
  readonly top: readonly [string, string, string];
  readonly middle: readonly [string, string, string];
  readonly bottom: readonly [string, string, string];
  readonly horizontal: string;
}

const BOX: Style = {
  vertical: '│',
  horizontal: '─',
  top: ['┌', '┬', '┐'],
  middle: ['├', '┼', '┤'],
  bottom: ['└', '┴', '┘'],
};

const PLUSES = ['+', '+', '+'] as const;
const ASCII: Style = { vertical: '|', horizontal: '-', top: PLUSES, middle: PLUSES, bottom: PLUSES };

/**
 * Rewrites a table as `TABLE` followed by lines of cells. Latin1 text that is not a correctly drawn table is left
 * unchanged.
 */
export function canonicalTable(latin1: string): string {
  const text = Buffer.from(latin1, 'latin1').toString('utf8');
  for (const style of [BOX, ASCII]) {
    const table = parseTable(text, style);
    const isWhole = table?.rows.every(({ length }) => length === table.header.length); // Not several, one after the other.
    if (table && isWhole && drawTable(table, style) === text) return Buffer.from(showTable(table)).toString('latin1');
  }
  return latin1;
}

export function showTable({ header, rows }: Table): string {
  return ['TABLE', header.join(' | '), ...rows.map((row) => row.map((cell) => cell.trimEnd()).join(' | ')), ''].join(
    '\n',
  );
}

/** Draws as etcd 3.7 does: header centred, cells to the right, one space of padding. */
export function drawTable({ header, rows }: Table, style: Style = BOX): string {
  const widths = header.map((title, column) =>
    Math.max(...[title, ...rows.map((row) => row[column] ?? '')].map(width)),
  );
  const rule = ([left, cross, right]: readonly [string, string, string]): string =>
    left + widths.map((cells) => style.horizontal.repeat(cells + 2)).join(cross) + right;
  const line = (cells: readonly string[]): string =>
    `${style.vertical} ${cells.join(` ${style.vertical} `)} ${style.vertical}`;
  return [
    rule(style.top),
    line(header.map((title, column) => centre(title, widths[column] ?? 0))),
    rule(style.middle),
    ...rows.map((row) => line(row.map((cell, column) => ' '.repeat((widths[column] ?? 0) - width(cell)) + cell))),
    rule(style.bottom),
    '',
  ].join('\n');
}

function parseTable(text: string, style: Style): Table | undefined {
  const lines = text.split('\n').filter((line) => line.startsWith(style.vertical));
  const [header, ...rows] = lines.map((line) => line.split(style.vertical).slice(1, -1));
  // The library that draws in ASCII keeps the space after the name of an alarm.
  const content = (cell: string): string =>
    style === ASCII && /Alarm\(s\): .*\S {2}$/.test(cell) ? `${cell.trim()} ` : cell.trim();
  return header && { header: header.map(content), rows: rows.map((row) => row.map(content)) };
}

function centre(text: string, columns: number): string {
  const spare = columns - width(text);
  return ' '.repeat(Math.floor(spare / 2)) + text + ' '.repeat(Math.ceil(spare / 2));
}

function width(text: string): number {
  return Array.from(text).length;
}
