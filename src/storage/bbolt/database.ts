import { nodeFiles } from '../../base/files/node-files.ts';
import { readFully } from '../../base/files/read-write.ts';
import { attempt, type File, type FileSystem } from '../../base/index.ts';
import { Bucket } from './bucket.ts';
import { BboltError } from './errors.ts';
import { MAX_PAGE_COUNT, MAX_PAGE_SIZE, MIN_PAGE_SIZE } from './format.ts';
import { decodeMeta, META_PAGE_BYTES, type Meta } from './meta.ts';
import { PageReader } from './page-reader.ts';
import { PageSource } from './page-source.ts';

/** Read-only access to the state of a database file as of one commit. */
export class Database {
  readonly file: File;
  readonly meta: Meta;
  readonly reader: PageReader;
  /** The root bucket, which contains the top-level buckets. */
  readonly root: Bucket;

  /** @throws BboltError, FileError; the file stays open */
  constructor(file: File) {
    this.file = file;
    const fileSize = file.size();
    this.meta = readMeta(file, fileSize);
    checkExtent(this.meta, fileSize);
    const { pageSize, pageCount, rootPage, rootSequence } = this.meta;
    this.reader = new PageReader(new PageSource(file, this.size), pageSize, pageCount);
    this.root = new Bucket(this.reader, { root: { page: rootPage, inline: undefined }, sequence: rootSequence });
  }

  /**
   * The size of all pages in bytes, as bbolt's `Tx.Size`. The file can be longer: it may have preallocated space or, as
   * a snapshot, a digest at the end.
   */
  get size(): number {
    return this.meta.pageCount * this.meta.pageSize;
  }

  bucket(name: Uint8Array | string): Bucket | undefined {
    return this.root.bucket(name);
  }

  close(): void {
    this.file.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

/**
 * Opens a database file for reading, without a lock. If a member is writing to the file, this returns the state of its
 * last commit, which stays valid only until the member has committed twice more.
 * @throws BboltError `invalid`, `version-mismatch`, `checksum`, `truncated`; FileError
 */
export function openDatabase(path: string, files: FileSystem = nodeFiles): Database {
  const file = files.open(path, 'read');
  try {
    return new Database(file);
  } catch (error) {
    // A failed close must not hide this error.
    attempt(() => file.close());
    throw error;
  }
}

/**
 * Returns the newer of the two meta pages, or the valid meta page if only one is valid. The position of the second meta
 * page depends on the page size, which is stored in the first. If the first is damaged, every possible page size is
 * tried.
 */
function readMeta(file: File, fileSize: number): Meta {
  if (fileSize === 0) throw new BboltError('invalid', 'invalid database: the file is empty');
  const first = attemptMeta(file, 0);
  const second = first.meta ? attemptMeta(file, first.meta.pageSize) : findSecondMeta(file);
  if (first.meta && second?.meta) return first.meta.txid >= second.meta.txid ? first.meta : second.meta;
  const meta = first.meta ?? second?.meta;
  if (!meta) throw first.error;
  return meta;
}

type MetaAttempt = { readonly meta: Meta; readonly error?: never } | { readonly meta?: never; readonly error: unknown };

function attemptMeta(file: File, position: number): MetaAttempt {
  const page = new Uint8Array(META_PAGE_BYTES);
  const got = readFully(file, page, position);
  try {
    return { meta: decodeMeta(page.subarray(0, got)) };
  } catch (error) {
    return { error };
  }
}

function findSecondMeta(file: File): MetaAttempt | undefined {
  for (let pageSize = MIN_PAGE_SIZE; pageSize <= MAX_PAGE_SIZE; pageSize *= 2) {
    const found = attemptMeta(file, pageSize);
    if (found.meta?.pageSize === pageSize) return found;
  }
  return undefined;
}

function checkExtent(meta: Meta, fileSize: number): void {
  const { pageSize, pageCount, rootPage, freelistPage } = meta;
  const size = pageCount * pageSize;
  if (fileSize < size) {
    throw new BboltError(
      'truncated',
      `truncated database: it has ${pageCount} pages of ${pageSize} bytes, but the file ends after ${fileSize} bytes`,
    );
  }
  if (pageCount > MAX_PAGE_COUNT) {
    throw new BboltError('corrupt', `invalid database: its meta page counts more than ${MAX_PAGE_COUNT} pages`);
  }
  for (const page of [rootPage, freelistPage ?? rootPage]) {
    if (page >= 2 && page < pageCount) continue;
    throw new BboltError('corrupt', `invalid database: its meta page points at page ${page} of ${pageCount}`);
  }
}
