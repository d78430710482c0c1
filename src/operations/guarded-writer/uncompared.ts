/**
 * Writes for which etcd accepts no transaction: a value that leaves no room for a comparison, and any deletion in an etcd
 * 3.3 whose file has reached the quota. Reads take the place of the comparison.
 */
import { advice, etcdctl, quote } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { type GuardedChange, isUnmodified, txnOf } from './change.ts';
import { ConflictError, type Connection, readKeys } from './store.ts';

/** Checks the changes just before they are written. @throws ConflictError */
export async function requireUnmodified(store: Connection, changes: readonly GuardedChange[]): Promise<void> {
  for (const change of changes) {
    const { key, span } = change;
    const request = span ? { ...span.range, min_mod_revision: span.revision + 1n, limit: 1n } : { key };
    const [found] = (await store.client.kv.range({ ...request, keys_only: true }, store.bounds())).kvs;
    if (span ? found !== undefined : !isUnmodified(change, found)) throw new ConflictError([found?.key ?? key]);
  }
}

/**
 * Checks the history of a key that was written at a revision. If another client changed the key just before, that
 * client's change is restored.
 * @throws ConflictError; OperationError `conflict` if the change cannot be restored
 */
export async function requireNoneOverwritten(
  store: Connection,
  change: GuardedChange,
  revision: bigint,
): Promise<void> {
  const { key, value } = change;
  const [previous] = await readKeys(store, [change], revision - 1n);
  if (isUnmodified(change, previous)) return;
  const undo = {
    key,
    value: previous?.value,
    lease: previous?.lease,
    modRevision: value === undefined ? 0n : revision,
  };
  await store.client.kv.txn(txnOf([undo]), store.bounds()).catch(() => {
    throw new OperationError('conflict', 'another client modified a key', {
      details: [
        advice`that client's change of ${quote(key)} was overwritten; to see it: ${etcdctl`get --rev=${revision - 1n} ${key}`}`,
      ],
    });
  });
  throw new ConflictError([key]);
}
