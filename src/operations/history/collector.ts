import type { Event, KeyValue, ResponseHeader } from '../../protocol/wire/index.ts';

export const PUT = 0;
export const DELETE = 1;

export interface HistoryOptions {
  /** Return only the newest events. 0: all. */
  readonly limit: number;
  /** Set `prev_kv` of each event, unless that version is compacted. */
  readonly withPrevious: boolean;
}

export interface KeyHistory {
  /** Has the revision at which the history ends. */
  readonly header: ResponseHeader | undefined;
  /** The newest first. Of the time before `compactRevision`, only the versions that were current then. */
  readonly events: readonly Event[];
  /** The number of older events that `limit` left out. */
  readonly omitted: number;
  /** 0 if the history is complete. */
  readonly compactRevision: bigint;
  readonly warnings: readonly string[];
}

export const revisionOf = ({ kv }: Event): bigint => kv?.mod_revision ?? 0n;

/** Collects the newest events. The events of each key have to be added in order. */
export class Collector {
  readonly #limit: number;
  readonly #previous: Map<string, KeyValue | undefined> | undefined;
  #events: Event[] = [];
  #count = 0;
  #revision = 0n;
  /** The last event of each key in `#revision`. */
  readonly #inRevision = new Map<string, Event>();

  constructor({ limit, withPrevious }: HistoryOptions) {
    this.#limit = limit || Number.POSITIVE_INFINITY;
    this.#previous = withPrevious ? new Map() : undefined;
  }

  add(type: Event['type'], kv: KeyValue): void {
    const name = Buffer.from(kv.key).toString('latin1');
    const event = { type, kv, prev_kv: this.#previous?.get(name) };
    if (kv.mod_revision !== this.#revision) this.#inRevision.clear();
    this.#revision = kv.mod_revision;
    // With `del --from-key`, one transaction can change a key twice. The later change has to come first.
    const earlier = this.#inRevision.get(name);
    const at = earlier === undefined ? -1 : this.#events.lastIndexOf(earlier);
    if (at < 0) this.#events.push(event);
    else this.#events.splice(at, 0, event);
    this.#inRevision.set(name, event);
    this.#previous?.set(name, type === DELETE ? undefined : kv);
    if (++this.#count % this.#limit === 0) this.#events = this.result().events;
  }

  result(): { events: Event[]; omitted: number } {
    const events = this.#events.toSorted((a, b) => Number(revisionOf(b) - revisionOf(a))).slice(0, this.#limit);
    return { events, omitted: this.#count - events.length };
  }
}
