import type { BucketReader, Record } from '../../backend/index.ts';
import { utf8Decode, utf8Encode } from '../../../base/index.ts';
import { decodeMainRevision, encodeRevisionKey, META } from '../../../storage/schema/index.ts';

/** Keys in the bucket `meta`: the revisions of the last scheduled and of the last finished compaction. */
export const { scheduledCompaction: SCHEDULED, finishedCompaction: FINISHED } = META;

export interface CompactionRecords {
  readonly scheduled: bigint | undefined;
  readonly finished: bigint | undefined;
}

export function metaRecord(name: typeof SCHEDULED | typeof FINISHED, revision: bigint): Record {
  return [utf8Encode(name), encodeRevisionKey(revision, 0, false)];
}

/** @throws Error if a value is not a revision */
export function readCompactionRecords(buckets: BucketReader): CompactionRecords {
  const found = new Map<string, bigint>();
  for (const [key, value] of buckets.records('meta')) {
    const name = utf8Decode(key);
    if (name === SCHEDULED || name === FINISHED) found.set(name, decodeMainRevision(value));
  }
  return { scheduled: found.get(SCHEDULED), finished: found.get(FINISHED) };
}
