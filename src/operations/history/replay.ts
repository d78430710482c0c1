/**
 * Reads past events with a watch. A watch never ends by itself, so this code must detect when the watch has caught up.
 * It has caught up when it sends an event of the last revision, or answers a progress request. etcd's gRPC proxy drops
 * progress requests, and etcd before 3.3.14 ignores them. In those cases the remaining revisions are read with a watch
 * of all keys, which has an event for every revision.
 */
import { allKeys, childController, formatMs, hint, type KeyRange, rangeContains } from '../../base/index.ts';
import { hasReason, type Client, type WatchUpdate } from '../../client/index.ts';
import { isCompacted } from '../../client/pages/pages.ts';
import type { Event, KeyValue } from '../../protocol/wire/index.ts';
import { supports } from '../../protocol/wire/releases.ts';
import { OperationError } from '../../base/operation-error.ts';
import { isBehind, isUnfinished } from '../../client/watch/gaps.ts';
import { Poller } from './poller.ts';
import type { Store } from './store.ts';

/**
 * Some releases answer a progress request before they have sent all events. Their answer is trusted only after this
 * many polls without an event.
 */
const QUIET_POLLS = 4;
/** As long as the member answers other requests, scanning its history may take this many request timeouts. */
const SCAN_TIMEOUTS = 6;
const MAX_STALE_WATCHES = 8;
/** After this many watches have reached a member that is behind, the member to read from is chosen again. */
const WATCHES_PER_PICK = 3;
const ALL_KEYS = allKeys();

export type Visit = (type: Event['type'], kv: KeyValue, previous: KeyValue | undefined) => void;

export interface Watched extends KeyRange {
  /** Whether the server also sends the version that each event has replaced. */
  readonly withPrevious?: boolean;
  /** Whether to begin with the watch of all keys, if the user may read them. */
  readonly prefersAllKeys?: boolean;
}

/**
 * Why a watch ended. A bigint is the compacted revision. Any other value but `complete` means that a new watch must
 * continue.
 */
type End = 'complete' | 'stale' | 'denied' | 'unanswered' | 'unfinished' | bigint;

/**
 * Visits the events of a range from `startRevision` to the store's revision. From an old revision, this stalls the
 * cluster, so let `PastReader` choose.
 * @returns the compacted revision if some of them are compacted
 * @throws ClientError; OperationError `canceled`, `stalled`, `stale-answer`
 */
export const replay = (
  store: Store,
  range: Watched,
  startRevision: bigint,
  signal: AbortSignal | undefined,
  visit: Visit,
): Promise<bigint | undefined> => new Replay(store, range, startRevision, visit).run(signal);

/** Returns the revision of the last compaction, or 0. @param range keys that the user may read */
export async function readCompacted(store: Store, range: KeyRange, signal: AbortSignal | undefined): Promise<bigint> {
  if (!(await isCompactedAt(store, range, 1n))) return 0n;
  // Only the cancellation of a watch names the revision. etcd scans nothing for a watch that it cancels.
  return (await replay(store, range, 1n, signal, () => undefined)) ?? 0n;
}

/** Whether the keys can no longer be read at a revision. */
export const isCompactedAt = (store: Store, { key }: KeyRange, revision: bigint): Promise<boolean> =>
  store.range({ key, revision, count_only: true }).then(
    () => false,
    (error: unknown) => isCompacted(error) || Promise.reject(error),
  );

class Replay {
  readonly #store: Store;
  readonly #range: Watched;
  readonly #visit: Visit;
  /** The first revision that has not been visited. */
  #next: bigint;
  /** Why all keys are watched instead of the range. */
  #watchesAll: 'preferred' | 'needed' | undefined;
  /** Whether the last revision may have no event. That happens at revision 1, and after a compaction or a restore. */
  readonly #mayBeEmpty: boolean;
  /** Whether the server has answered the current watch. */
  #isCreated = false;

  constructor(store: Store, range: Watched, startRevision: bigint, visit: Visit) {
    this.#store = store;
    this.#range = range;
    this.#next = startRevision;
    this.#visit = visit;
    this.#watchesAll = range.prefersAllKeys ? 'preferred' : undefined;
    this.#mayBeEmpty = startRevision === store.revision;
  }

  async run(signal: AbortSignal | undefined): Promise<bigint | undefined> {
    let { client } = this.#store;
    for (let stale = 0; ;) {
      const end = await this.#watch(client, signal);
      if (typeof end === 'bigint') return end;
      if (end === 'complete') return undefined;
      if (end === 'unanswered') this.#watchesAll = 'needed';
      if (end === 'denied') this.#watchesAll = undefined;
      if (end !== 'stale') continue;
      if (++stale === MAX_STALE_WATCHES)
        throw this.#stalled('every watch went to a member that has not reached this revision');
      if (stale % WATCHES_PER_PICK === 0) client = await this.#store.reconnect();
    }
  }

  async #watch(client: Client, signal: AbortSignal | undefined): Promise<End> {
    using stop = childController(signal);
    const poller = new Poller(this.#store, client, this.#range);
    let end: End | undefined;
    this.#isCreated = false;
    poller
      .run(stop.signal, () => (end = this.#endOfSilence(poller)) !== undefined)
      .then(
        () => stop.abort(),
        (error: unknown) => stop.abort(error),
      );
    const { key, range_end: rangeEnd } = this.#watchesAll ? ALL_KEYS : this.#range;
    const spec = { key, rangeEnd, startRevision: this.#next, prevKv: this.#range.withPrevious ?? false };
    for await (const update of client.watch.watch(spec, {
      signal: stop.signal,
      yieldCreated: true,
      packsEvents: true,
      detectsMember: true,
    })) {
      const result = this.#take(update, poller);
      if (result !== undefined) return result;
    }
    if (end === undefined) throw stop.signal.reason;
    return end;
  }

  #take(update: WatchUpdate, poller: Poller): End | undefined {
    const { header, events } = update;
    const { revision, versionOf } = this.#store;
    if (update.compactRevision > 0n) return update.compactRevision;
    if (this.#watchesAll === 'preferred' && hasReason(update.cancelReason, 'permission-denied')) return 'denied';
    if (update.canceled) throw this.#cancellation(update);
    // The header of a batch of past events may have the batch's last revision instead of the member's revision.
    const isLagging = events.length === 0 && isBehind(update, revision);
    if (isLagging || (header?.cluster_id && header.cluster_id !== this.#store.header?.cluster_id)) return 'stale';
    const version = versionOf(header?.member_id ?? 0n);
    poller.answersEarly = version === undefined || !supports(version, 'orderedProgress');
    if (update.isProgressNotify)
      return !poller.answersEarly || poller.quietPolls >= QUIET_POLLS ? 'complete' : undefined;
    poller.quietPolls = 0;
    this.#isCreated = true;
    for (const { type, kv, prev_kv: previous } of events) {
      if (kv === undefined) continue;
      if (kv.mod_revision <= revision && rangeContains(this.#range, kv.key)) this.#visit(type, kv, previous);
      if (kv.mod_revision >= this.#next) this.#next = kv.mod_revision + 1n;
    }
    if (this.#next > revision) return 'complete';
    return isUnfinished(update) ? 'unfinished' : undefined;
  }

  /** Returns undefined to go on waiting. @throws OperationError `stalled` */
  #endOfSilence({ isIgnored, quietMs }: Poller): End | undefined {
    const isCreated = this.#isCreated;
    if (isCreated && isIgnored && !this.#watchesAll) return 'unanswered';
    if (isCreated && isIgnored && this.#mayBeEmpty) return 'complete';
    const timeouts = isCreated && !isIgnored ? SCAN_TIMEOUTS : 1;
    if (quietMs < timeouts * this.#store.requestTimeoutMs) return undefined;
    throw this.#stalled(`the watch got no answer for ${formatMs(timeouts * this.#store.requestTimeoutMs)}`);
  }

  #cancellation({ error, cancelReason }: WatchUpdate): Error {
    if (this.#watchesAll && hasReason(cancelReason, 'permission-denied'))
      return this.#stalled(
        'progress requests get no answer, and the user lacks permission for the fallback, which watches all keys',
      );
    return error ?? new OperationError('canceled', cancelReason);
  }

  #stalled(cause: string): OperationError {
    return new OperationError('stalled', `the history could not be read up to revision ${this.#store.revision}`, {
      details: [cause, hint`if the endpoint is a proxy, give a member's own address with --only-endpoints=URL`],
    });
  }
}
