import type { BucketName } from '../../storage/schema/index.ts';

/** A key of a bucket and its value. Callers must not modify either. */
export type Record = readonly [key: Uint8Array, value: Uint8Array];

/**
 * Receives each change that a module makes to its state, so that it can be stored. The changes made while one log entry
 * is applied are stored in one transaction.
 */
export interface Journal {
  put(bucket: BucketName, key: Uint8Array, value: Uint8Array): void;
  delete(bucket: BucketName, key: Uint8Array): void;
}

/** Reads the records of a bucket in ascending key order. A bucket that does not exist has no records. */
export interface BucketReader {
  records(bucket: BucketName): Iterable<Record>;
}

/**
 * The state of a module at one moment: the records of each bucket in ascending order of keys. Later changes do not
 * affect it.
 */
export type Capture = ReadonlyMap<BucketName, Iterable<Record>>;
