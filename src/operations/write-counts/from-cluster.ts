import { sleep, type Warning } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { type Client, ClientError } from '../../client/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import {
  connectCurrent,
  type PastDependencies,
  PastReader,
  type Question,
  type Route,
  type Store,
  watchRoute,
} from '../history/index.ts';
import { readCompacted } from '../history/replay.ts';
import { isTransient } from '../keys/index.ts';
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
 * does not show whether it has delivered all writes. After an outage, it goes on where it has stopped.
 * @param stop ends the count early, with a result
 * @throws ClientError, OperationError, the signal's reason
 */
export async function countNewWrites(
  dependencies: Dependencies,
  options: CountOptions,
  { durationMs, stop }: { readonly durationMs: number; readonly stop: AbortSignal },
): Promise<CountedWrites> {
  const { counter, add } = await startCount(options);
  const start = await connectCurrent(dependencies.access, options.range, dependencies.signal);
  const rounds = new Rounds(dependencies, options, start, add);
  const startMs = performance.now();
  for (;;) {
    await sleep(Math.min(ROUND_MS, startMs + durationMs - performance.now()), stop);
    const elapsedMs = performance.now() - startMs;
    const isLast = elapsedMs >= durationMs || stop.aborted;
    if (!isLast) dependencies.onProgress?.(elapsedMs, durationMs);
    const failure = await rounds.read(isLast);
    const isRefusal = failure instanceof ClientError && !isTransient(failure);
    if (!isLast && !isRefusal) continue;
    const revisions = { first: start.revision + 1n, last: rounds.next - 1n };
    const { missed, skipped, warnings } = rounds;
    return { counter, revisions, missed, skipped, elapsedMs, warnings: [...warnings.values()], failure };
  }
}

/** Reads each new change once. */
class Rounds {
  readonly missed: Revisions[] = [];
  readonly skipped: Revisions[] = [];
  /** Each warning by its text, so that it appears only once. */
  readonly warnings: Map<string, Warning>;
  /** The first revision that is not known to be counted completely. */
  next: bigint;
  /** How many changes of the revision `next` are counted. A round may fail within a transaction. */
  #countedOfNext = 0;
  /** Undefined after a failure. */
  #store: Store | undefined;
  /** Each attempt to go on opens new connections, which must not pile up during a long loss of the quorum. */
  readonly #opened: Promise<Client>[] = [];
  readonly #clusterId: bigint | undefined;
  readonly #dependencies: Dependencies;
  readonly #options: CountOptions;
  readonly #add: AddChange;

  constructor(dependencies: Dependencies, options: CountOptions, start: Store, add: AddChange) {
    this.#dependencies = dependencies;
    this.#options = options;
    this.#add = add;
    this.#store = start;
    this.#clusterId = start.header?.cluster_id;
    this.next = start.revision + 1n;
    this.warnings = new Map(start.warnings.map((each) => [each.text, each]));
  }

  /** Counts the changes up to now, or returns the failure of a request. @throws OperationError after a restore */
  async read(isLast: boolean): Promise<ClientError | OperationError | undefined> {
    const { signal } = this.#dependencies;
    const { range } = this.#options;
    const known = this.#store;
    try {
      if (known !== undefined && !isLast) {
        const { header } = await known.range({ key: range.key, count_only: true });
        return await this.#countUpTo({ ...known, revision: header?.revision ?? 0n });
      }
      // Only a linearizable read proves that the revision is current.
      const store = await this.#connect();
      if (store.revision >= this.next - 1n && store.header?.cluster_id === this.#clusterId) {
        this.#store = store;
        if (isLast) for (const each of store.warnings) this.warnings.set(each.text, each);
        if (known === undefined) await this.#skipIfCostly(store);
        return await this.#countUpTo(store);
      }
    } catch (error) {
      if (signal?.aborted || !(error instanceof ClientError || error instanceof OperationError)) throw error;
      this.#store = undefined;
      return error;
    }
    throw new OperationError('stale-answer', 'the cluster was restored while its writes were counted');
  }

  #connect(): Promise<Store> {
    const { access, signal } = this.#dependencies;
    for (const opening of this.#opened.splice(0)) opening.then((client) => client.close()).catch(() => undefined);
    const connect: ClusterAccess['connect'] = (changes) => {
      const opening = access.connect(changes);
      this.#opened.push(opening);
      return opening;
    };
    return connectCurrent({ ...access, connect }, this.#options.range, signal);
  }

  /** Other clients may have written for hours meanwhile, and a watch of so many revisions would stall them. */
  async #skipIfCostly(store: Store): Promise<void> {
    const { range } = this.#options;
    const compacted = await readCompacted(store, range, this.#dependencies.signal);
    if (compacted >= this.next) this.#leaveOut(this.missed, compacted);
    const reader = new PastReader(store, this.#dependencies);
    if (this.next <= store.revision && !(await reader.isGentleToWatch({ range, start: this.next })))
      this.#leaveOut(this.skipped, store.revision);
  }

  async #countUpTo(store: Store): Promise<undefined> {
    const { signal } = this.#dependencies;
    while (this.next <= store.revision) {
      // A round is as large as the writes of its second, but the versions that they have replaced may have any size.
      const route = watchRoute({ store, signal, serverSendsPrevious: false }, questionOf(this.#options, this.next));
      let repeated = this.#countedOfNext;
      const cutAt = await readChanges(route, (kv, previous) => {
        if (repeated-- > 0) return;
        if (kv.mod_revision !== this.next) this.#moveTo(kv.mod_revision);
        this.#countedOfNext += 1;
        this.#add(kv, previous);
      });
      if (cutAt === undefined) this.#moveTo(store.revision + 1n);
      else this.#leaveOut(this.missed, cutAt);
    }
  }

  #leaveOut(gaps: Revisions[], last: bigint): void {
    gaps.push({ first: this.next < last ? this.next : last, last });
    this.#moveTo(last + 1n);
  }

  #moveTo(revision: bigint): void {
    this.next = revision;
    this.#countedOfNext = 0;
  }
}

const questionOf = ({ range }: CountOptions, start: bigint): Question => ({ range, start, withPrevious: 'puts' });

/** @returns the compacted revision if some changes are compacted */
const readChanges = (route: Route, add: AddChange): Promise<bigint | undefined> =>
  // etcd 3.3 also sends a previous version for a key that one transaction has deleted and created again.
  route.replay((_type, kv, previous) => add(kv, kv.version === 1n ? undefined : previous));
