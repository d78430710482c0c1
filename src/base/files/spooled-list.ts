/**
 * Builds a list whose items are packed into a `Spool`, a buffer that overflows into a temporary file. Each item then
 * needs only a few bytes of memory.
 */
import { List } from '../collections/list.ts';
import type { Spool } from './spool.ts';

const CHUNK_BYTES = 64 * 1024;
/** This value in a length field means that the field is undefined. */
const ABSENT = 0xffff_ffff;

/** The fields of an item, in a fixed order. Numbers must be signed 64-bit integers. */
interface PackedFields {
  readonly bytes: readonly (Uint8Array | undefined)[];
  readonly numbers: readonly bigint[];
}

export interface Packing<Item> {
  pack(item: Item): PackedFields;
  /** Rebuilds an item. It must read all byte fields in order, and then the numbers. */
  unpack(fields: FieldReader): Item;
}

/**
 * Reads the fields of one packed item. The returned bytes are views of a large chunk, so a caller that keeps them for
 * long must copy them.
 */
export class FieldReader {
  readonly #view: DataView;
  #at: number;

  constructor(view: DataView, at: number) {
    this.#view = view;
    this.#at = at;
  }

  optionalBytes(): Uint8Array | undefined {
    const length = this.#view.getUint32(this.#at);
    const start = this.#view.byteOffset + (this.#at += 4);
    if (length === ABSENT) return undefined;
    this.#at += length;
    return new Uint8Array(this.#view.buffer, start, length);
  }

  bytes(): Uint8Array {
    return this.optionalBytes() ?? new Uint8Array(0);
  }

  number(): bigint {
    this.#at += 8;
    return this.#view.getBigInt64(this.#at - 8);
  }
}

interface LoadedChunk {
  readonly chunk: number;
  readonly view: DataView;
}

const viewOf = ({ buffer, byteOffset, length }: Uint8Array): DataView => new DataView(buffer, byteOffset, length);

export class SpooledList<Item> {
  readonly #packing: Packing<Item>;
  readonly #spool: Spool;
  /** For each item, the number of its chunk and its offset in that chunk. */
  #places = new Uint32Array(64);
  #length = 0;
  /**
   * For each full chunk of this list, the chunk's index in the spool. The indexes need not be consecutive, because
   * other lists may use the same spool.
   */
  readonly #spoolIndexes: number[] = [];
  #open = new Uint8Array(0);
  #openView = viewOf(this.#open);
  #openBytes = 0;
  /** Whether the spool or a reader may refer to the open chunk, which then cannot be used again. */
  #isOpenShared = false;
  #loaded: LoadedChunk | undefined;
  /** A list that is read backwards in runs returns to the previous chunk whenever a run crosses two chunks. */
  #loadedBefore: LoadedChunk | undefined;
  #lastRead = 0;

  /** @param spool the storage for the items. It must stay open while the list is in use. */
  constructor(packing: Packing<Item>, spool: Spool) {
    this.#packing = packing;
    this.#spool = spool;
  }

  get length(): number {
    return this.#length;
  }

  /** Copies the item. @throws InputLimitError */
  push(item: Item): void {
    const { bytes, numbers } = this.#packing.pack(item);
    let size = 8 * numbers.length;
    for (const field of bytes) size += 4 + (field?.length ?? 0);
    if (this.#openBytes + size > this.#open.length) this.#openChunk(size);
    this.#addPlace();
    let at = this.#openBytes;
    for (const field of bytes) {
      this.#openView.setUint32(at, field?.length ?? ABSENT);
      if (field !== undefined) this.#open.set(field, at + 4);
      at += 4 + (field?.length ?? 0);
    }
    for (const number of numbers) {
      this.#openView.setBigInt64(at, number);
      at += 8;
    }
    this.#openBytes = at;
  }

  /** The items that have been pushed until now. Reading one throws FileError if the spool's file cannot be read. */
  items(): List<Item> {
    return new List((index) => this.#packing.unpack(this.#fieldsOf(index)), this.#length);
  }

  #openChunk(size: number): void {
    if (this.#openBytes > 0) {
      this.#spoolIndexes.push(this.#spool.length);
      if (this.#spool.push(this.#open.subarray(0, this.#openBytes))) this.#isOpenShared = true;
    }
    // A large item gets its own chunk. Otherwise items of half a chunk's size would leave the other half unused.
    const bytes = size > CHUNK_BYTES / 8 ? size : CHUNK_BYTES;
    // Using a chunk again saves memory, because discarded chunks wait long for the garbage collector.
    if (this.#isOpenShared || this.#open.length !== bytes) this.#open = new Uint8Array(bytes);
    this.#isOpenShared = false;
    this.#openView = viewOf(this.#open);
    this.#openBytes = 0;
  }

  #addPlace(): void {
    if (2 * this.#length === this.#places.length) {
      const larger = new Uint32Array(2 * this.#places.length);
      larger.set(this.#places);
      this.#places = larger;
    }
    this.#places[2 * this.#length] = this.#spoolIndexes.length;
    this.#places[2 * this.#length + 1] = this.#openBytes;
    this.#length++;
  }

  #fieldsOf(index: number): FieldReader {
    const chunk = this.#places[2 * index] ?? 0;
    const offset = this.#places[2 * index + 1] ?? 0;
    const isNeighbour = Math.abs(index - this.#lastRead) <= 1;
    this.#lastRead = index;
    if (chunk === this.#loaded?.chunk) return new FieldReader(this.#loaded.view, offset);
    if (chunk === this.#loadedBefore?.chunk) return new FieldReader(this.#loadedBefore.view, offset);
    const spoolIndex = this.#spoolIndexes[chunk];
    if (spoolIndex === undefined) {
      this.#isOpenShared = true;
      return new FieldReader(this.#openView, offset);
    }
    if (isNeighbour) {
      this.#loadedBefore = this.#loaded;
      this.#loaded = { chunk, view: viewOf(this.#spool.read(spoolIndex)) };
      return new FieldReader(this.#loaded.view, offset);
    }
    // Read only this item. A sorted list jumps between chunks, so loading a whole chunk for each item would be slow.
    const end = this.#places[2 * index + 2] === chunk ? this.#places[2 * index + 3] : undefined;
    return new FieldReader(viewOf(this.#spool.read(spoolIndex, offset, end)), 0);
  }
}
