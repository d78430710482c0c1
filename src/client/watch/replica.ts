/** A copy of a range that outlasts compactions and restores: for live maps, observers, and `watch --initial` and `--until`. */
import { childController, equalBytes, NO_BYTES, rawText, rawTextBytes } from '../../base/index.ts';
import {
  type Event,
  Event_EventType,
  type Init,
  type KeyValue,
  type RangeRequest,
  type RangeResponse,
  type ResponseHeader,
} from '../../protocol/wire/index.ts';
import type { Client, WatchOptions } from '../api.ts';
import { untilAnswered } from '../concurrency/until-answered.ts';
import { isListOfProxy } from '../grpc-proxy.ts';
import type { KeyPages, PageOfKeys } from '../pages/pages.ts';
import { pause } from '../pause.ts';

const PROXY_CHECK_MS = 3000;

export type KeyEvent = Event & { readonly kv: KeyValue };

/** What a replica remembers of each key. */
export interface Keeper<Kept> {
  keep(kv: KeyValue): Kept;
  /** The revisions alone cannot decide this, because after a restore the same revision may hold a different value. */
  isSame(kept: Kept, kv: KeyValue): boolean;
  /** Gives the events their `prev_kv`. */
  readonly recall?: (kept: Kept | undefined) => KeyValue | undefined;
}

export const wholePairs: Keeper<KeyValue> = {
  // Copy the bytes. Decoded bytes are views into the response, and would keep the whole response in memory.
  keep: (kv) => Object.assign(kv, { key: new Uint8Array(kv.key), value: new Uint8Array(kv.value) }),
  isSame: (kept, kv) =>
    kept.mod_revision === kv.mod_revision &&
    kept.create_revision === kv.create_revision &&
    equalBytes(kept.value, kv.value),
  recall: (kept) => kept,
};

interface Watched {
  readonly events: readonly Event[];
  readonly header?: ResponseHeader | undefined;
  readonly isProgressNotify?: boolean;
}

export type WatchHooks = Required<Pick<WatchOptions, 'onConnection' | 'onProgress'>> & { readonly signal: AbortSignal };

/** The requests for one range. A revision of 0 means the current revision. */
export interface ReplicaSource {
  readonly client: Client;
  /** Resolves when the server has created the watch. The iteration throws if the server cancels the watch. */
  watch(startRevision: bigint, hooks: WatchHooks): Promise<AsyncIterable<Watched>>;
  pages(revision: bigint, signal: AbortSignal): Promise<KeyPages<PageOfKeys>>;
  read(request: Init<RangeRequest>, signal: AbortSignal, timeoutMs: number): Promise<RangeResponse>;
}

/** Changes that have been applied to the copy. */
export interface Changes extends Watched {
  readonly events: readonly KeyEvent[];
  /** A read yields any number of `page`, and then one `read`, which completes it. */
  readonly origin: 'page' | 'read' | 'watch';
}

interface Round {
  readonly signal?: AbortSignal;
  /** Read the range at this revision instead of the current revision, so that the watch delivers every later change. */
  readonly revision?: bigint;
  /** Yield the differences page by page. That saves memory, but the copy mixes two revisions until the read is complete. */
  readonly yieldsPages?: boolean;
}

/**
 * The replica reads the whole range again whenever its watch was interrupted. Only resuming the watch would be cheaper,
 * but the cluster may have been restored in the meantime.
 */
export class Replica<Kept> {
  readonly stored = new Map<string, Kept>();
  revision = 0n;
  isCurrent = false;
  readonly #keeper: Keeper<Kept>;

  constructor(keeper: Keeper<Kept>) {
    this.#keeper = keeper;
  }

  /**
   * Reads the range, and applies changes until the watch is interrupted. The caller decides when the next round begins.
   * @throws the errors of the source
   */
  async *round(source: ReplicaSource, round: Round): AsyncGenerator<Changes, undefined, undefined> {
    const { revision = 0n, yieldsPages = false } = round;
    const stop = childController(round.signal);
    const { signal } = stop;
    const interrupt = (): void => stop.abort();
    try {
      // Open the watch before reading, so that a restore at any later moment interrupts the watch.
      const updates = await source.watch(revision === 0n ? 0n : revision + 1n, {
        signal,
        onConnection: (isConnected) => (isConnected ? undefined : interrupt()),
        onProgress: (reached) => {
          if (reached > this.revision) this.revision = reached;
        },
      });
      yield* this.#load(await source.pages(revision, signal), yieldsPages);
      this.#fallsBehindProxy(source, signal).then((isBehind) => isBehind && interrupt(), interrupt);
      for await (const update of updates) {
        const newer = update.events.filter(
          (event): event is KeyEvent => (event.kv?.mod_revision ?? 0n) > this.revision,
        );
        this.revision = newer.at(-1)?.kv.mod_revision ?? this.revision;
        yield { ...update, origin: 'watch', events: this.#apply(newer) };
      }
    } catch (failure) {
      if (!signal.aborted || failure !== signal.reason) throw failure;
    } finally {
      this.isCurrent = false;
      interrupt();
    }
  }

  /** Asks the store whether a key of the range has changed since the copy's revision. */
  async compare(
    read: (request: Init<RangeRequest>) => Promise<RangeResponse>,
  ): Promise<{ readonly storeRevision: bigint; readonly isEqual: boolean }> {
    const { revision } = this;
    const { header, kvs, count } = await read({ min_mod_revision: revision + 1n, keys_only: true, limit: 1n });
    const isEqual = this.revision === revision && kvs.length === 0 && count === BigInt(this.stored.size);
    return { storeRevision: header?.revision ?? 0n, isEqual };
  }

  async *#load(read: KeyPages<PageOfKeys>, yieldsPages: boolean): AsyncGenerator<Changes, undefined, undefined> {
    const { revision, pages } = read;
    const header = read.header && { ...read.header, revision };
    const differences: KeyEvent[] = [];
    const missing = new Map(this.stored);
    for await (const kvs of pages) {
      for (const kv of kvs) if (!this.#checkOff(missing, kv)) differences.push(putEvent(kv));
      if (yieldsPages) yield { origin: 'page', header, events: this.#apply(differences.splice(0)) };
    }
    for (const id of missing.keys()) differences.push(deleteEvent(rawTextBytes(id), revision));
    this.isCurrent = true;
    this.revision = revision;
    yield { origin: 'read', header, events: this.#apply(differences) };
  }

  /** Takes the key out of `missing`, and returns whether the key is unchanged. */
  #checkOff(missing: Map<string, Kept>, kv: KeyValue): boolean {
    if (missing.size === 0) return false;
    const id = rawText(kv.key);
    const kept = missing.get(id);
    missing.delete(id);
    return kept !== undefined && this.#keeper.isSame(kept, kv);
  }

  #apply(events: readonly KeyEvent[]): readonly KeyEvent[] {
    const { recall } = this.#keeper;
    for (const event of events) {
      const id = rawText(event.kv.key);
      if (recall) event.prev_kv = recall(this.stored.get(id));
      if (event.type === Event_EventType.DELETE) this.stored.delete(id);
      else this.stored.set(id, this.#keeper.keep(event.kv));
    }
    return events;
  }

  /**
   * Detects a stale copy behind `etcd grpc-proxy`, by comparing the copy with the store at regular intervals. The watch
   * cannot detect it, because the proxy keeps a watch open while the cluster is down or being restored.
   * @returns true when the copy is out of date, or false as soon as the endpoint turns out not to be a proxy
   */
  async #fallsBehindProxy(source: ReplicaSource, signal: AbortSignal): Promise<boolean> {
    await pause(PROXY_CHECK_MS, { signal });
    if (!(await reachesProxy(source.client, signal))) return false;
    for (let differedAt: bigint | undefined; ; await pause(PROXY_CHECK_MS, { signal })) {
      const { revision } = this;
      const { storeRevision, isEqual } = await this.compare((request) => source.read(request, signal, PROXY_CHECK_MS));
      if (storeRevision < revision || differedAt === this.revision) return true;
      // The copy may differ from the store only because watch events are still in transit. So the copy counts as stale
      // only if it has not advanced by the next check.
      differedAt = isEqual ? undefined : revision;
    }
  }
}

/** etcd's gRPC proxy checks no permissions for MemberList, so a refusal comes from a member. */
export const reachesProxy = ({ cluster }: Client, signal: AbortSignal): Promise<boolean> =>
  untilAnswered(() => cluster.memberList({ linearizable: false }, { signal }), { signal }).then(
    ({ members }) => isListOfProxy(members),
    () => false,
  );

export const putEvent = (kv: KeyValue): KeyEvent => ({ type: Event_EventType.PUT, kv, prev_kv: undefined });

export const deleteEvent = (key: Uint8Array, revision: bigint): KeyEvent => ({
  type: Event_EventType.DELETE,
  kv: { key, value: NO_BYTES, create_revision: 0n, mod_revision: revision, version: 0n, lease: 0n },
  prev_kv: undefined,
});
