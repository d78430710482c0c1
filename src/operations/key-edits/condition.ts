import { equalBytes, printable, quote } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { type ReadKey, readKey, unknownOutcome, writeKey } from './single-key.ts';

/** All parts that are set must hold. */
export interface Condition {
  /** 0 means that the key must not exist. */
  readonly modRevision?: bigint | undefined;
  readonly value?: Uint8Array | undefined;
}

interface ConditionalChange {
  readonly key: Uint8Array;
  /** Returns the new value and lease, or undefined to delete the key. */
  readonly contentFor: (current: KeyValue | undefined) => Pick<KeyValue, 'value' | 'lease'> | undefined;
  /** The lease was granted for this change, so no other client can write the key with it. */
  readonly hasOwnLease?: boolean;
}

/** A condition can stay true while the key changes, if other clients write the same value again. */
const MAX_ATTEMPTS = 50;
const MAX_SHOWN_VALUE_BYTES = 80;

function foundText(kv: KeyValue | undefined, condition: Condition): string {
  if (kv === undefined) return 'does not exist';
  const revision = `mod revision ${kv.mod_revision}`;
  if (condition.modRevision === 0n) return `exists, with ${revision}`;
  // A value may be a secret, so it is shown only to a user who has asked about the value.
  if (condition.value === undefined) return `has ${revision}, not ${condition.modRevision}`;
  const isShort = kv.value.length <= MAX_SHOWN_VALUE_BYTES;
  return `has ${isShort ? `the value ${quote(kv.value)}` : `a value of ${kv.value.length} bytes`}, with ${revision}`;
}

const holds = ({ modRevision, value }: Condition, kv: KeyValue | undefined): boolean =>
  (modRevision === undefined || modRevision === (kv?.mod_revision ?? 0n)) &&
  (value === undefined || (kv !== undefined && equalBytes(kv.value, value)));

/** Reads a key. @throws OperationError `condition-false` */
export async function requireCondition(access: ClusterAccess, key: Uint8Array, condition: Condition): Promise<ReadKey> {
  const read = await readKey(access, key);
  if (holds(condition, read.kv)) return read;
  throw new OperationError(
    'condition-false',
    `the condition is false: ${printable(key)} ${foundText(read.kv, condition)}`,
  );
}

/**
 * Writes or deletes a key if a condition holds. The key is read first, because the change depends on its lease.
 * @returns the key as it was before, with a header that has the revision of the change
 * @throws OperationError `condition-false`, `conflict`, and the errors of `writeKey`
 */
export async function writeIf(
  access: ClusterAccess,
  { key, contentFor, hasOwnLease = false }: ConditionalChange,
  condition: Condition,
): Promise<ReadKey> {
  for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
    const read = await requireCondition(access, key, condition);
    const content = contentFor(read.kv);
    if (content === undefined && read.kv === undefined) return read;
    const written = await writeKey(access, read, { key, value: content?.value, lease: content?.lease });
    if (written === undefined) continue;
    // Two clients that claim a key or increase a counter write the same value. Only one of them may be told "OK".
    if (written.hasLostAnswer && !hasOwnLease) {
      throw unknownOutcome(key, [
        `the write got no answer; revision ${written.revision} has this change, but another client may have made it`,
      ]);
    }
    return { kv: read.kv, header: read.header && { ...read.header, revision: written.revision } };
  }
  throw new OperationError('conflict', `other clients keep writing ${printable(key)}: nothing was changed`);
}
