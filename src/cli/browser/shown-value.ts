import { isObject } from '../../base/is-object.ts';
import type { JsonObject, JsonValue } from '../../base/text/parse-json.ts';
import { utf8DecodeStrict } from '../../base/index.ts';
import { objectAt } from '../../ecosystem/kubernetes/fields.ts';
import { type DecodedValue, encryptedBy } from '../../ecosystem/kubernetes/index.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import { idOf } from './source.ts';

const SECRET_NAME = /secret|passw(?:or)?d|token|credential|(?:private|api|access)[-_]?key/i;
const SECRET_FIELD = new RegExp(`(?:${SECRET_NAME.source})s?["']?[ \\t]*[:=>]`, 'i');
const KEY_OR_LOGIN = /PRIVATE KEY-----|:\/\/[^\s/:@]{0,200}:[^\s/@]{1,200}@/;

/** Whether the browser treats a value as a secret, which stays hidden until the user asks to see it. */
export function isSecret({ key, value }: KeyValue, decoded: DecodedValue): boolean {
  if (decoded.type === 'encrypted') return false;
  const text = idOf(value);
  if (encryptedBy(value) !== undefined || KEY_OR_LOGIN.test(text)) return true;
  // Most Kubernetes objects contain the words "secret" or "token" but no secret data, so only objects of the kind
  // Secret are hidden.
  if (decoded.type === 'kubernetes') return decoded.value['kind'] === 'Secret';
  return SECRET_NAME.test(idOf(key)) || SECRET_FIELD.test(text);
}

export const hasManagedFields = (decoded: DecodedValue): boolean =>
  decoded.type === 'kubernetes' && 'managedFields' in objectAt(decoded.value, 'metadata');

/** Returns a value as the browser shows it. */
export function shownValue(decoded: DecodedValue, showsManagedFields: boolean): DecodedValue {
  if (decoded.type !== 'kubernetes') return decoded;
  const value = withStringData(decoded.value);
  if (showsManagedFields || !hasManagedFields(decoded)) return { ...decoded, value };
  const { managedFields: _, ...metadata } = objectAt(value, 'metadata');
  return { ...decoded, value: { ...value, metadata } };
}

/**
 * Decodes the base64 entries of a Secret that hold text, and moves them from `data` to `stringData`. The result is
 * still a manifest of the same Secret. Binary entries stay in `data`.
 */
function withStringData(object: JsonObject): JsonObject {
  const { apiVersion, kind, data } = object;
  if (apiVersion !== 'v1' || kind !== 'Secret' || !isObject(data) || 'stringData' in object) return object;
  const entries = Object.entries(data).map(([name, stored]) => ({ name, stored, text: textOfBase64(stored) }));
  const parts = {
    data: entries.flatMap(({ name, stored, text }) => (text === undefined ? [[name, stored] as const] : [])),
    stringData: entries.flatMap(({ name, text }) => (text === undefined ? [] : [[name, text] as const])),
  };
  const fields = Object.entries(parts)
    .filter(([, part]) => part.length > 0)
    .map(([name, part]): [string, JsonValue] => [name, Object.fromEntries(part)]);
  return Object.fromEntries(Object.entries(object).flatMap((field) => (field[0] === 'data' ? fields : [field])));
}

function textOfBase64(value: JsonValue): string | undefined {
  if (typeof value !== 'string') return undefined;
  const bytes = Buffer.from(value, 'base64');
  // Buffer silently skips invalid base64 characters, so encode the bytes again and compare.
  return bytes.toString('base64') === value && !bytes.includes(0) ? utf8DecodeStrict(bytes) : undefined;
}
