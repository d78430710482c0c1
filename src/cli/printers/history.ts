import { utf8Encode } from '../../base/index.ts';
import type { Decoder } from '../../kubernetes/index.ts';
import type { Event, KeyValue } from '../../protocol/wire/index.ts';
import { valueLines } from './decoded/changes.ts';
import { diffLines } from './decoded/line-diff.ts';
import { decodedText } from './decoded/text.ts';
import { keyText, valueText } from './stored.ts';
import { eventTypeName, hex16 } from './text.ts';

interface Style {
  readonly decode: Decoder | undefined;
  readonly isDiff: boolean;
  readonly isHex: boolean;
}

/** Formats one event of a history: a title, and below it the value or its changed lines, indented. */
export function versionText({ type, kv, prev_kv: previous }: Event, style: Style): string {
  if (kv === undefined) return '';
  const isDeletion = kv.version === 0n;
  const lease = kv.lease === 0n ? '' : `, lease ${hex16(kv.lease)}`;
  const compacted = style.isDiff && previous === undefined && kv.version > 1n ? ', previous version compacted' : '';
  const title = `revision ${kv.mod_revision}: ${eventTypeName(type)} ${keyText(kv.key, style.isHex)}`;
  const lines = isDeletion ? [] : linesOf(kv, style);
  const body = style.isDiff ? diffLines(previous ? linesOf(previous, style) : [], lines) : lines;
  return [isDeletion ? title : `${title} (version ${kv.version}${lease}${compacted})`, ...body].join('\n  ');
}

function linesOf(kv: KeyValue, { decode, isDiff, isHex }: Style): string[] {
  if (decode === undefined) return valueText(kv.value, isHex).split('\n');
  const lines = isDiff ? valueLines(kv, decode) : decodedText(decode(kv)).split('\n').slice(0, -1);
  return lines.map((line) => valueText(utf8Encode(line), false));
}
