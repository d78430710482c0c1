import { escapeControls, printable, utf8DecodeStrict } from '../../../base/index.ts';
import type { Match, SelectedKey } from '../../../operations/search/index.ts';
import type { GrepCountJson, GrepJson } from '../../printers/documents/keys.ts';
import { factTable, type Line, type Report, type View } from '../../printers/report.ts';
import { jsonObject, type Struct } from '../../printers/shapes/struct.ts';
import { keyLine, keyText } from '../../printers/keys-and-values.ts';

/** The report for some of the selected keys. */
export const selectedReport = (keys: readonly SelectedKey[]): Report => ({
  lines: (view) => keys.flatMap((key) => linesOf(key, view)),
  shape: () => keys.map(documentOf).values(),
  table: ({ hex }) => ({
    head: ['KEY', 'MATCH'],
    rows: keys.map(({ key, matches }) => [keyText(key, hex), matches.map(matchText).join('\n')]),
    texts: ['KEY', 'MATCH'],
  }),
});

export const countReport = (count: number): Report => ({
  lines: () => [String(count)],
  shape: () => jsonObject<GrepCountJson>({ count }),
  table: () => factTable({ count }),
});

function linesOf({ key, matches }: SelectedKey, view: View): Line[] {
  if (matches.length === 0) return [keyLine('', key, view)];
  const name = keyText(key, view.hex);
  return matches.map((match) => `${name}: ${matchText(match)}`);
}

const matchText = ({ field, text }: Match): string =>
  [field && printable(field), text && escapeControls(text)].filter((part) => part !== undefined).join(': ');

function documentOf({ key, matches }: SelectedKey): Struct<GrepJson> {
  const name = utf8DecodeStrict(key);
  return jsonObject<GrepJson>({
    key: name,
    key64: name === undefined ? key : undefined,
    matches: matches.map(({ field, text }) => jsonObject({ field, text })),
  });
}
