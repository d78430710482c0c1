import { readFully } from '../../base/files/read-write.ts';
import { type File, FileError } from '../../base/index.ts';
import { BulkWriter, Database } from '../../storage/bbolt/index.ts';
import type { BucketReader, Capture, Record } from './buckets.ts';
import { type BucketName, BUCKETS } from '../../storage/schema/index.ts';

const PIECE_BYTES = 64 * 1024;

/**
 * Writes the captured state of all modules into an empty file, as a bbolt database. Yields after each record. The file
 * is not synced, because an image is only read by this process.
 */
export function* writeImage(file: File, captures: readonly Capture[]): Generator<void, void, void> {
  // No freelist page: etcd opens its databases with NoFreelistSync, and bbolt then rebuilds the freelist.
  const writer = new BulkWriter(file, { freelist: 'absent', syncs: false });
  for (const bucket of BUCKETS) {
    writer.beginBucket(bucket);
    for (const [key, value] of recordsOf(captures, bucket)) {
      writer.put(key, value);
      yield;
    }
    writer.endBucket();
  }
  writer.finish();
}

function* recordsOf(captures: readonly Capture[], bucket: BucketName): Iterable<Record> {
  for (const capture of captures) yield* capture.get(bucket) ?? [];
}

/** Reads the records of a database. Keys and values are copies. */
export function readDatabase(file: File): BucketReader {
  const database = new Database(file);
  return {
    *records(name) {
      const cursor = database.bucket(name)?.cursor();
      if (!cursor?.first()) return;
      do yield [Uint8Array.from(cursor.key), Uint8Array.from(cursor.value)];
      while (cursor.next());
    },
  };
}

/** Reads a whole file in pieces of at most 64 KiB. */
export async function* piecesOf(file: File): AsyncGenerator<Uint8Array, void, void> {
  const size = file.size();
  for (let at = 0; at < size; at += PIECE_BYTES) {
    const piece = new Uint8Array(Math.min(PIECE_BYTES, size - at));
    if (readFully(file, piece, at) < piece.length) throw new FileError('read', file.path, 'EIO', 'unexpected end');
    yield piece;
    await Promise.resolve();
  }
}
