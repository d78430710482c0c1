import { formatSize } from '../../../base/index.ts';
import type { KeyGroup } from '../../../offline/snapshot/index.ts';
import type { ListEntry, TreeEntry } from '../../../operations/list/index.ts';
import { type Column, type Report, streamReport } from '../../printers/report.ts';
import { keyLine, keyText } from '../../printers/stored.ts';

/** A line of `ls`. Size and revision are known only where all keys are read. */
type Listed = ListEntry & Partial<Pick<KeyGroup, 'bytes' | 'modRevision'>>;

const columns: readonly Column<Listed>[] = [
  {
    name: 'name',
    value: ({ name }) => name,
    text: ({ name }, { hex }) => (name.length === 0 ? 'total' : keyText(name, hex)),
  },
  { name: 'prefix', title: null, value: ({ isPrefix }) => isPrefix },
  { name: 'keys', value: ({ keys }) => keys },
  { name: 'size', value: ({ bytes }) => bytes, text: ({ bytes = 0 }) => formatSize(bytes) },
  { name: 'modRevision', value: ({ modRevision }) => modRevision },
];

/** The report of a part of the list. */
export const entriesReport = (entries: readonly Listed[]): Report => ({
  ...streamReport(columns, entries, ['NAME']),
  lines: (view) => entries.map(({ name }) => keyLine('', name, view)),
});

/** Draws a line of `ls --tree`. The top level has whole names; `.` is a key with the name of its prefix. */
export function treeLine({ name, parentLength, isLast, isPrefix, keys }: TreeEntry, isHex: boolean): string {
  const count = isPrefix ? ` (${keys})` : '';
  if (isLast.length === 1) return `${keyText(name, isHex)}${count}\n`;
  const indent = isLast.slice(1, -1).map((last) => (last ? '    ' : '│   '));
  const label = name.length === parentLength ? '.' : keyText(name.subarray(parentLength), isHex);
  return `${indent.join('')}${isLast.at(-1) ? '└── ' : '├── '}${label}${count}\n`;
}
