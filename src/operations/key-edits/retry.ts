/** What the changes of many keys do about a conflict: they read the keys again, and give up the keys that stay busy. */
import { List } from '../../base/collections/list.ts';
import {
  ConflictError,
  type Connection,
  type GuardedChange,
  type Recover,
  type Tally,
} from '../guarded-writer/index.ts';

/** A transaction that has failed this often is split, so that a busy key does not hold back the other keys. */
const CONFLICTS_BEFORE_SPLIT = 4;
const MAX_CONFLICTS = 30;

/**
 * @param renew reads the keys of a transaction that had a conflict, and returns the changes that are still to be written
 * @param contended gets the keys that are given up
 */
export function retrying<Change extends GuardedChange>(
  renew: (store: Connection, batch: readonly Change[]) => Promise<Change[]>,
  contended: Tally,
  conflicts = 1,
): Recover<Change> {
  return async ({ error, batch, unwritten }, run) => {
    if (!(error instanceof ConflictError)) throw error;
    if (conflicts >= MAX_CONFLICTS) {
      for (const { key, source } of batch) contended.add(source?.key ?? key);
    } else {
      const size = conflicts < CONFLICTS_BEFORE_SPLIT ? batch.length : Math.ceil(batch.length / 2);
      for (const part of [batch.slice(0, size), batch.slice(size)])
        await run.write(List.of(await renew(run.store, part)), retrying(renew, contended, conflicts + 1));
    }
    return unwritten.slice(batch.length);
  };
}
