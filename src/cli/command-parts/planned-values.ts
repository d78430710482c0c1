/** `--diff` of `import` and `rollback`. It is the only place where a plan shows values. */
import { escapeControls } from '../../base/index.ts';
import type { List } from '../../base/collections/list.ts';
import { decoderFor, type EncryptionConfig } from '../../ecosystem/kubernetes/index.ts';
import type { GuardedChange } from '../../operations/guarded-writer/index.ts';
import { valueChanges, valueLines } from '../printers/decoded/changes.ts';
import type { Printer } from '../printers/index.ts';
import { printLines } from './print-lines.ts';

interface ValueListing<Change> {
  readonly titleOf: (change: Change) => string;
  readonly currentValueOf: (change: Change) => Uint8Array | undefined;
  readonly encryption: EncryptionConfig | undefined;
}

/** Prints each change with the changed lines of its value. A key that is written after the plan was made is a conflict later. */
export async function printValueChanges<Change extends GuardedChange>(
  print: Printer,
  changes: List<Change>,
  { titleOf, currentValueOf, encryption }: ValueListing<Change>,
): Promise<void> {
  const compared = changes.map((change) => {
    const { key, value } = change;
    const current = currentValueOf(change);
    return { change, before: current && { key, value: current }, after: value && { key, value } };
  });
  function* sides() {
    for (const { before, after } of compared) {
      if (before) yield before;
      if (after) yield after;
    }
  }
  const decode = await decoderFor(sides(), encryption);
  function* allLines(): Generator<string, undefined> {
    for (const { change, before, after } of compared) {
      yield titleOf(change);
      const lines = after ? valueChanges(before, after, decode) : valueLines(before, decode).map((line) => `- ${line}`);
      for (const line of lines) yield `  ${escapeControls(line)}`;
    }
  }
  printLines(print, allLines());
}
