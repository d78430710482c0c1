/** The reports of `du`, `top` and `snapshot du`. */
import { formatSize, utf8DecodeStrict } from '../../../base/index.ts';
import { type GroupRow, largestFirst, type Usage, type UsageRow } from '../../../operations/usage/index.ts';
import {
  cellOf,
  type Column,
  type JsonColumn,
  type Line,
  type Report,
  rowShape,
  shownColumns,
  streamReport,
  tableOf,
  titleOf,
  type View,
  writeFields,
} from '../../printers/report.ts';
import { type Field, Struct } from '../../printers/shapes/struct.ts';
import { keyLine, keyText } from '../../printers/keys-and-values.ts';
import type { UsageJson } from '../../printers/documents/keys.ts';

type Measure = JsonColumn<UsageRow, UsageJson>;

const size: Measure = {
  name: 'bytes',
  title: 'SIZE',
  field: 'Size',
  value: ({ bytes }) => bytes,
  text: ({ bytes = 0 }) => formatSize(bytes),
};

const history: Measure = {
  name: 'history_bytes',
  title: 'HISTORY',
  field: 'HistorySize',
  value: ({ historyBytes }) => historyBytes,
  text: ({ historyBytes = 0 }) => formatSize(historyBytes),
};

const keyCount: Measure = { name: 'keys', value: ({ keys }) => keys };
const versions: Measure = { name: 'version', value: ({ version }) => version };

/** The columns after the name. */
const measures: readonly Measure[] = [keyCount, size, history, versions];
/**
 * No column may be added here: scripts split the line at commas, and rely on the position of the name, which may
 * contain commas.
 */
const lineMeasures: readonly Column<UsageRow>[] = [size, keyCount, history, versions];

export function usageReport(usage: Usage): Report {
  const { of, rows, total, rest } = usage;
  const all = total === undefined ? rows : [...rows, total];
  // Scripts get no total, so their rows have to add up to it.
  const summands = rest === undefined ? rows : largestFirst([...rows, rest]);
  const named: Column<UsageRow> = {
    name: of,
    value: ({ name }) => name ?? '',
    text: (row, { hex }) => usageName(row, of, hex),
  };
  const columns = [named, ...(all.length === 0 ? [] : measures)];
  return {
    lines: (view) => usageLines(usage, view),
    shape: () => summands.map((row) => new Struct([nameField(of, row), ...rowShape(measures, row).fields])),
    table: (view) => tableOf(columns, all, view, [titleOf(named)]),
    fields(page) {
      for (const row of summands) {
        writeFields(page, columns, row);
        page.end();
      }
    },
  };
}

/**
 * The report for one batch of `snapshot du` rows by prefix. The rows look like those of `snapshot ls`, and the last row
 * is the total.
 */
export function groupsReport(rows: readonly GroupRow[]): Report {
  const columns: readonly Column<GroupRow>[] = [
    { name: 'name', value: ({ name }) => name, text: (row, { hex }) => usageName(row, 'prefix', hex) },
    { name: 'prefix', title: null, value: ({ isPrefix }) => isPrefix },
    ...measures.map((column) => (column === size ? { ...size, name: 'size' } : column)),
    { name: 'modRevision', value: ({ modRevision }) => modRevision },
  ];
  const total = rows.at(-1);
  return {
    ...streamReport(columns, rows, ['NAME']),
    lines: (view) => usageLines({ of: 'prefix', rows: rows.slice(0, -1), ...(total && { total }) }, view),
  };
}

/** If a name is not valid UTF-8, it is written as base64, and the field's name gets the suffix `64`. */
export function nameField(of: string, { name }: UsageRow): Field {
  if (name === undefined) return [of, null];
  const text = utf8DecodeStrict(name);
  return text === undefined ? [`${of}64`, name.toBase64()] : [of, text];
}

/** Returns the name of a row as one line of text. Only a total has an empty name. */
export function usageName({ name }: UsageRow, of: Usage['of'], isHex: boolean): string {
  if (name === undefined) return `(no ${of})`;
  return name.length === 0 ? 'total' : keyText(name, isHex);
}

/** Returns a line per row: `150 kB, 300, /registry/events/`. On a terminal, the columns have titles and bars. */
function usageLines(usage: Usage, view: View): Line[] {
  const { of, rows, total } = usage;
  const all = total === undefined ? rows : [...rows, total];
  if (view.columns === undefined) {
    const columns = shownColumns(lineMeasures, all);
    return all.map((row) => {
      const before = columns
        .map((column) => `${cellOf(column, row, view)}${column === history ? ' history' : ''}, `)
        .join('');
      return row.name?.length ? keyLine(before, row.name, view) : before + usageName(row, of, view.hex);
    });
  }
  const columns = shownColumns([size, ...measures.filter((column) => column !== size)], all);
  const barOf = barsOf(usage, view.columns);
  if (all.length === 0) return [];
  const lines = [
    { cells: columns.map(titleOf), rest: [...barOf(undefined), of.toUpperCase()] },
    ...all.map((row) => ({
      cells: columns.map((column) => cellOf(column, row, view)),
      rest: [...barOf(row), usageName(row, of, view.hex)],
    })),
  ];
  const widths = columns.map((_, at) => maxOf(lines.map(({ cells }) => cells[at]?.length ?? 0)));
  return lines.map(({ cells, rest }) =>
    [...cells.map((cell, at) => cell.padStart(widths[at] ?? 0)), ...rest].join('  '),
  );
}

/**
 * Returns the maximum, and at least 1. It avoids spreading into Math.max, because the list may exceed the argument
 * limit.
 */
const maxOf = (numbers: readonly number[]): number => numbers.reduce((a, b) => Math.max(a, b), 1);

const barColumns = 20;
/** Bars are left out on narrower terminals, because the names need the space. */
const enoughColumns = 60;

/**
 * Returns a function that draws a row's bar. Bars are scaled to the total, or to the largest row if there is no total.
 * If bars are not shown, the function returns no cell.
 */
function barsOf({ rows, total }: Usage, columns: number): (row: UsageRow | undefined) => readonly string[] {
  if (columns < enoughColumns || rows.length < 2) return () => [];
  const whole = maxOf((total === undefined ? rows : [total]).map(amountOf));
  return (row) => {
    const length = row === undefined || row === total ? 0 : Math.round((barColumns * amountOf(row)) / whole);
    return ['█'.repeat(length).padEnd(barColumns)];
  };
}

const amountOf = ({ bytes, historyBytes = 0, version = 0n }: UsageRow): number =>
  bytes === undefined ? Number(version) : bytes + historyBytes;
