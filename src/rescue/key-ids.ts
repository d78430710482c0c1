import { randomInt } from 'node:crypto';
import { KeyIndex } from '../mvcc/index.ts';

const FIRST_SLOTS = 1024;
const CHUNK_BYTES = 256 * 1024;
const NO_BYTES = new Uint8Array(0);

/** What `#places` has for each id. */
const Place = { CHUNK: 0, START: 1, END: 2, FIELDS: 3 } as const;

/**
 * Numbers keys from 1, in the order in which they are added. Every record of a database needs a lookup, and few logs
 * have requests for ranges. So this is a hash table, and the keys are only sorted when a range is requested. A Map would
 * need a string for each lookup, and holds at most 2^24 keys.
 */
export class KeyIds {
  /** All ids are below this. */
  limit = 1;
  readonly #seed = randomInt(2 ** 31);
  /** Pairs of a hash and an id; the id 0 marks a free slot. At most half of the slots are used. */
  #slots = new Int32Array(2 * FIRST_SLOTS);
  #places = new Uint32Array(FIRST_SLOTS * Place.FIELDS);
  readonly #chunks: Uint8Array[] = [];
  #usedBytes = 0;
  readonly #sorted = new KeyIndex();

  /** Returns 0 for an unknown key. */
  find(key: Uint8Array): number {
    return this.#slots[this.#slotOf(key, 0, key.length, this.#hash(key, 0, key.length)) + 1] ?? 0;
  }

  /** Returns the id of the key `bytes[start, end)`, and assigns one to a new key. */
  idOf(bytes: Uint8Array, start = 0, end = bytes.length): number {
    const hash = this.#hash(bytes, start, end);
    const slot = this.#slotOf(bytes, start, end, hash);
    const known = this.#slots[slot + 1] ?? 0;
    if (known !== 0) return known;
    const id = this.limit++;
    this.#slots[slot] = hash;
    this.#slots[slot + 1] = id;
    this.#store(id, bytes.subarray(start, end));
    if (4 * this.limit > this.#slots.length) this.#grow();
    return id;
  }

  /** A view that must not be modified. */
  keyOf(id: number): Uint8Array {
    const chunk = this.#chunks[this.#place(id, Place.CHUNK)] ?? NO_BYTES;
    return chunk.subarray(this.#place(id, Place.START), this.#place(id, Place.END));
  }

  /** Visits the ids of the keys from `start` up to, but excluding, `end`. Without `end`, it includes the last key. */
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

  /** FNV-1a. Its low bits, which select the slot, depend only on the low bits of each byte until they are mixed. */
  #hash(bytes: Uint8Array, start: number, end: number): number {
    let hash = this.#seed;
    for (let i = start; i < end; i++) hash = Math.imul(hash ^ (bytes[i] ?? 0), 0x01000193);
    hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
    return hash ^ (hash >>> 13);
  }

  /** The position in `#slots` of this key, or of the free slot for it. */
  #slotOf(bytes: Uint8Array, start: number, end: number, hash: number): number {
    const slots = this.#slots;
    const mask = slots.length - 2;
    for (let slot = hash & mask; ; slot = (slot + 2) & mask) {
      const id = slots[slot + 1] ?? 0;
      if (id === 0 || (slots[slot] === hash && this.#isKeyOf(id, bytes, start, end))) return slot;
    }
  }

  #isKeyOf(id: number, bytes: Uint8Array, start: number, end: number): boolean {
    const chunk = this.#chunks[this.#place(id, Place.CHUNK)] ?? NO_BYTES;
    let at = this.#place(id, Place.START);
    if (this.#place(id, Place.END) - at !== end - start) return false;
    for (let i = start; i < end; i++) if (chunk[at++] !== bytes[i]) return false;
    return true;
  }

  #place(id: number, field: number): number {
    return this.#places[id * Place.FIELDS + field] ?? 0;
  }

  #store(id: number, key: Uint8Array): void {
    let chunk = this.#chunks.at(-1);
    if (chunk === undefined || this.#usedBytes + key.length > chunk.length) {
      chunk = new Uint8Array(Math.max(CHUNK_BYTES, key.length));
      this.#chunks.push(chunk);
      this.#usedBytes = 0;
    }
    chunk.set(key, this.#usedBytes);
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
