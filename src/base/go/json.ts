import { assert } from '../assert.ts';
import { rememberingNames } from '../text/remembered-names.ts';
import { Sign } from '../text/signs.ts';
import { TextBuilder } from '../text/text-builder.ts';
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
  if (!/[^ !#-%'-;=?-[\]-~]/.test(text)) return text;
  const inner = JSON.stringify(text.toWellFormed()).slice(1, -1);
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
  return TextBuilder.build((json) => addValue(json, value));
}

function addValue(json: TextBuilder, value: JsonInput): void {
  if (typeof value === 'string') addQuoted(json, escapeText(value));
  else if (typeof value === 'number') json.add(numberText(value));
  else if (typeof value !== 'object' || value === null) json.add(String(value));
  else if (isList(value)) addList(json, value);
  else if (value instanceof Uint8Array) addQuoted(json, value.toBase64());
  else addObject(json, value);
}

function addQuoted(json: TextBuilder, escaped: string): void {
  json.addSign(Sign.Quote);
  json.add(escaped);
  json.addSign(Sign.Quote);
}

function numberText(value: number): string {
  assert(Number.isFinite(value), `JSON has no number ${value}`);
  return Object.is(value, -0) ? '-0' : String(value);
}

function addList(json: TextBuilder, items: readonly JsonInput[]): void {
  json.addSign(Sign.OpenBracket);
  let isFirst = true;
  for (const item of items) {
    if (!isFirst) json.addSign(Sign.Comma);
    isFirst = false;
    addValue(json, item);
  }
  json.addSign(Sign.CloseBracket);
}

const labelOf = rememberingNames((name) => `${quoteJson(name)}:`);

function addObject(json: TextBuilder, members: { readonly [name: string]: JsonInput | undefined }): void {
  json.addSign(Sign.OpenBrace);
  let isFirst = true;
  for (const name of Object.keys(members)) {
    const member = members[name];
    if (member === undefined) continue;
    if (!isFirst) json.addSign(Sign.Comma);
    isFirst = false;
    json.add(labelOf(name));
    addValue(json, member);
  }
  json.addSign(Sign.CloseBrace);
}

/** Array.isArray does not narrow a readonly array. */
function isList(value: object): value is readonly JsonInput[] {
  return Array.isArray(value);
}
