import { utf8Encode } from '../../../base/index.ts';
import type { Decoder } from '../../../ecosystem/kubernetes/index.ts';
import { decodedText } from '../decoded/text.ts';
import type { PrinterOptions } from '../options.ts';
import type { Printer } from '../printer.ts';
import { changedLines } from '../decoded/changes.ts';
import { changeRows } from '../key-changes.ts';
import { valueText } from '../keys-and-values.ts';
import { showRange, showUpdate, type ValueText } from './kv.ts';
import { showTo } from './show.ts';

const lines = (text: string): string => valueText(utf8Encode(text), false);

const valuesBy =
  (decode: Decoder): ValueText =>
  (kv) =>
    lines(decodedText(decode(kv)).replace(/\n$/, ''));

/**
 * Prints tables of decoded values, with objects in YAML. Manifests are not supported, because kubectl cannot read a
 * table.
 */
export function decodedTablePrinter(
  options: PrinterOptions,
): Pick<Printer, 'decodedGet' | 'decodedWatch' | 'decodedDiff'> {
  const show = showTo(options);
  const { hex: isHex } = options;
  return {
    decodedGet: (response, decode, how) =>
      showRange(show, response, { isHex, valueOf: valuesBy(decode), ttls: how?.ttls }, 'VALUE'),
    decodedWatch: (update, decode) => showUpdate(show, update, { isHex, valueOf: valuesBy(decode) }),
    decodedDiff: (changes, decode) => {
      const { head, rows } = changeRows(changes, isHex);
      const changed = changes.map((change) =>
        lines(changedLines(change, decode, options.columns !== undefined).join('\n')),
      );
      show({
        head: [...head, 'LINES'],
        rows: rows.map((row, at) => [...row, changed[at] ?? '']),
        texts: ['KEY', 'LINES'],
      });
    },
  };
}
