import type { KeyValue, RangeResponse } from '../../../protocol/wire/index.ts';
import type { KeyValueReader } from '../../../protocol/wire/key-value-reader.ts';
import * as packedBytes from './bytes.ts';
import type { Sink } from '../sink.ts';
import { writeJson } from '../json/encode.ts';

// Copied to constants for speed, because the bundle looks up an imported function at each call.
const { copyBytes, writeDecimal } = packedBytes;

const QUOTE = 0x22;
export const COMMA = 0x2c;
const [OPEN, CLOSE] = [0x7b, 0x7d] as const;
/** Longer key-value pairs use the generic JSON writer, whose overhead per field is then negligible. */
export const SHORT_BYTES = 1024;
/** The maximum size of the field names, punctuation and numbers of one key-value pair. */
export const MAX_OVERHEAD_BYTES = 200;

const name = (text: string): Uint8Array => Buffer.from(`"${text}":`);
const NAMES = {
  key: name('key'),
  created: name('create_revision'),
  modified: name('mod_revision'),
  version: name('version'),
  value: name('value'),
  lease: name('lease'),
};

/**
 * Writes the same output as `writeJson`, but without creating a string for each field, because a range can have
 * millions of keys.
 */
export function writeRange(sink: Sink, response: RangeResponse): void {
  const { header, kvs, more, count } = response;
  if (kvs.length === 0) return writeJson(sink, response);
  sink.text('{');
  if (header !== undefined) {
    sink.text('"header":');
    writeJson(sink, header);
    sink.text(',');
  }
  sink.text('"kvs":[');
  for (const [index, kv] of kvs.entries()) {
    if (kv.key.length + kv.value.length > SHORT_BYTES) {
      if (index > 0) sink.text(',');
      writeJson(sink, kv);
    } else {
      sink.fill(MAX_OVERHEAD_BYTES + 2 * SHORT_BYTES, (bytes, start) => {
        if (index === 0) return writeKeyValue(bytes, start, kv);
        bytes[start] = COMMA;
        return writeKeyValue(bytes, start + 1, kv);
      });
    }
  }
  sink.text(`]${more ? ',"more":true' : ''}${count === 0n ? '' : `,"count":${count}`}}`);
}

/**
 * The functions below return the position after the written bytes. They omit fields with zero values, and write a comma
 * after every field that they write.
 */
function writeKeyValue(bytes: Buffer, start: number, kv: KeyValue): number {
  bytes[start] = OPEN;
  let at = start + 1;
  at = writeBytes(bytes, at, NAMES.key, kv.key);
  at = writeNumber(bytes, at, NAMES.created, kv.create_revision);
  at = writeNumber(bytes, at, NAMES.modified, kv.mod_revision);
  at = writeNumber(bytes, at, NAMES.version, kv.version);
  at = writeBytes(bytes, at, NAMES.value, kv.value);
  at = writeNumber(bytes, at, NAMES.lease, kv.lease);
  return close(bytes, start, at);
}

/**
 * Like `writeKeyValue`, for the reader's current key-value pair. Returns `start` if a number is so large that it needs
 * a bigint.
 */
export function writePair(bytes: Buffer, start: number, pair: KeyValueReader): number {
  const [created, modified, version] = [pair.small(2), pair.small(3), pair.small(4)];
  if (created < 0 || modified < 0 || version < 0) return start;
  bytes[start] = OPEN;
  let at = start + 1;
  at = writeBytes(bytes, at, NAMES.key, pair.bytes, pair.keyStart, pair.keyEnd);
  at = writeNumber(bytes, at, NAMES.created, created);
  at = writeNumber(bytes, at, NAMES.modified, modified);
  at = writeNumber(bytes, at, NAMES.version, version);
  at = writeBytes(bytes, at, NAMES.value, pair.bytes, pair.valueStart, pair.valueEnd);
  if (pair.hasLease) at = writeNumber(bytes, at, NAMES.lease, pair.lease);
  return close(bytes, start, at);
}

function close(bytes: Buffer, start: number, end: number): number {
  // The brace takes the place of the last comma.
  const at = end > start + 1 ? end - 1 : end;
  bytes[at] = CLOSE;
  return at + 1;
}

function writeBytes(
  bytes: Buffer,
  start: number,
  label: Uint8Array,
  from: Uint8Array,
  first = 0,
  end = from.length,
): number {
  if (first === end) return start;
  let at = copyBytes(bytes, start, label);
  bytes[at++] = QUOTE;
  at += bytes.write(Buffer.from(from.buffer, from.byteOffset + first, end - first).toString('base64'), at);
  bytes[at] = QUOTE;
  bytes[at + 1] = COMMA;
  return at + 2;
}

function writeNumber(bytes: Buffer, start: number, label: Uint8Array, value: bigint | number): number {
  const small = Number(value);
  if (small === 0) return start;
  let at = copyBytes(bytes, start, label);
  if (small > 0 && small <= Number.MAX_SAFE_INTEGER) at = writeDecimal(bytes, at, small);
  else for (const digit of String(value)) bytes[at++] = digit.charCodeAt(0);
  bytes[at] = COMMA;
  return at + 1;
}
