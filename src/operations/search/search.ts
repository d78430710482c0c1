import { assert, type KeyRange, latin1 } from '../../base/index.ts';
import {
  type Decoder,
  decoderForAny,
  decryptValue,
  encryptedBy,
  type EncryptionConfig,
  isKubernetes,
  parseRegistryKey,
} from '../../ecosystem/kubernetes/index.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import { keyOf, type ScanSource } from '../source/index.ts';
import { fieldsOf, isSecret, linesOf, type Passage, passageOf } from './lines.ts';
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
}

/** A matching line, as far as it may be shown. */
export interface Match {
  /** Only in a Kubernetes object. */
  readonly field: string | undefined;
  /** A long line is cut around its match. Undefined in a Secret. */
  readonly text: string | undefined;
}

export interface SelectedKey {
  readonly key: Uint8Array;
  /** Empty if the value is binary, or if no lines were asked for. */
  readonly matches: readonly Match[];
}

type Entry = Pick<KeyValue, 'key' | 'value'>;

/** Undefined if the value has no match. */
type Outcome = readonly Match[] | undefined;

const MAX_SHOWN_CHARACTERS = 160;
const CHARACTERS_BEFORE_MATCH = 40;

/** Yields the selected keys of each page, in key order. */
export async function* searchKeys(source: ScanSource, options: SearchOptions): AsyncGenerator<SelectedKey[]> {
  const { range, pattern, isRaw, selects, encryption } = options;
  let decode: Decoder | undefined;
  for await (const page of source.scan(range)) {
    const selected: SelectedKey[] = [];
    for (const scanned of page) {
      const value = scanned.value ?? scanned.peek?.().value;
      assert(value !== undefined, 'a scan has the values');
      let outcome: Outcome | 'undecrypted';
      if (isRaw) outcome = pattern.bytes.test(latin1(value)) ? [] : undefined;
      else if (!isKubernetes(value)) outcome = searchPlain(scanned, value, options);
      else outcome = searchObject({ key: scanned.key, value }, (decode ??= await decoderForAny(encryption)), options);
      if (outcome === 'undecrypted' || (outcome === undefined) !== (selects === 'others')) continue;
      selected.push({ key: Buffer.from(scanned.key), matches: outcome ?? [] });
    }
    if (selected.length > 0) yield selected;
  }
}

/** Searches a value that is no Kubernetes object. It may still be a damaged Secret. */
function searchPlain(entry: Pick<Entry, 'key'>, value: Uint8Array, options: SearchOptions): Outcome {
  const passage = passageOf(value);
  const matches = searchPassages([passage], true, options);
  if (matches === undefined) return undefined;
  const isBinary = passage.isBytes === true || passage.text.includes('\0');
  return isBinary || isKeyOfSecret(entry) ? [] : matches;
}

function searchObject(entry: Entry, decode: Decoder, options: SearchOptions): Outcome | 'undecrypted' {
  const decoded = decode(entry);
  if (decoded.type === 'encrypted') {
    options.onUndecrypted(entry.key, decoded.reason);
    return 'undecrypted';
  }
  if (decoded.type === 'kubernetes') {
    const matches = searchPassages(fieldsOf(decoded.value), !isSecret(decoded.value) && !isKeyOfSecret(entry), options);
    // With a notice, the decoder has left out fields or a kind that it does not know. The bytes still have their text.
    if (matches !== undefined || decoded.notice === undefined) return matches;
  }
  const plain = decryptValue(entry.key, entry.value, options.encryption ?? { keys: [] }).value ?? entry.value;
  const matches = searchPlain(entry, plain, options);
  return matches && encryptedBy(entry.value) !== undefined ? [] : matches;
}

const isKeyOfSecret = (entry: Pick<Entry, 'key'>): boolean => parseRegistryKey(keyOf(entry))?.kind === 'secrets';

function searchPassages(
  passages: readonly Passage[],
  showsText: boolean,
  { pattern, selects }: SearchOptions,
): Outcome {
  let matches: Match[] | undefined;
  for (const passage of passages) {
    const { field, isBytes = false } = passage;
    const expression = isBytes ? pattern.bytes : pattern.text;
    const label = field === undefined ? '' : `${field}: `;
    for (const line of linesOf(passage)) {
      if (!expression.test(label + line)) continue;
      if (selects !== 'lines') return [];
      const isShown = showsText && !isBytes;
      (matches ??= []).push({ field, text: isShown ? excerpt(label, line, pattern) : undefined });
      if (!isShown) break;
    }
  }
  return matches;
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
