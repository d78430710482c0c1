import { formatSize, printable } from '../../base/index.ts';
import type { WriteGroup, WriteRanking } from '../../operations/write-counts/index.ts';
import { fit, type Line, span } from './line.ts';
import { fitNames, widthOf } from '../printers/shorten.ts';
import type { Size } from './terminal.ts';

const GAP = '  ';

/** A column whose first cell is its title. */
type Column = readonly string[];

const totalWidth = (columns: readonly Column[]): number =>
  columns.reduce((sum, column) => sum + GAP.length + widthOf(column), 0);

/**
 * Draws the groups with most writes as a table of at most `height` lines.
 * @param seconds the time in which the writes were counted
 */
export function rankingLines(
  { groupBy, rows, groups }: WriteRanking,
  seconds: number,
  { width, height }: Size,
): Line[] {
  if (groups === 0) return [];
  const shown = rows.slice(0, groups < height ? groups : Math.max(1, height - 2));
  const column = (title: string, cellOf: (row: WriteGroup) => string): Column => [title, ...shown.map(cellOf)];
  const names = groupBy.map((grouping, at) =>
    column(grouping.toUpperCase(), ({ names: { [at]: name } }) => {
      if (name === undefined) return grouping === 'manager' ? '(unknown)' : `(no ${grouping})`;
      return printable(name) || '(no prefix)';
    }),
  );
  const counts = [
    column('PUTS', ({ puts }) => `${puts}`),
    column('DELETES', ({ deletes }) => `${deletes}`),
    column('WRITES/S', ({ puts, deletes }) => ((puts + deletes) / seconds).toFixed(1)),
  ];
  // These columns are shown only if no name has to be shortened for them.
  const details = [
    column('SIZE', ({ bytes }) => formatSize(bytes)),
    column('UNCHANGED', ({ unchanged }) => `${unchanged}`),
  ];
  for (const detail of details) if (totalWidth([...counts, detail, ...names]) <= width) counts.push(detail);
  const fitted = fitNames(names, width - totalWidth(counts) - GAP.length * names.length);
  const lines = Array.from({ length: shown.length + 1 }, (_, row): Line => {
    const numbers = counts.map((cells) => GAP + (cells[row] ?? '').padStart(widthOf(cells))).join('');
    const texts = fitted.flatMap((cells) => [
      span(GAP),
      ...fit([span(cells[row] ?? '', row === 0 ? 'dim' : 'cyan')], widthOf(cells)),
    ]);
    return [span(numbers, row === 0 ? 'dim' : undefined), ...texts];
  });
  return groups > shown.length ? [...lines, [span(`${GAP}and ${groups - shown.length} more groups`, 'dim')]] : lines;
}
