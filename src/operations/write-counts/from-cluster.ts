import { OperationError } from '../../base/operation-error.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { sleep } from '../cluster/index.ts';
import {
  connectCurrent,
  type PastDependencies,
  PastReader,
  type Question,
  type Route,
  type Store,
  watchRoute,
} from '../history/index.ts';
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

/** New writes are read this often, so that a compaction rarely removes them first. */
const ROUND_MS = 1000;

/**
 * Counts the writes in the history, up to the current revision. Starts again if the history is compacted meanwhile.
 * @throws ClientError, OperationError, the signal's reason
 */
export async function countPastWrites(dependencies: Dependencies, options: CountOptions): Promise<CountedWrites> {
  const { access, signal, onProgress } = dependencies;
  const { range, firstRevision } = options;
  const reader = new PastReader(await connectCurrent(access, range, signal), dependencies);
  return reader.retryIfCompacted(range, async (current, compacted) => {
    const { revision: last, warnings } = current.store;
    const { first, missed } = afterCompaction(firstRevision, compacted);
    const { counter, add } = await startCount(options);
    const counted = { counter, revisions: { first, last }, missed, warnings };
    if (first > last) return counted;
    const cutAt = await readChanges(await current.route(questionOf(options, first)), (kv, previous) => {
      add(kv, previous);
      onProgress?.(Number(kv.mod_revision - first), Number(last - first));
    });
    return cutAt ?? counted;
  });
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
    if (next > store.revision) return;
    // A round is as large as the writes of its second, but the versions that they have replaced may have any size.
    const route = watchRoute({ store, signal, serverSendsPrevious: false }, questionOf(options, next));
    const cutAt = await readChanges(route, (kv, previous) => {
      add(kv, previous);
      next = kv.mod_revision + 1n;
    });
    if (cutAt !== undefined) missed.push({ first: next < cutAt ? next : cutAt, last: cutAt });
    next = (cutAt ?? store.revision) + 1n;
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

const questionOf = ({ range }: CountOptions, start: bigint): Question => ({ range, start, withPrevious: 'puts' });

/** @returns the compacted revision if some changes are compacted */
const readChanges = (route: Route, add: AddChange): Promise<bigint | undefined> =>
  // etcd 3.3 also sends a previous version for a key that one transaction has deleted and created again.
  route.replay((_type, kv, previous) => add(kv, kv.version === 1n ? undefined : previous));
