/** The versions of a history as text. */
import { printable, utf8Encode } from '../../../base/index.ts';
import type { List } from '../../../base/collections/list.ts';
import type { Decoder } from '../../../ecosystem/kubernetes/index.ts';
import type { KeyValue } from '../../../protocol/wire/index.ts';
import { hiddenChanges, valueLines } from '../../printers/decoded/changes.ts';
import { diffLines } from '../../printers/decoded/line-diff.ts';
import { decodedText } from '../../printers/decoded/text.ts';
import type { PrintedEvent } from '../../printers/index.ts';
import { printTo } from '../../printers/sink.ts';
import { keyText, valueText } from '../../printers/keys-and-values.ts';
import { eventTypeName, hex16 } from '../../printers/text.ts';
import type { Context } from '../../program/context.ts';
import { printLines } from '../../command-parts/print-lines.ts';

interface Style {
  readonly decode: Decoder | undefined;
  readonly isDiff: boolean;
  readonly keysOnly: boolean;
  readonly isHex: boolean;
}

export function printVersions({ io, print }: Context, events: List<PrintedEvent>, style: Style): void {
  if (io.stdout.isTty || style.decode !== undefined || style.isDiff || style.keysOnly || style.isHex) {
    const texts = events.map((event) => versionText(event, style));
    return printLines(print, texts);
  }
  // Most values need no formatting. Copying their bytes is faster, and leaves less garbage, than converting them to text.
  printTo(io.stdout)((sink) => {
    for (const event of events) {
      const { kv } = event;
      if (kv !== undefined && !isDeletion(kv) && isAsciiLine(kv.value)) {
        sink.text(`${titleOf(event, kv, style)}\n  `);
        sink.line(kv.value);
      } else sink.text(`${versionText(event, style)}\n`);
    }
  });
}

function isAsciiLine(bytes: Uint8Array): boolean {
  for (let at = 0; at < bytes.length; at++) {
    const byte = bytes[at] ?? 0;
    if (byte < 0x20 || byte > 0x7e) return false;
  }
  return true;
}

/** Formats one event of a history: a title, and below it the value or its changed lines, indented. */
function versionText(event: PrintedEvent, style: Style): string {
  const { kv, prev_kv: previous } = event;
  if (kv === undefined) return '';
  let text = titleOf(event, kv, style);
  if (style.keysOnly) return text;
  for (const line of style.isDiff ? changesOf(previous, kv, style) : linesOf(kv, style)) text += `\n  ${line}`;
  return text;
}

function titleOf(event: PrintedEvent, kv: KeyValue, { isDiff, isHex }: Style): string {
  const title = `revision ${kv.mod_revision}: ${eventTypeName(event.type)} ${keyText(kv.key, isHex)}`;
  if (isDeletion(kv)) return title;
  const lease = kv.lease === 0n ? '' : `, lease ${hex16(kv.lease)}`;
  const compacted = isDiff && event.prev_kv === undefined && kv.version > 1n ? ', previous version compacted' : '';
  const { manager } = event;
  return `${title} (version ${kv.version}${lease}${compacted})${manager === undefined ? '' : ` by ${printable(manager)}`}`;
}

const isDeletion = ({ version }: KeyValue): boolean => version === 0n;

const printableLine = (line: string): string => valueText(utf8Encode(line), false);

function linesOf(kv: KeyValue | undefined, { decode, isDiff, isHex }: Style): string[] {
  if (kv === undefined || isDeletion(kv)) return [];
  if (decode === undefined) return valueText(kv.value, isHex).split('\n');
  return (isDiff ? valueLines(kv, decode) : decodedText(decode(kv)).split('\n').slice(0, -1)).map(printableLine);
}

function changesOf(previous: KeyValue | undefined, kv: KeyValue, style: Style): string[] {
  const lines = diffLines(linesOf(previous, style), linesOf(kv, style));
  if (lines.length > 0 || isDeletion(kv) || style.decode === undefined) return lines;
  return hiddenChanges(previous, kv, style.decode);
}
