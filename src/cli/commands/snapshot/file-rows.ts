/** The rows with which `snapshot list` and `snapshot verify` show backups. */
import { isUnconfirmed } from '../../../operations/backup/index.ts';
import { linesOf, type View } from '../../printers/report.ts';
import type { Listing } from '../../printers/table/draw.ts';

/** Adds the mark of the file's name to a state, but only on a terminal, because scripts compare the state. */
export const markedState = (state: string, file: { readonly path: string }, view: View | undefined): string =>
  view?.columns !== undefined && isUnconfirmed(file) ? `${state}, unconfirmed` : state;

/**
 * Formats a table whose last column has paths. If the rows are too wide for the terminal, each path gets a line of its
 * own. A path is never shortened, so that it can be copied into a command.
 */
export function fileLines(table: Listing, view: View): string[] {
  const rows = [...table.rows];
  const lines = linesOf({ ...table, rows }, view);
  if (lines.every(({ length }) => length <= (view.columns ?? Infinity))) return lines;
  const [head = '', ...facts] = linesOf(
    { head: table.head.slice(0, -1), rows: rows.map((row) => row.slice(0, -1)) },
    view,
  );
  return [head, ...facts.flatMap((line, at) => [line, `  ${rows[at]?.at(-1)}`])];
}
