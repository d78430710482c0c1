/** A change with the state that it expects, and the transaction that writes it only in that state. */
import { equalBytes, type KeyOrRange, type KeyRange } from '../../base/index.ts';
import { keyAfter } from '../../client/pages/pages.ts';
import {
  type Compare,
  Compare_CompareResult,
  Compare_CompareTarget,
  type Init,
  type KeyValue,
  type RequestOp,
  type TxnRequest,
} from '../../protocol/wire/index.ts';

export interface Guard {
  readonly key: Uint8Array;
  /** The mod revision that the key must still have; 0 if it must not exist. */
  readonly modRevision: bigint;
}

/** Rules out the fields of the other kinds of changes, so that code for all kinds can still read them. */
type Without<Field extends string> = Partial<Readonly<Record<Field, undefined>>>;

interface KeyChange extends Guard, Without<'source' | 'isInEmptyRange' | 'span'> {
  /** Undefined deletes the key. */
  readonly value: Uint8Array | undefined;
  /** An existing lease for the key. */
  readonly lease?: bigint | undefined;
  /** The lease that the key has at `modRevision`, if that is known. */
  readonly currentLease?: bigint | undefined;
  /** The TTL of a new lease to grant for the key. It is used only if `lease` is not set. */
  readonly ttl?: bigint | undefined;
}

export interface Copy extends Guard, Without<'currentLease' | 'ttl' | 'span'> {
  readonly value: Uint8Array;
  readonly lease: bigint;
  /** The key that the value is copied from. It is compared in the same transaction, and a move deletes it there. */
  readonly source: Guard & { readonly isMoved: boolean };
  /**
   * The key is to be created in a range that was empty. Such copies must be in ascending order. A transaction then
   * needs only one comparison for all of them.
   */
  readonly isInEmptyRange?: boolean;
}

/** A run with such a deletion has no other kind of change, and each span begins where the previous span ends. */
interface SpanDeletion extends Guard, Without<'lease' | 'currentLease' | 'ttl' | 'source' | 'isInEmptyRange'> {
  readonly value: undefined;
  /** Deletes this range around `key`, unless a key in it is newer than `revision`. */
  readonly span: { readonly range: KeyRange; readonly revision: bigint; readonly prevKv: boolean };
}

export type GuardedChange = KeyChange | Copy | SpanDeletion;

/** The protobuf overhead of one compare and one put: tags, lengths and numbers. */
const OP_OVERHEAD_BYTES = 50;

export const sizeOf = ({ key, value, source }: GuardedChange): number =>
  2 * key.length + (value?.length ?? 0) + OP_OVERHEAD_BYTES + (source ? 2 * source.key.length + OP_OVERHEAD_BYTES : 0);

/** Returns the keys that a transaction compares: the keys of its changes, and then their sources. */
export const guardsOf = (batch: readonly GuardedChange[]): Guard[] => [
  ...batch,
  ...batch.map(({ source }) => source).filter((source) => source !== undefined),
];

/** Returns the puts and deletions of a transaction. */
export function writesOf(batch: readonly GuardedChange[]): GuardedChange[] {
  const writes = [...batch];
  for (const { source } of batch)
    if (source?.isMoved) writes.push({ key: source.key, modRevision: source.modRevision, value: undefined });
  return writes;
}

/** Returns a comparison that fails if a key in the range was written after the revision. It misses deletions. */
export function unchangedSince(range: KeyOrRange, revision: bigint): Init<Compare> {
  return {
    ...range,
    target: Compare_CompareTarget.MOD,
    result: Compare_CompareResult.LESS,
    mod_revision: revision + 1n,
  };
}

function compareOf({ key, modRevision, span }: Guard & Pick<GuardedChange, 'span'>): Init<Compare> {
  if (span) return unchangedSince(span.range, span.revision);
  return { key, target: Compare_CompareTarget.MOD, result: Compare_CompareResult.EQUAL, mod_revision: modRevision };
}

export function requestOf({
  key,
  value,
  lease = 0n,
  currentLease,
}: Pick<GuardedChange, 'key' | 'value' | 'lease' | 'currentLease'>): Init<RequestOp> {
  if (value === undefined) return { request_delete_range: { key } };
  // In recent releases, a put that names a lease needs the permission to write every key of that lease.
  return {
    request_put: lease !== 0n && lease === currentLease ? { key, value, ignore_lease: true } : { key, value, lease },
  };
}

/** Returns the one deletion that covers the spans of a batch, if it has spans. */
export function spanOf(batch: readonly GuardedChange[]): (KeyRange & { readonly prev_kv: boolean }) | undefined {
  const [first, last] = [batch[0]?.span, batch.at(-1)?.span];
  return first && last && { key: first.range.key, range_end: last.range.range_end, prev_kv: first.prevKv };
}

function comparesOf(batch: readonly GuardedChange[]): Init<Compare>[] {
  const [first, last] = [batch[0], batch.at(-1)];
  const guards = guardsOf(batch);
  if (!first || !last || first === last || !batch.every(({ isInEmptyRange }) => isInEmptyRange))
    return guards.map(compareOf);
  return [{ ...compareOf(first), range_end: keyAfter(last.key) }, ...guards.slice(batch.length).map(compareOf)];
}

export function txnOf(batch: readonly GuardedChange[]): Init<TxnRequest> {
  const span = spanOf(batch);
  return {
    compare: comparesOf(batch),
    success: span ? [{ request_delete_range: span }] : writesOf(batch).map(requestOf),
  };
}

export const isUnmodified = ({ modRevision }: Guard, found: KeyValue | undefined): boolean =>
  (found?.mod_revision ?? 0n) === modRevision;

/** Whether the key that was read already has the value and lease that the change would give it. */
export const isApplied = ({ value, lease = 0n }: GuardedChange, found: KeyValue | undefined): boolean =>
  value && found ? lease === found.lease && equalBytes(value, found.value) : value === found;
