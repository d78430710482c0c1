import type { List } from '../../base/list.ts';
import type { Packing } from '../../base/spooled-list.ts';
import { checkWritable, type GuardedChange, GuardedRun, isUnmodified, readKeys } from '../transfer/index.ts';
import { openStore, type Outcome, type StoreDependencies, Tally, writeAll } from './outcome.ts';

export type Deletion = Pick<GuardedChange, 'key' | 'modRevision'> & { readonly value: undefined };

export const deletionPacking: Packing<Deletion> = {
  pack: ({ key, modRevision }) => ({ bytes: [key], numbers: [modRevision] }),
  unpack: (fields) => ({ key: fields.bytes(), value: undefined, modRevision: fields.number() }),
};

interface DeleteOptions {
  /** The revision at which the keys were read. */
  readonly revision: bigint;
  /** Called when the checks have passed. Its signal ends the run between two transactions. */
  readonly start: () => AbortSignal;
  readonly onDeleted: (batch: readonly Deletion[]) => void;
}

/**
 * Deletes keys, unless another client has written them since they were read.
 * @throws ClientError before the first deletion, if the user may not delete all of the keys
 */
export async function deleteUnchanged(
  dependencies: StoreDependencies,
  deletions: List<Deletion>,
  { revision, start, onDeleted }: DeleteOptions,
): Promise<Outcome> {
  const contended = new Tally();
  const [first] = deletions;
  if (first === undefined) return { revisions: [], contended };
  const store = await openStore(dependencies, first.key, revision);
  await checkWritable(store, deletions);
  const run = new GuardedRun(store, { signal: start(), limits: { isAlwaysCompared: true }, onWritten: onDeleted });
  const renew = async (batch: readonly Deletion[]): Promise<Deletion[]> => {
    const found = await readKeys(run.store, batch);
    for (const [at, deletion] of batch.entries())
      if (found[at] !== undefined && !isUnmodified(deletion, found[at])) contended.add(deletion.key);
    return batch.filter((deletion, at) => isUnmodified(deletion, found[at]));
  };
  return writeAll(run, deletions, renew, contended);
}
