import { isObject } from '../../base/is-object.ts';
import type { JsonObject, JsonValue } from '../../base/text/parse-json.ts';
import { DecoderLimitError } from './decoder-limit.ts';
import { readPlain } from './plain-types.ts';
import { ProtobufReader, Wire } from './protobuf-reader.ts';
import type { Field, MessageType } from './schema.ts';

/** Each message around an unknown field adds to the field's path, so only this many occurrences get a path. */
export const MAX_UNKNOWN_FIELDS = 1000;

/**
 * Converts a protobuf message to the JSON object that Kubernetes would produce, without null fields.
 * @param unknown receives the paths of fields that the type does not have, such as `spec.42`
 * @param into the object that receives the fields
 * @throws {TextError} if the bytes are not a valid message of this type
 */
export function readMessage(
  type: MessageType,
  reader: ProtobufReader,
  unknown: string[],
  into: JsonObject = {},
): JsonObject {
  while (!reader.isDone) {
    const { number, wire } = reader.tag();
    const field = type.field(number);
    if (field === undefined) {
      if (unknown.length < MAX_UNKNOWN_FIELDS) unknown.push(String(number));
      reader.skip(wire);
    } else if (wire === wireOf(field)) {
      readField(field, reader, unknown, into);
    } else if (wire === Wire.Bytes && field.shape === 'list') {
      for (const packed = reader.message(); !packed.isDone;) readField(field, packed, unknown, into);
    } else {
      throw new DecoderLimitError('field-type', `${field.name} has the wire type ${wire}`);
    }
  }
  return into;
}

function wireOf({ type, shape }: Field): number {
  if (shape === 'map') return Wire.Bytes;
  if (type === 'f') return Wire.Fixed64;
  return type === 'b' || type === 'i' || type === 'l' ? Wire.Varint : Wire.Bytes;
}

function readField(field: Field, reader: ProtobufReader, unknown: string[], into: JsonObject): void {
  const { name, shape } = field;
  if (shape === 'map') {
    const [key, value] = readEntry(field, reader.message(), unknown);
    // The map has no prototype, because users choose its keys, which could be `__proto__`.
    const map: JsonObject = Object.create(null);
    const entries = (into[name] ??= map);
    if (isObject(entries)) entries[key] = value;
    return;
  }
  if (shape === 'embedded' && typeof field.type === 'object') {
    readMessage(field.type, reader.message(), unknown, into);
    return;
  }
  const value = readValue(field, reader, unknown);
  if (shape === 'list') {
    const list = (into[name] ??= []);
    if (Array.isArray(list)) list.push(value);
  } else if (value !== null && !(field.omitsZero && isZero(value))) {
    into[name] = value;
  }
}

const isZero = (value: JsonValue): boolean => value === '' || value === 0 || value === 0n || value === false;

/** A map is a list of messages with a key and a value. */
function readEntry(field: Field, reader: ProtobufReader, unknown: string[]): [string, JsonValue] {
  let key = '';
  let value: JsonValue | undefined;
  while (!reader.isDone) {
    const { number, wire } = reader.tag();
    if (wire !== Wire.Bytes || number > 2) reader.skip(wire);
    else if (number === 1) key = reader.text();
    else value = readValue(field, reader, unknown);
  }
  return [key, value ?? readValue(field, emptyValue(), unknown)];
}

/** A reader for a field of length zero: an empty string, list or message. */
const emptyValue = (): ProtobufReader => new ProtobufReader(Buffer.of(0));

function readValue({ name, type }: Field, reader: ProtobufReader, unknown: string[]): JsonValue {
  if (typeof type === 'string') return readPlain(type, reader);
  const before = unknown.length;
  const value = readMessage(type, reader.message(), unknown);
  for (let i = before; i < unknown.length; i++) unknown[i] = `${name}.${unknown[i]}`;
  return value;
}
