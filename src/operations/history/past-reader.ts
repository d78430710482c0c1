/**
 * Chooses how to read the past of a running cluster, so that other clients do not notice. In this order:
 *
 * 1. a watch, if etcd has little to scan for it;
 * 2. range requests for single versions, if they can prove that they have found every change;
 * 3. a temporary snapshot, which etcd sends without blocking writes;
 * 4. the watch after all, once the caller has been told its cost.
 */
import { type KeyRange, messageOf } from '../../base/index.ts';
import { ClientError } from '../../client/index.ts';
import type { Database } from '../../offline/snapshot/index.ts';
import { isDenied, isTransient } from '../cluster/index.ts';
import { PUT } from './collector.ts';
import { changesOfKey, changesOfWrittenKeys, type Put } from './key-walk.ts';
import { replay } from './replay.ts';
import { compactedRoute, type Question, type Route, watchedOf } from './route.ts';
import { snapshotOf, snapshotRoute } from './snapshot-route.ts';
import type { Store } from './store.ts';
import { NoRoomError, type TemporarySnapshots } from './temporary-snapshots.ts';
import { isGentle, isHarmful, REVISIONS_PER_SCAN, type WatchCost, WatchCosts } from './watch-cost.ts';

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
  /** Is called before a costly watch. It can throw to prevent the watch. */
  readonly confirm: (watch: CostlyWatch) => Promise<void>;
}

export interface PastDependencies {
  /** Without these resources, a large history is read with a watch, whatever that costs. */
  readonly past?: PastResources | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** The newest changes are looked for in this many revisions at least, and then in ever more revisions. */
const FIRST_WINDOW_REVISIONS = 64;
const WINDOW_GROWTH = 8n;

export class PastReader {
  readonly store: Store;
  readonly #dependencies: PastDependencies;
  readonly #costs: WatchCosts;
  #snapshot: Promise<Database | Obstacle> | undefined;

  constructor(store: Store, dependencies: PastDependencies) {
    this.store = store;
    this.#dependencies = dependencies;
    this.#costs = new WatchCosts(store, dependencies.signal);
  }

  /** @throws ClientError, OperationError, the error of `confirm`, the signal's reason */
  async route(question: Question): Promise<Route> {
    const { store } = this;
    const { range, start } = question;
    const { past, signal } = this.#dependencies;
    if (isGentle(this.#costs.maximum(start))) return this.#watch(question);
    const compacted = await this.#costs.compacted(range);
    if (start < compacted) return compactedRoute(store, start, compacted);
    const cost = await this.#costs.estimate(range, start);
    if (isGentle(cost)) return this.#watch(question);
    const puts = await this.#walk(question);
    if (puts !== undefined) return this.#routeOf(puts, start);
    if (past === undefined) return this.#watch(question);
    const snapshot = await (this.#snapshot ??= this.#takeSnapshot(past, question));
    if (!('kind' in snapshot)) return snapshotRoute({ store, signal }, snapshot, question);
    if (isHarmful(cost)) await past.confirm({ ...cost, obstacle: snapshot });
    return this.#watch(question);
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
    if (isGentle(maximum) && (isOneKey || maximum.maxScans <= 2)) return;
    if (start < (await this.#costs.compacted(range))) return;
    const puts = isOneKey ? await changesOfKey(store, range.key, start, count) : undefined;
    if (puts !== undefined) {
      // With fewer puts, the key has no other changes, and `route` finds that out again.
      if (puts.length === count) yield this.#routeOf(puts, puts[0]?.kv.mod_revision ?? start);
      return;
    }
    const newest = (revisions: bigint): Question => ({ ...question, start: store.revision - revisions });
    let tried = 0n;
    let window = BigInt(FIRST_WINDOW_REVISIONS + count);
    for (; newest(window).start > start && (await this.isGentleToWatch(newest(window))); window *= WINDOW_GROWTH) {
      yield this.#watch(newest(window));
      tried = window;
    }
    if (await this.isGentleToWatch(question)) return;
    // Before the whole history is read, try about as many revisions as are still gentle.
    for (window /= 2n; window > tried; window /= 2n) {
      if (newest(window).start <= start || !(await this.isGentleToWatch(newest(window)))) continue;
      yield this.#watch(newest(window));
      return;
    }
  }

  /** Whether other clients will not notice a watch from the question's start. That includes a compacted start. */
  async isGentleToWatch({ range, start }: Question): Promise<boolean> {
    if (isGentle(this.#costs.maximum(start)) || start < (await this.#costs.compacted(range))) return true;
    return isGentle(await this.#costs.estimate(range, start));
  }

  /** Returns the revision of the compaction that has made a read at `revision` fail. */
  async compactionAfter(range: KeyRange, revision: bigint): Promise<bigint> {
    return (await replay(this.store, range, revision, this.#dependencies.signal, () => undefined)) ?? revision;
  }

  #watch(question: Question): Route {
    const { store } = this;
    const { start } = question;
    // A watch of all keys needs no second scan for so few revisions, and its end is certain without any waiting.
    const prefersAllKeys = !this.#costs.isSmallDatabase && store.revision - start < REVISIONS_PER_SCAN;
    const watched = { ...watchedOf(question), prefersAllKeys };
    return {
      start,
      isExact: false,
      pagesAt: store.pagesAt,
      replay: (visit) => replay(store, watched, start, this.#dependencies.signal, visit),
    };
  }

  async #walk({ range, start, keysChangedUntil }: Question): Promise<Put[] | undefined> {
    if (range.range_end.length === 0) return changesOfKey(this.store, range.key, start);
    if (keysChangedUntil === undefined) return undefined;
    return changesOfWrittenKeys(this.store, range, [start, keysChangedUntil]);
  }

  #routeOf(puts: readonly Put[], start: bigint): Route {
    return {
      start,
      isExact: true,
      pagesAt: this.store.pagesAt,
      async replay(visit) {
        for (const { kv, previous } of puts) visit(PUT, kv, previous);
        return undefined;
      },
    };
  }

  async #takeSnapshot({ snapshots }: PastResources, { range }: Question): Promise<Database | Obstacle> {
    const { signal } = this.#dependencies;
    const mayWatch = (start: bigint): Promise<boolean> => this.isGentleToWatch({ range, start });
    try {
      return await snapshotOf({ store: this.store, snapshots, signal, mayWatch });
    } catch (error) {
      if (error instanceof NoRoomError)
        return { kind: 'no-room', directory: error.directory, neededBytes: error.neededBytes };
      if (!(error instanceof ClientError) || isTransient(error) || signal?.aborted) throw error;
      // Some servers with etcd's API, such as kine, have no snapshots.
      return isDenied(error) ? { kind: 'denied' } : { kind: 'refused', message: messageOf(error) };
    }
  }
}
