import { createHash, randomBytes } from 'node:crypto';
import { dirname } from 'node:path';
import { discardTree, EarlySync, type File, type FileSystem, readFully, writeFully } from '../../base/index.ts';
import { BulkWriter, PageSource } from '../../bbolt/index.ts';
import { OperationError } from '../../operations/index.ts';
import { BUCKETS } from '../../schema/index.ts';
import type { Buckets } from '../database/buckets.ts';
import type { Row } from '../records.ts';
import type { Steps, Workspace } from '../workspace.ts';

const CHUNK_BYTES = 1024 * 1024;

export function refuseExisting(files: FileSystem, output: string): void {
  if (!files.stat(output)) return;
  throw new OperationError('exists', `${output} already exists`, { details: ['hint: choose another --output'] });
}

/** Creates a file beside the output, which is removed at the end unless it was renamed. */
function createTemporary(work: Workspace, output: string): File {
  const file = work.files.open(`${output}.${randomBytes(4).toString('hex')}.part`, 'create');
  work.onClose(() => {
    discardTree(work.files, file.path);
    file.close();
  });
  return file;
}

/** A temporary file for the records that a replay writes. */
export class Spool {
  readonly #file: File;
  #pending: Uint8Array[] = [];
  #written = 0;
  #size = 0;
  #cache: PageSource | undefined;

  constructor(work: Workspace, output: string) {
    this.#file = createTemporary(work, output);
  }

  /** Returns the position of the bytes, which the caller must not modify. */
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

/** Writes a snapshot with its digest. The file gets its name only when it is complete and durable. */
export async function writeSnapshot(
  work: Workspace,
  output: string,
  buckets: Buckets,
  history: readonly Row[],
): Promise<void> {
  const file = createTemporary(work, output);
  const sync = new EarlySync(file);
  try {
    await work.run(writeDatabase(work, new BulkWriter(file), sync, buckets, history));
  } finally {
    await sync.settle();
  }
  await work.run(appendDigest(work, file));
  file.fsync();
  refuseExisting(work.files, output);
  work.files.rename(file.path, output);
  work.files.syncDirectory(dirname(output));
}

function* writeDatabase(
  work: Workspace,
  writer: BulkWriter,
  sync: EarlySync,
  buckets: Buckets,
  history: readonly Row[],
): Steps {
  const { records } = work;
  work.begin('writing records', history.length);
  for (const name of BUCKETS) {
    writer.beginBucket(name);
    for (const [key, value] of buckets.records(name)) writer.put(key, value);
    for (const row of name === 'key' ? history : []) {
      writer.put(records.revisionKey(row), records.bytes(row));
      if (work.step()) yield sync.grown(writer.size);
    }
    writer.endBucket();
  }
  writer.finish();
}

function* appendDigest(work: Workspace, file: File): Steps {
  const size = file.size();
  const hash = createHash('sha256');
  const chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES);
  work.begin('computing the digest', size / CHUNK_BYTES);
  for (let position = 0; position < size; position += CHUNK_BYTES) {
    hash.update(chunk.subarray(0, readFully(file, chunk, position)));
    work.step();
    yield;
  }
  writeFully(file, hash.digest(), size);
}
