import { assert } from '../assert.ts';
import { forEachRune, utf8DecodeStrict, utf8DecodeValid } from '../text/utf8.ts';

/** The values that {@link formatJson} accepts: bigint for integers of any size, Uint8Array for base64. */
export type JsonInput =
  | null
  | boolean
  | number
  | bigint
  | string
  | Uint8Array
  | readonly JsonInput[]
  | { readonly [name: string]: JsonInput | undefined };

const escapes: Readonly<Record<string, string>> = {
  '<': '\\u003c',
  '>': '\\u003e',
  '&': '\\u0026',
  '\u2028': '\\u2028',
  '\u2029': '\\u2029',
};

/**
 * Returns a JSON string as Go's encoding/json writes it: also escapes `<`, `>`, `&`, U+2028 and U+2029, and replaces
 * each byte that is not valid UTF-8 with `\ufffd`.
 */
export function quoteJson(value: string | Uint8Array): string {
  if (typeof value === 'string') return `"${escapeText(value)}"`;
  const text = utf8DecodeStrict(value);
  return `"${text === undefined ? escapeInvalidUtf8(value) : escapeText(text)}"`;
}

function escapeText(text: string): string {
  if (/^[ !#-%'-;=?-[\]-~]*$/.test(text)) return text;
  const wellFormed = text.replace(/\p{Surrogate}/gu, '\ufffd');
  const inner = JSON.stringify(wellFormed).slice(1, -1);
  return inner.replace(/[<>&\u2028\u2029]/g, (character) => escapes[character] ?? character);
}

/** Escapes bytes that are only partly valid UTF-8, one valid section at a time. */
function escapeInvalidUtf8(bytes: Uint8Array): string {
  let out = '';
  let from = 0;
  forEachRune(bytes, (rune, at) => {
    if (rune >= 0) return;
    out += `${escapeText(utf8DecodeValid(bytes.subarray(from, at)))}\\ufffd`;
    from = at + 1;
  });
  return out + escapeText(utf8DecodeValid(bytes.subarray(from)));
}

/**
 * Returns compact JSON as Go's encoding/json writes it. Properties keep their order, undefined properties are omitted,
 * and bytes become base64.
 */
export function formatJson(value: JsonInput): string {
  if (value === null || typeof value === 'boolean' || typeof value === 'bigint') return String(value);
  if (typeof value === 'number') {
    assert(Number.isFinite(value), `JSON has no number ${value}`);
    return Object.is(value, -0) ? '-0' : String(value);
  }
  if (typeof value === 'string') return quoteJson(value);
  if (value instanceof Uint8Array) {
    return `"${value.toBase64()}"`;
  }
  let members = '';
  if (isList(value)) {
    // `join` would copy the text of an item once for each list around it.
    for (const item of value) members += `${members === '' ? '' : ','}${formatJson(item)}`;
    return `[${members}]`;
  }
  for (const [name, member] of Object.entries(value)) {
    if (member !== undefined) members += `${members === '' ? '' : ','}${quoteJson(name)}:${formatJson(member)}`;
  }
  return `{${members}}`;
}

/** Array.isArray does not narrow a readonly array. */
function isList(value: object): value is readonly JsonInput[] {
  return Array.isArray(value);
}
