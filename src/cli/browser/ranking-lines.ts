import { formatSize, printable } from '../../base/index.ts';
import type { WriteGroup, WriteRanking } from '../../operations/writes/index.ts';
import { displayWidth } from '../printers/table/width.ts';
import { fit, type Line, span } from './line.ts';
import { shorten } from './shorten.ts';
import type { Size } from './terminal.ts';

const GAP = '  ';
/** A manager gets at least this many columns beside a long prefix, which is enough for kube-controller-manager. */
const MIN_FIRST_NAME_WIDTH = 23;

/** A column whose first cell is its title. */
type Column = readonly string[];

const widthOf = (column: Column): number => Math.max(...column.map((cell) => displayWidth(cell)));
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
  const nameWidths = shareWidth(names.map(widthOf), width - totalWidth(counts) - GAP.length * names.length);
  const lines = Array.from({ length: shown.length + 1 }, (_, row): Line => {
    const numbers = counts.map((cells) => GAP + (cells[row] ?? '').padStart(widthOf(cells))).join('');
    const texts = names.flatMap((cells, at) => {
      const nameWidth = nameWidths[at] ?? 0;
      // The root of Kubernetes' keys says least, so it is the first part to be left out.
      const needed = widthOf(cells) > nameWidth ? cells.map((cell) => cell.replace(/^\/registry\/(?=.)/, '…/')) : cells;
      const text = shorten(needed[row] ?? '', nameWidth, needed.slice(1));
      return [span(GAP), ...fit([span(text, row === 0 ? 'dim' : 'cyan')], nameWidth)];
    });
    return [span(numbers, row === 0 ? 'dim' : undefined), ...texts];
  });
  return groups > shown.length ? [...lines, [span(`${GAP}and ${groups - shown.length} more groups`, 'dim')]] : lines;
}

/** Divides the free columns of the screen between one or two columns of names. */
function shareWidth([first = 0, second]: readonly number[], free: number): number[] {
  if (second === undefined) return [Math.max(2, free)];
  const firstWidth = Math.min(first, Math.max(MIN_FIRST_NAME_WIDTH, free - second, Math.floor(free * 0.45)));
  return [firstWidth, Math.max(2, free - firstWidth)];
}
