import { mergeRuns } from '../../../base/collections/merge-runs.ts';
import type { Spool } from '../../../base/files/spool.ts';
import type { RevisionKey } from '../../../storage/schema/index.ts';

/** Approximate memory for a key in the map, in addition to its own bytes. */
const KEY_COST = 130;

/** A place is a main revision and a sub revision of 8 bytes each, and then the size of the value. */
const [SUB_AT, SIZE_AT, PLACE_BYTES] = [8, 16, 20];
/** In a run, each key has its place, its length and then its bytes. */
const HEAD_BYTES = PLACE_BYTES + 4;
const CHUNK_BYTES = 64 * 1024;
/** The size that marks a deletion. It hides the key in earlier runs. */
const DELETED = -1;

/** The position of a key's latest record. */
export interface KeyPlace {
  readonly main: bigint;
  readonly sub: bigint;
  readonly valueSize: number;
}

interface Entry extends KeyPlace {
  /** The key, with one character for each byte, so that names sort like keys. */
  readonly name: string;
}

type Entries = Generator<Entry, undefined>;

/**
 * Takes the records of a database in the order of their revisions, and returns the latest record of each key in the
 * order of the keys. Whenever the memory budget is used up, the keys go to a spool as a sorted run.
 */
export class KeySorter {
  readonly #budget: number;
  readonly #spool: Spool;
  /** The chunks of the spool that each run has, the oldest run first. */
  readonly #runs: { readonly start: number; readonly end: number }[] = [];
  /** For each name, its offset in `#places`. */
  readonly #offsets = new Map<string, number>();
  #free: number[] = [];
  #places = Buffer.alloc(PLACE_BYTES * 1024);
  #cost = 0;

  /** @param budget approximate memory in bytes */
  constructor(budget: number, spool: Spool) {
    this.#budget = budget;
    this.#spool = spool;
  }

  add(key: Buffer, revision: RevisionKey, valueSize: number): void {
    const name = key.toString('latin1');
    if (revision.isTombstone && this.#runs.length === 0) return this.#remove(name);
    const at = this.#offsets.get(name) ?? this.#insert(name);
    this.#places.writeUInt32BE(revision.mainHigh, at);
    this.#places.writeUInt32BE(revision.mainLow, at + 4);
    this.#places.writeUInt32BE(revision.subHigh, at + SUB_AT);
    this.#places.writeUInt32BE(revision.subLow, at + SUB_AT + 4);
    this.#places.writeInt32BE(revision.isTombstone ? DELETED : valueSize, at + SIZE_AT);
    if (this.#cost > this.#budget) this.#writeRun();
  }

  /** Yields the keys that exist. @throws FileError */
  *entries(): Generator<readonly [key: Buffer, place: KeyPlace]> {
    // With the last keys in a run too, their memory is free while the caller works.
    if (this.#runs.length > 0) this.#writeRun();
    const runs = this.#runs.map(({ start, end }) => this.#readRun(start, end));
    let previous: string | undefined;
    // The newest run comes first, so the first entry of a key is its latest record.
    for (const entry of runs.length === 0 ? this.#held() : mergeRuns(runs.reverse(), ({ name }) => name)) {
      if (entry.name !== previous && entry.valueSize !== DELETED) yield [Buffer.from(entry.name, 'latin1'), entry];
      previous = entry.name;
    }
  }

  *#held(): Entries {
    for (const name of [...this.#offsets.keys()].sort())
      yield entryAt(this.#places, this.#offsets.get(name) ?? 0, name);
  }

  #insert(name: string): number {
    const at = this.#free.pop() ?? this.#offsets.size * PLACE_BYTES;
    if (at === this.#places.length) this.#places = Buffer.concat([this.#places], 2 * at);
    this.#offsets.set(name, at);
    this.#cost += KEY_COST + name.length;
    return at;
  }

  #remove(name: string): void {
    const at = this.#offsets.get(name);
    if (at === undefined) return;
    this.#offsets.delete(name);
    this.#free.push(at);
    this.#cost -= KEY_COST + name.length;
  }

  #writeRun(): void {
    const start = this.#spool.length;
    let chunk = Buffer.alloc(0);
    let filled = 0;
    for (const name of [...this.#offsets.keys()].sort()) {
      const bytes = HEAD_BYTES + name.length;
      if (filled + bytes > chunk.length) {
        const isKept = filled > 0 && this.#spool.push(chunk.subarray(0, filled));
        if (isKept || bytes > chunk.length) chunk = Buffer.allocUnsafe(Math.max(bytes, CHUNK_BYTES));
        filled = 0;
      }
      const at = this.#offsets.get(name) ?? 0;
      this.#places.copy(chunk, filled, at, at + PLACE_BYTES);
      chunk.writeUInt32BE(name.length, filled + PLACE_BYTES);
      chunk.write(name, filled + HEAD_BYTES, 'latin1');
      filled += bytes;
    }
    this.#spool.push(chunk.subarray(0, filled));
    this.#runs.push({ start, end: this.#spool.length });
    this.#offsets.clear();
    this.#free = [];
    this.#cost = 0;
  }

  *#readRun(start: number, end: number): Entries {
    for (let index = start; index < end; index++) {
      const { buffer, byteOffset, length } = this.#spool.read(index);
      const chunk = Buffer.from(buffer, byteOffset, length);
      for (let at = 0; at < length;) {
        const next = at + HEAD_BYTES + chunk.readUInt32BE(at + PLACE_BYTES);
        yield entryAt(chunk, at, chunk.toString('latin1', at + HEAD_BYTES, next));
        at = next;
      }
    }
  }
}

const entryAt = (bytes: Buffer, at: number, name: string): Entry => ({
  name,
  main: bytes.readBigUInt64BE(at),
  sub: bytes.readBigUInt64BE(at + SUB_AT),
  valueSize: bytes.readInt32BE(at + SIZE_AT),
});
