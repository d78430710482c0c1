import type { TreeEntry } from '../../../operations/list/index.ts';
import { keyText } from '../stored.ts';

/** Draws a line of `ls --tree`. The top level has whole names; `.` is a key with the name of its prefix. */
export function treeLine({ name, parentLength, isLast, isPrefix, keys }: TreeEntry, isHex: boolean): string {
  const count = isPrefix ? ` (${keys})` : '';
  if (isLast.length === 1) return `${keyText(name, isHex)}${count}\n`;
  const indent = isLast.slice(1, -1).map((last) => (last ? '    ' : '│   '));
  const label = name.length === parentLength ? '.' : keyText(name.subarray(parentLength), isHex);
  return `${indent.join('')}${isLast.at(-1) ? '└── ' : '├── '}${label}${count}\n`;
}
