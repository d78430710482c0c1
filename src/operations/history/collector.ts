import type { List } from '../../base/list.ts';
import { memorySpool, type Spool } from '../../base/spool.ts';
import { SpooledList } from '../../base/spooled-list.ts';
import type { Event, KeyValue, ResponseHeader } from '../../protocol/wire/index.ts';
import { eventPacking } from './event-packing.ts';

export const PUT = 0;
export const DELETE = 1;

export interface HistoryOptions {
  /** Return only the newest events. 0: all. */
  readonly limit: number;
  /** Set `prev_kv` of each event, unless that version is compacted. */
  readonly withPrevious: boolean;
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
  /** 0 if the history is complete. */
  readonly compactRevision: bigint;
  readonly warnings: readonly string[];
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
    const name = nameOf(kv);
    const index = this.#indexes.get(name);
    if (type === DELETE) this.#indexes.delete(name);
    else {
      this.#indexes.set(name, this.#puts.length);
      this.#puts.push({ type, kv, prev_kv: undefined });
    }
    return index === undefined ? undefined : this.#puts.items().at(index)?.kv;
  }
}

/** Collects the newest events. The events of each key have to be added in order. */
export class Collector {
  readonly #limit: number;
  readonly #latest: LatestVersions | undefined;
  /** Events that are certain to be in the result. */
  readonly #kept: SpooledList<Event>;
  /** With a limit, the events that may still be among the newest. */
  #pending: Event[] = [];
  #count = 0;
  /** The events of the current revision. */
  #inRevision: Event[] = [];

  constructor({ limit, withPrevious, spool = memorySpool() }: HistoryOptions) {
    this.#limit = limit;
    this.#latest = withPrevious ? new LatestVersions(spool) : undefined;
    this.#kept = new SpooledList(eventPacking, spool);
  }

  add(type: Event['type'], kv: KeyValue): void {
    if (kv.mod_revision !== this.#inRevision[0]?.kv?.mod_revision) this.#endRevision();
    this.#inRevision.push({ type, kv, prev_kv: this.#latest?.replace(type, kv) });
    this.#count++;
  }

  result(): { events: List<Event>; omitted: number } {
    this.#endRevision();
    for (const event of this.#newestPending()) this.#kept.push(event);
    this.#pending = [];
    const events = this.#kept.items().sortedByInt64((event) => -revisionOf(event));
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

const nameOf = ({ key }: KeyValue): string => Buffer.from(key).toString('latin1');

/**
 * Reverses the changes of each key within one revision, because the history lists the newest change first. A key can
 * change twice in a revision: with `del --from-key`, one transaction can both delete and put it.
 */
function laterChangesFirst(events: readonly Event[]): readonly Event[] {
  if (events.every(({ type }) => type === events[0]?.type)) return events;
  const byKey = new Map<string, Event[]>();
  for (const event of events) {
    const name = event.kv === undefined ? '' : nameOf(event.kv);
    byKey.set(name, [event, ...(byKey.get(name) ?? [])]);
  }
  return [...byKey.values()].flat();
}
