import { assert, type KeyRange, utf8Decode } from '../../base/index.ts';
import {
  type Decoder,
  decoderForAny,
  decryptValue,
  encryptedBy,
  type EncryptionConfig,
  isKubernetes,
  parseRegistryKey,
} from '../../ecosystem/kubernetes/index.ts';
import { keyOf, type ScannedKey, type ScanSource } from '../source/index.ts';
import { fieldsOf, type Passage, passageOf, rawPassage } from './lines.ts';
import type { Pattern } from './pattern.ts';

export interface SearchOptions {
  readonly range: KeyRange;
  readonly pattern: Pattern;
  /** Searches the stored bytes as one line, without decoding or decrypting them. */
  readonly isRaw: boolean;
  /** The keys with a match and their lines, only these keys, or the keys without a match. */
  readonly selects: 'lines' | 'matching' | 'others';
  readonly encryption: EncryptionConfig | undefined;
  /** Is called for a value that could not be searched. Its key is never selected. */
  readonly onUndecrypted: (key: Uint8Array, reason: string | undefined) => void;
  /** The search counts here the keys that it has read, and the objects of which it could not decode every field. */
  readonly tally: { keys: number; partlyDecoded: number };
}

/** A matching line, as far as it may be shown. */
export interface Match {
  /** Only in a Kubernetes object. */
  readonly field?: string | undefined;
  /** A long line is cut around its match. Undefined in a Secret. */
  readonly text?: string;
}

export interface SelectedKey {
  readonly key: Uint8Array;
  /** Empty if the value is binary, or if no lines were asked for. */
  readonly matches: readonly Match[];
}

const MAX_SHOWN_CHARACTERS = 160;
const CHARACTERS_BEFORE_MATCH = 40;

/** Yields the selected keys of each page, in key order. */
export async function* searchKeys(source: ScanSource, options: SearchOptions): AsyncGenerator<SelectedKey[]> {
  const { range, isRaw, selects, encryption } = options;
  let decode: Decoder | undefined;
  for await (const page of source.scan(range)) {
    const selected: SelectedKey[] = [];
    for (const scanned of page) {
      options.tally.keys++;
      const value = scanned.value ?? scanned.peek?.().value;
      assert(value !== undefined, 'a scan has the values');
      const passages =
        !isRaw && isKubernetes(value)
          ? objectPassages(scanned.key, value, (decode ??= await decoderForAny(encryption)), options)
          : [isRaw ? rawPassage(value) : passageOf(value, false)];
      if (passages === undefined) continue;
      const matches = matchesIn(passages, options);
      const isSelected = selects === 'others' ? matches.length === 0 : matches.length > 0;
      if (isSelected) selected.push({ key: Buffer.from(scanned.key), matches: shown(scanned, matches) });
    }
    if (selected.length > 0) yield selected;
  }
}

/** Returns undefined if the value cannot be decrypted. */
function objectPassages(
  key: Buffer,
  value: Uint8Array,
  decode: Decoder,
  options: SearchOptions,
): Passage[] | undefined {
  const decoded = decode({ key, value });
  if (decoded.type === 'encrypted') return void options.onUndecrypted(key, decoded.reason);
  const fields = decoded.type === 'kubernetes' ? fieldsOf(decoded.value) : [];
  if (decoded.type === 'kubernetes' && decoded.notice === undefined) return fields;
  // The decoder does not know the format, the kind or some fields. The bytes still have their text.
  options.tally.partlyDecoded++;
  const plain = decryptValue(key, value, options.encryption ?? { keys: [] }).value ?? value;
  return [...fields, passageOf(plain, encryptedBy(value) !== undefined)];
}

/** If no lines are asked for, the search ends at the first match. */
function matchesIn(passages: readonly Passage[], { pattern, selects, isRaw }: SearchOptions): Match[] {
  const matches: Match[] = [];
  // A value with an invalid byte may still have text, in which `.` and `-i` work on characters.
  const matchesBytes = (bytes: string): boolean =>
    pattern.bytes.test(bytes) || (!isRaw && pattern.text.test(utf8Decode(Buffer.from(bytes, 'latin1'))));
  for (const { field, lines, isBytes, isHidden } of passages) {
    const label = field === undefined ? '' : `${field}: `;
    for (const line of lines) {
      if (!(isBytes ? matchesBytes(label + line) : pattern.text.test(label + line))) continue;
      if (selects !== 'lines') return [{}];
      matches.push(isHidden ? { field } : { field, text: excerpt(label, line, pattern) });
      if (isHidden) break;
    }
  }
  return matches;
}

/** A damaged Secret is recognized only by its key. */
function shown(scanned: ScannedKey, matches: readonly Match[]): Match[] {
  const isSecret = parseRegistryKey(keyOf(scanned))?.kind === 'secrets';
  const allowed = isSecret ? matches.map(({ field }): Match => ({ field })) : matches;
  return allowed.filter(({ field, text }) => (field ?? text) !== undefined);
}

/** Cuts a long line around its first match. An ellipsis stands for each part that is left out. */
function excerpt(label: string, line: string, pattern: Pattern): string {
  if (line.length <= MAX_SHOWN_CHARACTERS) return line;
  const matcher = pattern.text.matcher(label + line);
  const matchStart = matcher.find() ? matcher.start() - label.length : 0;
  const start = Math.max(0, matchStart - CHARACTERS_BEFORE_MATCH);
  const end = start + MAX_SHOWN_CHARACTERS;
  return `${start > 0 ? '…' : ''}${line.slice(start, end).toWellFormed()}${end < line.length ? '…' : ''}`;
}
