import type { JsonObject } from '../../base/text/parse-json.ts';
import { TextError } from '../../base/index.ts';
import { knownReleases } from './gen/schema.ts';
import { MAX_UNKNOWN_FIELDS, readMessage } from './message.ts';
import { ProtobufReader, Wire } from './protobuf-reader.ts';
import { releaseText } from './release.ts';
import { kindType, MessageType, messageType } from './schema.ts';

/** An object that was stored as protobuf, converted to JSON. */
export interface StoredObject {
  readonly value: JsonObject;
  /** The paths of fields that are missing from `value`, because our Kubernetes schema does not know them. */
  readonly unknownFields: readonly string[];
  readonly notice: string | undefined;
  /** The whole object in protobuf, if its kind is unknown: `value` has only its metadata. */
  readonly undecoded: Uint8Array | undefined;
}

const EMPTY = Buffer.alloc(0);

/** A message type with only the metadata, which is the first field of every object. */
const metadataOnly = new MessageType(() => [
  {
    number: 1,
    name: 'metadata',
    shape: 'one',
    type: messageType('meta/v1.ObjectMeta'),
    omitsZero: false,
    first: knownReleases.first,
    last: knownReleases.last,
  },
]);

/**
 * Decodes an object as the API server stores it: a message with the kind and, as bytes, the object.
 * @param bytes what follows the prefix `k8s\0`
 * @throws {TextError} if it is damaged
 */
export function readEnvelope(bytes: Uint8Array): StoredObject {
  const reader = new ProtobufReader(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
  let apiVersion = '';
  let kind = '';
  let object: Buffer = EMPTY;
  while (!reader.isDone) {
    const { number, wire } = reader.tag();
    if (number <= 2 && wire !== Wire.Bytes)
      throw new TextError(`the envelope's field ${number} has the wire type ${wire}`);
    if (number === 1) [apiVersion, kind] = readKind(reader.message());
    else if (number === 2) object = reader.bytes();
    else reader.skip(wire);
  }
  return readObject(apiVersion, kind, object);
}

function readKind(reader: ProtobufReader): [apiVersion: string, kind: string] {
  const names: [string, string] = ['', ''];
  while (!reader.isDone) {
    const { number, wire } = reader.tag();
    if (wire === Wire.Bytes && (number === 1 || number === 2)) names[number - 1] = reader.text();
    else reader.skip(wire);
  }
  return names;
}

const known = `this etcdctl knows Kubernetes ${releaseText(knownReleases.first)} to ${releaseText(knownReleases.last)}`;

function readObject(apiVersion: string, kind: string, object: Buffer): StoredObject {
  const type = kindType(apiVersion, kind);
  if (type === undefined) {
    const notice = `only the metadata is shown: ${known}, which have no ${apiVersion} ${kind}`;
    return { value: readMetadata(apiVersion, kind, object), unknownFields: [], notice, undecoded: object };
  }
  const unknown: string[] = [];
  const value = readMessage(type, new ProtobufReader(object), unknown, { apiVersion, kind });
  const unknownFields = [...new Set(unknown)];
  const more =
    unknown.length < MAX_UNKNOWN_FIELDS ? '' : ` and any after the first ${MAX_UNKNOWN_FIELDS} unknown fields`;
  const notice =
    unknown.length === 0 ? undefined : `the fields ${unknownFields.join(', ')}${more} are left out: ${known}`;
  return { value, unknownFields, notice, undecoded: undefined };
}

/** Falls back to the kind alone, because other API servers may store messages that do not begin with metadata. */
function readMetadata(apiVersion: string, kind: string, object: Buffer): JsonObject {
  try {
    return readMessage(metadataOnly, new ProtobufReader(object), [], { apiVersion, kind });
  } catch {
    return { apiVersion, kind };
  }
}
