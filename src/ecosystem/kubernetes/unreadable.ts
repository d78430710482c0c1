/**
 * Detects values that the API server could not read. A single such value makes every list request for its kind fail.
 */
import { utf8DecodeStrict } from '../../base/index.ts';
import type { EncryptionConfig } from './encryption/config.ts';
import { decryptValue, encryptedBy } from './encryption/decrypt.ts';
import { ProtobufReader, Wire } from './protobuf-reader.ts';
import { parseRegistryKey } from './registry-keys.ts';
import { decoderFor, isKubernetes, isProtobuf } from './value.ts';

const AES_BLOCK_BYTES = 16;
/**
 * Only this many bytes of a value are matched against patterns. That is enough for output of `get`: a key and the start
 * of its value.
 */
const HEAD_BYTES = 65_536;
const addedLineBreak = 'a line break was added on the way';

/** Additional information for detecting a damaged ciphertext that still has a valid length. */
interface Evidence {
  readonly encryption: EncryptionConfig | undefined;
  readonly currentValue: () => Promise<Uint8Array | undefined>;
}

/**
 * If a value is a damaged copy of a Kubernetes object, returns the reason why the API server could not read it. All
 * other values are accepted, because other programs also use keys under /registry/.
 */
export async function whyUnreadable(
  key: Uint8Array,
  bytes: Uint8Array,
  evidence: Evidence,
): Promise<string | undefined> {
  const value = Buffer.from(bytes);
  if (encryptedBy(value) !== undefined) return checkEncrypted(key, value, evidence);
  if (isComplete(value)) return undefined;
  const isObjectKey = parseRegistryKey(Buffer.from(key).toString()) !== undefined;
  const decode = await decoderFor([{ key, value }]);
  const decoded = decode({ key, value });
  if (decoded.type === 'damaged' && (isObjectKey || isProtobuf(value))) {
    if (decoded.limit === 'json') return undefined;
    const isIntact = (each: Buffer): boolean => isComplete(each) || decode({ key, value: each }).type !== 'damaged';
    if (withoutLineBreaks(value).some(isIntact)) return addedLineBreak;
    // A real protobuf object has the byte 0x0a after `k8s\0`, which a terminal may have turned into CR LF. A value that
    // continues in any other way is not a copy of an object, so it is accepted.
    const isCopy = !isProtobuf(value) || /^\r?\n/.test(value.toString('latin1', 4, 6));
    return isObjectKey && isCopy ? `it is damaged (${decoded.reason})` : undefined;
  }
  if (!isObjectKey) return undefined;
  if (isGetOutput(value)) return 'it is the formatted output of get';
  if (decoded.type === 'kubernetes') return undefined;
  if (/^k8s\r?\n.{1,6}[\w./]*v\d/s.test(value.toString('latin1', 0, HEAD_BYTES)))
    return 'a shell removed its zero bytes';
  return isKubernetes(value) && !isJson(value) ? 'it is not valid JSON' : undefined;
}

/**
 * Whether a value has the intact outer structure of a Kubernetes protobuf object: all four fields, with a valid message
 * inside. The content is not decoded, because our decoder rejects some objects that the API server accepts, such as
 * objects with a time after the year 9999 or with a field whose type has changed between releases.
 */
export function isComplete(value: Buffer): boolean {
  if (!isProtobuf(value)) return false;
  try {
    const reader = new ProtobufReader(value, 4);
    const fields = [1, 2, 3, 4].map((expected) => {
      const { number, wire } = reader.tag();
      return number === expected && wire === Wire.Bytes ? reader.bytes() : undefined;
    });
    return reader.isDone && fields.every((field) => field !== undefined) && fields.slice(0, 2).every(isMessage);
  } catch {
    return false;
  }
}

function isMessage(bytes: Buffer): boolean {
  try {
    for (const reader = new ProtobufReader(bytes); !reader.isDone;) reader.skip(reader.tag().wire);
    return true;
  } catch {
    return false;
  }
}

/**
 * Whether a value is JSON. Like the API server, and unlike our decoder, this accepts deep nesting and invalid UTF-8.
 */
export function isJson(value: Buffer): boolean {
  try {
    JSON.parse(value.toString());
    return true;
  } catch {
    return false;
  }
}

/**
 * Returns the possible originals of a value, before a tool appended a line break or a terminal turned each `\n`
 * into `\r\n`.
 */
function withoutLineBreaks(value: Buffer): Buffer[] {
  const text = value.toString('latin1');
  const lines = text.replaceAll('\r\n', '\n');
  return [text.replace(/\n$/, ''), text.replace(/\r\n$/, ''), lines, lines.replace(/\n$/, '')]
    .filter((each) => each !== text)
    .map((each) => Buffer.from(each, 'latin1'));
}

/** Patterns for the beginning of each output format of `get`. */
const formats: readonly RegExp[] = [
  /^(\/.*\r?\n)?(---\r?\n)?(apiVersion: |kind: \w+\r?\napiVersion: |encrypted:\r?\n {2}provider: )/,
  /^\{"header":\{.*"revision":/,
  /^(---\r?\n)?header:\r?\n {2}(cluster_id|revision): /,
  /^\{"apiVersion":"v1","kind":"List",/,
  /^"ClusterID" : /,
  /^(\\x2f(\\x[\da-f]{2})+\r?\n|\\x6b\\x38\\x73)/,
  /^[-+\x80-\xff]+\r?\n[|\x80-\xff]+ +KEY /,
  /^\n.*\/registry\/.*(k8s[\0:]|\{"apiVersion")/s,
];

function isGetOutput(value: Buffer): boolean {
  const head = value.toString('latin1', 0, HEAD_BYTES);
  if (head.startsWith('/') && isKubernetes(value.subarray(head.indexOf('\n') + 1))) return true;
  return formats.some((format) => format.test(head));
}

async function checkEncrypted(key: Uint8Array, value: Buffer, evidence: Evidence): Promise<string | undefined> {
  const originals = withoutLineBreaks(value);
  if (!isWellFormed(value)) {
    if (originals.some(isWellFormed)) return addedLineBreak;
    return parseRegistryKey(Buffer.from(key).toString()) && 'the encrypted data has an invalid length';
  }
  const { encryption } = evidence;
  if (encryption !== undefined && encryptedBy(value)?.provider !== 'kms') {
    const { problem } = decryptValue(key, value, encryption);
    const decrypts = (each: Buffer): boolean => decryptValue(key, each, encryption).problem === undefined;
    return problem !== undefined && originals.some(decrypts) ? addedLineBreak : problem;
  }
  const current = originals.length === 0 ? undefined : await evidence.currentValue();
  return current !== undefined && originals.some((each) => each.equals(current)) ? addedLineBreak : undefined;
}

/**
 * Checks the structure of an encrypted value: whole AES blocks for aescbc, and a protobuf message for KMS v2. The other
 * providers have no structure to check.
 */
export function isWellFormed(value: Buffer): boolean {
  const head = value.toString('latin1', 0, HEAD_BYTES);
  const [kmsHeader] = /^k8s:enc:kms:v2:[^:]+:/.exec(head) ?? [];
  if (kmsHeader !== undefined) return isMessage(value.subarray(kmsHeader.length));
  if (!head.startsWith('k8s:enc:aescbc:v1:')) return true;
  // Find the colon that ends the header. A key name may contain colons too, so try each colon that is followed by a
  // whole number of AES blocks. The header must be text, which rules out colons within the ciphertext.
  for (let end = value.length % AES_BLOCK_BYTES; end < head.length; end += AES_BLOCK_BYTES) {
    if (end <= 'k8s:enc:aescbc:v1:'.length || head[end - 1] !== ':') continue;
    const header = utf8DecodeStrict(value.subarray(0, end));
    return header !== undefined && !/(?![\t\r\n])\p{Cc}/u.test(header);
  }
  return false;
}
