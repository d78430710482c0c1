import { equalBytes, etcdctl, printable, quote } from '../../base/index.ts';
import type { List } from '../../base/list.ts';
import type { CallBounds, Client } from '../../client/index.ts';
import { keyAfter } from '../../client/pages.ts';
import {
  type Compare,
  Compare_CompareResult,
  Compare_CompareTarget,
  type Init,
  type KeyValue,
  type RequestOp,
  type TxnRequest,
} from '../../protocol/wire/index.ts';
import { encodeAhead } from '../../protocol/wire/services/kv.ts';
import { OperationError } from '../../base/operation-error.ts';
import { forEachParallel } from '../keys/index.ts';
import { sendInBatches } from './batches.ts';

export interface GuardedChange {
  readonly key: Uint8Array;
  /** Undefined deletes the key. */
  readonly value: Uint8Array | undefined;
  /** The mod revision that the key must still have; 0 if it must not exist. */
  readonly modRevision: bigint;
  /** An existing lease for the key. */
  readonly lease?: bigint | undefined;
  /** The TTL of a new lease to grant for the key. It is used only if `lease` is not set. */
  readonly ttl?: bigint | undefined;
  /** The key that the value is copied from. It is compared in the same transaction, and a move deletes it there. */
  readonly source?: { readonly key: Uint8Array; readonly modRevision: bigint; readonly isMoved: boolean };
  /**
   * The key is to be created in a range that was empty. Such changes must be in ascending order. A transaction then
   * needs only one comparison for all of them.
   */
  readonly isInEmptyRange?: boolean;
}

type Guard = Pick<GuardedChange, 'key' | 'modRevision'>;

export interface WriteLimits {
  /** The limits of the first transaction. They default to etcd's default limits. */
  readonly maxItems?: number;
  readonly maxBytes?: number;
  /** Fail if a value is too large for a transaction, instead of writing the value without a comparison. */
  readonly isAlwaysCompared?: boolean;
}

export interface WriteDependencies {
  readonly client: Client;
  readonly bounds: () => CallBounds;
  /**
   * A revision that the cluster has already reached. A write at a lower revision means that the cluster was restored.
   */
  readonly revision?: bigint;
  /** Called before each transaction, with its number of keys. It may throw to end the run. */
  readonly onSending?: (count: number) => void;
  /** Called after each transaction, with its number of keys. */
  readonly onWritten?: (count: number, revision: bigint) => void;
}

type Changes = Iterable<GuardedChange>;

/** The protobuf overhead of one compare and one put: tags, lengths and numbers. */
const OP_OVERHEAD_BYTES = 50;
/** The maximum number of bytes that a put gains when it is wrapped in a transaction without compares. */
const TXN_OVERHEAD_BYTES = 10;

const sizeOf = ({ key, value, source }: GuardedChange): number =>
  2 * key.length + (value?.length ?? 0) + OP_OVERHEAD_BYTES + (source ? 2 * source.key.length + OP_OVERHEAD_BYTES : 0);

/** Returns the keys that a transaction compares: the keys of its changes, and then their sources. */
const guardsOf = (batch: readonly GuardedChange[]): Guard[] => [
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

const compareOf = ({ key, modRevision }: Guard): Init<Compare> => ({
  key,
  target: Compare_CompareTarget.MOD,
  result: Compare_CompareResult.EQUAL,
  mod_revision: modRevision,
});

const requestOf = ({ key, value, lease = 0n }: GuardedChange): Init<RequestOp> =>
  value === undefined ? { request_delete_range: { key } } : { request_put: { key, value, lease } };

function comparesOf(batch: readonly GuardedChange[]): Init<Compare>[] {
  const [first, last] = [batch[0], batch.at(-1)];
  const guards = guardsOf(batch);
  if (!first || !last || first === last || !batch.every(({ isInEmptyRange }) => isInEmptyRange))
    return guards.map(compareOf);
  return [{ ...compareOf(first), range_end: keyAfter(last.key) }, ...guards.slice(batch.length).map(compareOf)];
}

const txnOf = (batch: readonly GuardedChange[]): Init<TxnRequest> => ({
  compare: comparesOf(batch),
  success: writesOf(batch).map(requestOf),
});

const needsNewLease = (change: GuardedChange): change is GuardedChange & { readonly ttl: bigint } =>
  change.ttl !== undefined && change.lease === undefined;

const MAX_NAMED_KEYS = 10;
const READS_IN_FLIGHT = 64;

/** A transaction was not applied. `keys` is empty if the conflicting key has since been deleted again. */
export class ConflictError extends OperationError<'conflict'> {
  readonly keys: readonly Uint8Array[];

  /** @param revisions the revisions of the conflicting changes, for the keys that still exist */
  constructor(keys: readonly Uint8Array[], revisions: readonly bigint[] = []) {
    const more = keys.length > MAX_NAMED_KEYS ? [`and ${keys.length - MAX_NAMED_KEYS} more`] : [];
    const details = [...keys.slice(0, MAX_NAMED_KEYS).map((key) => `modified: ${printable(key)}`), ...more];
    const named = [...new Set(revisions)].slice(0, MAX_NAMED_KEYS);
    if (named.length > 0) details.push(`revisions of these changes: ${named.join(',')}`);
    super('conflict', 'another client modified a key', { details });
    this.keys = keys;
  }
}

/** Reads the keys of the given changes, in the same order. Revision 0 means the current revision. */
export async function readKeys(
  { client, bounds }: WriteDependencies,
  changes: readonly Pick<GuardedChange, 'key'>[],
  revision = 0n,
): Promise<(KeyValue | undefined)[]> {
  const found: (KeyValue | undefined)[] = [];
  await forEachParallel(changes.entries(), READS_IN_FLIGHT, async ([index, { key }]) => {
    found[index] = (await client.kv.range({ key, revision }, bounds())).kvs[0];
  });
  return found;
}

export const isUnmodified = ({ modRevision }: Guard, found: KeyValue | undefined): boolean =>
  (found?.mod_revision ?? 0n) === modRevision;

/** Whether the key that was read already has the value and lease that the change would give it. */
export const isApplied = ({ value, lease = 0n }: GuardedChange, found: KeyValue | undefined): boolean =>
  value && found ? lease === found.lease && equalBytes(value, found.value) : value === found;

async function conflictIn(dependencies: WriteDependencies, batch: readonly Guard[]): Promise<ConflictError> {
  const found = await readKeys(dependencies, batch);
  const keys = batch.filter((change, at) => !isUnmodified(change, found[at])).map(({ key }) => key);
  const revisions = batch.flatMap((change, at) =>
    isUnmodified(change, found[at]) ? [] : (found[at]?.mod_revision ?? []),
  );
  return new ConflictError(keys, revisions);
}

/**
 * Checks for a missing permission, an alarm or a value that is too large, without changing a key. The writes go into
 * the `failure` branch of a transaction that has no comparisons. The server checks that branch, but never executes it.
 * @throws ClientError
 */
export async function checkWritable({ client, bounds }: WriteDependencies, changes: Changes): Promise<void> {
  const probe = async (batch: readonly GuardedChange[], valueEnd: number): Promise<void> => {
    const failure = writesOf(batch).map((write) => requestOf({ ...write, value: write.value?.subarray(0, valueEnd) }));
    await client.kv.txn({ failure }, bounds());
  };
  let largest: GuardedChange | undefined;
  await sendInBatches(changes, {
    sizeOf,
    send: (batch) => {
      for (const change of batch) if (largest === undefined || sizeOf(change) > sizeOf(largest)) largest = change;
      return probe(batch, 0);
    },
  });
  if (largest !== undefined) await probe([largest], -TXN_OVERHEAD_BYTES);
}

/**
 * Like `checkWritable`, for very many puts. If the user may write every key, only the largest put is tried, which finds
 * an alarm and a value that is too large.
 * @throws ClientError
 */
export async function checkManyPuts(dependencies: WriteDependencies, puts: List<GuardedChange>): Promise<void> {
  // etcd lists the roles only if authentication is disabled or the user has the role root.
  const isUnrestricted = await dependencies.client.auth.roleList(dependencies.bounds()).then(
    () => true,
    () => false,
  );
  if (!isUnrestricted) return checkWritable(dependencies, puts);
  return checkWritable(dependencies, largestOf(puts));
}

/** Returns the largest change, or nothing if there are no changes. */
function largestOf(changes: Changes): GuardedChange[] {
  let largest: GuardedChange | undefined;
  for (const change of changes) if (largest === undefined || sizeOf(change) > sizeOf(largest)) largest = change;
  return largest === undefined ? [] : [largest];
}

/**
 * Checks that even the largest change fits in a transaction with its comparisons. No key has the mod revision that is
 * compared here, so nothing is written.
 * @throws ClientError
 */
export async function checkComparable({ client, bounds }: WriteDependencies, changes: Changes): Promise<void> {
  for (const largest of largestOf(changes)) await client.kv.txn(txnOf([{ ...largest, modRevision: -1n }]), bounds());
}

/**
 * Writes changes in transactions that fit the server's limits. A transaction is applied only if none of its keys was
 * modified or deleted meanwhile.
 * @throws OperationError `conflict`, `history-changed`; earlier transactions stay applied
 */
export async function writeGuarded(
  dependencies: WriteDependencies,
  changes: Changes,
  { isAlwaysCompared = false, ...limits }: WriteLimits = {},
): Promise<void> {
  const { client, bounds, onSending, onWritten } = dependencies;
  // Each lease is granted just before its transaction, so that it does not expire before it is used.
  const leases = new Map<bigint, bigint>();
  const withLease = async (change: GuardedChange): Promise<GuardedChange> => {
    if (!needsNewLease(change)) return change;
    const { ttl } = change;
    const lease = leases.get(ttl) ?? (await client.lease.leaseGrant({ TTL: ttl }, bounds())).ID;
    leases.set(ttl, lease);
    return { ...change, lease };
  };
  const leasedTxnOf = async (batch: readonly GuardedChange[]): Promise<Init<TxnRequest>> => {
    const leased: GuardedChange[] = [];
    for (const change of batch) leased.push(await withLease(change));
    return txnOf(leased);
  };
  const prepared = new WeakMap<readonly GuardedChange[], Init<TxnRequest>>();
  let reached = dependencies.revision ?? 0n;
  const requireSameHistory = (revision = reached): void => {
    if (revision < reached) {
      throw new OperationError('history-changed', `the revision went back from ${reached} to ${revision}`, {
        details: ['the cluster was restored or wiped, and may have lost keys that were already written'],
      });
    }
  };
  const written = (count: number, revision = 0n): void => {
    requireSameHistory(revision);
    reached = revision;
    leases.clear();
    onWritten?.(count, revision);
  };
  const sendAlone = async (change: GuardedChange): Promise<void> =>
    written(1, await writeAlone(dependencies, await withLease(change)));
  await sendInBatches(changes, {
    ...limits,
    sizeOf,
    prepare: (batch) => {
      if (batch.some(needsNewLease)) return;
      const request = txnOf(batch);
      encodeAhead(request);
      prepared.set(batch, request);
    },
    send: async (batch) => {
      onSending?.(batch.length);
      const request = prepared.get(batch) ?? (await leasedTxnOf(batch));
      const { succeeded, header } = await client.kv.txn(request, bounds());
      requireSameHistory(header?.revision);
      if (!succeeded) throw await conflictIn(dependencies, guardsOf(batch));
      written(batch.length, header?.revision);
    },
    ...(!isAlwaysCompared && { sendAlone }),
  });
}

/**
 * Writes a key that is too large to fit in a transaction with a comparison. The key is checked before the write, and
 * its history is checked afterwards. If another client changed the key in between, that client's change is restored.
 * Returns the revision of the write.
 */
async function writeAlone({ client: { kv }, bounds }: WriteDependencies, change: GuardedChange): Promise<bigint> {
  const { key, value, lease = 0n } = change;
  const readAt = async (revision: bigint): Promise<KeyValue | undefined> =>
    (await kv.range({ key, revision }, bounds())).kvs[0];
  if (!isUnmodified(change, await readAt(0n))) throw new ConflictError([key]);
  const { header } = await (value === undefined
    ? kv.deleteRange({ key }, bounds())
    : kv.put({ key, value, lease }, bounds()));
  const revision = header?.revision ?? 0n;
  const previous = await readAt(revision - 1n);
  if (isUnmodified(change, previous)) return revision;
  const undo = {
    key,
    value: previous?.value,
    lease: previous?.lease,
    modRevision: value === undefined ? 0n : revision,
  };
  await kv.txn({ compare: [compareOf(undo)], success: [requestOf(undo)] }, bounds()).catch(() => {
    throw new OperationError('conflict', 'another client modified a key', {
      details: [
        `that client's change of ${quote(key)} was overwritten; to see it: ${etcdctl`get --rev=${revision - 1n} ${key}`}`,
      ],
    });
  });
  throw new ConflictError([key]);
}
