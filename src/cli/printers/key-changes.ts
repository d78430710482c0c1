/** How a key that was added, removed or changed is marked, and its row in a table. */
import { formatSize } from '../../base/index.ts';
import type { KeyChange, LiveKey } from '../../offline/snapshot/index.ts';
import { keyText } from './keys-and-values.ts';
import type { Rows } from './rows.ts';

export type ChangeKind = 'added' | 'removed' | 'changed';

export const changeMarks: Readonly<Record<ChangeKind, string>> = { added: '+', removed: '-', changed: '~' };

export function changeKind({ before, after }: KeyChange): ChangeKind {
  if (before && after) return 'changed';
  return before ? 'removed' : 'added';
}

export const changedKey = ({ before, after }: KeyChange): Uint8Array => (after ?? before)?.key ?? new Uint8Array(0);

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
