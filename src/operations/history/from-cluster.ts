import { type KeyRange, rawText } from '../../base/index.ts';
import { eachKey, isCompacted } from '../../client/pages.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { OperationError } from '../../base/operation-error.ts';
import { Collector, DELETE, type HistoryOptions, type KeyHistory, PUT } from './collector.ts';
import { replay } from './replay.ts';
import { connectCurrent, type Store } from './store.ts';

interface HistoryDependencies {
  readonly access: ClusterAccess;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: { readonly done: bigint; readonly total: bigint }) => void) | undefined;
}

const MAX_ATTEMPTS = 5;

/**
 * Reads the history of a range up to the current revision. Starts again if it is compacted meanwhile.
 * @throws ClientError, OperationError, the signal's reason
 */
export async function readHistory(
  dependencies: HistoryDependencies,
  range: KeyRange,
  options: HistoryOptions,
): Promise<KeyHistory> {
  const { access, signal, onProgress } = dependencies;
  let store = await connectCurrent(access, range, signal);
  // The compacted revision is only learned when the server cancels a watch.
  let compactRevision = 0n;
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    if (compactRevision > store.revision) store = await connectCurrent(access, range, signal);
    const { header, revision, warnings } = store;
    const from = compactRevision;
    const collector = new Collector(options);
    const written = from > 0n ? await addCompacted(collector, store, range, from) : undefined;
    const start = from || startOf(options, revision);
    // After a late start, only the server knows the version before the first event of each key.
    const watched = { ...range, withPrevious: options.withPrevious && from === 0n && start > 1n };
    const base = from || start - 1n;
    let reached = 0n;
    const cutAt = await replay(store, watched, start, signal, (type, kv, previous) => {
      if (kv.mod_revision > from || (type === DELETE && !written?.has(rawText(kv.key))))
        collector.add(type, kv, previous);
      if (kv.mod_revision === reached) return;
      reached = kv.mod_revision;
      onProgress?.({ done: reached - base, total: revision - base });
    });
    if (cutAt === undefined) return { header, ...collector.result(), compactRevision, warnings };
    compactRevision = cutAt;
  }
  throw new OperationError('compacted', 'the history is compacted faster than it can be read');
}

/**
 * Returns the revision at which the watch starts: one before the first that is wanted. A compaction at the wanted
 * revision may have removed its deletions, and the server reports it only to a watch that starts earlier.
 */
function startOf({ fromRevision = 0n }: HistoryOptions, latest: bigint): bigint {
  if (fromRevision <= 1n) return 1n;
  return fromRevision > latest ? latest : fromRevision - 1n;
}

/**
 * Adds the versions that a compaction has kept. If another compaction has happened since, the next watch reports it.
 * @returns the keys that were written at `revision`, perhaps after a deletion in the same transaction
 */
async function addCompacted(
  collector: Collector,
  store: Store,
  range: KeyRange,
  revision: bigint,
): Promise<Set<string>> {
  const written = new Set<string>();
  try {
    for await (const kv of eachKey(store.pagesAt(range, revision))) {
      collector.add(PUT, kv);
      if (kv.mod_revision === revision) written.add(rawText(kv.key));
    }
  } catch (error) {
    if (!isCompacted(error)) throw error;
  }
  return written;
}
