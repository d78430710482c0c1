import type { WriteBucket } from '../../storage/bbolt/index.ts';
import { type BucketName, BUCKETS } from '../../storage/schema/index.ts';

interface Change {
  readonly key: Uint8Array;
  /** Undefined if the record is deleted. */
  readonly value: Uint8Array | undefined;
}

/**
 * The changes that have not been written yet, in order, for each bucket. Changes to the same key are not merged,
 * because most changes add a new revision and so have a unique key.
 */
export class PendingChanges {
  readonly #byBucket = new Map<BucketName, Change[]>();
  #count = 0;

  get count(): number {
    return this.#count;
  }

  /** @param value undefined to delete the record */
  add(bucket: BucketName, key: Uint8Array, value: Uint8Array | undefined): void {
    this.#byBucket.getOrInsert(bucket, []).push({ key, value });
    this.#count += 1;
  }

  writeTo(root: WriteBucket): void {
    for (const name of BUCKETS) {
      const changes = this.#byBucket.get(name);
      if (changes) write(root.bucketOrCreate(name), changes);
    }
  }
}

function write(bucket: WriteBucket, changes: readonly Change[]): void {
  for (const { key, value } of changes) {
    if (value === undefined) bucket.delete(key);
    else bucket.put(key, value);
  }
}
