/** Splits values into the lines that a pattern is tested against. */
import { latin1, utf8DecodeStrict } from '../../base/index.ts';
import { isObject } from '../../base/is-object.ts';
import type { JsonObject, JsonValue } from '../../base/text/parse-json.ts';

/** A whole value, or one field of a Kubernetes object. */
export interface Passage {
  /** The path of the field, such as `spec.containers[0].image`. */
  readonly field?: string | undefined;
  readonly lines: readonly string[];
  /** Whether each character of the lines stands for one byte. */
  readonly isBytes?: boolean;
  /** Whether the lines must not be shown, because they are binary or secret. */
  readonly isHidden: boolean;
}

export const rawPassage = (bytes: Uint8Array): Passage => ({ lines: [latin1(bytes)], isBytes: true, isHidden: true });

/** As in a file, a final newline begins no further line. */
const linesOf = (text: string): string[] => (text.includes('\n') ? text.replace(/\n$/, '').split('\n') : [text]);

/** An empty value has no line, but an empty field has one. */
export function passageOf(bytes: Uint8Array, isSecret: boolean, field?: string): Passage {
  const text = utf8DecodeStrict(bytes);
  const lines = text === '' && field === undefined ? [] : linesOf(text ?? latin1(bytes));
  return { field, lines, isBytes: text === undefined, isHidden: isSecret || text === undefined || text.includes('\0') };
}

/** Returns a passage for each scalar, empty list and empty map of an object. The `data` of a Secret is decoded. */
export function fieldsOf(object: JsonObject): Passage[] {
  const passages: Passage[] = [];
  const isHidden = object['kind'] === 'Secret';
  const hasBase64 = isHidden && object['apiVersion'] === 'v1';
  function add(field: string, value: JsonValue): void {
    if (Array.isArray(value)) {
      if (value.length === 0) add(field, '[]');
      value.forEach((item, index) => add(`${field}[${index}]`, item));
    } else if (isObject(value)) {
      const entries = Object.entries(value);
      if (entries.length === 0) add(field, '{}');
      for (const [name, item] of entries) add(`${field}.${name}`, item);
    } else if (hasBase64 && field.startsWith('data.')) {
      passages.push(passageOf(Buffer.from(String(value), 'base64'), true, field));
    } else {
      passages.push({ field, lines: linesOf(String(value)), isHidden });
    }
  }
  for (const [name, value] of Object.entries(object)) add(name, value);
  return passages;
}
