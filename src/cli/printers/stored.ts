import { isUtf8 } from 'node:buffer';
import { formatSize, hexEscape, printable, quote, unprintable, utf8Decode } from '../../base/index.ts';
import type { KeyChange, LiveKey } from '../../offline/snapshot/index.ts';
import type { Line, View } from './report.ts';
import type { Rows } from './rows.ts';

export type ChangeKind = 'added' | 'removed' | 'changed';

export const changeMarks: Readonly<Record<ChangeKind, string>> = { added: '+', removed: '-', changed: '~' };

export function changeKind({ before, after }: KeyChange): ChangeKind {
  if (before && after) return 'changed';
  return before ? 'removed' : 'added';
}

export const changedKey = ({ before, after }: KeyChange): Uint8Array => (after ?? before)?.key ?? new Uint8Array(0);

/** Formats a key as one line of text. Quotes it only if it has control characters or is not valid UTF-8. */
export function keyText(key: Uint8Array, isHex: boolean): string {
  return isHex ? hexEscape(key) : printable(key);
}

/** Formats a value like a key, but keeps its lines. */
export function valueText(value: Uint8Array, isHex: boolean): string {
  if (isHex) return hexEscape(value);
  if (!isUtf8(value)) return quote(value);
  const text = utf8Decode(value);
  if (!unprintable.test(text)) return text;
  return quote(value).replace(/\\./g, (escape) => (escape === '\\n' ? '\\n\n' : escape));
}

export const changeRows = (changes: readonly KeyChange[], isHex: boolean): Rows => ({
  head: ['CHANGE', 'KEY', 'OLD REVISION', 'OLD SIZE', 'NEW REVISION', 'NEW SIZE'],
  rows: changes.map((change) => [
    changeKind(change),
    keyText(changedKey(change), isHex),
    ...sideCells(change.before),
    ...sideCells(change.after),
  ]),
});

const sideCells = (key: LiveKey | undefined): string[] =>
  key === undefined ? ['', ''] : [String(key.modRevision), formatSize(key.valueSize)];

/** Returns a line that ends with a key. Files and pipes get its raw bytes, unless `--hex` is set. */
export const keyLine = (before: string, key: Uint8Array, { hex, columns }: View): Line =>
  hex || columns !== undefined ? before + keyText(key, hex) : before === '' ? key : [before, key];
