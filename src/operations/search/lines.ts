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

/** The field of an object in which Kubernetes stores its values in base64. */
function base64Field({ apiVersion, kind }: JsonObject): string | undefined {
  if (apiVersion !== 'v1') return undefined;
  if (kind === 'Secret') return 'data';
  return kind === 'ConfigMap' ? 'binaryData' : undefined;
}

/** A template of a Secret may have a placeholder where a Secret has base64. */
function fromBase64(value: JsonValue): Buffer | undefined {
  if (typeof value !== 'string') return undefined;
  const bytes = Buffer.from(value, 'base64');
  // Kubernetes ignores line breaks, which the program base64 writes.
  return bytes.toString('base64') === value.replaceAll(/[\r\n]/g, '') ? bytes : undefined;
}

/**
 * Returns a passage for each scalar, empty list and empty map of an object. The `data` of a Secret and the `binaryData` of
 * a ConfigMap are decoded, also if they are inside another object, such as a List.
 */
export function fieldsOf(object: JsonObject): Passage[] {
  const passages: Passage[] = [];
  function addMap(path: string, map: JsonObject, isInSecret: boolean, isEncoded: boolean): void {
    // A reference to a Secret has its kind too, but no data.
    const isHidden = isInSecret || (map['kind'] === 'Secret' && (path === '' || 'data' in map || 'stringData' in map));
    const encodedName = base64Field(map);
    for (const name in map) {
      const item = map[name] ?? null;
      const bytes = isEncoded ? fromBase64(item) : undefined;
      if (bytes === undefined) add(path + name, item, isHidden, name === encodedName);
      else passages.push(passageOf(bytes, isHidden, path + name));
    }
  }
  function add(field: string, value: JsonValue, isHidden: boolean, isEncoded: boolean): void {
    if (Array.isArray(value)) {
      if (value.length === 0) passages.push({ field, lines: ['[]'], isHidden });
      value.forEach((item, index) => add(`${field}[${index}]`, item, isHidden, false));
    } else if (isObject(value)) {
      if (Object.keys(value).length === 0) passages.push({ field, lines: ['{}'], isHidden });
      addMap(`${field}.`, value, isHidden, isEncoded);
    } else {
      passages.push({ field, lines: linesOf(String(value)), isHidden });
    }
  }
  addMap('', object, false, false);
  return passages;
}
