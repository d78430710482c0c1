/**
 * Chooses how to read the past of a running cluster, so that other clients do not notice. In this order:
 *
 * 1. a watch, if there is a reason to believe that etcd has little to scan for it;
 * 2. range requests for single versions, if they can prove that they have found every change;
 * 3. a temporary snapshot, which etcd sends without blocking writes, unless it is defragmented meanwhile;
 * 4. the watch after all, once the caller has been told its cost.
 *
 * Once it has a snapshot, a reader answers from that snapshot, so that a later compaction takes nothing away.
 */
import { type KeyRange, messageOf, rawText } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { ClientError } from '../../client/index.ts';
import { isCompacted, keyAfter } from '../../client/pages/pages.ts';
import type { Database } from '../../offline/snapshot/index.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import { isDenied, isTransient, type MetricsDependencies } from '../cluster/index.ts';
import { changesOfKey, changesOfWrittenKeys, routeOfPuts } from './key-walk.ts';
import { CAREFUL_PAGE_KEYS, ReadCosts } from './read-costs.ts';
import { readCompacted } from './replay.ts';
import { compactedRoute, isCut, type Question, type Route } from './route.ts';
import { hasRevision, snapshotOf, snapshotPages, snapshotRoute } from './snapshot-route.ts';
import type { Store } from './store.ts';
import { NoRoomError, type TemporarySnapshots } from './temporary-snapshots.ts';
import { isGentle, isHarmful, REVISIONS_PER_SCAN, type WatchCost } from './watch-cost.ts';
import { watchRoute } from './watch-route.ts';

/** Why the history cannot be read from a snapshot. */
export type Obstacle =
  | { readonly kind: 'denied' }
  | { readonly kind: 'no-room'; readonly directory: string; readonly neededBytes: number }
  | { readonly kind: 'refused'; readonly message: string };

/** A watch that other clients may notice. */
export interface CostlyWatch extends WatchCost {
  readonly obstacle: Obstacle;
}

/** What a command provides for a large history. */
export interface PastResources {
  readonly snapshots: TemporarySnapshots;
  /** Helps to tell whether a proxy has a namespace, which does not apply to snapshots. */
  readonly metrics?: MetricsDependencies;
  /** Is called before a costly watch. It can throw to prevent the watch. */
  readonly confirm: (watch: CostlyWatch) => Promise<void>;
}

export interface PastDependencies {
  /** Without these resources, a large history is read with a watch, whatever that costs. */
  readonly past?: PastResources | undefined;
  readonly signal?: AbortSignal | undefined;
}

type Pages = AsyncGenerator<readonly KeyValue[], undefined>;

/** The newest changes are looked for in this many more revisions than changes, and then in ever more revisions. */
const FIRST_WINDOW_REVISIONS = 8;
const WINDOW_GROWTH = 8n;
const MAX_ATTEMPTS = 5;
/** A snapshot sends about this much in the time that a key takes in small pages. */
const SNAPSHOT_BYTES_PER_KEY = 64 * 1024;
/** So few keys are never worth a snapshot. */
const FEW_KEYS = 1000;

export class PastReader {
  readonly store: Store;
  readonly #dependencies: PastDependencies;
  readonly #costs: ReadCosts;
  #snapshot: Promise<Database | Obstacle> | undefined;

  constructor(store: Store, dependencies: PastDependencies) {
    this.store = store;
    this.#dependencies = dependencies;
    this.#costs = new ReadCosts(store, dependencies.signal);
  }

  /**
   * Repeats a read until no compaction cuts it. The compacted revision is only learned when a read fails.
   * @param read gets the compacted revision that is known, or 0, and a reader that has reached that revision. If it
   * meets a later compaction, it returns the revision of that compaction, or throws the error of its range request.
   * @throws OperationError `compacted`; the other errors of `read`
   */
  async retryIfCompacted<Result extends object>(
    range: KeyRange,
    read: (reader: PastReader, compacted: bigint) => Promise<Result | bigint>,
  ): Promise<Result> {
    const dependencies = this.#dependencies;
    let later: PastReader | undefined;
    let compacted = 0n;
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      if (compacted > (later ?? this).store.revision) later = new PastReader(await this.store.latest(), dependencies);
      const reader = later ?? this;
      const result = await read(reader, compacted).catch((error: unknown) =>
        isCompacted(error) ? readCompacted(reader.store, range, dependencies.signal) : Promise.reject(error),
      );
      if (typeof result !== 'bigint') return result;
      compacted = result;
    }
    throw new OperationError('compacted', 'the history is compacted faster than it can be read');
  }

  /** @throws ClientError, OperationError, the error of `confirm`, the signal's reason */
  async route(question: Question): Promise<Route> {
    const { store } = this;
    const { range, start } = question;
    const { past, signal } = this.#dependencies;
    const taken = await this.#takenSnapshot();
    if (taken !== undefined) return snapshotRoute({ store, signal }, taken, question);
    if (isGentle(this.#costs.maximum(start))) return this.#gentleRoute(question);
    const compacted = await this.#costs.compacted(range);
    if (isCut(question, compacted)) return compactedRoute(compacted);
    const puts = range.range_end.length === 0 ? await changesOfKey(store, range.key, start) : undefined;
    if (puts !== undefined) return routeOfPuts(puts);
    // To choose another way, etcd would have to count all keys several times, while writes wait.
    const early = question.isMassChange ? await this.#takeSnapshotOnce(range) : undefined;
    if (isDatabase(early)) return snapshotRoute({ store, signal }, early, question);
    if (isGentle(await this.#costs.bound(range, start))) return this.#gentleRoute(question);
    const listsSlowly = question.keysChangedUntil !== undefined && (await this.#listsSlowly(range));
    const quickWalk = listsSlowly ? undefined : await this.#walkWrittenKeys(question);
    if (quickWalk !== undefined) return quickWalk;
    const snapshot = await this.#takeSnapshotOnce(range);
    if (isDatabase(snapshot)) return snapshotRoute({ store, signal }, snapshot, question);
    const slowWalk = listsSlowly ? await this.#walkWrittenKeys(question) : undefined;
    if (slowWalk !== undefined) return slowWalk;
    const cost = await this.#costs.lastBound(range, start);
    if (!isHarmful(cost.scan)) return this.#gentleRoute(question);
    if (snapshot !== undefined) await past?.confirm({ ...cost, obstacle: snapshot });
    // The changes may not fit into memory, so they cannot wait for their previous versions.
    return watchRoute({ store, signal, serverSendsPrevious: true }, question);
  }

  /**
   * Yields cheap routes that begin later than the question, each earlier than the last. A caller that needs only the
   * newest `count` changes tries these routes first.
   */
  async *recentRoutes(question: Question, count: number): AsyncGenerator<Route, undefined> {
    const { store } = this;
    const { range, start } = question;
    const isOneKey = range.range_end.length === 0;
    const maximum = this.#costs.maximum(start);
    if ((await this.#takenSnapshot()) || (isGentle(maximum) && (isOneKey || maximum.maxScans <= 2))) return;
    if (isCut(question, await this.#costs.compacted(range))) return;
    const puts = isOneKey ? await changesOfKey(store, range.key, start, count) : undefined;
    if (puts !== undefined) {
      // With fewer puts, the key has no other changes, and `route` finds that out again.
      if (puts.length === count) yield routeOfPuts(puts);
      return;
    }
    const newest = (revisions: bigint): Question => ({
      ...question,
      start: store.revision - revisions + 1n,
      mayStartAtCompaction: false,
    });
    let tried = 0n;
    let window = BigInt(FIRST_WINDOW_REVISIONS + count);
    for (; newest(window).start > start && (await this.isGentleToWatch(newest(window))); window *= WINDOW_GROWTH) {
      yield this.#gentleRoute(newest(window));
      tried = window;
    }
    if (await this.isGentleToWatch(question)) return;
    // Before the whole history is read, try about as many revisions as are still gentle.
    for (window /= 2n; window > tried; window /= 2n) {
      if (newest(window).start <= start || !(await this.isGentleToWatch(newest(window)))) continue;
      yield this.#gentleRoute(newest(window));
      return;
    }
  }

  /**
   * Whether other clients will not notice a watch without previous values from the question's start. That includes a
   * compacted start.
   */
  async isGentleToWatch({ range, start }: Question): Promise<boolean> {
    if (isGentle(this.#costs.maximum(start)) || start < (await this.#costs.compacted(range))) return true;
    return isGentle(await this.#costs.bound(range, start));
  }

  /** Yields the keys of a range at a revision, in pages. @throws ClientError, also if the revision is compacted */
  async *pagesAt(range: KeyRange, revision: bigint): Pages {
    if (range.range_end.length === 0) return yield* this.keysAt([range.key], revision);
    if (this.#snapshot === undefined && (await this.#listsSlowly(range, revision))) await this.#takeSnapshotOnce(range);
    const snapshot = await this.#snapshotWith(revision);
    if (snapshot) yield* snapshotPages(snapshot, { range, revision, signal: this.#dependencies.signal });
    else yield* this.store.pagesAt(range, revision, await this.#costs.pageKeys(range));
    return undefined;
  }

  /** Like `pagesAt`, for single keys. @param keys in ascending order */
  async *keysAt(keys: readonly Uint8Array[], revision: bigint): Pages {
    const [first, last] = [keys[0], keys.at(-1)];
    if (first === undefined || last === undefined) return;
    const snapshot = await this.#snapshotWith(revision);
    // While the cluster still has a few keys, they are not worth a scan of the file.
    if (snapshot === undefined || keys.length <= CAREFUL_PAGE_KEYS) {
      try {
        for (let at = 0; at < keys.length; at += CAREFUL_PAGE_KEYS) {
          const reads = keys.slice(at, at + CAREFUL_PAGE_KEYS).map((key) => this.store.range({ key, revision }));
          yield (await Promise.all(reads)).flatMap(({ kvs }) => [...kvs]);
        }
        return;
      } catch (error) {
        if (snapshot === undefined || !isCompacted(error)) throw error;
      }
    }
    const names = new Set(keys.map((key) => rawText(key)));
    const options = { range: { key: first, range_end: keyAfter(last) }, revision, signal: this.#dependencies.signal };
    yield* snapshotPages(snapshot, options, (key) => names.has(rawText(key)));
  }

  /** A watch that is known to be gentle. A snapshot takes its place if the reader has taken one by then. */
  #gentleRoute(question: Question): Route {
    const { store } = this;
    const { signal } = this.#dependencies;
    const { isSmallDatabase } = this.#costs;
    const fromSnapshot = async (snapshot: Database | Obstacle | undefined): Promise<Route | undefined> =>
      isDatabase(snapshot) ? snapshotRoute({ store, signal }, snapshot, question) : undefined;
    const watch = watchRoute(
      {
        store,
        signal,
        serverSendsPrevious: isSmallDatabase,
        // A watch of all keys needs no second scan for so few revisions, and its end is certain without any waiting.
        prefersAllKeys: !isSmallDatabase && store.revision - question.start < REVISIONS_PER_SCAN,
        fasterRoute: async (keys) =>
          this.#areMany(keys) ? fromSnapshot(await this.#takeSnapshotOnce(question.range)) : undefined,
      },
      question,
    );
    return {
      isExact: false,
      replay: async (visit) => ((await fromSnapshot(await this.#snapshot)) ?? watch).replay(visit),
    };
  }

  async #walkWrittenKeys({ range, start, keysChangedUntil }: Question): Promise<Route | undefined> {
    if (keysChangedUntil === undefined || range.range_end.length === 0) return undefined;
    const pageKeys = await this.#costs.pageKeys(range);
    const puts = await changesOfWrittenKeys(this.store, range, [start, keysChangedUntil], pageKeys);
    return puts && routeOfPuts(puts);
  }

  /** Whether a snapshot is faster than the small pages in which the range has to be read. */
  async #listsSlowly({ key, range_end }: KeyRange, revision = 0n): Promise<boolean> {
    if (this.#dependencies.past === undefined || range_end.length === 0) return false;
    if ((await this.#costs.pageKeys({ key, range_end })) > CAREFUL_PAGE_KEYS) return false;
    return this.#areMany(Number((await this.store.range({ key, range_end, revision, count_only: true })).count));
  }

  #areMany(keys: number): boolean {
    return keys > Math.max(FEW_KEYS, (this.store.usedBytes ?? Infinity) / SNAPSHOT_BYTES_PER_KEY);
  }

  async #takenSnapshot(): Promise<Database | undefined> {
    const snapshot = await this.#snapshot;
    return isDatabase(snapshot) ? snapshot : undefined;
  }

  async #snapshotWith(revision: bigint): Promise<Database | undefined> {
    const snapshot = await this.#takenSnapshot();
    return snapshot && (await hasRevision(snapshot, revision)) ? snapshot : undefined;
  }

  /** Returns undefined if the caller has provided no resources for a snapshot. */
  async #takeSnapshotOnce(range: KeyRange): Promise<Database | Obstacle | undefined> {
    const { past } = this.#dependencies;
    return past && (this.#snapshot ??= this.#takeSnapshot(past, range));
  }

  async #takeSnapshot({ snapshots, metrics }: PastResources, range: KeyRange): Promise<Database | Obstacle> {
    const { signal } = this.#dependencies;
    const mayWatch = (start: bigint): Promise<boolean> => this.isGentleToWatch({ range, start });
    try {
      const snapshot = await snapshotOf({ store: this.store, snapshots, metrics, signal, mayWatch });
      return snapshot ?? { kind: 'refused', message: 'the gRPC proxy may show other keys than its snapshot has' };
    } catch (error) {
      if (error instanceof NoRoomError)
        return { kind: 'no-room', directory: error.directory, neededBytes: error.neededBytes };
      if (!(error instanceof ClientError) || isTransient(error) || signal?.aborted) throw error;
      // Some servers with etcd's API, such as kine, have no snapshots.
      return isDenied(error) ? { kind: 'denied' } : { kind: 'refused', message: messageOf(error) };
    }
  }
}

const isDatabase = (snapshot: Database | Obstacle | undefined): snapshot is Database =>
  snapshot !== undefined && !('kind' in snapshot);
