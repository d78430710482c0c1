import { NO_BYTES } from '../../base/index.ts';
import { KeyValueReader } from '../../storage/schema/index.ts';
import { RecordLog } from './history/record-log.ts';
import type { Segment } from './history/segment.ts';
import { KeyIndex } from './keys/key-index.ts';

/** Receives a record. Returns false to stop the iteration. */
export type Visit = (segment: Segment, slot: number) => boolean;

/**
 * A read sees only the records whose ids are below a given bound. With this bound, it sees all records, that is, the
 * latest state.
 */
export const LATEST = Number.POSITIVE_INFINITY;

export interface Put {
  /** The id of the new record. */
  readonly id: number;
  /** The previous lease of the key; 0 if it had none or did not exist. */
  readonly previousLease: bigint;
}

/**
 * The keys and their records. Every read takes a bound, which is a record id, and sees only the records with lower ids.
 * For that read, a key exists if its latest visible record is not a tombstone.
 */
export class KeySpace {
  readonly log = new RecordLog();
  readonly index = new KeyIndex();
  /** All reads share this reader, so use its content before the next read overwrites it. */
  readonly reader = new KeyValueReader();
  #keyCount = 0;

  /** The number of keys that exist in the latest state. */
  get keyCount(): number {
    return this.#keyCount;
  }

  /** Reads the key's record into `reader`; returns false if the key does not exist. */
  read(key: Uint8Array, bound = LATEST): boolean {
    return this.#visitRecord(this.index.get(key), bound, (segment, slot) => this.readRecord(segment, slot));
  }

  /** Reads a record into `reader`. Always returns true. */
  readRecord(segment: Segment, slot: number): boolean {
    this.reader.read(segment.bytes, segment.start(slot), segment.end(slot));
    return true;
  }

  /**
   * Visits the records of the keys from `key`, inclusive, to `rangeEnd`, exclusive, in key order. As in requests, an
   * empty range end means only `key`, and a zero byte means all keys from `key` on.
   */
  visit(key: Uint8Array, rangeEnd: Uint8Array, bound: number, visit: Visit): void {
    if (rangeEnd.length === 0) {
      this.#visitRecord(this.index.get(key), bound, visit);
      return;
    }
    const end = rangeEnd.length === 1 && rangeEnd[0] === 0 ? undefined : rangeEnd;
    let goesOn = true;
    this.index.scan(key, end, (latestId) => {
      this.#visitRecord(latestId, bound, (segment, slot) => (goesOn = visit(segment, slot)));
      return goesOn;
    });
  }

  /**
   * Adds a put, which creates the key if it does not exist. Afterwards `reader` contains the previous record of the
   * key.
   */
  put(key: Uint8Array, value: Uint8Array, lease: bigint, main: bigint, sub: number): Put {
    const previousId = this.index.get(key);
    const exists = this.#visitRecord(previousId, LATEST, (segment, slot) => this.readRecord(segment, slot));
    const { reader } = this;
    const fields = {
      createRevision: exists ? reader.createRevision : main,
      modRevision: main,
      version: exists ? reader.version + 1n : 1n,
      lease,
    };
    const id = this.log.append({ main, sub, isTombstone: false, previousId }, key, value, fields);
    this.#link(key, previousId, id);
    if (!exists) this.#keyCount++;
    return { id, previousLease: exists ? reader.lease : 0n };
  }

  /** Adds a tombstone for an existing key. Returns the id of the record. */
  tombstone(key: Uint8Array, main: bigint, sub: number): number {
    const previousId = this.index.get(key);
    const id = this.log.append({ main, sub, isTombstone: true, previousId }, key, NO_BYTES);
    this.#link(key, previousId, id);
    this.#keyCount--;
    return id;
  }

  /** Adds a record that was read from the database. */
  load(main: bigint, sub: number, isTombstone: boolean, message: Uint8Array): void {
    this.reader.read(message, 0, message.length);
    const { key } = this.reader;
    const previousId = this.index.get(key);
    const existed = this.#visitRecord(previousId, LATEST, () => true);
    this.#link(key, previousId, this.log.appendMessage({ main, sub, isTombstone, previousId }, message));
    if (existed && isTombstone) this.#keyCount--;
    else if (!existed && !isTombstone) this.#keyCount++;
  }

  /** Whether this is its key's latest record among the records with ids below `bound`. */
  isLatest(segment: Segment, slot: number, bound: number): boolean {
    const nextId = segment.nextId(slot);
    return nextId === 0 || nextId >= bound;
  }

  /**
   * Makes record `id` the key's latest record. Must be called right after `index.get(key)`, because `index.set` reuses
   * the position that `get` found.
   */
  #link(key: Uint8Array, previousId: number, id: number): void {
    if (previousId !== 0) this.log.supersede(previousId, id);
    this.index.set(key, id);
  }

  /**
   * Follows the records of a key backwards from the latest record, and visits the record that is visible at `bound`.
   * Returns false without a visit if the key does not exist at that point.
   */
  #visitRecord(latestId: number, bound: number, visit: Visit): boolean {
    let id = latestId;
    while (id !== 0) {
      const segment = this.log.segmentOf(id);
      // A compaction has removed the segment of this record, so it has removed all earlier records of the key, too.
      if (segment === undefined) return false;
      const slot = segment.slotOf(id);
      if (slot < 0) return false;
      if (id < bound) return !segment.isTombstone(slot) && visit(segment, slot);
      id = segment.previousId(slot);
    }
    return false;
  }
}
