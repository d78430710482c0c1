import { BackgroundWriter } from '../../../base/files/background-writer.ts';
import { readFullyAsync } from '../../../base/files/read-write.ts';
import { equalBytes, type File, FileError, type FileSystem } from '../../../base/index.ts';
import { DIGEST_BYTES, hasDigest, TrailingDigest } from '../source/digest.ts';
import { SnapshotError } from '../errors.ts';
import { formatOfFile } from '../source/packed/formats.ts';
import type { SnapshotSource } from '../source/stream.ts';
import { snapshotChunks } from '../source/packed/snapshot.ts';
import type { KeyFile } from '../source/packed/age.ts';

const CHUNK_BYTES = 1024 * 1024;

export interface Progress {
  readonly doneBytes: number;
  /** The total size, or undefined for a stream. */
  readonly totalBytes: number | undefined;
}

export interface CopyOptions {
  /** Accept a snapshot with a missing or wrong digest. */
  readonly skipHashCheck: boolean;
  readonly identity?: KeyFile | undefined;
  readonly onProgress?: ((progress: Progress) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Copies the database of a snapshot to an empty file, and checks the digest at its end, which is not copied. Reads,
 * hashes and writes at the same time, and keeps only a few chunks in memory. The caller has to call fsync.
 * @returns the SHA-256 of the database
 * @throws SnapshotError `digest-missing`, `digest-wrong`, those of `snapshotChunks`, or `invalid` if it is empty; FileError, the
 * signal's reason
 */
export async function copySnapshot(
  files: FileSystem,
  source: SnapshotSource,
  target: File,
  options: CopyOptions,
): Promise<Uint8Array> {
  if (typeof source !== 'string' || formatOfFile(files, source)) {
    const chunks = snapshotChunks(source, { files, signal: options.signal, identity: options.identity });
    return copyChunks(chunks, target, undefined, options);
  }
  using file = files.open(source, 'read');
  if (files.stat(source)?.kind === 'directory') throw new FileError('read', source, 'EISDIR', 'is a directory');
  const size = file.size();
  // For a file, the size shows at once whether there is a digest. For a stream, it is only known at the end.
  requireDigest(size, options);
  return await copyChunks(readChunks(file), target, size, options);
}

async function copyChunks(
  chunks: AsyncIterable<Uint8Array>,
  target: File,
  totalBytes: number | undefined,
  { onProgress, signal, ...options }: CopyOptions,
): Promise<Uint8Array> {
  const digest = new TrailingDigest();
  const writer = new BackgroundWriter(target);
  try {
    for await (const chunk of chunks) {
      signal?.throwIfAborted();
      await writer.write(chunk, digest.size);
      digest.update(chunk);
      onProgress?.({ doneBytes: digest.size, totalBytes });
    }
  } finally {
    // All writes must have finished before the caller closes the file.
    await writer.settle();
  }
  requireDigest(digest.size, options);
  if (!hasDigest(digest.size)) return digest.finishWhole();
  target.truncate(digest.size - DIGEST_BYTES);
  const { expected, actual } = digest.finish();
  if (options.skipHashCheck || equalBytes(expected, actual)) return actual;
  throw new SnapshotError('digest-wrong', `expected sha256 [${expected.join(' ')}], got [${actual.join(' ')}]`);
}

function requireDigest(size: number, options: CopyOptions): void {
  if (size === 0) throw new SnapshotError('invalid', 'invalid database: the snapshot is empty');
  if (options.skipHashCheck || hasDigest(size)) return;
  throw new SnapshotError('digest-missing', 'snapshot missing hash but --skip-hash-check=false');
}

/** Reads a file in chunks, one chunk ahead. A chunk stays valid until two more chunks have been requested. */
async function* readChunks(file: File): AsyncGenerator<Uint8Array> {
  const ring = Buffer.allocUnsafeSlow(3 * CHUNK_BYTES);
  const read = async (position: number): Promise<Uint8Array> => {
    const at = position % ring.length;
    const chunk = ring.subarray(at, at + CHUNK_BYTES);
    return chunk.subarray(0, await readFullyAsync(file, chunk, position));
  };
  let next = read(0);
  try {
    for (let position = CHUNK_BYTES; ; position += CHUNK_BYTES) {
      const chunk = await next;
      if (chunk.length === 0) return;
      next = chunk.length < CHUNK_BYTES ? Promise.resolve(chunk.subarray(0, 0)) : read(position);
      next.catch(() => undefined); // reported when the chunk is requested
      yield chunk;
    }
  } finally {
    // Wait for the pending read, so that the file is not closed during it.
    await next.catch(() => undefined);
  }
}
