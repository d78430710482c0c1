import { Crc32cStream, crc32c } from '../../../base/crc32c.ts';
import { nodeFiles } from '../../../base/files/node-files.ts';
import { type FileSystem, utf8Encode } from '../../../base/index.ts';
import {
  type Bucket,
  type Database,
  openDatabase,
  StepCounter,
  type Page,
  runSteps,
} from '../../../storage/bbolt/index.ts';
import { KeyRecord } from './key-records.ts';
import { findKept, type HashRange, type Kept } from './kept-records.ts';
import { revisionBounds } from '../verify/revision-bounds.ts';
import { KEY_BUCKET, revisionLimit } from '../../../storage/schema/index.ts';

/** The hash of a key space's history. Members compare it to detect corruption. */
export interface KvHash {
  readonly hash: number;
  /** The latest revision that the hash includes. */
  readonly hashRevision: bigint;
  /** The compacted revision; -1 if there was no compaction. */
  readonly compactRevision: bigint;
}

export interface HashKvOptions {
  readonly signal?: AbortSignal | undefined;
  readonly files?: FileSystem;
}

/**
 * Returns the hash that a member with this database reports for a revision (etcd 3.4 to 3.7, mvcc/hash.go); 0 means the
 * latest revision. For the revision of its last compaction, a running member may report another hash, which it computed
 * during the compaction.
 * @throws SnapshotError `argument` for a compacted or future revision, `invalid`; BboltError; FileError
 */
export async function hashKv(path: string, revision = 0n, options: HashKvOptions = {}): Promise<KvHash> {
  const { files = nodeFiles, signal } = options;
  using database = openDatabase(path, files);
  return await runSteps(hashKvSteps(database, revision), { signal });
}

/** Like `hashKv`, but for an open database. Yields after every few leaf pages. */
function* hashKvSteps(database: Database, revision: bigint): Generator<void, KvHash> {
  const bucket = database.bucket(KEY_BUCKET);
  const { compacted: compactRevision, revision: hashRevision } = revisionBounds(database, revision);
  const range = { compacted: revisionLimit(compactRevision), last: revisionLimit(hashRevision) };
  const seed = crc32c(utf8Encode(KEY_BUCKET));
  if (!bucket) return { hash: seed, hashRevision, compactRevision };
  const kept = yield* findKept(bucket, range);
  const hash = yield* hashRecords(bucket, range, kept, seed);
  return { hash, hashRevision, compactRevision };
}

function* hashRecords(bucket: Bucket, range: HashRange, kept: Kept, seed: number): Generator<void, number> {
  const record = new KeyRecord();
  const hash = new Crc32cStream(seed);
  const counter = new StepCounter();
  let number = 0;
  for (const leaf of bucket.leaves()) {
    // Records are mostly contiguous, so a leaf page is usually hashed in one piece.
    const run = new Run(leaf);
    for (let i = 0; i < leaf.count; i++) {
      record.take(leaf, i);
      const { revision } = record;
      if (revision.isAfter(range.last)) {
        run.addTo(hash);
        return hash.value;
      }
      if (!revision.isAfter(range.compacted)) {
        // The hash never includes a tombstone at the compacted revision. etcd up to 3.5.15 deletes that tombstone, and
        // later releases keep it.
        if (!kept.has(number++) || (revision.isTombstone && revision.isAt(range.compacted))) continue;
      }
      if (!run.extend(i)) {
        run.addTo(hash);
        run.begin(i);
      }
    }
    run.addTo(hash);
    if (counter.isStep(leaf)) yield;
  }
  return hash.value;
}

/** A contiguous range of elements in a leaf page. */
class Run {
  readonly #leaf: Page;
  #start = 0;
  #end = 0;

  constructor(leaf: Page) {
    this.#leaf = leaf;
  }

  /** Adds an element if it directly follows the others. Returns whether it does. */
  extend(index: number): boolean {
    if (this.#leaf.keyStart(index) !== this.#end) return false;
    this.#end = this.#leaf.valueEnd(index);
    return true;
  }

  begin(index: number): void {
    this.#start = this.#leaf.keyStart(index);
    this.#end = this.#leaf.valueEnd(index);
  }

  addTo(hash: Crc32cStream): void {
    hash.update(this.#leaf.bytes, this.#start, this.#end);
  }
}
