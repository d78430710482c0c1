/**
 * Reads messages from JSON as Go's protojson does for etcd's gateway: names as in the .proto files or in camel case,
 * 64-bit numbers as strings or numbers, bytes in either base64 alphabet. Unknown fields are ignored.
 */
import { ENUMS, type FieldShape, MESSAGES } from './gen/schema.ts';
import { JsonTokens, type Token } from './json-tokens.ts';

const NUMBER = /^(-?)(?:0|([1-9]\d*))(?:\.(\d+))?(?:[eE]([+-]?\d+))?(?![-+.\w])/;

/** The maximum number of digits of a 64-bit integer. */
const MAX_DIGITS = 20;

/**
 * Parses an integer as protobuf's JSON mapping defines it, which includes `1e2` and `1.0`. Returns undefined if the text
 * is not an integer or is out of range.
 */
function integerOf(text: string, least: bigint, most: bigint): bigint | undefined {
  const match = NUMBER.exec(text);
  if (match === null || text.trimEnd() !== text) return undefined;
  const [, sign = '', whole = '', decimals = '', power = '0'] = match;
  const fraction = decimals.replace(/(?<!0)0+$/, '');
  if (whole === '' && fraction === '') return 0n;
  const exponent = Number(power);
  // Once the exponent is applied, all digits after the decimal point must be 0.
  const digits = whole + fraction;
  const size = whole.length + exponent;
  if (size < 1 || size > MAX_DIGITS || /[1-9]/.test(digits.slice(size))) return undefined;
  const integer = BigInt(sign + digits.slice(0, size).padEnd(size, '0'));
  return integer < least || integer > most ? undefined : integer;
}

/** The maximum nesting depth. It is far above the depth of nested transactions that etcd accepts. */
const MAX_DEPTH = 1000;

/**
 * @param type the message type, such as `etcdserverpb.RangeRequest`
 * @param source well-formed JSON, with one character for each byte
 * @throws TextError if a value is invalid for its field, or a field occurs twice
 */
export function messageFromJson(type: string, source: string): Record<string, unknown> {
  const tokens = new JsonTokens(source);
  return readMessage(tokens, type, tokens.value(), 0);
}

function readMessage(tokens: JsonTokens, type: string, begin: Token, depth: number): Record<string, unknown> {
  if (begin.kind !== 'object') throw tokens.unexpected(begin);
  if (depth > MAX_DEPTH) throw tokens.error(begin.at, 'exceeded max recursion depth');
  const message: Record<string, unknown> = {};
  const seen = new Set<string>();
  for (const given of tokens.names()) {
    const field = fieldOf(type, given.text);
    if (field === undefined) {
      tokens.skip();
      continue;
    }
    const [name, kind, label, oneof] = field;
    if (seen.has(name)) throw tokens.error(given.at, `duplicate field ${given.raw}`);
    seen.add(name);
    const value = tokens.value();
    if (value.kind === 'null') continue;
    if (oneof !== undefined) {
      const path = `${type}.${oneof}`;
      if (seen.has(path)) throw tokens.error(given.at, `error parsing ${given.raw}, oneof ${path} is already set`);
      seen.add(path);
    }
    const read = (token: Token): unknown =>
      kind in MESSAGES ? readMessage(tokens, kind, token, depth + 1) : readScalar(tokens, field, token);
    const result = label === 'repeated' ? readList(tokens, value, read) : read(value);
    if (result !== UNKNOWN_NAME) message[name] = result;
  }
  return message;
}

const fieldOf = (type: string, given: string): FieldShape | undefined =>
  MESSAGES[type]?.find(([name]) => name === given || camelCase(name) === given);

const camelCase = (name: string): string => name.replace(/_([a-z])/g, (_, letter: string) => letter.toUpperCase());

function readList(tokens: JsonTokens, begin: Token, read: (token: Token) => unknown): unknown[] {
  if (begin.kind !== 'array') throw tokens.unexpected(begin);
  const items: unknown[] = [];
  while (tokens.hasItem()) {
    const item = read(tokens.value());
    if (item !== UNKNOWN_NAME) items.push(item);
  }
  return items;
}

/** The result for an unknown enum name, which is ignored like an unknown field. */
const UNKNOWN_NAME = Symbol('unknown name');

const LIMITS: Readonly<Record<string, readonly [least: bigint, most: bigint]>> = {
  int64: [-(2n ** 63n), 2n ** 63n - 1n],
  uint64: [0n, 2n ** 64n - 1n],
  int32: [-(2n ** 31n), 2n ** 31n - 1n],
  uint32: [0n, 2n ** 32n - 1n],
};

/** @throws TextError if the value is invalid for the field's type */
function readScalar(tokens: JsonTokens, [name, kind]: FieldShape, token: Token): unknown {
  const value = scalarOf(kind, token);
  if (value !== undefined) return value;
  const shown = kind in ENUMS ? 'enum' : kind;
  throw tokens.error(token.at, `invalid value for ${shown} field ${camelCase(name)}: ${token.raw}`);
}

function scalarOf(kind: string, token: Token): unknown {
  if (kind === 'string') return token.kind === 'text' ? token.text : undefined;
  if (kind === 'bool') return token.kind === 'true' || (token.kind === 'false' ? false : undefined);
  if (kind === 'bytes') return token.kind === 'text' ? fromBase64(token.text) : undefined;
  const names = ENUMS[kind];
  if (names !== undefined && token.kind === 'text') {
    return Object.hasOwn(names, token.text) ? names[token.text] : UNKNOWN_NAME;
  }
  const [least, most] = LIMITS[names === undefined ? kind : 'int32'] ?? [0n, 0n];
  const integer = integerOf(token.kind === 'text' ? token.text : token.raw, least, most);
  return kind.endsWith('64') || integer === undefined ? integer : Number(integer);
}

/** Accepts complete padding or none, and ignores line breaks. Returns undefined if the text is not base64. */
function fromBase64(text: string): Uint8Array | undefined {
  const isPadded = text.length % 4 === 0;
  const digits = text.replace(/[\r\n]+/g, '');
  const isUrl = /[-_]/.test(digits);
  const data = (isPadded ? /^([^=]*)={0,2}$/ : /^([^=]*)$/).exec(digits)?.[1];
  if (data === undefined || !(isUrl ? /^[\w-]*$/ : /^[A-Za-z0-9+/]*$/).test(data)) return undefined;
  if (isPadded ? digits.length % 4 !== 0 : digits.length % 4 === 1) return undefined;
  return new Uint8Array(Buffer.from(data, 'base64'));
}
