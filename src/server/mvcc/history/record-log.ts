import { partitionPoint } from '../../../base/collections/partition-point.ts';
import type { Record } from '../../backend/index.ts';
import { type Place, Segment, SEGMENT_RECORDS } from './segment.ts';
import { keyValueSize, type PutFields, writeKeyValue } from '../../../storage/schema/index.ts';

/**
 * After records are removed from a segment, the segment is merged with the previous segment if both have at most this
 * many records.
 */
const SMALL_SEGMENT = SEGMENT_RECORDS / 4;

/**
 * All records of the bucket `key`, in revision order. Every record has an id. Ids increase with the revision and are
 * never reused, so comparing two ids compares their revisions. Every record is linked to the previous and the next
 * record of the same key. A link to a record that has been removed is treated as absent.
 */
export class RecordLog {
  /** The segments in revision order. New records are appended only to the last segment. */
  #segments: Segment[];
  /** A lookup table from record id to segment. The index is `Math.floor(id / SEGMENT_RECORDS) - #tableStart`. */
  #table: (Segment | undefined)[];
  #tableStart = 1;
  #open: Segment;
  #count = 0;

  constructor() {
    // Ids do not start at 0, because 0 means that there is no record.
    this.#open = new Segment(SEGMENT_RECORDS);
    this.#segments = [this.#open];
    this.#table = [this.#open];
  }

  get count(): number {
    return this.#count;
  }

  /** The next record gets this id or a higher one. */
  get endId(): number {
    return this.#open.firstId + this.#open.count;
  }

  /** Returns the segment that may contain a record; undefined if the record was removed. */
  segmentOf(id: number): Segment | undefined {
    return this.#table[slotOfTable(id) - this.#tableStart];
  }

  /** Appends a put, or a tombstone if `fields` is missing. Returns the id of the record. */
  append(place: Place, key: Uint8Array, value: Uint8Array, fields?: PutFields): number {
    const size = keyValueSize(key, value, fields);
    const segment = this.#roomFor(size);
    const at = segment.append(place, size);
    writeKeyValue(segment.bytes, at, key, value, fields);
    return this.#added(segment);
  }

  /** Appends a record from the database without encoding it again. */
  appendMessage(place: Place, message: Uint8Array): number {
    const segment = this.#roomFor(message.length);
    const at = segment.append(place, message.length);
    segment.bytes.set(message, at);
    return this.#added(segment);
  }

  /** Links a record to the next record of the same key. */
  supersede(id: number, nextId: number): void {
    const segment = this.segmentOf(id);
    const slot = segment?.slotOf(id) ?? -1;
    if (slot >= 0) segment?.setNextId(slot, nextId);
  }

  /**
   * Returns the id of the first record after the main revision `main`. If there is no such record, returns an id that
   * is higher than all existing ids.
   */
  idAfter(main: bigint): number {
    const later = partitionPoint(this.#segments.length, (at) => {
      const segment = this.#segments[at];
      return segment === undefined || (segment.count > 0 && segment.main(0) <= main);
    });
    const [segment, next] = [this.#segments[later - 1], this.#segments[later]];
    const slot = segment?.slotAfter(main) ?? 0;
    if (segment !== undefined && slot < segment.count) return segment.idAt(slot);
    return next !== undefined && next.count > 0 ? next.idAt(0) : this.endId;
  }

  /** Calls `visit` for the records from `fromId` on, until it returns false. */
  walk(fromId: number, visit: (segment: Segment, slot: number) => boolean): void {
    for (let i = this.#segmentFrom(fromId); i < this.#segments.length; i++) {
      const segment = this.#segments[i];
      if (segment === undefined) return;
      for (let slot = segment.slotFrom(fromId); slot < segment.count; slot++) if (!visit(segment, slot)) return;
    }
  }

  /** Starts a new segment, because records can only be dropped from segments that no longer grow. */
  seal(): void {
    if (this.#open.count > 0) this.#openNext();
  }

  /** Removes records, all of which must have been added before the last `seal`. */
  drop(ids: ReadonlySet<number>): void {
    const segments = new Set<Segment>();
    for (const id of ids) {
      const segment = this.segmentOf(id);
      if (segment !== undefined) segments.add(segment);
    }
    for (const segment of segments) this.#rewrite(segment, ids);
    let gone = 0;
    while (gone < this.#table.length && this.#table[gone] === undefined) gone++;
    this.#table.splice(0, gone);
    this.#tableStart += gone;
  }

  /** Returns the current records. They can be read later, and changes in the meantime do not affect them. */
  records(): Iterable<Record> {
    const segments = this.#segments.map((segment) => ({ segment, count: segment.count }));
    return {
      *[Symbol.iterator]() {
        for (const { segment, count } of segments) {
          for (let slot = 0; slot < count; slot++) yield [segment.revisionKey(slot), segment.message(slot)] as const;
        }
      },
    };
  }

  #roomFor(size: number): Segment {
    if (!this.#open.fits(size)) this.#openNext();
    return this.#open;
  }

  #added(segment: Segment): number {
    const slot = segment.count - 1;
    this.#count++;
    return segment.firstId + slot;
  }

  #openNext(): void {
    const closed = this.#open;
    this.#open = closed.successor();
    closed.trim();
    this.#segments.push(this.#open);
    this.#table.push(this.#open);
  }

  /** Returns the index of the first segment that may contain this id or higher ones. */
  #segmentFrom(id: number): number {
    const later = partitionPoint(this.#segments.length, (at) => (this.#segments[at]?.firstId ?? 0) <= id);
    return Math.max(0, later - 1);
  }

  #rewrite(segment: Segment, dropped: ReadonlySet<number>): void {
    const at = this.#segments.indexOf(segment, this.#segmentFrom(segment.firstId));
    for (let slot = 0; slot < segment.count; slot++) {
      if (dropped.has(segment.idAt(slot))) this.#count--;
    }
    const left = Segment.merge([segment], (id) => !dropped.has(id));
    const before = this.#segments[at - 1];
    if (left.count === 0) {
      this.#replace(at, 1, segment, undefined);
    } else if (before && before.count <= SMALL_SEGMENT && left.count <= SMALL_SEGMENT && before.fits(left.byteLength)) {
      const merged = Segment.merge([before, left], () => true);
      this.#replace(at - 1, 2, segment, merged);
      this.#point(before, merged);
    } else {
      this.#replace(at, 1, segment, left);
    }
  }

  #replace(at: number, count: number, old: Segment, segment: Segment | undefined): void {
    this.#segments.splice(at, count, ...(segment ? [segment] : []));
    this.#point(old, segment);
  }

  /** Updates the table that maps record ids to segments, after `old` was replaced by `segment` or removed. */
  #point(old: Segment, segment: Segment | undefined): void {
    const last = segment === undefined ? 0 : slotOfTable(segment.lastId);
    for (let i = slotOfTable(old.firstId); i <= slotOfTable(old.lastId); i++) {
      if (this.#table[i - this.#tableStart] !== old) continue;
      this.#table[i - this.#tableStart] = i <= last ? segment : undefined;
    }
  }
}

function slotOfTable(id: number): number {
  return Math.floor(id / SEGMENT_RECORDS);
}
