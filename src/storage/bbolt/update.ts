import { type File, type FileSystem, nodeFiles, writeFully } from '../../base/index.ts';
import { Database } from './database.ts';
import { encodeFreelist, readFreelist } from './freelist.ts';
import { encodeMeta } from './meta.ts';
import { PageAllocator } from './page-allocator.ts';
import { DEFAULT_FILL, SplitRule } from './split.ts';
import { WriteBucket } from './write-bucket.ts';

/**
 * Changes some keys and buckets of a database file atomically: if `change` throws or the machine crashes, the file has
 * either the old or the new state. Uses copy-on-write in the same order as bbolt (tx.go, Commit): writes the changed
 * nodes and their ancestors to new pages at the end of the file, calls fdatasync, writes the meta page that is not in
 * use, and calls fdatasync again. If the file has a freelist, adds the freed pages to it. Does not reuse free pages, so
 * the file grows with each call: not suitable for large changes.
 *
 * Does not lock the file: the caller must make sure that no member uses it.
 * @throws BboltError, FileError, and what `change` throws
 */
export function updateFile<T>(path: string, change: (root: WriteBucket) => T, files: FileSystem = nodeFiles): T {
  const file = files.open(path, 'update');
  try {
    return update(file, change);
  } finally {
    file.close();
  }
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

/** Writes a new freelist: the old one, the pages of the old list itself, and the pages that the change freed. */
function writeFreelist(database: Database, pages: PageAllocator, old: number): number {
  const { page, overflow, ids } = readFreelist(database.reader, old);
  const free = [...ids];
  pages.free({ page, overflow });
  for (const id of pages.freed) free.push(id);
  free.sort((a, b) => a - b);
  const size = encodeFreelist(0, free, pages.pageSize).length;
  return pages.take(size, (run, id) => run.set(encodeFreelist(id, free, pages.pageSize)));
}
