/**
 * A transaction can be applied although its call fails: after a timeout, after a lost connection, or when it exceeds
 * the quota. This module then finds its revision in the history, because undoing the change needs that revision.
 */
import { type GuardedChange, isApplied, isUnmodified, spanOf, writesOf } from './change.ts';
import { type Connection, readKeys } from './store.ts';

/**
 * Returns the revision at which a batch was written, or undefined if it has not been. The history does not name the
 * writer, so another client's identical transaction is found too.
 * @param since a revision from before the batch was sent
 * @throws ClientError
 */
export async function findWrite(
  store: Connection,
  batch: readonly GuardedChange[],
  since: bigint,
): Promise<bigint | undefined> {
  const writes = writesOf(batch);
  const current = await readKeys(store, writes);
  const witness = writes.find((change, at) => !isUnmodified(change, current[at]));
  if (witness === undefined) return undefined;
  const { header } = await store.client.kv.range({ key: witness.key, count_only: true }, store.bounds());
  // A key that was read again after a conflict may be newer than `since`.
  let unchanged = writes.reduce((latest, { modRevision }) => (modRevision > latest ? modRevision : latest), since);
  let changed = header?.revision ?? unchanged;
  if (changed <= unchanged) return undefined;
  while (changed - unchanged > 1n) {
    const middle = (unchanged + changed) / 2n;
    const [found] = await readKeys(store, [witness], middle);
    if (isUnmodified(witness, found)) unchanged = middle;
    else changed = middle;
  }
  const span = spanOf(batch);
  const left = span && { key: span.key, range_end: span.range_end, revision: changed, count_only: true };
  if (left && (await store.client.kv.range(left, store.bounds())).count > 0n) return undefined;
  const [before, after] = [await readKeys(store, writes, unchanged), await readKeys(store, writes, changed)];
  return writes.every((change, at) => isUnmodified(change, before[at]) && isApplied(change, after[at]))
    ? changed
    : undefined;
}
