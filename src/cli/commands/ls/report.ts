import { formatSize } from '../../../base/index.ts';
import type { ListEntry, TreeEntry } from '../../../operations/list/index.ts';
import { type JsonColumn, type Report, streamReport } from '../../printers/report.ts';
import { keyLine, keyText } from '../../printers/keys-and-values.ts';
import type { LsJson } from '../../printers/documents/keys.ts';

const columns: readonly JsonColumn<ListEntry, LsJson>[] = [
  {
    name: 'name',
    value: ({ name }) => name,
    text: ({ name }, { hex }) => keyText(name, hex),
  },
  { name: 'prefix', title: null, value: ({ isPrefix }) => isPrefix },
  { name: 'keys', value: ({ keys }) => keys },
  { name: 'size', value: ({ bytes }) => bytes, text: ({ bytes = 0 }) => formatSize(bytes) },
  { name: 'modRevision', value: ({ modRevision }) => modRevision },
];

/** The report for one batch of listed entries. */
export const entriesReport = (entries: readonly (ListEntry | TreeEntry)[]): Report => ({
  ...streamReport(columns, entries, ['NAME']),
  lines: (view) =>
    entries.map((entry) => ('isLast' in entry ? treeLine(entry, view.hex) : keyLine('', entry.name, view))),
});

/**
 * Draws a line of `ls --tree`. Top-level entries show their full names. A key that equals its parent prefix is shown as
 * `.`.
 */
function treeLine({ name, parentLength, isLast, isPrefix, keys }: TreeEntry, isHex: boolean): string {
  const count = isPrefix ? ` (${keys})` : '';
  if (isLast.length === 1) return `${keyText(name, isHex)}${count}`;
  const indent = isLast.slice(1, -1).map((last) => (last ? '    ' : '│   '));
  const label = name.length === parentLength ? '.' : keyText(name.subarray(parentLength), isHex);
  return `${indent.join('')}${isLast.at(-1) ? '└── ' : '├── '}${label}${count}`;
}
