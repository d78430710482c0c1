import { nodeFiles } from '../../base/files/node-files.ts';
import { writeFully } from '../../base/files/read-write.ts';
import type { File, FileSystem } from '../../base/index.ts';
import { Database } from './database.ts';
import { encodeFreelist, readFreelist } from './freelist.ts';
import { encodeMeta } from './meta.ts';
import { PageAllocator } from './page-allocator.ts';
import { DEFAULT_FILL, SplitRule } from './split.ts';
import { WriteBucket } from './write-bucket.ts';

/**
 * Changes keys and buckets of a database file atomically. If `change` throws or the machine crashes, the file has
 * either the old or the new state.
 *
 * It commits in the same order as bbolt (tx.go, Commit). First it writes the changed nodes and their ancestors to new
 * pages at the end of the file, and calls fdatasync. Then it writes the meta page that is not in use, and calls
 * fdatasync again. If the file has a freelist, the freed pages are added to it.
 *
 * Free pages are not reused, so the file grows with each call. Do not use this for large changes. The file is not
 * locked, so the caller must make sure that no member is using it.
 * @throws BboltError, FileError, and any error that `change` throws
 */
export function updateFile<T>(path: string, change: (root: WriteBucket) => T, files: FileSystem = nodeFiles): T {
  using file = files.open(path, 'update');
  return update(file, change);
}

/** Like `updateFile`, for a file that is already open for update. Does not close it. */
export function update<T>(file: File, change: (root: WriteBucket) => T): T {
  const database = new Database(file);
  const { meta, reader, root } = database;
  const pages = new PageAllocator(file, meta.pageSize, meta.pageCount);
  const context = { reader, pages, rule: new SplitRule(meta.pageSize, DEFAULT_FILL) };
  const bucket = new WriteBucket(context, root.header);
  const result = change(bucket);
  if (!bucket.changed) return result;

  const rootPage = bucket.writeRoot();
  const freelistPage = meta.freelistPage === undefined ? undefined : writeFreelist(database, pages, meta.freelistPage);
  const size = pages.nextId * meta.pageSize;
  if (file.size() < size) {
    file.truncate(size);
    file.fsync();
  }
  pages.flush();
  file.fdatasync();
  const txid = meta.txid + 1n;
  const page = encodeMeta({ ...meta, rootPage, freelistPage, pageCount: pages.nextId, txid });
  writeFully(file, page, Number(txid % 2n) * meta.pageSize);
  file.fdatasync();
  return result;
}

/**
 * Writes a new freelist. It lists the pages that were already free, the pages that stored the old freelist, and the
 * pages that the change has freed.
 */
function writeFreelist(database: Database, pages: PageAllocator, old: number): number {
  const { page, overflow, ids } = readFreelist(database.reader, old);
  const free = [...ids];
  pages.free({ page, overflow });
  for (const id of pages.freed) free.push(id);
  free.sort((a, b) => a - b);
  const size = encodeFreelist(0, free, pages.pageSize).length;
  return pages.take(size, (run, id) => run.set(encodeFreelist(id, free, pages.pageSize)));
}
