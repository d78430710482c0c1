import { allKeys, type KeyRange, nextTurn, rangeContains, rangeIsWithin } from '../../../base/index.ts';
import { Spool } from '../../../base/files/spool.ts';
import type { KeyValue } from '../../../protocol/wire/index.ts';
import { type Bucket, type Cursor, type Database, StepCounter, runSteps } from '../../../storage/bbolt/index.ts';
import { damagedRecord, KeyRecord } from './key-records.ts';
import {
  encodeRevisionKey,
  KEY_BUCKET,
  KeyValueReader,
  RevisionKey,
  type RevisionLimit,
  revisionLimit,
} from '../../../storage/schema/index.ts';
import { type KeyPlace, KeySorter } from './key-sorter.ts';
import { revisionBounds } from '../verify/revision-bounds.ts';

/** Memory in bytes for keys, enough for about 400,000. */
const DEFAULT_BUDGET = 64 * 1024 * 1024;
/** The sorted runs of further keys go to a temporary file once they have this size. */
const SPOOL_MEMORY_BYTES = 1024 * 1024;
/** The event loop runs after this many keys, so that signals are handled and progress is drawn. */
const KEYS_PER_TURN = 8192;

export interface LiveKeysOptions {
  /** Default: all keys. */
  readonly range?: KeyRange;
  /** The revision to read at. Default: 0, the latest revision. */
  readonly revision?: bigint;
  readonly signal?: AbortSignal | undefined;
  /** Approximate memory in bytes for keys. */
  readonly budget?: number;
  /** Reports the scan before the first key. However the scan ends, the last call has equal numbers. */
  readonly onProgress?: ((doneBytes: number, totalBytes: number) => void) | undefined;
  readonly prefetch?: Prefetch | undefined;
}

/**
 * Small ranges that the first scan collects besides its own range, so that later reads within them need no scan. Only
 * reads of the same database at the same revision may share it.
 */
export interface Prefetch {
  readonly ranges: readonly KeyRange[];
  /** Set by the first scan. */
  keys?: readonly LiveKey[];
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
 * Yields the keys of a range that exist at a revision, in order. The database is sorted by revision, so it is scanned
 * once before the first key. A caller that stops early must end the iteration, which may hold a temporary file.
 * @throws SnapshotError `argument` for a compacted or future revision, `invalid`; BboltError; FileError
 */
export async function* liveKeys(database: Database, options: LiveKeysOptions = {}): AsyncGenerator<LiveKey, undefined> {
  const { range = allKeys(), revision = 0n, signal, onProgress, budget = DEFAULT_BUDGET, prefetch } = options;
  if (prefetch?.keys && prefetch.ranges.some((outer) => rangeIsWithin(range, outer))) {
    yield* prefetch.keys.filter(({ key }) => rangeContains(range, key));
    return;
  }
  const { revision: at } = revisionBounds(database, revision);
  const bucket = database.bucket(KEY_BUCKET);
  if (!bucket) return;
  const cursor = bucket.cursor();
  using spool = new Spool({ memoryBytes: SPOOL_MEMORY_BYTES });
  const asked = { sorter: new KeySorter(budget, spool), ranges: [range] };
  const extra = prefetch && !prefetch.keys ? { sorter: new KeySorter(budget, spool), ...prefetch } : undefined;
  const scan = { targets: extra ? [asked, extra] : [asked], pages: 0 };
  const onTurn = (): void => onProgress?.(scan.pages * database.meta.pageSize, database.size);
  await runSteps(fill(scan, bucket, revisionLimit(at)), { signal, onTurn }).finally(() =>
    onProgress?.(database.size, database.size),
  );
  if (prefetch && extra) prefetch.keys = Array.from(extra.sorter.entries(), (entry) => liveKey(cursor, ...entry));
  let count = 0;
  for (const [key, place] of asked.sorter.entries()) {
    // A restore with --bump-revision writes a record with an empty key, which clients cannot write.
    if (key.length > 0) yield liveKey(cursor, key, place);
    if (++count % KEYS_PER_TURN > 0) continue;
    await nextTurn();
    signal?.throwIfAborted();
  }
}

/** Whether `liveKeys` would yield a key. */
export async function hasKeysIn(database: Database, options: LiveKeysOptions): Promise<boolean> {
  const keys = liveKeys(database, options);
  const { done } = await keys.next();
  await keys.return(undefined);
  return done !== true;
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
  return hasKeysIn(database, { signal });
}

interface Scan {
  /** Each sorter gets the records of its ranges. */
  readonly targets: readonly { readonly sorter: KeySorter; readonly ranges: readonly KeyRange[] }[];
  /** The number of pages that have been read. */
  pages: number;
}

function* fill(scan: Scan, bucket: Bucket, last: RevisionLimit): Generator<void> {
  const record = new KeyRecord();
  const { revision, keyValue } = record;
  const counter = new StepCounter();
  for (const leaf of bucket.leaves()) {
    for (let i = 0; i < leaf.count; i++) {
      record.take(leaf, i);
      if (revision.isAfter(last)) return;
      record.decode();
      const key = leaf.bytes.subarray(keyValue.keyStart, keyValue.keyEnd);
      for (const { sorter, ranges } of scan.targets) {
        for (const range of ranges)
          if (rangeContains(range, key)) sorter.add(key, revision, keyValue.valueEnd - keyValue.valueStart);
      }
    }
    scan.pages += leaf.overflow + 1;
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
    throw damagedRecord(`the record of revision ${main}_${sub} is gone`);
  }
  const record = new KeyValueReader();
  const bytes = cursor.value;
  record.read(bytes, 0, bytes.length);
  return { ...record.keyValue(), key };
}
