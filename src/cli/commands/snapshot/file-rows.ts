import { dirname, sep } from 'node:path';
import { linesOf, type View } from '../../printers/report.ts';
import type { Listing } from '../../printers/table/draw.ts';

/** The parts that the names of one job's backups have in common: the cluster before the time, and the ending after the revision. */
const COMMON_PARTS = [/^etcd-[\da-f]+-/, /\.(managed\.|sealed\.)?db[.a-z]*$/];

/**
 * Formats a table whose last column has paths. On a terminal, their folder stands once, above the rows. If the rows are
 * still too wide, so do the common start and the common end of the names, around a `*`.
 */
export function fileLines(table: Listing, view: View): string[] {
  const rows = [...table.rows];
  let names = rows.map((row) => row.at(-1) ?? '');
  const folder = `${dirname(names[0] ?? '')}${sep}`;
  if (view.columns === undefined || rows.length === 0 || !names.every((name) => name.startsWith(folder)))
    return linesOf({ ...table, rows }, view);
  names = names.map((name) => name.slice(folder.length));
  const lines = (): string[] =>
    linesOf({ ...table, rows: rows.map((row, at) => [...row.slice(0, -1), names[at] ?? '']) }, view);
  const [start = '', end = ''] = COMMON_PARTS.map((part) => {
    const text = part.exec(names[0] ?? '')?.[0] ?? '';
    const isTooWide = lines().some(({ length }) => length > (view.columns ?? Infinity));
    if (!isTooWide || !names.every((name) => part.exec(name)?.[0] === text)) return '';
    names = names.map((name) => name.replace(part, ''));
    return text;
  });
  return [start || end ? `${folder}${start}*${end}:` : `${folder}:`, ...lines()];
}
