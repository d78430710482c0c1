import { JsonLimitError, type JsonValue, parseJson } from '../../base/text/parse-json.ts';
import { formatDuration, NO_BYTES, utf8Decode } from '../../base/index.ts';
import { DecoderLimitError, finite } from './decoder-limit.ts';
import { type ProtobufReader, Wire } from './protobuf-reader.ts';
import type { PlainType } from './schema.ts';

/**
 * Reads a scalar, or a type with a custom JSON form in Kubernetes. Returns null where Go's JSON has null, such as for an
 * unset time.
 */
export function readPlain(type: PlainType, reader: ProtobufReader): JsonValue {
  switch (type) {
    case 's':
      return reader.text();
    case 'b':
      return reader.int64() !== 0n;
    case 'i':
      return reader.int32();
    case 'l':
      return reader.int64();
    case 'y':
      return reader.bytes().toString('base64');
    case 'f':
      return finite(reader.double());
    case 'e':
      return readStrings(reader.message());
    case '@time':
      return readTime(reader.message(), false);
    case '@microTime':
      return readTime(reader.message(), true);
    case '@duration':
      return formatDuration(readPair(reader.message()).first);
    case '@quantity':
      return utf8Decode(readPair(reader.message()).bytes);
    case '@intOrString':
      return intOrString(readPair(reader.message()));
    case '@json':
      return embeddedJson(readPair(reader.message()).bytes);
  }
}

function readTime(time: ProtobufReader, hasMicroseconds: boolean): string | null {
  if (time.isDone) return null;
  const { first, second } = readPair(time);
  return timeText(first, hasMicroseconds ? `.${String(second / 1000n).padStart(6, '0')}` : '');
}

const intOrString = ({ first, second, bytes }: Pair): JsonValue =>
  first === 1n ? utf8Decode(bytes) : Number(BigInt.asIntN(32, second));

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
