import type { List } from '../../base/collections/list.ts';
import type { Packing } from '../../base/files/spooled-list.ts';
import {
  type Connection,
  type GuardedChange,
  isUnmodified,
  openStore,
  type Outcome,
  preflight,
  type PreflightDependencies,
  readKeys,
  type RunControl,
  Tally,
} from '../guarded-writer/index.ts';
import { exempt, exemptWriter } from '../many-keys/index.ts';
import { retrying } from './retry.ts';

const writeChanges = exemptWriter(exempt('del deletes what its user has selected, as in Go'));

export type Deletion = Pick<GuardedChange, 'key' | 'modRevision'> & { readonly value: undefined };

export const deletionPacking: Packing<Deletion> = {
  pack: ({ key, modRevision }) => ({ bytes: [key], numbers: [modRevision] }),
  unpack: (fields) => ({ key: fields.bytes(), value: undefined, modRevision: fields.number() }),
};

interface DeleteOptions {
  /** The revision at which the keys were read. */
  readonly revision: bigint;
  /** Called when the checks have passed. */
  readonly start: () => RunControl;
  readonly onDeleted: (batch: readonly Deletion[]) => void;
}

/**
 * Deletes keys, unless another client has written them since they were read.
 * @throws ClientError before the first deletion, if the user may not delete all of the keys
 */
export async function deleteUnchanged(
  dependencies: PreflightDependencies,
  deletions: List<Deletion>,
  { revision, start, onDeleted }: DeleteOptions,
): Promise<Outcome & { readonly contended: Tally }> {
  const contended = new Tally();
  const [first] = deletions;
  if (first === undefined) return { revisions: [], before: revision, hasLostAnswer: false, contended };
  const store = await openStore(dependencies, first.key, revision);
  const { roomBytes } = await preflight(dependencies, store, deletions);
  const renew = async (current: Connection, batch: readonly Deletion[]): Promise<Deletion[]> => {
    const found = await readKeys(current, batch);
    for (const [at, deletion] of batch.entries())
      if (found[at] !== undefined && !isUnmodified(deletion, found[at])) contended.add(deletion.key);
    return batch.filter((deletion, at) => isUnmodified(deletion, found[at]));
  };
  const run = {
    ...start(),
    roomBytes,
    isUnordered: true,
    onWritten: onDeleted,
    recover: retrying(renew, contended),
  };
  return { ...(await writeChanges(store, deletions, run)), contended };
}
