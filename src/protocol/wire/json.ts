/**
 * Formats messages as JSON like etcd's gateway: names as in the .proto files, 64-bit numbers as strings, bytes in
 * base64, enums by name, and no fields with zero values.
 */
import { formatJson, type JsonInput } from '../../base/go/json.ts';
import { ENUMS, type FieldShape, MESSAGES } from './gen/schema.ts';

/** The fields of a message by name. */
type Fields = Readonly<Record<string, unknown>>;

/** @param type such as `etcdserverpb.RangeResponse` */
export const messageToJson = (type: string, message: object): string => formatJson(messageInput(type, message));

function messageInput(type: string, message: object): JsonInput {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- generated messages are plain objects
  const fields = message as Fields;
  const json: Record<string, JsonInput> = {};
  for (const [name, kind, label] of shapeOf(type)) {
    const value = fields[name];
    if (value === undefined || value === null) continue;
    if (label === 'repeated') {
      if (Array.isArray(value) && value.length > 0) json[name] = value.map((each: unknown) => valueInput(kind, each));
    } else if (label === 'oneof' || !isZero(value)) {
      json[name] = valueInput(kind, value);
    }
  }
  return json;
}

function isZero(value: unknown): boolean {
  return (
    value === 0 ||
    value === 0n ||
    value === false ||
    value === '' ||
    (value instanceof Uint8Array && value.length === 0)
  );
}

function valueInput(kind: string, value: unknown): JsonInput {
  if (value instanceof Uint8Array) return value.toBase64();
  if (typeof value === 'bigint') return String(value);
  if (typeof value === 'object' && value !== null) return messageInput(kind, value);
  const names = ENUMS[kind];
  if (names === undefined || typeof value !== 'number') return typeof value === 'boolean' ? value : plainInput(value);
  return Object.keys(names).find((name) => names[name] === value) ?? value;
}

const plainInput = (value: unknown): JsonInput => (typeof value === 'number' ? value : String(value));

function shapeOf(type: string): readonly FieldShape[] {
  const shape = MESSAGES[type];
  if (shape === undefined) throw new Error(`there is no message ${type}`);
  return shape;
}
