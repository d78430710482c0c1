/**
 * The format of `export`: JSON Lines, one line per key between a line that names the format and one with the number of
 * keys, so that a file that was cut short is recognised.
 *
 *     {"etcdctl":1,"cluster_id":"cdf818194e3a8c32","revision":842,"keys":4}
 *     {"key":"/app/name","value":"shop"}
 *     {"key":"/app/seen","value64":"/wA=","ttl":30}
 *     {"key":"/app/lock/694d77aa9e382611","value":"","ttl":60,"lock":true}
 *     {"key":"/app/node","value":"up","lease":"694d77aa9e38260f"}
 *     {"end":4}
 *
 * `key64` and `value64` are base64, for bytes that are not UTF-8. On Windows, all other text is ASCII with JSON's
 * escapes, because its shells and editors change other characters. `ttl` is that of the key's lease, in seconds. If that lease
 * was already gone, the line has its ID in `lease` instead. `lock` marks the key of a lock or an election.
 */
import { isUtf8 } from 'node:buffer';
import { isObject } from '../../base/is-object.ts';
import { type JsonObject, type JsonValue, parseJson } from '../../base/text/parse-json.ts';
import { asBuffer, attempt, hint, latin1, TextError } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { KeyValueReader } from '../../protocol/wire/key-value-reader.ts';
import type { PackedKeyValues } from '../../protocol/wire/packed-range.ts';

const FORMAT_VERSION = 1;
/** The maximum TTL that etcd grants. */
const MAX_TTL = 9_000_000_000n;

interface ExportHeader {
  readonly clusterId: bigint;
  readonly revision: bigint;
  readonly keys: bigint;
  /** Whether the values are decoded for reading. Such a file cannot be imported. */
  readonly isDecoded?: boolean;
}

export interface Entry {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  /** The time to live of the key's lease in seconds; undefined without a lease. */
  readonly ttl: bigint | undefined;
  /** The ID of the key's lease, if its time to live is not known. */
  readonly lease?: bigint | undefined;
  /** Set for the key of a lock or an election whose lease ID the input lacks. */
  readonly isLock?: boolean;
  /** Set if the input has a map or a list for this key, which `value` holds as JSON. */
  readonly nested?: 'map' | 'list';
}

export const READABLE_INPUTS =
  'import reads the output of export or of get --prefix -w json, and YAML or JSON that maps keys to values';

export const invalidInput = (message: string, fix: string): OperationError =>
  new OperationError('invalid-export', message, { details: [hint`${fix}`, 'nothing was imported'] });

export const headerLine = ({ clusterId, revision, keys, isDecoded = false }: ExportHeader): string =>
  `{"etcdctl":${FORMAT_VERSION},"cluster_id":"${clusterId.toString(16)}","revision":${revision},"keys":${keys}${isDecoded ? ',"decoded":true' : ''}}\n`;

/** Returns the TTL to write for a lease ID; undefined for none. */
export type TtlOf = (lease: bigint) => bigint | undefined;

/**
 * The length of a chunk of output. Longer strings would survive the garbage collection of the young generation, which
 * makes the heap grow.
 */
const CHUNK_CHARACTERS = 256 * 1024;

/** Yields the lines of a page in chunks. */
export function* entryLines(kvs: PackedKeyValues, ttlOf: TtlOf): Generator<Uint8Array, undefined> {
  const pair = new KeyValueReader();
  let page: Buffer | undefined;
  let lines = '';
  for (let index = 0; index < kvs.length; index++) {
    kvs.read(index, pair);
    page ??= asBuffer(pair.bytes);
    const key = bytesField(page, pair.keyStart, pair.keyEnd);
    const value = bytesField(page, pair.valueStart, pair.valueEnd);
    const lease = pair.hasLease ? leaseFields(page.subarray(pair.keyStart, pair.keyEnd), pair.lease, ttlOf) : '';
    lines += `{"key${key},"value${value}${lease}}\n`;
    if (lines.length < CHUNK_CHARACTERS && index < kvs.length - 1) continue;
    yield Buffer.from(lines);
    lines = '';
  }
}

function leaseFields(key: Uint8Array, lease: bigint, ttlOf: TtlOf): string {
  const ttl = ttlOf(lease);
  if (ttl === undefined) return `,"lease":"${BigInt.asUintN(64, lease).toString(16)}"`;
  return `,"ttl":${ttl}${isLockKey(key, lease) ? ',"lock":true' : ''}`;
}

/**
 * Whether a key is an entry in the queue of a lock or an election. Such a key is named `NAME/LEASE` after its own
 * lease. etcd's clients write the lease ID in hex, and the npm package etcd3 writes it in decimal.
 */
export const isLockKey = (key: Uint8Array, lease: bigint): boolean =>
  lease !== 0n && [16, 10].some((radix) => latin1(key).endsWith(`/${lease.toString(radix)}`));

/** Whether a lease ID is a floating-point number, written in full or with its shortest digits. */
export const mayBeRounded = (lease: bigint): boolean =>
  lease === BigInt(Number(lease)) || String(lease) === String(Number(lease));

export const endLine = (keys: bigint): string => `{"end":${keys}}\n`;

const needsEscape = /[^ !#-[\]-~]/;

/** Returns the rest of a JSON field after `"key` or `"value`: either `":"text"` or `64":"base64"`. */
function bytesField(page: Buffer, start: number, end: number): string {
  const text = page.toString('latin1', start, end);
  if (!needsEscape.test(text)) return `":"${text}"`;
  const bytes = page.subarray(start, end);
  return isUtf8(bytes) ? `":${escapeUnsafe(JSON.stringify(bytes.toString()))}` : `64":"${bytes.toString('base64')}"`;
}

/** A terminal or an editor would act on these characters, or hide them. `import` takes a plain U+FFFD for damage. */
const UNSAFE = /[\u007f-\u009f\u200b\u200e\u200f\u2028-\u202e\u2066-\u2069\ufeff\ufffd-\uffff]/g;

/** Writes the characters of a JSON text that might not survive in a file as JSON's escapes. */
export const escapeUnsafe = (json: string, isWindows = process.platform === 'win32'): string =>
  json.replaceAll(
    isWindows ? /[\u007f-\uffff]/g : UNSAFE,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );

/** @throws TextError if the first line of a file is not the header of an export that can be imported */
export function checkHeader(text: string, line: number): void {
  if (text === '{') throw new TextError('each line must be one JSON object, as in the output of jq -c');
  if (/^\{.*\}\r\{/.test(text)) throw new TextError('its lines end with CR instead of LF or CRLF');
  if (text.startsWith('[') || text.startsWith('- ')) throw new TextError('it is a list');
  const fields = objectOf(text);
  const version = fields?.['etcdctl'];
  if (typeof version !== 'bigint' && typeof version !== 'number') {
    throw new TextError(`line ${line} is neither the first line of an export, {"etcdctl":1,…}, nor "key: value"`);
  }
  if (Number(version) !== FORMAT_VERSION) {
    throw new TextError(`it has version ${version} of the format, and this etcdctl reads version ${FORMAT_VERSION}`);
  }
  if (fields?.['decoded'] === true) {
    throw new TextError('its values are decoded and cannot be imported: export again without --decode');
  }
}

function objectOf(text: string): JsonObject | undefined {
  const value = attempt(() => parseJson(text));
  return isObject(value) ? value : undefined;
}

/**
 * Parses any line but the first. Returns its key and value, or the number of keys for the last line. @throws TextError
 */
export function parseLine(text: string): Entry | bigint {
  const fields = parseUsualLine(text) ?? parseJson(text);
  if (!isObject(fields)) throw new TextError('it is not an object');
  const { end, ttl, lease, lock } = fields;
  if (typeof end === 'bigint') return end;
  if (typeof end === 'number' && Number.isInteger(end)) return BigInt(end);
  if (end !== undefined) throw new TextError('end is not the number of keys');
  const unknown = Object.keys(fields).find((name) => !FIELDS.has(name));
  if (unknown !== undefined) throw new TextError(`it has an unknown field ${JSON.stringify(unknown)}`);
  if (ttl !== undefined && (typeof ttl !== 'bigint' || ttl < 1n || ttl > MAX_TTL))
    throw new TextError('ttl is not a number of seconds');
  const key = bytesOf(fields, 'key', 'key64');
  if (key.length === 0) throw new TextError('the key is empty');
  if (lock !== undefined && typeof lock !== 'boolean') throw new TextError('lock is neither true nor false');
  const value = bytesOf(fields, 'value', 'value64');
  return { key, value, ttl, lease: leaseOf(lease, ttl), ...(lock && { isLock: true }) };
}

function leaseOf(lease: JsonValue | undefined, ttl: bigint | undefined): bigint | undefined {
  if (lease === undefined) return undefined;
  if (ttl !== undefined) throw new TextError('it has both ttl and lease');
  if (typeof lease !== 'string' || !/^[\da-f]{1,16}$/.test(lease)) throw new TextError('lease is not an ID in hex');
  return BigInt.asIntN(64, BigInt(`0x${lease}`)) || undefined;
}

const FIELDS: ReadonlySet<string> = new Set(['key', 'key64', 'value', 'value64', 'ttl', 'lease', 'lock']);
const STRING = String.raw`"[^"\\]*(?:\\.[^"\\]*)*"`;
const USUAL_LINE = new RegExp(String.raw`^\{"key(?:64)?":${STRING},"value(?:64)?":${STRING}\}$`);

/**
 * Parses the line that `export` writes for a key without a lease. It has no number and no repeated field, so the much
 * faster built-in parser reads it correctly. Returns undefined for any other line.
 */
function parseUsualLine(text: string): JsonValue | undefined {
  try {
    return USUAL_LINE.test(text) ? JSON.parse(text) : undefined;
  } catch {
    // `parseJson` says what is wrong, and can read a line that has too many escapes for a regular expression.
    return undefined;
  }
}

function bytesOf(fields: JsonObject, name: string, name64: string): Uint8Array {
  const text = fields[name];
  const base64 = fields[name64];
  if (text === null)
    throw new TextError(`${name} is null, as jq writes it for a line that has ${name64} or no ${name}`);
  if ((text === undefined) === (base64 === undefined)) throw new TextError(`it needs either ${name} or ${name64}`);
  if (text === undefined) return fromBase64(base64, name64);
  if (typeof text === 'string' && !/\p{Surrogate}/u.test(text)) return Buffer.from(text);
  throw new TextError(`${name} is not text`);
}

/** @throws TextError */
export function fromBase64(value: JsonValue | undefined, name: string): Uint8Array {
  const bytes = typeof value === 'string' ? Buffer.from(value, 'base64') : undefined;
  if (bytes === undefined || bytes.toString('base64') !== value) throw new TextError(`${name} is not base64`);
  return bytes;
}
