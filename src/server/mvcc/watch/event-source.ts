import { type Event, Event_EventType, type KeyValue } from '../../../protocol/wire/index.ts';
import type { Segment } from '../history/segment.ts';
import type { KeySpace } from '../key-space.ts';

/** Creates the watch event for a record. The event is created once and shared by all watchers of the key. */
export class EventSource {
  readonly #space: KeySpace;
  readonly #segment: Segment;
  readonly #slot: number;
  readonly #compactRevision: bigint;
  #plain: Event | undefined;
  #withPrevious: Event | undefined;

  constructor(space: KeySpace, compactRevision: bigint, segment: Segment, slot: number) {
    this.#space = space;
    this.#compactRevision = compactRevision;
    this.#segment = segment;
    this.#slot = slot;
  }

  get id(): number {
    return this.#segment.idAt(this.#slot);
  }

  get revision(): bigint {
    return this.#segment.main(this.#slot);
  }

  get isDelete(): boolean {
    return this.#segment.isTombstone(this.#slot);
  }

  /** The approximate encoded size of the event without the previous key-value pair. */
  get size(): number {
    return this.#segment.size(this.#slot);
  }

  get key(): Uint8Array {
    this.#space.readRecord(this.#segment, this.#slot);
    return this.#space.reader.key;
  }

  /** @param withPrevious whether to include the previous key-value pair, if it was not compacted */
  event(withPrevious: boolean): Event {
    this.#plain ??= this.#make();
    if (!withPrevious) return this.#plain;
    this.#withPrevious ??= { ...this.#plain, prev_kv: this.#previous() };
    return this.#withPrevious;
  }

  #make(): Event {
    this.#space.readRecord(this.#segment, this.#slot);
    const kv = this.#space.reader.keyValue();
    // A tombstone stores only the key, so the revision of the delete has to be filled in.
    if (this.isDelete) kv.mod_revision = this.revision;
    return { type: this.isDelete ? Event_EventType.DELETE : Event_EventType.PUT, kv, prev_kv: undefined };
  }

  #previous(): KeyValue | undefined {
    const { revision } = this;
    if (revision - 1n < this.#compactRevision) return undefined;
    const { log } = this.#space;
    for (let id = this.#segment.previousId(this.#slot); id !== 0;) {
      const segment = log.segmentOf(id);
      const slot = segment?.slotOf(id) ?? -1;
      if (segment === undefined || slot < 0) return undefined;
      // Skip earlier records of the same revision. A transaction can put a key and then delete it, and both events must
      // report the value from before that transaction as the previous value.
      if (segment.main(slot) < revision) {
        if (segment.isTombstone(slot)) return undefined;
        this.#space.readRecord(segment, slot);
        return this.#space.reader.keyValue();
      }
      id = segment.previousId(slot);
    }
    return undefined;
  }
}
