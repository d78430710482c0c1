import { Crc32cStream } from '../../../base/crc32c.ts';
import { nodeFiles } from '../../../base/files/node-files.ts';
import { attempt, type FileSystem } from '../../../base/index.ts';
import {
  type BucketVisitor,
  Checker,
  type Database,
  openDatabase,
  type Page,
  runSteps,
  type StepOptions,
} from '../../../storage/bbolt/index.ts';
import { readCompactions } from './compactions.ts';
import { integrityError } from '../verify/integrity.ts';
import { damagedRecord, KeyRecord, lastRevision } from './key-records.ts';
import { countLiveKeys, LiveKeyCount } from './live-keys-count.ts';
import { formatVersion, KEY_BUCKET, META, META_BUCKET, parseVersion } from '../../../storage/schema/index.ts';
import { quoteStart } from '../quote-start.ts';

/** The result of `snapshot status`. */
export interface SnapshotStatus {
  /** CRC-32C of each bucket's name followed by its keys and values, in order. */
  readonly hash: number;
  /** Main revision of the last change. */
  readonly revision: bigint;
  /** Number of keys that exist at that revision. etcdutl 3.6 and later report this as the total. */
  readonly liveKeys: number;
  /** Number of entries in all buckets, including history. etcdctl and etcdutl up to 3.5 report this as the total. */
  readonly entries: number;
  /** Size of the database in bytes, without the digest. */
  readonly totalSize: number;
  /** Storage version such as `3.6.0`; empty for databases of older releases. */
  readonly version: string;
}

export interface StatusOptions {
  readonly signal?: AbortSignal | undefined;
  /** Called from time to time with the number of bytes that have been read. */
  readonly onProgress?: ((progress: { doneBytes: number; totalBytes: number }) => void) | undefined;
  readonly files?: FileSystem;
}

/**
 * Checks every page of a snapshot or database file and computes its status, in one pass.
 * @throws SnapshotError `invalid` with etcdutl's message for a damaged page or record; BboltError; FileError
 */
export async function snapshotStatus(path: string, options: StatusOptions = {}): Promise<SnapshotStatus> {
  const { files = nodeFiles, signal, onProgress } = options;
  using database = openDatabase(path, files);
  const summary = new Summary(database);
  const onTurn = onProgress && (() => onProgress({ doneBytes: summary.doneBytes, totalBytes: database.size }));
  const steps: StepOptions = { signal, onTurn };
  return await runSteps(summary.run(), steps);
}

/** Computes the hash and the counts of `snapshot status` while the file's pages are read. */
class Summary {
  readonly #database: Database;
  readonly #checker: Checker;
  readonly #record = new KeyRecord();
  readonly #live: LiveKeyCount;
  readonly #hash = new Crc32cStream();
  #entries = 0;

  constructor(database: Database) {
    this.#database = database;
    this.#checker = new Checker(database);
    this.#live = new LiveKeyCount(readCompactions(database));
  }

  get doneBytes(): number {
    return this.#checker.pagesSeen * this.#database.meta.pageSize;
  }

  *run(): Generator<void, SnapshotStatus> {
    const problems = yield* this.#checker.run(this.#visitRoot());
    if (problems.count > 0) throw integrityError(problems);
    const bucket = this.#database.bucket(KEY_BUCKET);
    const liveKeys = this.#live.count ?? (bucket ? yield* countLiveKeys(bucket) : 0);
    return {
      hash: this.#hash.value,
      revision: lastRevision(bucket),
      liveKeys,
      entries: this.#entries,
      totalSize: this.#database.size,
      version: storedVersion(this.#database),
    };
  }

  #visitRoot(): BucketVisitor {
    return {
      leaf: (page) => refuseKeys(page),
      bucket: (name) => {
        this.#hash.update(name);
        return {
          leaf: name.equals(Buffer.from(KEY_BUCKET)) ? (page) => this.#addKeys(page) : (page) => this.#add(page),
        };
      },
    };
  }

  #addKeys(page: Page): void {
    this.#add(page);
    const record = this.#record;
    for (let i = this.#live.addUsual(page, 0); i < page.count; i = this.#live.addUsual(page, i + 1)) {
      record.take(page, i);
      record.decode();
      this.#live.add(record);
    }
  }

  /**
   * Adds the keys and values of a leaf page to the hash. They are mostly contiguous, so they can usually be hashed in
   * one call.
   */
  #add(page: Page): void {
    this.#entries += page.count;
    let start = 0;
    let end = 0;
    for (let i = 0; i < page.count; i++) {
      if (page.keyStart(i) !== end) {
        this.#hash.update(page.bytes, start, end);
        start = page.keyStart(i);
      }
      // For a nested bucket, hash only its name.
      end = page.isBucket(i) ? page.keyEnd(i) : page.valueEnd(i);
    }
    this.#hash.update(page.bytes, start, end);
  }
}

/** The root of a database must contain only buckets. */
function refuseKeys(page: Page): void {
  for (let i = 0; i < page.count; i++) {
    if (!page.isBucket(i)) throw damagedRecord(`nil bucket: ${quoteStart(page.key(i))}`);
  }
}

/** Returns an empty version if it cannot be parsed, as etcd does. */
function storedVersion(database: Database): string {
  const bytes = database.bucket(META_BUCKET)?.get(META.storageVersion);
  if (!bytes) return '';
  return attempt(() => formatVersion(parseVersion(bytes.toString()))) ?? '';
}
