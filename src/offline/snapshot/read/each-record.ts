import { allKeys, type KeyRange, rangeContains } from '../../../base/index.ts';
import { type Database, type Page, StepCounter, runSteps } from '../../../storage/bbolt/index.ts';
import { encodeRevisionKey, KEY_BUCKET } from '../../../storage/schema/index.ts';
import { KeyRecord } from './key-records.ts';

export interface EachRecordOptions {
  /** Default: all keys. */
  readonly range?: KeyRange;
  readonly signal?: AbortSignal | undefined;
}

interface ScanOptions extends EachRecordOptions {
  /** The pages that hold only earlier revisions are not read. Some earlier records may still be visited. */
  readonly skipsBefore?: bigint | undefined;
}

/** The key and the record are only valid during the call. */
type Visit = (key: Buffer, valueSize: number, record: KeyRecord) => void;

/**
 * Calls `visit` for every stored change to the keys in a range, in revision order. Deletions are included.
 * @throws SnapshotError `invalid`, BboltError, the signal's reason
 */
export async function eachRecord(database: Database, options: ScanOptions, visit: Visit): Promise<void> {
  const bucket = database.bucket(KEY_BUCKET);
  const { range = allKeys(), signal, skipsBefore } = options;
  const from = skipsBefore === undefined ? undefined : encodeRevisionKey(skipsBefore, 0, false);
  if (bucket) await runSteps(scan(bucket.leaves(from), range, visit), { signal });
}

function* scan(leaves: Iterable<Page>, range: KeyRange, visit: Visit): Generator<void> {
  const record = new KeyRecord();
  const { keyValue } = record;
  const counter = new StepCounter();
  for (const leaf of leaves) {
    for (let i = 0; i < leaf.count; i++) {
      record.take(leaf, i);
      record.decode();
      const key = leaf.bytes.subarray(keyValue.keyStart, keyValue.keyEnd);
      // A restore with --bump-revision writes a record with an empty key, which clients cannot write.
      if (key.length > 0 && rangeContains(range, key)) visit(key, keyValue.valueEnd - keyValue.valueStart, record);
    }
    if (counter.isStep(leaf)) yield;
  }
}
