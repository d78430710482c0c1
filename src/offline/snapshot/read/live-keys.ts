import { allKeys, type KeyRange } from '../../../base/index.ts';
import type { KeyValue } from '../../../protocol/wire/index.ts';
import { type Bucket, type Cursor, type Database, StepCounter, runSteps } from '../../../storage/bbolt/index.ts';
import { SnapshotError } from '../errors.ts';
import { KeyRecord } from './key-records.ts';
import {
  encodeRevisionKey,
  KEY_BUCKET,
  KeyValueReader,
  RevisionKey,
  type RevisionLimit,
  revisionLimit,
} from '../../../storage/schema/index.ts';
import { type KeyPlace, KeyWindow } from './key-window.ts';
import { revisionBounds } from '../verify/revision-bounds.ts';

/** Memory in bytes for keys, enough for about 400,000. */
const DEFAULT_BUDGET = 64 * 1024 * 1024;

export interface LiveKeysOptions {
  /** Default: all keys. */
  readonly range?: KeyRange;
  /** The revision to read at. Default: 0, the latest revision. */
  readonly revision?: bigint;
  readonly signal?: AbortSignal | undefined;
  /** Approximate memory in bytes for keys. */
  readonly budget?: number;
}

/** A key at a certain revision. */
export interface LiveKey {
  readonly key: Buffer;
  readonly modRevision: bigint;
  /** Size of the value in bytes. */
  readonly valueSize: number;
  /**
   * Reads the complete record. The database must still be open.
   * @throws SnapshotError `invalid`, BboltError
   */
  read(): KeyValue;
  /** Like `read`, but the value is a view that is only valid until the next `read` or `peek` of this listing. */
  peek(): KeyValue;
}

/**
 * Yields the keys of a range that exist at a revision, in order. The database is sorted by revision, so each pass over
 * the history collects as many keys as fit in the memory budget, and the next pass continues after them.
 * @throws SnapshotError `argument` for a compacted or future revision, `invalid`; BboltError; FileError
 */
export async function* liveKeys(database: Database, options: LiveKeysOptions = {}): AsyncGenerator<LiveKey> {
  const { range = allKeys(), revision = 0n, signal, budget = DEFAULT_BUDGET } = options;
  const { revision: at } = revisionBounds(database, revision);
  const bucket = database.bucket(KEY_BUCKET);
  if (!bucket) return;
  const cursor = bucket.cursor();
  for (let start: Uint8Array | undefined = range.key; start; ) {
    const window: KeyWindow = new KeyWindow({ key: start, range_end: range.range_end }, budget);
    await runSteps(fill(window, bucket, revisionLimit(at)), { signal });
    for (const [key, place] of window.entries()) {
      // A restore with --bump-revision writes a record with an empty key, which clients cannot write.
      if (key.length > 0) yield liveKey(cursor, key, place);
    }
    start = window.end === range.range_end ? undefined : window.end;
  }
}

/** Whether any key exists at the latest revision. Usually the last record shows that, and no other record is read. */
export async function hasLiveKeys(database: Database, signal?: AbortSignal): Promise<boolean> {
  const cursor = database.bucket(KEY_BUCKET)?.cursor();
  if (!cursor?.last()) return false;
  const [revision, pair] = [new RevisionKey(), new KeyValueReader()];
  if (revision.read(cursor.key, 0, cursor.key.length) === undefined && !revision.isTombstone) {
    pair.read(cursor.value, 0, cursor.value.length);
    if (pair.keyEnd > pair.keyStart) return true;
  }
  return (await liveKeys(database, { signal }).next()).done !== true;
}

function* fill(window: KeyWindow, bucket: Bucket, last: RevisionLimit): Generator<void> {
  const record = new KeyRecord();
  const { revision, keyValue } = record;
  const counter = new StepCounter();
  for (const leaf of bucket.leaves()) {
    for (let i = 0; i < leaf.count; i++) {
      record.take(leaf, i);
      if (revision.isAfter(last)) return;
      record.decode();
      const key = leaf.bytes.subarray(keyValue.keyStart, keyValue.keyEnd);
      if (revision.isTombstone) window.delete(key);
      else window.put(key, revision, keyValue.valueEnd - keyValue.valueStart);
    }
    if (counter.isStep(leaf)) yield;
  }
}

function liveKey(cursor: Cursor, key: Buffer, place: KeyPlace): LiveKey {
  const { main, valueSize } = place;
  const peek = (): KeyValue => peekRecord(cursor, key, place);
  const read = (): KeyValue => {
    const record = peek();
    return { ...record, value: Buffer.from(record.value) };
  };
  return { key, modRevision: main, valueSize, read, peek };
}

/** Reads the put at a revision. Its value is a view that is valid until the cursor moves. */
export function peekRecord(cursor: Cursor, key: Buffer, { main, sub }: Pick<KeyPlace, 'main' | 'sub'>): KeyValue {
  if (!cursor.find(encodeRevisionKey(main, Number(sub), false))) {
    throw new SnapshotError('invalid', `the record of revision ${main}_${sub} is gone`);
  }
  const record = new KeyValueReader();
  const bytes = cursor.value;
  record.read(bytes, 0, bytes.length);
  return { ...record.keyValue(), key };
}
