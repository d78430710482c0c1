import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { JsonObject } from '../../../base/text/parse-json.ts';
import { formatJson } from '../../../base/go/json.ts';
import { equalBytes, printable, utf8Decode } from '../../../base/index.ts';
import { plural } from '../../../base/text/plural.ts';
import {
  type DecodedValue,
  type Decoder,
  differOnlyInBookkeeping,
  isKubernetes,
  managerOfWrite,
  objectsAt,
  textAt,
  withoutBookkeeping,
} from '../../../ecosystem/kubernetes/index.ts';
import type { KeyChange } from '../../../offline/snapshot/index.ts';
import type { Event, KeyValue } from '../../../protocol/wire/index.ts';
import type { PrinterOptions } from '../options.ts';
import { diffLines } from './line-diff.ts';
import { decodedText } from './text.ts';
import { changedKey, changeKind, changeMarks } from '../key-changes.ts';
import { keyText } from '../keys-and-values.ts';

const deleted = 1;

type Stored = Pick<KeyValue, 'key' | 'value'>;

/**
 * Formats an event for a terminal: the time, whether the key was added (+), changed (~) or removed (-), the revision,
 * the field manager, and the changed lines of the value.
 * @param isFromRead the event stands for a key that was read, so a missing previous value does not mean a compaction
 */
export function changeText(event: Event, decode: Decoder, now: Date, isFromRead = false): string {
  const { type, kv, prev_kv: before } = event;
  if (kv === undefined) return '';
  const sign = type === deleted ? '-' : kv.version === 1n || (isFromRead && before === undefined) ? '+' : '~';
  const manager = managerText(event, decode);
  const by = manager === undefined ? '' : ` by ${manager}`;
  const title = `${now.toTimeString().slice(0, 8)} ${sign} ${keyText(kv.key, false)} r${kv.mod_revision}${by}\n`;
  if (type === deleted) return title;
  const remark = sign === '~' && before === undefined ? '  the value before this revision is compacted\n' : '';
  const changes = valueChanges(before, kv, decode);
  return `${title}${remark}${changes.map((line) => `${line}\n`).join('')}`;
}

/** Returns the printable name of the field manager that made a change, or undefined if the objects do not show it. */
export function managerText(event: Event, decode: Decoder): string | undefined {
  const manager = managerOf(event, decode);
  return manager === undefined ? undefined : printable(manager);
}

export function managerOf({ kv, prev_kv: before }: Event, decode: Decoder): string | undefined {
  if (kv === undefined || !isKubernetes(kv.value)) return undefined;
  return managerOfWrite(kv.version === 1n ? 'created' : before && decode(before), decode(kv));
}

/** A key that differs between two snapshots, with the changed lines of its value if it is in both. */
export function differenceText(change: KeyChange, decode: Decoder, { hex, columns }: PrinterOptions): string {
  const title = `${changeMarks[changeKind(change)]} ${keyText(changedKey(change), hex)}\n`;
  return `${title}${changedLines(change, decode, columns !== undefined)
    .map((line) => `  ${line}\n`)
    .join('')}`;
}

/** The changed lines of a value that is in both snapshots. A pipe gets no remark in their place. */
export function changedLines({ before, after }: KeyChange, decode: Decoder, isTerminal: boolean): string[] {
  if (before === undefined || after === undefined) return [];
  if (isTerminal) return valueChanges(before.read(), after.read(), decode);
  return diffLines(valueLines(before.read(), decode), valueLines(after.read(), decode));
}

/**
 * Returns the changed lines of a value. If the stored bytes differ although no line does, it returns one line that
 * begins with # and says what changed. So the result is empty only if the values are the same.
 */
export function valueChanges(before: Stored | undefined, after: Stored, decode: Decoder): string[] {
  const lines = diffLines(valueLines(before, decode), valueLines(after, decode));
  return lines.length > 0 ? lines : hiddenChanges(before, after, decode);
}

/** Returns the lines that replace an empty diff: the stored lines of JSON, one remark, or none if the bytes are the same. */
export function hiddenChanges(before: Stored | undefined, after: Stored, decode: Decoder): string[] {
  if (before === undefined || equalBytes(before.value, after.value)) return [];
  // Decoded JSON does not show how a number is written, but a program may tell 60 from 60.0.
  const [old, current] = [utf8Decode(before.value), utf8Decode(after.value)];
  const isJson = decode(after).type === 'json' && old.startsWith('{') && current.startsWith('{');
  if (isJson && old.replace(/\s/g, '') !== current.replace(/\s/g, ''))
    return diffLines(old.split('\n'), current.split('\n'));
  return [`# ${describeHidden(decode(before), decode(after))}`];
}

function describeHidden(before: DecodedValue, after: DecodedValue): string {
  const encodingOnly = 'only the encoding or the encryption of the value changed';
  if (before.type !== 'kubernetes' || after.type !== 'kubernetes') return encodingOnly;
  const bookkeeping = changedBookkeeping(before.value, after.value);
  if (differOnlyInBookkeeping(before, after)) return bookkeeping === undefined ? encodingOnly : `only ${bookkeeping}`;
  return `${bookkeeping ?? 'no decoded field changed'}; the fields that cannot be decoded were not compared`;
}

function changedBookkeeping(before: JsonObject, after: JsonObject): string | undefined {
  const [old, current] = [managedFieldsOf(before), managedFieldsOf(after)];
  if (isDeepStrictEqual(old, current))
    return resourceVersionOf(before) === resourceVersionOf(after) ? undefined : 'resourceVersion changed';
  const changed = [...entriesNotIn(current, old), ...entriesNotIn(old, current)];
  const names = [...new Set(changed.map((entry) => textAt(entry, 'manager')))].filter((name) => name !== '');
  if (names.length === 0) return 'managedFields changed';
  return `managedFields changed, in the ${plural(names.length, 'entry', 'entries')} of ${names.map(printable).join(', ')}`;
}

const managedFieldsOf = (object: JsonObject): readonly JsonObject[] => objectsAt(object, 'metadata', 'managedFields');

const resourceVersionOf = (object: JsonObject): string => textAt(object, 'metadata', 'resourceVersion');

function entriesNotIn(others: readonly JsonObject[], entries: readonly JsonObject[]): JsonObject[] {
  const known = new Set(others.map((entry) => formatJson(entry)));
  return entries.filter((entry) => !known.has(formatJson(entry)));
}

/** Returns the lines of a value for diffs: without the bookkeeping, which changes with every write. */
export function valueLines(kv: Stored | undefined, decode: Decoder): string[] {
  if (kv === undefined) return [];
  const decoded = decode(kv);
  const shown = decoded.type === 'kubernetes' ? { ...decoded, value: withoutBookkeeping(decoded.value) } : decoded;
  const lines = decodedText(shown).split('\n').slice(0, -1);
  if (decoded.type !== 'encrypted') return lines;
  // An encrypted value is shown only as its provider and key name. Add a digest, or the diff would miss a change of the
  // value.
  const digest = createHash('sha256').update(kv.value).digest('hex').slice(0, 8);
  const needsFlag = decoded.reason === undefined && decoded.value.provider !== 'kms';
  return [...lines, `# encrypted data, SHA-256 ${digest}${needsFlag ? ': --encryption-config=FILE reads it' : ''}`];
}
