/** What the changes of many keys have in common. */
import type { List } from '../../base/list.ts';
import { OperationError } from '../../base/operation-error.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { connectToCurrent } from '../keys/index.ts';
import { ConflictError, type GuardedChange, type GuardedRun, listOf, type RunStore } from '../transfer/index.ts';

const MAX_NAMED_KEYS = 10;

/** Counts keys, and keeps the first few for a message. */
export class Tally {
  count = 0;
  readonly first: Uint8Array[] = [];

  add(key: Uint8Array): void {
    if (++this.count <= MAX_NAMED_KEYS) this.first.push(Buffer.from(key));
  }
}

export interface Outcome {
  /** The revision of each transaction that was applied. Empty if the cluster was restored meanwhile. */
  readonly revisions: readonly bigint[];
  /** The keys that were left alone because other clients changed them meanwhile. */
  readonly contended: Tally;
  /** Why the run ended early. With `isUncertain`, one more transaction may have been applied, or may be applied later. */
  readonly stop?: { readonly error: unknown; readonly isUncertain: boolean };
}

export interface StoreDependencies {
  readonly access: ClusterAccess;
  readonly onWarning: (text: string) => void;
}

/** @param key a key that the user may read */
export async function openStore(
  { access, onWarning }: StoreDependencies,
  key: Uint8Array,
  revision: bigint,
): Promise<RunStore> {
  const reconnect = () => connectToCurrent(access, key, onWarning);
  return { client: await reconnect(), bounds: () => access.freshBounds(), revision, reconnect };
}

/** A transaction that has failed this often is split, so that a busy key does not hold back the other keys. */
const CONFLICTS_BEFORE_SPLIT = 4;
const MAX_CONFLICTS = 30;

/**
 * Writes changes until all are written or given up. A failure is part of the result, because what was written before it
 * has to be reported.
 * @param renew reads the keys of a transaction that had a conflict, and returns the changes that are still to be written
 * @param contended gets the keys that are given up
 */
export async function writeAll<Change extends GuardedChange>(
  run: GuardedRun<Change>,
  changes: List<Change>,
  renew: (batch: readonly Change[]) => Promise<Change[]>,
  contended: Tally,
): Promise<Outcome> {
  async function write(list: List<Change>, conflicts: number): Promise<void> {
    for (let pending = list; pending.length > 0; ) {
      try {
        return await run.write(pending);
      } catch (error) {
        if (!(error instanceof ConflictError)) throw error;
      }
      pending = run.unwritten.slice(run.lastBatch.length);
      await retry(run.lastBatch, conflicts + 1);
    }
  }

  async function retry(batch: readonly Change[], conflicts: number): Promise<void> {
    if (conflicts >= MAX_CONFLICTS) {
      for (const { key, source } of batch) contended.add(source?.key ?? key);
      return;
    }
    const size = conflicts < CONFLICTS_BEFORE_SPLIT ? batch.length : Math.ceil(batch.length / 2);
    for (const part of [batch.slice(0, size), batch.slice(size)]) await write(listOf(await renew(part)), conflicts);
  }

  try {
    await write(changes, 0);
    return { revisions: run.revisions, contended };
  } catch (error) {
    const isRestored = error instanceof OperationError && error.reason === 'history-changed';
    const stop = { error, isUncertain: isRestored || run.uncertain.length > 0 };
    return { revisions: isRestored ? [] : run.revisions, contended, stop };
  }
}
