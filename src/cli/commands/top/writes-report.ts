/** The report of `top --by=writes`. */
import { formatMs, formatSize } from '../../../base/index.ts';
import type { CountedWrites, WriteGroup, WriteGrouping, WriteRanking } from '../../../operations/write-counts/index.ts';
import {
  alignColumns,
  cellOf,
  type Column,
  type JsonColumn,
  type Report,
  rowShape,
  tableOf,
  titleOf,
  type View,
  writeFields,
} from '../../printers/report.ts';
import { Struct } from '../../printers/shapes/struct.ts';
import { fitNames, widthOf } from '../../printers/shorten.ts';
import { displayWidth } from '../../printers/table/width.ts';
import { keyText } from '../../printers/keys-and-values.ts';
import { nameField } from '../du/report.ts';
import type { WriteOptions } from './options.ts';
import type { WritesJson } from '../../printers/documents/keys.ts';

/** The space that `alignColumns` leaves between two columns. */
const GAP_COLUMNS = 2;

const size: JsonColumn<WriteGroup, WritesJson> = {
  name: 'bytes',
  title: 'SIZE',
  field: 'Size',
  value: ({ bytes }) => bytes,
  text: ({ bytes }) => formatSize(bytes),
};

const counts: readonly JsonColumn<WriteGroup, WritesJson>[] = [
  { name: 'puts', value: ({ puts }) => puts },
  { name: 'deletes', value: ({ deletes }) => deletes },
  size,
  { name: 'unchanged', value: ({ unchanged }) => unchanged },
];

/** The column with the names of one grouping, which is at `index` of `groupBy`. */
const nameColumn = (grouping: WriteGrouping, index: number): Column<WriteGroup> => ({
  name: grouping,
  value: ({ names }) => names[index] ?? '',
  text({ names }, { hex }) {
    const name = names[index];
    if (name !== undefined && name.length > 0) return keyText(name, hex && grouping !== 'manager');
    return grouping === 'manager' ? '(unknown)' : `(no ${grouping})`;
  },
});

export const revisionsText = ({ first, last }: CountedWrites['revisions']): string =>
  first === last ? `revision ${first}` : `revisions ${first} to ${last}`;

export function writesReport(ranking: WriteRanking, counted: CountedWrites, options: WriteOptions): Report {
  const { groupBy, rows, contents } = ranking;
  const names = groupBy.map(nameColumn);
  // Only Kubernetes has managers. Programs get the column anyway, so that their input always has the same form.
  const hidesManager = options.isDefaultGrouping && contents.object + contents.encrypted === 0;
  const shownNames = names.filter(({ name }) => name !== 'manager' || !hidesManager);
  const lineOf = (row: WriteGroup, view: View): string =>
    [
      ...counts.map((column) => `${cellOf(column, row, view)}${column === size ? '' : ` ${column.name}`}`),
      ...names.map((column) => cellOf(column, row, view)),
    ].join(', ');
  return {
    lines: (view) =>
      view.columns === undefined
        ? rows.map((row) => lineOf(row, view))
        : [...alignedLines(shownNames, rows, view), ...summaryLines(ranking, counted, hidesManager)],
    shape: () =>
      rows.map(
        (row) =>
          new Struct([
            ...groupBy.map((grouping, index) => nameField(grouping, { name: row.names[index] })),
            ['writes', row.puts + row.deletes],
            ...rowShape(counts, row).fields,
          ]),
      ),
    table: (view) => tableOf([...shownNames, ...counts], rows, view, shownNames.map(titleOf)),
    fields(page) {
      for (const row of rows) {
        writeFields(page, [...names, ...counts], row);
        page.end();
      }
    },
  };
}

/** The counts come first and are aligned to the right. The names are shortened until each row fits its line. */
function alignedLines(names: readonly Column<WriteGroup>[], rows: readonly WriteGroup[], view: View): string[] {
  if (rows.length === 0) return [];
  const cellsOf = (column: Column<WriteGroup>): string[] => [
    titleOf(column),
    ...rows.map((row) => cellOf(column, row, view)),
  ];
  const numbers = counts.map(cellsOf);
  const gaps = GAP_COLUMNS * (counts.length + names.length - 1);
  const free = (view.columns ?? Infinity) - gaps - numbers.reduce((sum, cells) => sum + widthOf(cells), 0);
  const columns = [...numbers, ...fitNames(names.map(cellsOf), free)];
  const lines = Array.from({ length: rows.length + 1 }, (_, row) => columns.map((cells) => cells[row] ?? ''));
  return alignColumns(lines, { rightAligned: counts.length, widthOf: displayWidth });
}

/** Says what was counted, and explains the columns that need it. */
function summaryLines(ranking: WriteRanking, { revisions, elapsedMs }: CountedWrites, hidesManager: boolean): string[] {
  const { rows, groups, groupBy, total } = ranking;
  const hasRevisions = revisions.first <= revisions.last;
  const past = hasRevisions ? `in ${revisionsText(revisions)}` : `after revision ${revisions.first - 1n}`;
  const span = elapsedMs === undefined ? past : `in ${formatMs(Math.round(elapsedMs / 100) * 100)}`;
  if (groups === 0) {
    const isCompacted = elapsedMs === undefined && revisions.first > 1n;
    return [`no writes ${span}${isCompacted ? '; --for=30s counts new writes' : ''}`];
  }
  const managerIndex = hidesManager ? -1 : groupBy.indexOf('manager');
  const unknown = managerIndex < 0 ? [] : rows.filter(({ names }) => names[managerIndex] === undefined);
  const ofOldRelease =
    unknown.length === rows.length ? ' Before 1.18, it records managers only for applied objects.' : '';
  return [
    `total ${span}: puts ${total.puts}, deletes ${total.deletes}, ${formatSize(total.bytes)}`,
    ...(groups > rows.length ? [`rows not shown: ${groups - rows.length} (--limit)`] : []),
    ...(total.unchanged > 0 ? ['UNCHANGED: puts that changed nothing, or only managedFields.'] : []),
    ...(unknown.length > 0
      ? [`(unknown): Kubernetes records no manager for deletions and for some puts.${ofOldRelease}`]
      : []),
  ];
}
