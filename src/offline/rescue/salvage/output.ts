import { createHash, type Hash, randomBytes } from 'node:crypto';
import { BackgroundWriter } from '../../../base/files/background-writer.ts';
import { discardTree, moveIntoPlace, partFilesOf } from '../../../base/files/directories.ts';
import { writeFully } from '../../../base/files/read-write.ts';
import { type File, type FileSystem, hint } from '../../../base/index.ts';
import { BulkPlan, BulkStream, PageSource } from '../../../storage/bbolt/index.ts';
import { OperationError } from '../../../base/operation-error.ts';
import { BUCKETS, encodeRevisionKey, META } from '../../../storage/schema/index.ts';
import type { Buckets } from '../database/buckets.ts';
import { type ByteSource, Flag, type Records, type Row } from '../records.ts';
import type { Steps, Workspace } from '../workspace.ts';

const CHUNK_BYTES = 1024 * 1024;

export function refuseExisting(files: FileSystem, output: string): void {
  if (!files.stat(output)) return;
  throw new OperationError('exists', `${output} already exists`, { details: [hint`choose another --output`] });
}

/** Creates a temporary file beside the output. The temporary file is removed at the end, unless it was renamed. */
function createTemporary(work: Workspace, output: string): File {
  const file = work.files.open(`${output}.${randomBytes(4).toString('hex')}.part`, 'create');
  work.onClose(() => {
    discardTree(work.files, file.path);
    file.close();
  });
  return file;
}

/** Stores the records that a replay of the log writes, so that they can be read back for the output. */
export interface Spool extends ByteSource {
  /** Returns the position of the bytes, which the caller must not modify. */
  append(bytes: Uint8Array): number;
}

/**
 * A temporary file beside the output. It is unlinked at once, so that a killed salvage does not leave it behind.
 * Creating it also removes the unfinished output of an earlier salvage that was killed.
 */
export class FileSpool implements Spool {
  readonly #file: File;
  #pending: Uint8Array[] = [];
  #written = 0;
  #size = 0;
  #cache: PageSource | undefined;

  constructor(work: Workspace, output: string) {
    for (const part of partFilesOf(work.files, output, /^[\da-f]{8}$/)) discardTree(work.files, part);
    this.#file = createTemporary(work, output);
    discardTree(work.files, this.#file.path);
  }

  append(bytes: Uint8Array): number {
    this.#cache = undefined;
    this.#pending.push(bytes);
    this.#size += bytes.length;
    if (this.#size - this.#written >= CHUNK_BYTES) this.#flush();
    return this.#size - bytes.length;
  }

  read(position: number, into: Buffer, offset: number, length: number): void {
    if (!this.#cache) this.#flush();
    (this.#cache ??= new PageSource(this.#file, this.#size)).read(position, into, offset, length);
  }

  #flush(): void {
    writeFully(this.#file, Buffer.concat(this.#pending), this.#written);
    this.#pending = [];
    this.#written = this.#size;
  }
}

/**
 * Marks a compaction as finished in the buckets, and returns the rows that survive it. Deletions at the compaction
 * revision itself are kept, because a watch may start there.
 */
export function compactHistory(records: Records, history: readonly Row[], buckets: Buckets, revision: bigint): Row[] {
  for (const key of [META.scheduledCompaction, META.finishedCompaction])
    buckets.put('meta', key, encodeRevisionKey(revision, 0, false));
  const old = records.upTo(history, revision);
  const kept = records.latest(old).filter((row) => !records.is(row, Flag.TOMBSTONE) || records.main(row) === revision);
  return kept.concat(history.slice(old.length));
}

/** Writes a snapshot with its digest. The file gets its name only when it is complete and durable. */
export async function writeSnapshot(
  work: Workspace,
  output: string,
  buckets: Buckets,
  history: readonly Row[],
): Promise<void> {
  const file = createTemporary(work, output);
  const metaPages = await work.run(planDatabase(work, buckets, history));
  await writeDatabase(work, file, { metaPages, buckets, history }, createHash('sha256'));
  file.fsync();
  refuseExisting(work.files, output);
  moveIntoPlace(work.files, file.path, output);
}

export interface PlannedDatabase {
  /** The result of `planDatabase`. */
  readonly metaPages: Uint8Array;
  readonly buckets: Buckets;
  readonly history: readonly Row[];
}

/** Writes a database into an empty file, without the final sync. If `hash` is given, appends the digest. */
export async function writeDatabase(
  work: Workspace,
  file: File,
  { metaPages, buckets, history }: PlannedDatabase,
  hash?: Hash,
): Promise<void> {
  // In a virtual machine, filling the page cache can be slower than writing to disk. It would also evict the source
  // from the cache.
  file.bypassCache?.();
  const writer = new BackgroundWriter(file);
  let size = 0;
  try {
    for (const chunk of chunksOf(work, new BulkStream(metaPages), buckets, history)) {
      await writer.write(chunk, size);
      hash?.update(chunk);
      size += chunk.length;
      work.report();
    }
    if (hash) await writer.write(hash.digest(), size);
  } finally {
    await writer.settle();
  }
}

/** Returns the meta pages. */
export function* planDatabase(work: Workspace, buckets: Buckets, history: readonly Row[]): Steps<Uint8Array> {
  const { records } = work;
  const plan = new BulkPlan();
  work.begin('counting pages', history.length);
  for (const name of BUCKETS) {
    plan.beginBucket(name);
    for (const [key, value] of buckets.records(name)) plan.put(key, value);
    for (const row of name === 'key' ? history : []) {
      plan.putSizes(records.revisionKeySize(row), records.size(row));
      if (work.step()) yield;
    }
    plan.endBucket();
  }
  return plan.finish();
}

function* chunksOf(
  work: Workspace,
  stream: BulkStream,
  buckets: Buckets,
  history: readonly Row[],
): Generator<Uint8Array> {
  const { records } = work;
  work.begin('writing records', history.length);
  for (const name of BUCKETS) {
    stream.beginBucket(name);
    for (const [key, value] of buckets.records(name)) stream.put(key, value);
    for (const row of name === 'key' ? history : []) {
      stream.put(records.revisionKey(row), records.bytes(row));
      work.step();
      for (let chunk = stream.nextChunk(); chunk; chunk = stream.nextChunk()) yield chunk;
    }
    stream.endBucket();
  }
  yield* stream.finish();
}
