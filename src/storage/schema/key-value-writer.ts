import { lengthSize, varintSize, writeLength, writeVarint } from './varint.ts';

/** The fields of a put in addition to its key and value. */
export interface PutFields {
  readonly createRevision: bigint;
  readonly modRevision: bigint;
  readonly version: bigint;
  readonly lease: bigint;
}

const KEY = 0x0a;
const CREATE_REVISION = 0x10;
const MOD_REVISION = 0x18;
const VERSION = 0x20;
const VALUE = 0x2a;
const LEASE = 0x30;

/** Returns the encoded size of an mvccpb.KeyValue. Without `fields` it is a tombstone, which contains only the key. */
export function keyValueSize(key: Uint8Array, value: Uint8Array, fields?: PutFields): number {
  const keySize = bytesSize(key.length);
  if (fields === undefined) return keySize;
  return (
    keySize +
    numberSize(fields.createRevision) +
    numberSize(fields.modRevision) +
    numberSize(fields.version) +
    bytesSize(value.length) +
    numberSize(fields.lease)
  );
}

/**
 * Encodes an mvccpb.KeyValue exactly as Go does, because members compare hashes of the bytes. Returns the end offset.
 */
export function writeKeyValue(
  bytes: Uint8Array,
  start: number,
  key: Uint8Array,
  value: Uint8Array,
  fields?: PutFields,
): number {
  let at = writeBytes(bytes, start, KEY, key);
  if (fields === undefined) return at;
  at = writeNumber(bytes, at, CREATE_REVISION, fields.createRevision);
  at = writeNumber(bytes, at, MOD_REVISION, fields.modRevision);
  at = writeNumber(bytes, at, VERSION, fields.version);
  at = writeBytes(bytes, at, VALUE, value);
  return writeNumber(bytes, at, LEASE, fields.lease);
}

function bytesSize(length: number): number {
  return length === 0 ? 0 : 1 + lengthSize(length) + length;
}

function numberSize(value: bigint): number {
  return value === 0n ? 0 : 1 + varintSize(value);
}

function writeBytes(bytes: Uint8Array, start: number, tag: number, content: Uint8Array): number {
  if (content.length === 0) return start;
  bytes[start] = tag;
  const at = writeLength(bytes, start + 1, content.length);
  bytes.set(content, at);
  return at + content.length;
}

function writeNumber(bytes: Uint8Array, start: number, tag: number, value: bigint): number {
  if (value === 0n) return start;
  bytes[start] = tag;
  return writeVarint(bytes, start + 1, value);
}
