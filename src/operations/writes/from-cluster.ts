import { OperationError } from '../../base/operation-error.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { sleep } from '../cluster/index.ts';
import { connectCurrent, type PastDependencies, PastReader, type Store } from '../history/index.ts';
import {
  type AddChange,
  afterCompaction,
  type CountedWrites,
  type CountOptions,
  type Revisions,
  startCount,
} from './count.ts';

interface Dependencies extends PastDependencies {
  readonly access: ClusterAccess;
  /** Reports revisions while the history is read, and milliseconds while new writes are counted. */
  readonly onProgress?: ((done: number, total: number) => void) | undefined;
}

const MAX_ATTEMPTS = 5;
/** New writes are read this often, so that a compaction rarely removes them first. */
const ROUND_MS = 1000;

/**
 * Counts the writes in the history, up to the current revision. Starts again if the history is compacted meanwhile.
 * @throws ClientError, OperationError, the signal's reason
 */
export async function countPastWrites(dependencies: Dependencies, options: CountOptions): Promise<CountedWrites> {
  const { access, signal, onProgress } = dependencies;
  const connect = async () => new PastReader(await connectCurrent(access, options.range, signal), dependencies);
  let reader = await connect();
  // The compacted revision is only learned when a read fails.
  let compacted = 0n;
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    if (compacted > reader.store.revision) reader = await connect();
    const { store } = reader;
    const { first, missed } = afterCompaction(options.firstRevision, compacted);
    const { counter, add } = await startCount(options);
    const total = Number(store.revision - first);
    const cutAt = await readChanges(reader, first, options, (kv, previous) => {
      add(kv, previous);
      onProgress?.(Number(kv.mod_revision - first), total);
    });
    if (cutAt === undefined)
      return { counter, revisions: { first, last: store.revision }, missed, warnings: store.warnings };
    compacted = cutAt;
  }
  throw new OperationError('compacted', 'the history is compacted faster than it can be read');
}

/**
 * Counts the writes from now on. It reads the new part of the history in rounds, because a watch that is simply ended
 * does not show whether it has delivered all writes.
 * @param stop ends the count early, with a result
 * @throws ClientError, OperationError, the signal's reason
 */
export async function countNewWrites(
  dependencies: Dependencies,
  options: CountOptions,
  { durationMs, stop }: { readonly durationMs: number; readonly stop: AbortSignal },
): Promise<CountedWrites> {
  const { access, signal, onProgress } = dependencies;
  const { counter, add } = await startCount(options);
  const start = await connectCurrent(access, options.range, signal);
  const startMs = performance.now();
  const missed: Revisions[] = [];
  let next = start.revision + 1n;

  async function countUpTo(store: Store): Promise<void> {
    const cutAt = await readChanges(new PastReader(store, dependencies), next, options, (kv, previous) => {
      add(kv, previous);
      next = kv.mod_revision + 1n;
    });
    if (cutAt === undefined) {
      if (next <= store.revision) next = store.revision + 1n;
      return;
    }
    // The watch can still begin at the compacted revision.
    if (cutAt > next) missed.push({ first: next, last: cutAt - 1n });
    next = cutAt;
    await countUpTo(store);
  }

  for (;;) {
    await sleep(Math.min(ROUND_MS, startMs + durationMs - performance.now()), stop);
    const elapsedMs = performance.now() - startMs;
    if (elapsedMs >= durationMs || stop.aborted) {
      // Only a linearizable read proves that the last revision is current.
      const end = await connectCurrent(access, options.range, signal);
      if (end.revision < next - 1n || end.header?.cluster_id !== start.header?.cluster_id)
        throw new OperationError('stale-answer', 'the cluster was restored while its writes were counted');
      await countUpTo(end);
      const revisions = { first: start.revision + 1n, last: end.revision };
      return { counter, revisions, missed, elapsedMs, warnings: [...new Set([...start.warnings, ...end.warnings])] };
    }
    onProgress?.(elapsedMs, durationMs);
    const { header } = await start.range({ key: options.range.key, count_only: true });
    await countUpTo({ ...start, revision: header?.revision ?? 0n });
  }
}

/** Reads the changes from `first` to the store's revision. @returns the compacted revision if some are compacted */
async function readChanges(
  reader: PastReader,
  first: bigint,
  { range }: CountOptions,
  add: AddChange,
): Promise<bigint | undefined> {
  if (first > reader.store.revision) return undefined;
  const route = await reader.route({ range, start: first, withPrevious: 'puts' });
  // etcd 3.3 also sends a previous version for a key that one transaction has deleted and created again.
  return route.replay((_type, kv, previous) => add(kv, kv.version === 1n ? undefined : previous));
}
