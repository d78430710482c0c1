import type { JsonObject } from '../../base/text/parse-json.ts';
import { type Detail, printable } from '../../base/index.ts';
import { type DecodedValue, decoderFor, type EncryptionConfig } from '../../ecosystem/kubernetes/index.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { keyOf } from '../source/index.ts';

/** A stored object. */
export interface Entry {
  readonly key: string;
  readonly object: JsonObject;
  /** Names the fields that could not be decoded. */
  readonly notice: string | undefined;
}

export const refusal = (key: string, problem: string, ...details: readonly Detail[]): OperationError =>
  new OperationError('not-restorable', `${printable(key)}: ${printable(problem)}`, { details });

/** @throws {OperationError} `unreadable-object` unless every value is a readable object */
export async function decodeEntries(
  kvs: readonly KeyValue[],
  encryption: EncryptionConfig | undefined,
): Promise<Entry[]> {
  const decode = await decoderFor(kvs, encryption);
  return kvs.map((kv) => {
    const decoded = decode(kv);
    if (decoded.type !== 'kubernetes' || decoded.undecoded !== undefined)
      throw new OperationError('unreadable-object', `${printable(keyOf(kv))}: ${problemOf(decoded)}`);
    return { key: keyOf(kv), object: decoded.value, notice: decoded.notice };
  });
}

function problemOf(decoded: DecodedValue): string {
  if (decoded.type === 'kubernetes') return decoded.notice ?? 'unknown kind';
  if (decoded.type === 'damaged') return `the object is damaged: ${decoded.reason}`;
  if (decoded.type === 'text' && decoded.reason !== undefined) return decoded.reason;
  if (decoded.type !== 'encrypted') return 'the value is not a Kubernetes object';
  const { provider, key } = decoded.value;
  return (
    decoded.reason ?? `the value is encrypted (${provider}, key ${key}): give --encryption-config=FILE to decrypt it`
  );
}
