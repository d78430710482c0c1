/**
 * Writes to the mirror's destination. A write that has timed out may still arrive, and a mirror with a checkpoint goes on
 * meanwhile. So each of its writes applies only if no key has changed since the write was sent.
 */
import { rawText } from '../../base/index.ts';
import {
  Compare_CompareResult,
  Compare_CompareTarget,
  type Init,
  type RequestOp,
  type ResponseHeader,
} from '../../protocol/wire/index.ts';
import { hasTooManyBytes } from '../guarded-writer/batches.ts';
import { isNoSpace } from '../guarded-writer/space.ts';
import { SideError } from './side.ts';
import type { Mirror } from './types.ts';

/** After this many failed comparisons, a write compares nothing, so that another writer cannot stall the mirror. */
const MAX_COMPARISONS = 20;

export interface Change {
  readonly key: Uint8Array;
  /** Undefined for a key to delete. */
  readonly value: Uint8Array | undefined;
}

const requestOf = ({ key, value }: Change): Init<RequestOp> =>
  value === undefined ? { request_delete_range: { key } } : { request_put: { key, value } };

/** Writes changes in one transaction, and returns its revision. @throws SideError */
export async function writeBatch(
  { destination, unsettled }: Mirror,
  batch: readonly Change[],
): Promise<bigint | undefined> {
  const success = batch.map(requestOf);
  for (const { key } of batch) unsettled?.add(rawText(key));
  for (let attempt = 0; ; attempt++) {
    const unchanged = {
      target: Compare_CompareTarget.MOD,
      result: Compare_CompareResult.LESS,
      mod_revision: destination.revision + 1n,
    };
    const isCompared = unsettled !== undefined && attempt < MAX_COMPARISONS;
    const txn = isCompared ? { compare: batch.map(({ key }) => ({ key, ...unchanged })), success } : { success };
    const { header, succeeded } = await destination.kv((kv, bounds) => kv.txn(txn, bounds));
    // A failed comparison has also reported the destination's revision, which the next attempt compares with.
    if (isCompared && !succeeded) continue;
    for (const { key } of batch) unsettled?.delete(rawText(key));
    return header?.revision;
  }
}

/** Writes a change without a transaction. @throws SideError */
export async function writeAlone({ destination, unsettled }: Mirror, { key, value }: Change): Promise<void> {
  await destination.kv<{ header: ResponseHeader | undefined }>((kv, bounds) =>
    value === undefined ? kv.deleteRange({ key }, bounds) : kv.put({ key, value }, bounds),
  );
  unsettled?.delete(rawText(key));
}

/** Writes a change of a mirror with a checkpoint, in a transaction if etcd accepts one. @throws SideError */
export async function writeCompared(mirror: Mirror, change: Change): Promise<void> {
  try {
    await writeBatch(mirror, [change]);
  } catch (error) {
    const cause = error instanceof SideError ? error.cause : error;
    // A value may leave no room for a comparison, and a full etcd 3.3 accepts a deletion only outside a transaction.
    if (!hasTooManyBytes(cause) && !(change.value === undefined && isNoSpace(cause))) throw error;
    await writeAlone(mirror, change);
  }
}
