import { partitionPoint } from '../../../base/collections/partition-point.ts';
import { crc32cRange } from '../../../base/crc32c.ts';
import { encodeRevisionKey, writeRevisionKey } from '../../../storage/schema/index.ts';

/** The maximum number of records in a segment, and the number of ids that it reserves. */
export const SEGMENT_RECORDS = 512;
/** A segment is closed before it exceeds this size, unless a single record is larger. */
const SEGMENT_BYTES = 128 * 1024;
const FIRST_BYTES = 2048;

/**
 * A buffer for the database key of the record that is being hashed. It is reused for every record, to avoid
 * allocations.
 */
const hashedKey = new Uint8Array(18);

/** The revision of a new record and its link to the previous one. */
export interface Place {
  readonly main: bigint;
  readonly sub: number;
  readonly isTombstone: boolean;
  /** The id of the previous record of the same key; 0 if there is none. */
  readonly previousId: number;
}

/**
 * A block of consecutive records of the key history. Each field is stored in one array for all records, so that a
 * million records need only a few thousand objects. Once a segment is full, only its `#nextIds` array changes.
 * Snapshots do not read that array, so they can use the segment without copying it.
 */
export class Segment {
  count = 0;
  /** The ids of the records; undefined while they are consecutive, starting with `firstId`. */
  #ids: Float64Array | undefined;
  readonly firstId: number;
  #mains: BigInt64Array;
  #subs: Uint32Array;
  #tombstones: Uint8Array;
  #previousIds: Float64Array;
  #nextIds: Float64Array;
  /**
   * For each record, the offset in `#bytes` at which its encoded KeyValue ends. The next record's KeyValue starts at
   * that offset.
   */
  #ends: Uint32Array;
  #bytes: Uint8Array;

  constructor(firstId: number, capacity = SEGMENT_RECORDS, byteCapacity = FIRST_BYTES) {
    this.firstId = firstId;
    this.#mains = new BigInt64Array(capacity);
    this.#subs = new Uint32Array(capacity);
    this.#tombstones = new Uint8Array(capacity);
    this.#previousIds = new Float64Array(capacity);
    this.#nextIds = new Float64Array(capacity);
    this.#ends = new Uint32Array(capacity);
    this.#bytes = new Uint8Array(byteCapacity);
  }

  /**
   * Copies the records of several segments, in order, into a new segment. A record is copied only if `keeps` returns
   * true for its id.
   */
  static merge(parts: readonly Segment[], keeps: (id: number) => boolean): Segment {
    const first = parts[0];
    const records = parts.reduce((sum, part) => sum + part.count, 0);
    const merged = new Segment(first?.firstId ?? 0, records, 0);
    merged.#ids = new Float64Array(records);
    merged.#bytes = new Uint8Array(parts.reduce((sum, part) => sum + part.byteLength, 0));
    for (const part of parts) {
      for (let slot = 0; slot < part.count; slot++) {
        const id = part.idAt(slot);
        if (keeps(id)) merged.#copy(id, part, slot);
      }
    }
    merged.trim();
    return merged;
  }

  /** Returns the next segment. It starts with the room that this one has grown to, because growing copies the records. */
  successor(): Segment {
    const byteCapacity = Math.min(this.#bytes.length, SEGMENT_BYTES);
    return new Segment(this.firstId + SEGMENT_RECORDS, SEGMENT_RECORDS, byteCapacity);
  }

  /** The total size in bytes of the records' encoded KeyValue messages. */
  get byteLength(): number {
    return this.end(this.count - 1);
  }

  /**
   * The records' encoded KeyValue messages, one after another. The methods `start` and `end` return the offsets of a
   * record's message.
   */
  get bytes(): Uint8Array {
    return this.#bytes;
  }

  /** Whether the segment has room for another record of this size. An empty segment accepts a record of any size. */
  fits(size: number): boolean {
    if (this.count === 0) return true;
    return this.count < SEGMENT_RECORDS && this.byteLength + size <= SEGMENT_BYTES;
  }

  /** Adds a record, and returns the offset in `bytes` at which the caller must write its message. */
  append(place: Place, size: number): number {
    const start = this.byteLength;
    const end = start + size;
    if (end > this.#bytes.length) this.#grow(end);
    const slot = this.count++;
    this.#mains[slot] = place.main;
    this.#subs[slot] = place.sub;
    this.#tombstones[slot] = place.isTombstone ? 1 : 0;
    this.#previousIds[slot] = place.previousId;
    this.#ends[slot] = end;
    return start;
  }

  /** Frees unused memory. Call it when no more records will be appended. */
  trim(): void {
    const { count, byteLength } = this;
    // Shrinking the buffer means copying it, so do that only if the unused space exceeds an eighth of the used space.
    if (this.#bytes.length - byteLength > byteLength >> 3) this.#bytes = this.#bytes.slice(0, byteLength);
    if (this.#mains.length === count) return;
    this.#ids = this.#ids?.slice(0, count);
    this.#mains = this.#mains.slice(0, count);
    this.#subs = this.#subs.slice(0, count);
    this.#tombstones = this.#tombstones.slice(0, count);
    this.#previousIds = this.#previousIds.slice(0, count);
    this.#nextIds = this.#nextIds.slice(0, count);
    this.#ends = this.#ends.slice(0, count);
  }

  idAt(slot: number): number {
    return this.#ids === undefined ? this.firstId + slot : (this.#ids[slot] ?? 0);
  }

  get lastId(): number {
    return this.idAt(this.count - 1);
  }

  /** Returns -1 if the segment does not contain the record. */
  slotOf(id: number): number {
    if (this.#ids === undefined) {
      const slot = id - this.firstId;
      return slot >= 0 && slot < this.count ? slot : -1;
    }
    const slot = this.slotFrom(id);
    return this.#ids[slot] === id ? slot : -1;
  }

  /** Returns the first slot with this id or a higher one; `count` if there is none. */
  slotFrom(id: number): number {
    if (this.#ids === undefined) return Math.min(Math.max(0, id - this.firstId), this.count);
    return partitionPoint(this.count, (slot) => (this.#ids?.[slot] ?? 0) < id);
  }

  /** Returns the first slot with a higher main revision; `count` if there is none. */
  slotAfter(main: bigint): number {
    return partitionPoint(this.count, (slot) => this.main(slot) <= main);
  }

  main(slot: number): bigint {
    return this.#mains[slot] ?? 0n;
  }

  sub(slot: number): number {
    return this.#subs[slot] ?? 0;
  }

  isTombstone(slot: number): boolean {
    return this.#tombstones[slot] === 1;
  }

  previousId(slot: number): number {
    return this.#previousIds[slot] ?? 0;
  }

  /** Returns the id of the next record of the same key; 0 if this is the latest. */
  nextId(slot: number): number {
    return this.#nextIds[slot] ?? 0;
  }

  setNextId(slot: number, id: number): void {
    this.#nextIds[slot] = id;
  }

  start(slot: number): number {
    return slot === 0 ? 0 : (this.#ends[slot - 1] ?? 0);
  }

  end(slot: number): number {
    return slot < 0 ? 0 : (this.#ends[slot] ?? 0);
  }

  /** The record's key in the bucket `key`. */
  revisionKey(slot: number): Uint8Array {
    return encodeRevisionKey(this.main(slot), this.sub(slot), this.isTombstone(slot));
  }

  /** The record's value in the bucket `key`. */
  message(slot: number): Uint8Array {
    return this.#bytes.subarray(this.start(slot), this.end(slot));
  }

  /** The size of the record's key and value in the bucket `key`. */
  size(slot: number): number {
    return this.end(slot) - this.start(slot) + (this.isTombstone(slot) ? 18 : 17);
  }

  /** Continues a CRC-32C over key and value of the record. */
  hash(slot: number, seed: number): number {
    const length = writeRevisionKey(hashedKey, this.main(slot), this.sub(slot), this.isTombstone(slot));
    const hash = crc32cRange(hashedKey, 0, length, seed);
    return crc32cRange(this.#bytes, this.start(slot), this.end(slot), hash);
  }

  #copy(id: number, from: Segment, slot: number): void {
    const place = {
      main: from.main(slot),
      sub: from.sub(slot),
      isTombstone: from.isTombstone(slot),
      previousId: from.previousId(slot),
    };
    const message = from.message(slot);
    const at = this.append(place, message.length);
    this.#bytes.set(message, at);
    this.#nextIds[this.count - 1] = from.nextId(slot);
    if (this.#ids) this.#ids[this.count - 1] = id;
  }

  #grow(size: number): void {
    const bytes = new Uint8Array(Math.max(size, Math.min(this.#bytes.length * 2, SEGMENT_BYTES)));
    bytes.set(this.#bytes.subarray(0, this.byteLength));
    this.#bytes = bytes;
  }
}
