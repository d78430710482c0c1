import { isObject } from '../../base/is-object.ts';
import { JsonLimitError, type JsonObject, type JsonValue, parseJson } from '../../base/text/parse-json.ts';
import { messageOf, utf8DecodeStrict } from '../../base/index.ts';
import { type DecoderLimit, DecoderLimitError } from './decoder-limit.ts';
import type { EncryptionConfig } from './encryption/config.ts';
import { decryptValue, type EncryptedBy, encryptedBy } from './encryption/decrypt.ts';

/** A decoded value. Users see `type` as `value_type`. */
export type DecodedValue =
  | {
      readonly type: 'kubernetes';
      readonly value: JsonObject;
      /** A message for users that says what is missing from `value`. Undefined if `value` is complete. */
      readonly notice?: string | undefined;
      /**
       * The paths of fields that are missing from `value` because our Kubernetes schema does not know them, such as
       * `spec.42`.
       */
      readonly unknownFields?: readonly string[];
      /** The whole object in protobuf, if its kind is unknown: `value` has only its metadata. */
      readonly undecoded?: Uint8Array | undefined;
    }
  | { readonly type: 'json'; readonly value: JsonValue }
  /** `reason` names the limit that keeps the text from being decoded as JSON. */
  | { readonly type: 'text'; readonly value: string; readonly reason?: string }
  /** If an encryption configuration was given, `reason` says why it could not decrypt the value. */
  | { readonly type: 'encrypted'; readonly value: EncryptedBy; readonly reason?: string }
  | { readonly type: 'base64'; readonly value: Uint8Array }
  /** The value begins like a Kubernetes object, but cannot be decoded. If `limit` is set, it may be valid. */
  | { readonly type: 'damaged'; readonly value: Uint8Array; readonly reason: string; readonly limit?: DecoderLimit };

/** A key of etcd and its value. */
interface Entry {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/** Decodes one value. Never throws. */
export type Decoder = (entry: Entry) => DecodedValue;

type BinaryDecoder = (value: Uint8Array) => DecodedValue;

/**
 * Returns a decoder for these entries. Kubernetes' types are loaded only if a value may need them.
 * @param encryption the keys with which the API server encrypted values
 */
export async function decoderFor(entries: Iterable<Entry>, encryption?: EncryptionConfig): Promise<Decoder> {
  let isBinary = false;
  for (const { value } of entries) isBinary ||= isProtobuf(value) || isCbor(value) || encryption !== undefined;
  return decoderWith(isBinary ? await binaryDecoder() : undefined, encryption);
}

/** Returns a decoder for entries that are not known in advance. */
export const decoderForAny = async (encryption?: EncryptionConfig): Promise<Decoder> =>
  decoderWith(await binaryDecoder(), encryption);

function decoderWith(decodeBinary: BinaryDecoder | undefined, encryption: EncryptionConfig | undefined): Decoder {
  return ({ key, value }) => {
    const by = encryptedBy(value);
    if (by === undefined) return decodeStored(value, decodeBinary);
    if (encryption === undefined) return { type: 'encrypted', value: by };
    const { value: plain, problem } = decryptValue(key, value, encryption);
    return plain === undefined ? { type: 'encrypted', value: by, reason: problem } : decodeStored(plain, decodeBinary);
  };
}

/** Returns a decoder for values that are not encrypted and not known in advance. */
export async function decoderOfAllFormats(): Promise<(value: Uint8Array) => DecodedValue> {
  const decodeBinary = await binaryDecoder();
  return (value) => decodeStored(value, decodeBinary);
}

/** Whether a value is an object in protobuf: it begins with `k8s\0`. */
export const isProtobuf = (value: Uint8Array): boolean =>
  value[0] === 0x6b && value[1] === 0x38 && value[2] === 0x73 && value[3] === 0;

/** Whether a value begins with the tag that the API server puts before CBOR. */
const isCbor = (value: Uint8Array): boolean => value[0] === 0xd9 && value[1] === 0xd9 && value[2] === 0xf7;

/**
 * Whether a value was written by the API server: an object in any format, or an encrypted value. For JSON, this only
 * searches for "apiVersion" and "kind".
 */
export function isKubernetes(value: Uint8Array): boolean {
  if (isProtobuf(value) || isCbor(value) || encryptedBy(value) !== undefined) return true;
  if (value[0] !== 0x7b) return false;
  const text = Buffer.from(value.buffer, value.byteOffset, value.length);
  return text.includes('"apiVersion":') && text.includes('"kind":');
}

async function binaryDecoder(): Promise<BinaryDecoder> {
  const [{ readEnvelope }, { parseCbor }] = await Promise.all([import('./envelope.ts'), import('./cbor.ts')]);
  return (value) => {
    try {
      return isCbor(value) ? ofJson(parseCbor(value)) : { type: 'kubernetes', ...readEnvelope(value.subarray(4)) };
    } catch (error) {
      const damaged = { type: 'damaged', value, reason: messageOf(error) } as const;
      return error instanceof DecoderLimitError ? { ...damaged, limit: error.limit } : damaged;
    }
  };
}

function decodeStored(value: Uint8Array, decodeBinary: BinaryDecoder | undefined): DecodedValue {
  if (decodeBinary !== undefined && (isProtobuf(value) || isCbor(value))) return decodeBinary(value);
  const text = utf8DecodeStrict(value);
  if (text === undefined) return { type: 'base64', value };
  try {
    return text.startsWith('{') ? ofJson(parseJson(text)) : { type: 'text', value: text };
  } catch (error) {
    return { type: 'text', value: text, ...(error instanceof JsonLimitError && { reason: error.message }) };
  }
}

const ofJson = (value: JsonValue): DecodedValue =>
  isObject(value) && typeof value['apiVersion'] === 'string' && typeof value['kind'] === 'string'
    ? { type: 'kubernetes', value }
    : { type: 'json', value };
