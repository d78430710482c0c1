import { randomInt } from 'node:crypto';
import { NO_BYTES } from '../../base/index.ts';
import { KeyIndex } from '../../server/mvcc/index.ts';

const FIRST_SLOTS = 1024;
const CHUNK_BYTES = 256 * 1024;
const NO_WORDS = new DataView(NO_BYTES.buffer);

/** The fields that `#places` stores for each id. */
const Place = { CHUNK: 0, START: 1, END: 2, FIELDS: 3 } as const;

/**
 * Assigns ids to keys, from 1, in the order in which the keys are added. This is a hash table, because every record of
 * a database needs a lookup. The keys are sorted only when a range is requested, which few logs do. A Map would need a
 * string for each lookup, and holds at most 2^24 keys. Keys are hashed and compared four bytes at a time, which is at
 * least twice as fast in the standalone executable.
 */
export class KeyIds {
  /** Every assigned key id is less than this number. */
  limit = 1;
  readonly #seed = randomInt(2 ** 31);
  /** Pairs of a hash and an id; the id 0 marks a free slot. At most half of the slots are used. */
  #slots = new Int32Array(2 * FIRST_SLOTS);
  #places = new Uint32Array(FIRST_SLOTS * Place.FIELDS);
  readonly #chunks: DataView[] = [];
  /** The bytes of the last chunk. */
  #lastChunk = NO_BYTES;
  #usedBytes = 0;
  /** The buffer of the last lookup, usually a page's buffer, and a view of it. */
  #bytes: Uint8Array = NO_BYTES;
  #words: DataView = NO_WORDS;
  readonly #sorted = new KeyIndex();

  /** Returns 0 for an unknown key. */
  find(key: Uint8Array): number {
    const words = this.#wordsOf(key);
    return this.#slots[this.#slotOf(words, 0, key.length, this.#hash(words, 0, key.length)) + 1] ?? 0;
  }

  /** Returns the id of the key `bytes[start, end)`, and assigns one to a new key. */
  idOf(bytes: Uint8Array, start = 0, end = bytes.length): number {
    const words = this.#wordsOf(bytes);
    const hash = this.#hash(words, start, end);
    const slot = this.#slotOf(words, start, end, hash);
    const known = this.#slots[slot + 1] ?? 0;
    if (known !== 0) return known;
    const id = this.limit++;
    this.#slots[slot] = hash;
    this.#slots[slot + 1] = id;
    this.#store(id, bytes.subarray(start, end));
    if (4 * this.limit > this.#slots.length) this.#grow();
    return id;
  }

  /** Returns the key as a view, which must not be modified. */
  keyOf(id: number): Uint8Array {
    const chunk = this.#chunks[this.#place(id, Place.CHUNK)] ?? NO_WORDS;
    const start = this.#place(id, Place.START);
    return new Uint8Array(chunk.buffer, start, this.#place(id, Place.END) - start);
  }

  /**
   * Visits the ids of the keys from `start` up to, but excluding, `end`. Without `end`, the scan runs to the last key.
   */
  scan(start: Uint8Array, end: Uint8Array | undefined, visit: (id: number) => void): void {
    for (let id = this.#sorted.size + 1; id < this.limit; id++) {
      const key = this.keyOf(id);
      this.#sorted.get(key);
      this.#sorted.set(key, id);
    }
    this.#sorted.scan(start, end, (id) => {
      visit(id);
      return true;
    });
  }

  #wordsOf(bytes: Uint8Array): DataView {
    if (bytes !== this.#bytes) {
      this.#bytes = bytes;
      this.#words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    }
    return this.#words;
  }

  /**
   * The low bits of the hash select the slot, but in a multiplication the high bits never affect them. So each step
   * also shifts the high bits down.
   */
  #hash(words: DataView, start: number, end: number): number {
    let hash = this.#seed ^ (end - start);
    let at = start;
    for (; at + 4 <= end; at += 4) {
      hash = Math.imul(hash ^ words.getInt32(at, true), 0x2c1b3c6d);
      hash ^= hash >>> 15;
    }
    for (; at < end; at++) hash = Math.imul(hash ^ words.getUint8(at), 0x01000193);
    hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
    return hash ^ (hash >>> 13);
  }

  /** The position in `#slots` of this key, or of the free slot for it. */
  #slotOf(words: DataView, start: number, end: number, hash: number): number {
    const slots = this.#slots;
    const mask = slots.length - 2;
    for (let slot = hash & mask; ; slot = (slot + 2) & mask) {
      const id = slots[slot + 1] ?? 0;
      if (id === 0 || (slots[slot] === hash && this.#isKeyOf(id, words, start, end))) return slot;
    }
  }

  #isKeyOf(id: number, words: DataView, start: number, end: number): boolean {
    const chunk = this.#chunks[this.#place(id, Place.CHUNK)] ?? NO_WORDS;
    const shift = this.#place(id, Place.START) - start;
    if (this.#place(id, Place.END) !== end + shift) return false;
    let at = start;
    for (; at + 4 <= end; at += 4) if (chunk.getInt32(at + shift, true) !== words.getInt32(at, true)) return false;
    for (; at < end; at++) if (chunk.getUint8(at + shift) !== words.getUint8(at)) return false;
    return true;
  }

  #place(id: number, field: number): number {
    return this.#places[id * Place.FIELDS + field] ?? 0;
  }

  #store(id: number, key: Uint8Array): void {
    if (this.#chunks.length === 0 || this.#usedBytes + key.length > this.#lastChunk.length) {
      this.#lastChunk = new Uint8Array(Math.max(CHUNK_BYTES, key.length));
      this.#chunks.push(new DataView(this.#lastChunk.buffer));
      this.#usedBytes = 0;
    }
    this.#lastChunk.set(key, this.#usedBytes);
    const at = id * Place.FIELDS;
    this.#places[at + Place.CHUNK] = this.#chunks.length - 1;
    this.#places[at + Place.START] = this.#usedBytes;
    this.#usedBytes += key.length;
    this.#places[at + Place.END] = this.#usedBytes;
  }

  #grow(): void {
    const old = this.#slots;
    const slots = new Int32Array(2 * old.length);
    const mask = slots.length - 2;
    for (let from = 0; from < old.length; from += 2) {
      const hash = old[from] ?? 0;
      const id = old[from + 1] ?? 0;
      if (id === 0) continue;
      let slot = hash & mask;
      while (slots[slot + 1] !== 0) slot = (slot + 2) & mask;
      slots[slot] = hash;
      slots[slot + 1] = id;
    }
    const places = new Uint32Array((slots.length / 4 + 1) * Place.FIELDS);
    places.set(this.#places.subarray(0, this.limit * Place.FIELDS));
    this.#slots = slots;
    this.#places = places;
  }
}
