/**
 * backend/: stores the state of a member in etcd's database format (the same
 * buckets, keys and values). The modules mvcc, lease, auth and member keep their
 * state in memory. They load it from their buckets at startup, write each change
 * to a `Journal`, and provide a `Capture` of it for snapshots.
 *
 * A `Backend` is a `Journal` that stores the changes of a raft log entry and
 * the position of that entry in one transaction. An image is a complete
 * database file written from captures.
 */
export type { Backend, LogPosition } from './backend.ts';
export type { BucketReader, Capture, Journal, Record } from './buckets.ts';
export { DiskBackend, type DiskBackendOptions } from './disk-backend.ts';
export { piecesOf, writeImage } from './image.ts';
