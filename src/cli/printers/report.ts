/** Reports: the output of commands that Go's tools lack. Most reports are built from a list of columns. */
import type { Family } from '../../base/exposition.ts';
import type { Page } from './fields/page.ts';
import type { PrinterOptions } from './options.ts';
import { given, type Shape, Struct } from './shapes/struct.ts';
import type { Listing } from './table/draw.ts';

/**
 * `columns` is set only if the output is a terminal. `paint` is set only if the command lists `colours` in its
 * `prints`.
 */
export type View = Pick<PrinterOptions, 'hex' | 'columns' | 'paint'>;

/** Text, raw bytes, or text followed by raw bytes; without the newline. */
export type Line = string | Uint8Array | readonly [string, Uint8Array];

/** A result that formats itself for each output format, so that other commands need not load its formatting code. */
export interface Report {
  /** The lines for the `simple` format. */
  lines(view: View): Iterable<Line>;
  /** The document for `json` and `yaml`. For lists of unlimited length, an iterator yields one document per item. */
  shape(): Shape | IterableIterator<Shape>;
  /** The table or tables for the `table` format. If a table does not set `texts`, all its columns are left-aligned. */
  table(view: View): Listing | Listing[];
  /** Writes the `fields` format. The command must list `fields` in its `prints`. */
  fields?(page: Page): void;
  /** The data for `-w prometheus`. The command must define `metrics`. */
  metrics?(): ReportMetrics;
}

export type Gauge = Omit<Family, 'type'>;

export interface MetricFinding {
  readonly level: string;
  readonly code: string;
  readonly member?: string | undefined;
}

export interface ReportMetrics {
  /** Equal findings are counted in one series. */
  readonly findings: readonly MetricFinding[];
  /** The samples of a gauge must differ in their labels. */
  readonly gauges: readonly Gauge[];
}

/** One column of a report, defined for all output formats. */
export interface Column<Row, Name extends string = string, Value = Shape> {
  /** The key in json and yaml. */
  readonly name: Name;
  /** The title in a table; null leaves the column out. Default: `HISTORY BYTES` for `historyBytes`. */
  readonly title?: string | null;
  /** The name in `fields`; null leaves it out. Default: `HistoryBytes` for `historyBytes`. */
  readonly field?: string | null;
  /** Returns the row's value, or undefined to omit it. If no row has a value, the whole column is omitted. */
  value(row: Row): Value | undefined;
  /**
   * The human-readable text, called only for rows that have a value. It must pass user data through `printable`.
   * Default: `String`.
   */
  text?(row: Row, view: View): string;
}

/** A column that prints a field of a type in `./documents`. */
export type JsonColumn<Row, Json> = {
  [Name in keyof Json & string]: Column<Row, Name, Exclude<Json[Name], undefined>>;
}[keyof Json & string];

/** `Json` is the type that the columns were declared with, as `JsonColumn`. */
export const rowShape = <Row, Json = unknown>(columns: readonly Column<Row>[], row: Row): Struct<Json> =>
  new Struct(columns.flatMap((column) => given(column.name, column.value(row))));

export const titleOf = ({ name, title }: Pick<Column<never>, 'name' | 'title'>): string =>
  title ?? name.replace(/_|(?=[A-Z])/g, ' ').toUpperCase();

export const fieldOf = ({ name, field }: Pick<Column<never>, 'name' | 'field'>): string =>
  field ?? name.replace(/(?:^|_)(.)/g, (_, letter: string) => letter.toUpperCase());

export function cellOf<Row>(column: Column<Row>, row: Row, view: View): string {
  const value = column.value(row);
  // oxlint-disable-next-line typescript/no-base-to-string -- a column of objects has `text`
  return value === undefined ? '' : (column.text?.(row, view) ?? String(value));
}

/** Returns the columns that text and tables show. */
export const shownColumns = <Row>(columns: readonly Column<Row>[], rows: readonly Row[]): Column<Row>[] =>
  columns.filter(
    (column) => column.title !== null && (rows.length === 0 || rows.some((row) => column.value(row) !== undefined)),
  );

/** @param texts the titles of columns with keys or values; the others are aligned by their content */
export function tableOf<Row>(
  columns: readonly Column<Row>[],
  rows: readonly Row[],
  view: View,
  texts: readonly string[] = [],
): Listing {
  const shown = shownColumns(columns, rows);
  return {
    head: shown.map(titleOf),
    rows: rows.map((row) => shown.map((column) => cellOf(column, row, view))),
    texts,
  };
}

/** Writes the `"Name" : value` lines of a row. */
export function writeFields<Row>(page: Page, columns: readonly Column<Row>[], row: Row): void {
  for (const column of columns) {
    const value = column.value(row);
    if (value === undefined || column.field === null) continue;
    const name = fieldOf(column);
    if (typeof value === 'string' || value instanceof Uint8Array) page.quoted(name, value);
    else if (typeof value !== 'object') page.field(name, value);
  }
}

/** Returns aligned columns below their titles on a terminal; otherwise only the rows, with `, ` between the cells. */
export function linesOf({ head, rows }: Listing, view: View): string[] {
  const cells = [...rows];
  if (view.columns === undefined || cells.length === 0) return cells.map((row) => row.join(', '));
  return alignColumns([head, ...cells]);
}

interface Alignment {
  /** The number of leading columns that are aligned to the right. */
  readonly rightAligned?: number;
  /** Measures a cell. The default counts characters, which spares a command from loading the table of widths. */
  readonly widthOf?: (cell: string) => number;
}

/** Returns one line for each row, with two spaces between the columns. */
export function alignColumns(rows: readonly (readonly string[])[], alignment: Alignment = {}): string[] {
  const { rightAligned = 0, widthOf = (cell) => cell.length } = alignment;
  const widths = rows[0]?.map((_, at) => rows.reduce((width, row) => Math.max(width, widthOf(row[at] ?? '')), 0));
  const pad = (cell: string, at: number, row: readonly string[]): string => {
    const gap = ''.padEnd((widths?.[at] ?? 0) - widthOf(cell));
    if (at < rightAligned) return gap + cell;
    return at < row.length - 1 ? cell + gap : cell;
  };
  return rows.map((row) => row.map(pad).join('  '));
}

/** The report for one batch of a list of unlimited length. Its JSON has one object per line for each row. */
export const streamReport = <Row>(
  columns: readonly Column<Row>[],
  rows: readonly Row[],
  texts: readonly string[],
): Omit<Report, 'lines'> => ({
  shape: () => rows.map((row) => rowShape(columns, row)).values(),
  table: (view) => tableOf(columns, rows, view, texts),
  fields: (page) =>
    rows.forEach((row) => {
      writeFields(page, columns, row);
      page.end();
    }),
});

/** Values by their names in YAML, such as `compacted_revision`. */
export type Facts = Readonly<Record<string, string | bigint | number | boolean | readonly string[]>>;

/** A table of one row. */
export const factTable = (facts: Facts): Listing => ({
  head: Object.keys(facts).map((name) => titleOf({ name })),
  rows: [Object.values(facts).map((value) => (Array.isArray(value) ? value.join('\n') : String(value)))],
  texts: [],
});
