/** The layouts of etcdctl 3.3 to 3.6, for scripts that read columns or lines by position. */
import { trimSpace } from '../../base/go/space.ts';
import { formatJson } from '../../base/go/json.ts';
import { printable } from '../../base/index.ts';
import { maxOf } from '../../base/collections/long-lists.ts';
import type { SnapshotStatus } from '../../offline/snapshot/index.ts';
import { answered } from './endpoints.ts';
import type { PrinterOptions } from './options.ts';
import type { Printer } from './printer.ts';
import { hashKvRows, healthRows, memberRows, type Rows, snapshotRows } from './rows.ts';
import { type StatusColumn, statusRows } from './status-columns.ts';
import { displayWidth } from './table/width.ts';

const statusColumns = [
  'endpoint',
  'id',
  'version',
  'size',
  'leader',
  'learner',
  'term',
  'index',
  'applied',
  'errors',
] as const;

const columnsOf33: readonly StatusColumn[] = ['endpoint', 'id', 'version', 'size', 'leader', 'term', 'index'];

/**
 * Returns the printer methods that differ in an older etcdctl's output. They override the methods of the `current`
 * printer.
 */
export function oldLayoutPrinter(
  layout: string,
  format: string,
  current: Printer,
  { out, isLayout33 }: PrinterOptions,
): Partial<Printer> {
  const showTable = (rows: Rows): void => out.write(asciiTable(rows, layout === '3.6'));
  if (layout === '3.6') return layout36(format, current, showTable);
  const oldColumns = (show: (rows: Rows) => void): Partial<Printer> => ({
    memberList: (response) => show(firstColumns(isLayout33 ? 5 : 6, memberRows(response))),
    endpointStatus: (list) => show(statusRows(answered(list), isLayout33 ? columnsOf33 : statusColumns)),
    endpointHashKv: (list) => show(firstColumns(2, hashKvRows(answered(list)))),
    snapshotStatus: (status) => show(firstColumns(4, snapshotRows(withAllEntries(status)))),
  });
  switch (format) {
    case 'simple':
      return {
        ...oldColumns(({ rows }) => rows.forEach((row) => out.write(`${row.join(', ')}\n`))),
        memberAdd: ({ member, ...response }, ...rest) =>
          current.memberAdd({ ...response, member: member && { ...member, isLearner: false } }, ...rest),
      };
    case 'table':
      return {
        ...oldColumns(showTable),
        endpointHealth: (list) => showTable(healthRows(list)),
      };
    case 'fields':
      return {
        ...withoutDeadEndpoints(current),
        snapshotStatus: (status) => current.snapshotStatus(withAllEntries(status)),
      };
    case 'json':
      return {
        snapshotStatus: ({ hash, revision, entries, totalSize }) =>
          out.write(`${formatJson({ hash, revision, totalKey: entries, totalSize })}\n`),
      };
    default:
      return {};
  }
}

/** etcdctl 3.6 has the columns of 3.7, but the borders of its predecessors. */
function layout36(format: string, current: Printer, show: (rows: Rows) => void): Partial<Printer> {
  if (format === 'fields') return withoutDeadEndpoints(current);
  if (format !== 'table') return {};
  return {
    memberList: (response) => show(memberRows(response)),
    endpointStatus: (list) => show(statusRows(answered(list))),
    endpointHealth: (list) => show(healthRows(list)),
    endpointHashKv: (list) => show(hashKvRows(answered(list))),
    snapshotStatus: (status) => show(snapshotRows(status)),
  };
}

const withoutDeadEndpoints = (current: Printer): Partial<Printer> => ({
  endpointStatus: (list) => current.endpointStatus(answered(list)),
  endpointHashKv: (list) => current.endpointHashKv(answered(list)),
});

const withAllEntries = (status: SnapshotStatus): SnapshotStatus => ({ ...status, liveKeys: status.entries });

const firstColumns = (count: number, { head, rows }: Rows): Rows => ({
  head: head.slice(0, count),
  rows: rows.map((row) => row.slice(0, count)),
});

/**
 * Scripts split these rows at `|`, so the table is not fitted to a terminal.
 * @param keepsSpaces whether a cell keeps the space at its end, as after the names of alarms
 */
function asciiTable({ head, rows }: Rows, keepsSpaces: boolean): string {
  const cells = rows.map((row) => row.map((cell) => printable(keepsSpaces ? cell : trimSpace(cell))));
  const widths = head.map((title, column) =>
    Math.max(title.length, maxOf(cells.map((row) => displayWidth(row[column] ?? '')))),
  );
  const line = (row: readonly string[], isCentered: boolean): string => {
    const padded = row.map((cell, column) => {
      const padding = (widths[column] ?? 0) - displayWidth(cell);
      const right = isCentered ? Math.ceil(padding / 2) : 0;
      return ' '.repeat(padding - right) + cell + ' '.repeat(right);
    });
    return `| ${padded.join(' | ')} |\n`;
  };
  const border = `+${widths.map((width) => '-'.repeat(width + 2)).join('+')}+\n`;
  return [border, line(head, true), border, ...cells.map((row) => line(row, false)), border].join('');
}
