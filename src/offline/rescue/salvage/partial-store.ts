import type { Record } from '../../../server/backend/index.ts';
import { assert, NO_BYTES } from '../../../base/index.ts';
import {
  encodeRevisionKey,
  KeyValueReader,
  keyValueSize,
  RevisionKey,
  writeKeyValue,
} from '../../../storage/schema/index.ts';
import { Compare_CompareTarget } from '../../../protocol/wire/index.ts';
import { type LogEntry, operationsOf } from '../log/requests.ts';
import { Flag, type Row } from '../records.ts';
import type { Steps, Workspace } from '../workspace.ts';
import type { Spool } from './output.ts';

/** Which parts of a key's record the replayed entries need. */
const Need = { METADATA: 1, VALUE: 2 } as const;

/**
 * Limits the memory that the server's in-memory store uses during a replay of the log. The store gets only the keys
 * that the entries can affect. It gets a real value only if an entry compares that value or keeps it with
 * `ignore_value`. Every other value is replaced with a reference number, and is put back when the store writes the
 * record.
 */
export class PartialStore {
  /** The initial history, followed by the records that the store has written. */
  readonly history: Row[];
  readonly #work: Workspace;
  readonly #spool: Spool;
  readonly #revision = new RevisionKey();
  readonly #record = new KeyValueReader();
  #needs = new Uint8Array(0);
  #needsValues = false;
  #values: Uint8Array[] = [];

  constructor(work: Workspace, spool: Spool, history: readonly Row[]) {
    this.#work = work;
    this.#spool = spool;
    this.history = history.slice();
  }

  /** Finds the keys and values that the entries need. */
  *prepare(entries: Iterable<LogEntry>): Steps {
    const { records } = this.#work;
    // Key ranges are expanded to keys only after all entries have been read, because a range also includes keys that
    // later entries create.
    const ranges = new Map<string, readonly [Uint8Array, Uint8Array, number]>();
    const add = (key: Uint8Array, end: Uint8Array, need: number): void => {
      if (end.length === 0) this.#need(records.idOf(key), need);
      else ranges.set(`${key.toHex()} ${end.toHex()} ${need}`, [Buffer.from(key), Buffer.from(end), need]);
    };
    for (const entry of entries) {
      if (this.#work.step()) yield;
      const { puts, deletes, compares } = operationsOf(entry);
      for (const { key, ignore_value } of puts) add(key, NO_BYTES, ignore_value ? Need.VALUE : Need.METADATA);
      for (const { key, range_end } of deletes) add(key, range_end, Need.METADATA);
      for (const { key, range_end, target } of compares)
        add(key, range_end, target === Compare_CompareTarget.VALUE ? Need.VALUE : Need.METADATA);
    }
    for (const [key, end, need] of ranges.values()) yield records.eachIdIn(key, end, (id) => this.#need(id, need));
  }

  /** The records that the store starts with. */
  *initialRecords(revision: bigint): Generator<Record> {
    const { records } = this.#work;
    let last = 1n;
    for (const row of records.live(this.history)) {
      const need = this.#needs[records.keyId(row)];
      if (!need && !records.is(row, Flag.LEASED)) continue;
      const record = records.read(row);
      last = records.main(row);
      yield [
        encodeRevisionKey(last, records.sub(row), false),
        encode(record, need === Need.VALUE ? record.value : NO_BYTES),
      ];
    }
    // A record without a key sets the revision of the store.
    if (revision > last) yield [encodeRevisionKey(revision, 0, false), NO_BYTES];
  }

  /**
   * Replaces the values of an entry's puts with reference numbers, to save memory. Call it right before the entry is
   * applied.
   */
  takeValues(entry: LogEntry): void {
    this.#values = [];
    for (const put of operationsOf(entry).puts) {
      if (!this.#keepsValue(put.key)) put.value = Buffer.from(String(this.#values.push(put.value) - 1));
    }
  }

  /** Receives a record that the store writes. */
  write(key: Uint8Array, message: Uint8Array): void {
    const record = this.#record;
    this.#revision.read(key, 0, key.length);
    record.read(message, 0, message.length);
    let bytes: Uint8Array = Buffer.from(message);
    if (!this.#revision.isTombstone && !this.#keepsValue(record.key)) {
      const value = this.#values[Number(String.fromCharCode(...record.value))];
      assert(value !== undefined, 'the store wrote a value that is not in the entry');
      bytes = encode(record, value);
    }
    this.history.push(
      this.#work.records.add(this.#revision, record, this.#spool, this.#spool.append(bytes), bytes.length),
    );
  }

  #keepsValue(key: Uint8Array): boolean {
    return this.#needsValues && this.#needs[this.#work.records.idOf(key)] === Need.VALUE;
  }

  #need(id: number, need: number): void {
    if (id >= this.#needs.length) {
      const grown = new Uint8Array(2 * id);
      grown.set(this.#needs);
      this.#needs = grown;
    }
    this.#needs[id] = Math.max(this.#needs[id] ?? 0, need);
    this.#needsValues ||= need === Need.VALUE;
  }
}

function encode(record: KeyValueReader, value: Uint8Array): Uint8Array {
  const { key } = record;
  const bytes = Buffer.allocUnsafe(keyValueSize(key, value, record));
  writeKeyValue(bytes, 0, key, value, record);
  return bytes;
}
