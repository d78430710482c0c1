import { isCompacted } from '../../client/pages.ts';
import type { LiveKey } from '../../snapshot/index.ts';
import { OperationError } from '../errors.ts';
import type { KeyRange, Store } from '../history/index.ts';
import type { Pages } from './changes.ts';

export type RollbackTarget =
  /** The state at a revision. */
  | { readonly kind: 'revision'; readonly revision: bigint }
  /** The state before a revision, for the keys that this revision changed. */
  | { readonly kind: 'undo'; readonly revision: bigint }
  /** The keys of the range in a snapshot. */
  | { readonly kind: 'snapshot'; readonly keys: AsyncIterable<LiveKey> };

/** Returns the wanted state, and for `undo` also the state that the revision left. */
export function targetStates(store: Store, range: KeyRange, target: RollbackTarget): Pages[] {
  if (target.kind === 'snapshot') return [snapshotPages(target.keys)];
  const { revision } = target;
  const isUndo = target.kind === 'undo';
  // Revision 1 is the empty store, and etcd reads revision 0 as the current one.
  const first = isUndo ? 2n : 1n;
  if (revision < first || revision > store.revision) {
    throw new OperationError(
      'invalid-revision',
      `invalid revision ${revision}: must be from ${first} to the current one, ${store.revision}`,
    );
  }
  return (isUndo ? [revision - 1n, revision] : [revision]).map((each) => pastPages(store, range, each));
}

async function* pastPages(store: Store, range: KeyRange, revision: bigint): Pages {
  try {
    yield* store.pagesAt(range, revision);
  } catch (error) {
    if (!isCompacted(error)) throw error;
    throw new OperationError('compacted', `revision ${revision} has been compacted: nothing was changed`, {
      details: [`hint: use --from with a backup, or with the result of etcdutl salvage --to-rev ${revision}`],
    });
  }
}

async function* snapshotPages(keys: AsyncIterable<LiveKey>): Pages {
  for await (const live of keys) {
    const { key, value, lease, createRevision, modRevision } = live.read();
    yield [{ key, value, lease, create_revision: createRevision, mod_revision: modRevision }];
  }
}
