import { equalBytes } from '../../base/index.ts';
import {
  type Decoder,
  differOnlyInBookkeeping,
  isKubernetes,
  managerOfWrite,
} from '../../ecosystem/kubernetes/index.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';

/** One put or deletion, without its value. */
export interface Write {
  /** The key, with one character per byte. */
  readonly key: string;
  readonly isDeletion: boolean;
  /** The size of the key and the new value. */
  readonly bytes: number;
  /** Whether a put left the lease and the value as they were, apart from managedFields and resourceVersion. */
  readonly isUnchanged: boolean;
  /** What the new value is. A deletion has no value, and counts as `other`. */
  readonly content: 'object' | 'encrypted' | 'other';
  /** The field manager that made the change, if the Kubernetes object shows it. */
  readonly manager: string | undefined;
}

/**
 * @param kv the pair of a watch event, which has the version 0 for a deletion
 * @param previous the version that a put has replaced, unless it is compacted
 */
export function describeWrite(kv: KeyValue, previous: KeyValue | undefined, decode: Decoder): Write {
  const isDeletion = kv.version === 0n;
  const after = isKubernetes(kv.value) ? decode(kv) : undefined;
  const before = previous && after && decode(previous);
  const isUnchanged =
    !isDeletion &&
    previous?.lease === kv.lease &&
    (equalBytes(previous.value, kv.value) ||
      (before !== undefined && after !== undefined && differOnlyInBookkeeping(before, after)));
  return {
    key: Buffer.from(kv.key.buffer, kv.key.byteOffset, kv.key.length).toString('latin1'),
    isDeletion,
    bytes: kv.key.length + kv.value.length,
    isUnchanged,
    content: after?.type === 'kubernetes' ? 'object' : after?.type === 'encrypted' ? 'encrypted' : 'other',
    manager: after && managerOfWrite(kv.version === 1n ? 'created' : before, after),
  };
}
