/** Splits values into the lines that a pattern is tested against. */
import { latin1, utf8DecodeStrict } from '../../base/index.ts';
import { isObject } from '../../base/is-object.ts';
import type { JsonObject, JsonValue } from '../../base/text/parse-json.ts';

/** A whole value, or one field of a Kubernetes object. It may have several lines. */
export interface Passage {
  /** The path of the field, such as `spec.containers[0].image`. */
  readonly field?: string | undefined;
  readonly text: string;
  /** Whether the passage is not UTF-8. Each character of `text` then stands for one byte. */
  readonly isBytes?: boolean;
}

export function passageOf(bytes: Uint8Array, field?: string): Passage {
  const text = utf8DecodeStrict(bytes);
  return text === undefined ? { field, text: latin1(bytes), isBytes: true } : { field, text };
}

/** As in a file, a final newline begins no further line. An empty value has no line, but an empty field has one. */
export function linesOf({ field, text }: Passage): string[] {
  if (!text.includes('\n')) return text === '' && field === undefined ? [] : [text];
  return (text.endsWith('\n') ? text.slice(0, -1) : text).split('\n');
}

export const isSecret = (object: JsonObject): boolean => object['kind'] === 'Secret';

/** Returns a passage for each scalar, empty list and empty map of an object. The `data` of a Secret is decoded. */
export function fieldsOf(object: JsonObject): Passage[] {
  const passages: Passage[] = [];
  const hasBase64 = isSecret(object) && object['apiVersion'] === 'v1';
  function add(field: string, value: JsonValue): void {
    if (Array.isArray(value)) {
      if (value.length === 0) passages.push({ field, text: '[]' });
      value.forEach((item, index) => add(`${field}[${index}]`, item));
    } else if (isObject(value)) {
      const entries = Object.entries(value);
      if (entries.length === 0) passages.push({ field, text: '{}' });
      for (const [name, item] of entries) add(`${field}.${name}`, item);
    } else if (hasBase64 && field.startsWith('data.') && typeof value === 'string') {
      passages.push(passageOf(Buffer.from(value, 'base64'), field));
    } else {
      passages.push({ field, text: String(value) });
    }
  }
  for (const [name, value] of Object.entries(object)) add(name, value);
  return passages;
}
