import { groupBy } from '../../base/collections/group-by.ts';
import { latin1, NO_BYTES, type Warning } from '../../base/index.ts';
import { collectGarbage } from '../../base/process/garbage.ts';
import { List } from '../../base/collections/list.ts';
import { memorySpool, type Spool } from '../../base/files/spool.ts';
import { SpooledList } from '../../base/files/spooled-list.ts';
import type { Event, KeyValue, ResponseHeader } from '../../protocol/wire/index.ts';
import { eventPacking } from './event-packing.ts';

export const PUT = 0;
export const DELETE = 1;
/** The messages that brought this many events take tens of megabytes, and are garbage once the events are stored. */
const EVENTS_PER_COLLECTION = 65_536;

export interface HistoryOptions {
  /** Return only the newest events. 0: all. */
  readonly limit: number;
  /** Set `prev_kv` of each event, unless that version is compacted. */
  readonly withPrevious: boolean;
  /** Return only the events of this revision and later revisions. Default: all. */
  readonly fromRevision?: bigint;
  /** Return only the events of the keys that pass this test. */
  readonly matches?: ((key: Uint8Array) => boolean) | undefined;
  /** Return empty values. It cannot be combined with `withPrevious`. */
  readonly keysOnly?: boolean;
  /** Stores the events, and must stay open while they are read. By default the events are kept in memory. */
  readonly spool?: Spool;
}

export interface KeyHistory {
  /** The header's revision is the revision at which the history ends. */
  readonly header: ResponseHeader | undefined;
  /**
   * The events, the newest first. Before `compactRevision`, only the versions that the compaction kept are included.
   */
  readonly events: List<Event>;
  /** The number of older events that `limit` left out. */
  readonly omitted: number;
  /** Whether the older changes were not all read, so that `omitted` is only a minimum. */
  readonly omitsMore?: boolean | undefined;
  /** 0 if the history is complete from `fromRevision` on. */
  readonly compactRevision: bigint;
  readonly warnings: readonly Warning[];
}

const revisionOf = ({ kv }: Event): bigint => kv?.mod_revision ?? 0n;

/** The latest version of each key. Only the keys stay in memory, and the versions are in the spool. */
class LatestVersions {
  readonly #indexes = new Map<string, number>();
  readonly #puts: SpooledList<Event>;

  constructor(spool: Spool) {
    this.#puts = new SpooledList(eventPacking, spool);
  }

  /** Records a change, and returns the version that the change replaces. */
  replace(type: Event['type'], kv: KeyValue): KeyValue | undefined {
    const name = latin1(kv.key);
    const index = this.#indexes.get(name);
    if (type === DELETE) this.#indexes.delete(name);
    else {
      this.#indexes.set(name, this.#puts.length);
      this.#puts.push({ type, kv, prev_kv: undefined });
    }
    return index === undefined ? undefined : this.#puts.items().at(index)?.kv;
  }
}

/** Stores events, and returns them with the newest revision first. The events of one revision keep their order. */
class KeptEvents {
  readonly #events: SpooledList<Event>;
  /** The index at which each run of events with the same revision begins. Only the runs need to be sorted. */
  readonly #starts: number[] = [];
  #lastRevision: bigint | undefined;

  constructor(spool: Spool) {
    this.#events = new SpooledList(eventPacking, spool);
  }

  push(event: Event): void {
    const revision = revisionOf(event);
    if (revision !== this.#lastRevision) this.#starts.push(this.#events.length);
    this.#lastRevision = revision;
    this.#events.push(event);
  }

  newestFirst(): List<Event> {
    const events = this.#events.items();
    const startOf = (run: number): number => this.#starts[run] ?? events.length;
    const runs = new List((run) => run, this.#starts.length).sortedByInt64(
      (run) => -(events.at(startOf(run))?.kv?.mod_revision ?? 0n),
    );
    const order = new Uint32Array(events.length);
    let count = 0;
    for (const run of runs) for (let index = startOf(run); index < startOf(run + 1); index++) order[count++] = index;
    return events.pick(order);
  }
}

/** Collects the newest events. The events of each key have to be added in order. */
export class Collector {
  readonly #limit: number;
  readonly #fromRevision: bigint;
  readonly #matches: HistoryOptions['matches'];
  readonly #keysOnly: boolean;
  readonly #latest: LatestVersions | undefined;
  /** Events that are certain to be in the result. */
  readonly #kept: KeptEvents;
  /** With a limit, the events that may still be among the newest. */
  #pending: Event[] = [];
  #count = 0;
  /** The events of the current revision. */
  #inRevision: Event[] = [];

  constructor(options: HistoryOptions) {
    const { spool = memorySpool() } = options;
    this.#limit = options.limit;
    this.#fromRevision = options.fromRevision ?? 0n;
    this.#matches = options.matches;
    this.#keysOnly = options.keysOnly ?? false;
    this.#latest = options.withPrevious ? new LatestVersions(spool) : undefined;
    this.#kept = new KeptEvents(spool);
  }

  /**
   * Copies the bytes of the pairs, which may be views into a file's buffer.
   * @param replaced the version before this event, in case that version has not been added
   */
  add(type: Event['type'], stored: KeyValue, replaced?: KeyValue): void {
    if (this.#matches?.(stored.key) === false) return;
    const kv = copyOf(this.#keysOnly ? { ...stored, value: NO_BYTES } : stored);
    const previous = this.#latest?.replace(type, kv);
    if (kv.mod_revision < this.#fromRevision) return;
    if (kv.mod_revision !== this.#inRevision[0]?.kv?.mod_revision) this.#endRevision();
    // etcd 3.3 also sends a previous version for a key that one transaction has deleted and created again.
    this.#inRevision.push({
      type,
      kv,
      prev_kv: previous ?? (kv.version === 1n ? undefined : replaced && copyOf(replaced)),
    });
    if (++this.#count % EVENTS_PER_COLLECTION === 0) collectGarbage();
  }

  result(): { events: List<Event>; omitted: number } {
    this.#endRevision();
    for (const event of this.#newestPending()) this.#kept.push(event);
    this.#pending = [];
    if (this.#count >= EVENTS_PER_COLLECTION) collectGarbage();
    const events = this.#kept.newestFirst();
    return { events, omitted: this.#count - events.length };
  }

  #endRevision(): void {
    const sink = this.#limit > 0 ? this.#pending : this.#kept;
    for (const event of laterChangesFirst(this.#inRevision)) sink.push(event);
    this.#inRevision = [];
    if (this.#pending.length > 2 * this.#limit) this.#pending = this.#newestPending();
  }

  #newestPending(): Event[] {
    return this.#pending.toSorted((a, b) => Number(revisionOf(b) - revisionOf(a))).slice(0, this.#limit);
  }
}

export const copyOf = (kv: KeyValue): KeyValue => ({ ...kv, key: Buffer.from(kv.key), value: Buffer.from(kv.value) });

/**
 * Reverses the changes of each key within one revision, because the history lists the newest change first. A key can
 * change twice in a revision: with `del --from-key`, one transaction can both delete and put it.
 */
function laterChangesFirst(events: readonly Event[]): readonly Event[] {
  if (events.every(({ type }) => type === events[0]?.type)) return events;
  const byKey = groupBy(events, ({ kv }) => (kv === undefined ? '' : latin1(kv.key)));
  return [...byKey.values()].flatMap((changes) => changes.toReversed());
}
