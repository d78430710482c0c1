import { JsonLimitError, type JsonValue, parseJson } from '../../base/text/parse-json.ts';
import { formatDuration, NO_BYTES, utf8Decode } from '../../base/index.ts';
import { DecoderLimitError, finite } from './decoder-limit.ts';
import { type ProtobufReader, Wire } from './protobuf-reader.ts';
import type { PlainType } from './schema.ts';

/**
 * Readers for scalars, and for types with a custom JSON form in Kubernetes. They return null where Go's JSON has null,
 * such as for an unset time.
 */
export const plainReaders: Readonly<Record<PlainType, (reader: ProtobufReader) => JsonValue>> = {
  s: (reader) => reader.text(),
  y: (reader) => reader.bytes().toString('base64'),
  b: (reader) => reader.int64() !== 0n,
  i: (reader) => reader.int32(),
  l: (reader) => reader.int64(),
  f: (reader) => finite(reader.double()),
  e: (reader) => readStrings(reader.message()),
  '@time': (reader) => {
    const time = reader.message();
    return time.isDone ? null : timeText(readPair(time).first, '');
  },
  '@microTime': (reader) => {
    const time = reader.message();
    if (time.isDone) return null;
    const { first, second } = readPair(time);
    return timeText(first, `.${String(second / 1000n).padStart(6, '0')}`);
  },
  '@duration': (reader) => formatDuration(readPair(reader.message()).first),
  '@quantity': (reader) => utf8Decode(readPair(reader.message()).bytes),
  '@intOrString': (reader) => {
    const { first, second, bytes } = readPair(reader.message());
    return first === 1n ? utf8Decode(bytes) : Number(BigInt.asIntN(32, second));
  },
  '@json': (reader) => embeddedJson(readPair(reader.message()).bytes),
};

function readStrings(reader: ProtobufReader): string[] {
  const strings: string[] = [];
  while (!reader.isDone) {
    const { number, wire } = reader.tag();
    if (number === 1 && wire === Wire.Bytes) strings.push(reader.text());
    else reader.skip(wire);
  }
  return strings;
}

interface Pair {
  first: bigint;
  second: bigint;
  bytes: Uint8Array;
}

/** Every type with a custom JSON form is a message with at most two integers and one byte string. */
function readPair(reader: ProtobufReader): Pair {
  const pair: Pair = { first: 0n, second: 0n, bytes: NO_BYTES };
  while (!reader.isDone) {
    const { number, wire } = reader.tag();
    if (wire === Wire.Varint && number === 1) pair.first = reader.int64();
    else if (wire === Wire.Varint && number === 2) pair.second = reader.int64();
    else if (wire === Wire.Bytes && (number === 1 || number === 3)) pair.bytes = reader.bytes();
    else reader.skip(wire);
  }
  return pair;
}

function timeText(seconds: bigint, fraction: string): string {
  const date = new Date(Number(seconds) * 1000);
  const year = date.getUTCFullYear();
  // This check also rejects NaN, which Date returns for times outside its range.
  if (!(year >= 0 && year <= 9999)) throw new DecoderLimitError('time', `a time is ${seconds} seconds after 1970`);
  return date.toISOString().replace('.000Z', `${fraction}Z`);
}

/** Parses a field that contains JSON, such as the managed fields. Falls back to base64 if the content is not JSON. */
function embeddedJson(bytes: Uint8Array): JsonValue {
  if (bytes.length === 0) return null;
  try {
    return parseJson(utf8Decode(bytes));
  } catch (error) {
    if (error instanceof JsonLimitError) throw new DecoderLimitError('json', error.message);
    return bytes.toBase64();
  }
}
