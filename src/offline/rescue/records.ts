import { assert } from '../../base/index.ts';
import type { PageSource } from '../../storage/bbolt/index.ts';
import {
  encodeRevisionKey,
  KeyValueReader,
  type RevisionKey,
  writeRevisionHalves,
} from '../../storage/schema/index.ts';
import { KeyIds } from './key-ids.ts';

/** The number of a record in `Records`. A history is a list of rows in the order of their revisions. */
export type Row = number;

/** The source from which the bytes of records are read. */
export type ByteSource = Pick<PageSource, 'read'>;

export const Flag = {
  TOMBSTONE: 1,
  LEASED: 2,
  /** The record is not reachable from the root page, so a compaction may have removed it. */
  UNLINKED: 4,
  /** This record directly follows the previous row's record on the same page. */
  ADJACENT: 8,
  /** The value contains a disk sector of zeros. */
  ZEROED: 16,
  /** The record has a create revision or version that etcd cannot have written. Its key and value may be intact. */
  MISCOUNTED: 32,
} as const;

const Field = { MAIN: 0, POSITION: 8, SUB: 16, KEY: 20, LENGTH: 24, SOURCE: 28, FLAGS: 30 } as const;
const ROW_BYTES = 32;
const CHUNK_BITS = 13;
const CHUNK_ROWS = 1 << CHUNK_BITS;

/**
 * A table of the records in the bucket `key` of all input files. Each row stores a record's revision, key id and file
 * position in 32 bytes.
 */
export class Records {
  readonly #chunks: DataView[] = [];
  readonly #sources: ByteSource[] = [];
  readonly #keys = new KeyIds();
  readonly #reader = new KeyValueReader();
  readonly #revisionKey = encodeRevisionKey(0n, 0, false);
  readonly #tombstoneKey = encodeRevisionKey(0n, 0, true);
  #buffer = Buffer.alloc(0);
  #count = 0;
  /** The index of the source of the last row. */
  #source = 0;

  /** Every key id is at least 1 and less than this number. */
  get keyLimit(): number {
    return this.#keys.limit;
  }

  add(revision: RevisionKey, record: KeyValueReader, source: ByteSource, position: number, length: number): Row {
    const row = this.#count++;
    if (row % CHUNK_ROWS === 0) this.#chunks.push(new DataView(new ArrayBuffer(CHUNK_ROWS * ROW_BYTES)));
    if (source !== this.#sources[this.#source]) {
      if (!this.#sources.includes(source)) this.#sources.push(source);
      this.#source = this.#sources.indexOf(source);
    }
    const chunk = this.#chunk(row);
    chunk.setUint32(at(row, Field.MAIN), revision.mainHigh);
    chunk.setUint32(at(row, Field.MAIN) + 4, revision.mainLow);
    chunk.setUint32(at(row, Field.SUB), revision.subLow);
    chunk.setUint32(at(row, Field.KEY), this.#keys.idOf(record.bytes, record.keyStart, record.keyEnd));
    chunk.setFloat64(at(row, Field.POSITION), position);
    chunk.setUint32(at(row, Field.LENGTH), length);
    chunk.setUint16(at(row, Field.SOURCE), this.#source);
    this.mark(row, (revision.isTombstone ? Flag.TOMBSTONE : 0) | (record.hasLease ? Flag.LEASED : 0));
    return row;
  }

  /** Returns the id of a key, and assigns one to a new key. */
  idOf(key: Uint8Array): number {
    return this.#keys.idOf(key);
  }

  /** Returns the key as a view, which must not be modified. */
  keyOf(id: number): Uint8Array {
    return this.#keys.keyOf(id);
  }

  /** Visits the ids of the known keys in the range of a request. */
  eachIdIn(key: Uint8Array, rangeEnd: Uint8Array, visit: (id: number) => void): void {
    if (rangeEnd.length === 0) return visit(this.idOf(key));
    this.#keys.scan(key, rangeEnd.length === 1 && rangeEnd[0] === 0 ? undefined : rangeEnd, visit);
  }

  main(row: Row): bigint {
    return this.#chunk(row).getBigInt64(at(row, Field.MAIN));
  }

  sub(row: Row): number {
    return this.#chunk(row).getUint32(at(row, Field.SUB));
  }

  keyId(row: Row): number {
    return this.#chunk(row).getUint32(at(row, Field.KEY));
  }

  is(row: Row, flag: number): boolean {
    return (this.#chunk(row).getUint8(at(row, Field.FLAGS)) & flag) !== 0;
  }

  mark(row: Row, flags: number): void {
    const chunk = this.#chunk(row);
    chunk.setUint8(at(row, Field.FLAGS), chunk.getUint8(at(row, Field.FLAGS)) | flags);
  }

  /** Orders rows by revision. */
  compare(a: Row, b: Row): number {
    return this.#distance(a, b) || this.sub(a) - this.sub(b);
  }

  /** Whether etcd writes `row` right after `previous`: in the same revision, or as the first record of the next one. */
  follows(row: Row, previous: Row): boolean {
    const sub = this.sub(row);
    const distance = this.#distance(row, previous);
    return sub === 0 ? distance === 1 : distance === 0 && sub === this.sub(previous) + 1;
  }

  /** The key of the record in the database, valid until the next call. */
  revisionKey(row: Row): Uint8Array {
    const key = this.is(row, Flag.TOMBSTONE) ? this.#tombstoneKey : this.#revisionKey;
    writeRevisionHalves(key, this.#high(row), this.#low(row), this.sub(row));
    return key;
  }

  /** The length of `revisionKey`. */
  revisionKeySize(row: Row): number {
    return (this.is(row, Flag.TOMBSTONE) ? this.#tombstoneKey : this.#revisionKey).length;
  }

  /** The length of `bytes`. */
  size(row: Row): number {
    return this.#chunk(row).getUint32(at(row, Field.LENGTH));
  }

  /** The encoded record, valid until the next read. */
  bytes(row: Row): Buffer {
    const chunk = this.#chunk(row);
    const length = chunk.getUint32(at(row, Field.LENGTH));
    if (length > this.#buffer.length) this.#buffer = Buffer.allocUnsafeSlow(2 * length);
    const source = this.#sources[chunk.getUint16(at(row, Field.SOURCE))];
    assert(source !== undefined, 'a record has no source');
    source.read(chunk.getFloat64(at(row, Field.POSITION)), this.#buffer, 0, length);
    return this.#buffer.subarray(0, length);
  }

  /** The decoded record, valid until the next read. */
  read(row: Row): KeyValueReader {
    const bytes = this.bytes(row);
    this.#reader.read(bytes, 0, bytes.length);
    return this.#reader;
  }

  key(row: Row): Uint8Array {
    return Buffer.from(this.#keys.keyOf(this.keyId(row)));
  }

  /** The last row of each key in a history. */
  latest(history: readonly Row[]): Row[] {
    const isSeen = new Uint8Array(this.keyLimit);
    const rows: Row[] = [];
    for (let i = history.length - 1; i >= 0; i--) {
      const row = history[i] ?? 0;
      const id = this.keyId(row);
      if (isSeen[id] === 0) rows.push(row);
      isSeen[id] = 1;
    }
    return rows.reverse();
  }

  /** The rows of the keys that exist at the end of a history. */
  live(history: readonly Row[]): Row[] {
    // `snapshot restore --bump-revision` writes a record without a key.
    const noKey = this.#keys.find(new Uint8Array(0));
    return this.latest(history).filter((row) => !this.is(row, Flag.TOMBSTONE) && this.keyId(row) !== noKey);
  }

  /** The part of a history up to and including a revision. */
  upTo(history: readonly Row[], revision: bigint): Row[] {
    return history.slice(0, this.countUpTo(history, revision));
  }

  /** The number of rows of a history up to and including a revision. */
  countUpTo(history: readonly Row[], revision: bigint): number {
    let low = 0;
    for (let high = history.length; low < high;) {
      const middle = (low + high) >>> 1;
      if (this.main(history[middle] ?? 0) <= revision) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** The revision of the last record; 1, as in a new store, if there is none. */
  revisionOf(history: readonly Row[]): bigint {
    const last = history.at(-1);
    return last === undefined ? 1n : this.main(last);
  }

  /** The difference of two main revisions, without bigint. It is exact up to 2^53. */
  #distance(a: Row, b: Row): number {
    return (this.#high(a) - this.#high(b)) * 2 ** 32 + (this.#low(a) - this.#low(b));
  }

  #high(row: Row): number {
    return this.#chunk(row).getUint32(at(row, Field.MAIN));
  }

  #low(row: Row): number {
    return this.#chunk(row).getUint32(at(row, Field.MAIN) + 4);
  }

  #chunk(row: Row): DataView {
    const chunk = this.#chunks[row >>> CHUNK_BITS];
    assert(chunk !== undefined, 'unknown record');
    return chunk;
  }
}

const at = (row: Row, field: number): number => (row & (CHUNK_ROWS - 1)) * ROW_BYTES + field;
