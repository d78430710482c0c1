/** `--diff` of `import` and `rollback`. It is the only place where a plan shows values. */
import { escapeControls } from '../../base/index.ts';
import type { List } from '../../base/collections/list.ts';
import { decoderFor, type EncryptionConfig } from '../../ecosystem/kubernetes/index.ts';
import { type Connection, type GuardedChange, MAX_TXN_OPS, readKeys } from '../../operations/guarded-writer/index.ts';
import { valueChanges, valueLines } from '../printers/decoded/changes.ts';
import type { Printer } from '../printers/index.ts';
import { printLines } from './print-lines.ts';

/** Prints each change with the changed lines of its value. A key that is written after the plan was made is a conflict later. */
export async function printValueChanges(
  print: Printer,
  store: Connection,
  changes: List<GuardedChange>,
  { titleOf, encryption }: { titleOf: (change: GuardedChange) => string; encryption: EncryptionConfig | undefined },
): Promise<void> {
  for (let at = 0; at < changes.length; at += MAX_TXN_OPS) {
    const batch = Array.from(changes.slice(at, Math.min(at + MAX_TXN_OPS, changes.length)));
    const present = await readKeys(store, batch);
    const planned = batch.map(({ key, value }) => value && { key, value });
    const decode = await decoderFor(
      [...present, ...planned].filter((side) => side !== undefined),
      encryption,
    );
    for (const [index, change] of batch.entries()) {
      const [before, after] = [present[index], planned[index]];
      const lines = after ? valueChanges(before, after, decode) : valueLines(before, decode).map((line) => `- ${line}`);
      printLines(print, [titleOf(change), ...lines.map((line) => `  ${escapeControls(line)}`)]);
    }
  }
}
