import { hexEscape, printable, quote, unprintable, utf8DecodeStrict } from '../../base/index.ts';
import type { KeyChange, LiveKey, StoredKeyValue } from '../../offline/snapshot/index.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';

/** Converts a key-value pair from a file to the API's KeyValue message, which all formats can print. */
export const wireKeyValue = (stored: StoredKeyValue): KeyValue => ({
  key: stored.key,
  create_revision: stored.createRevision,
  mod_revision: stored.modRevision,
  version: stored.version,
  value: stored.value,
  lease: stored.lease,
});

export const readKeyValue = (key: LiveKey): KeyValue => wireKeyValue(key.read());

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
  const text = utf8DecodeStrict(value);
  if (text === undefined) return quote(value);
  if (!unprintable.test(text)) return text;
  return quote(value).replace(/\\./g, (escape) => (escape === '\\n' ? '\\n\n' : escape));
}
