/** Opens compressed files and tar and zip archives as streams, even if they are nested. */
import {
  checkLimit,
  FileError,
  type FileSystem,
  type InputLimit,
  InputLimitError,
  inputLimits,
  onRelease,
  workError,
} from '../../../../base/index.ts';
import { peek } from '../../../../base/input/peek.ts';
import type { TemporarySpace } from '../../../../base/files/temporary-space.ts';
import { SnapshotError } from '../../errors.ts';
import { untilAborted } from '../../until-aborted.ts';
import { spool } from '../spool.ts';
import { type SnapshotSource, META_BYTES, statedSize } from '../stream.ts';
import { type ArchivedFile, chunksOf, filesInTar, filesInZip, gunzip, unpackingError } from './archives.ts';
import { filesInCutZip } from './cut-zip.ts';
import type { KeyFile } from './age.ts';
import { type Format, formatOf, startsLikeDatabase } from './formats.ts';
import { decompressWith } from './program.ts';
import { decompressZstd } from './zstd.ts';

export interface UnpackOptions {
  readonly files: FileSystem;
  /** Where a streamed zip archive is stored temporarily. That is needed because its file list is at its end. */
  readonly temporarySpace?: TemporarySpace | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Opens the files that are encrypted with age. */
  readonly identity?: KeyFile | undefined;
  /** The limit on the total bytes of all files at one nesting level. Tests lower this limit and `maxFiles`. */
  readonly limit?: InputLimit;
  readonly maxFiles?: number;
  /**
   * If this callback is given, damage in an archive is passed to it instead of being thrown. The damaged file or file
   * list then just ends early.
   */
  readonly onDamage?: (error: SnapshotError) => void;
}

/** An unpacked file, or a file in a packed format that this module cannot open. */
export interface Content {
  /** The file's name in each enclosing archive, the outermost first. */
  readonly names: readonly string[];
  /** The size in bytes, or undefined if it is known only after the file has been read. */
  readonly size: number | undefined;
  readonly modifiedMs: number | undefined;
  readonly head: Buffer;
  readonly isDatabase: boolean;
  /** The bytes of the file. They can be read only until the next file is requested. */
  readonly chunks: AsyncIterable<Uint8Array>;
}

type Packed = Omit<Content, 'head' | 'isDatabase'>;

/**
 * The maximum nesting of archives and compressed files. It is enough for a tar.gz of a folder of zip archives. A limit
 * is needed because an archive can contain itself.
 */
const MAX_DEPTH = 4;
const MAX_FILES = 100_000;
/**
 * A compressed file or archive inside an archive is opened only if its name matches this pattern. This skips container
 * images, for example.
 */
const MAY_HAVE_SNAPSHOT = /etcd|snap|backup|on-demand|\bdb\b/i;

/**
 * Yields the files in a source, or the source itself if it is not packed. Archives are read to their end, so that
 * damage after the snapshot is found too.
 * @throws SnapshotError `archive` or `packed`, InputLimitError, FileError, the signal's reason; also from `chunks`
 */
export async function* contentsOf(source: SnapshotSource, options: UnpackOptions): AsyncGenerator<Content, undefined> {
  const unpacker = new Unpacker(options);
  const whole = { names: [], size: undefined, modifiedMs: undefined };
  if (typeof source !== 'string') {
    yield* unpacker.open({ ...whole, chunks: unpacker.own(source) }, 0);
    return;
  }
  using file = options.files.open(source, 'read');
  yield* unpacker.open({ ...whole, chunks: unpacker.own(chunksOf(file)) }, 0, source);
}

async function* decompress(
  reader: Exclude<Format['reader'], 'tar' | 'zip' | undefined>,
  head: Buffer,
  bytes: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, undefined> {
  if (reader === 'gzip') yield* gunzip(bytes);
  else if (reader === 'zstd') yield* decompressZstd(bytes);
  else if ('identity' in reader) yield* reader.identity.decrypt(head, bytes);
  else yield* decompressWith(reader.program, bytes);
}

class Unpacker {
  readonly #options: UnpackOptions;
  /** The bytes that have been read, by depth. */
  readonly #bytes: number[] = [];
  #files = 0;
  /** Remembers an error of the source, so that it is not mistaken for damage when it passes through the decoders. */
  #sourceError: unknown;

  constructor(options: UnpackOptions) {
    this.#options = options;
  }

  async *own(source: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, undefined> {
    try {
      yield* untilAborted(source, this.#options.signal);
    } catch (error) {
      this.#sourceError = error;
      throw error;
    }
  }

  /** @param path the file that has these bytes, if there is one */
  async *open(packed: Packed, depth: number, path?: string): AsyncGenerator<Content, undefined> {
    const input = depth === 0 ? packed.chunks : this.#counted(packed.chunks, depth);
    const iterator = input[Symbol.asyncIterator]();
    // This iterator has no `return`, so that a reader that stops early leaves the input open and we can skip the rest.
    const rest = { [Symbol.asyncIterator]: () => ({ next: () => iterator.next() }) };
    try {
      const { head, chunks } = await peek(rest, META_BYTES);
      const name = packed.names.at(-1);
      const format = formatOf(head, this.#options.identity);
      const reader = name === undefined || MAY_HAVE_SNAPSHOT.test(name) ? format?.reader : undefined;
      if (reader === undefined || depth === MAX_DEPTH) {
        const isDatabase = format === undefined && (startsLikeDatabase(head) || statedSize(head) > 0);
        yield { ...packed, head, chunks, isDatabase };
        if (name !== undefined) while ((await iterator.next()).done !== true);
        return;
      }
      const bytes = depth === 0 ? this.#counted(chunks, 0) : chunks;
      if (reader === 'zip') yield* this.#zip(packed, bytes, depth, path);
      else if (reader === 'tar') yield* this.#each(packed, filesInTar(bytes), depth);
      else yield* this.open({ ...packed, size: undefined, chunks: decompress(reader, head, bytes) }, depth + 1);
      // Drain the input, because gzip does not read bytes that follow its own data.
      if (name !== undefined) while ((await iterator.next()).done !== true);
    } finally {
      // Close the input without waiting, because a pending read of a pipe may never finish.
      iterator.return?.().catch(() => undefined);
    }
  }

  async *#zip(
    archive: Packed,
    chunks: AsyncIterable<Uint8Array>,
    depth: number,
    path: string | undefined,
  ): AsyncGenerator<Content, undefined> {
    const { files } = this.#options;
    const stored = path === undefined ? await spool(files, chunks, this.#options) : { path, files, remove() {} };
    using _copy = onRelease(() => stored.remove());
    using file = stored.files.open(stored.path, 'read');
    const before = this.#files;
    yield* this.#each(archive, filesInZip(file), depth);
    if (this.#options.onDamage && this.#files === before) yield* this.#each(archive, filesInCutZip(file), depth);
  }

  async *#each(archive: Packed, list: AsyncIterable<ArchivedFile>, depth: number): AsyncGenerator<Content, undefined> {
    for await (const { name, ...file } of this.#decoded(list)) {
      if (++this.#files > (this.#options.maxFiles ?? MAX_FILES))
        throw new SnapshotError('packed', `the archive has more than ${this.#files - 1} files`, {
          hint: 'extract the snapshot first',
        });
      yield* this.open({ ...file, names: [...archive.names, name] }, depth + 1);
    }
  }

  async *#counted(chunks: AsyncIterable<Uint8Array>, depth: number): AsyncGenerator<Uint8Array, undefined> {
    for await (const chunk of this.#decoded(chunks)) {
      const bytes = (this.#bytes[depth] ?? 0) + chunk.length;
      this.#bytes[depth] = bytes;
      checkLimit(bytes, this.#options.limit ?? inputLimits.unpacked);
      yield chunk;
    }
  }

  /** Yields the output of a decoder. An error of the decoder itself is treated as damage. */
  async *#decoded<T>(items: AsyncIterable<T>): AsyncGenerator<T, undefined> {
    const { signal } = this.#options;
    try {
      for await (const item of items) {
        signal?.throwIfAborted();
        yield item;
      }
    } catch (thrown) {
      const cause = workError(thrown);
      signal?.throwIfAborted();
      const isKnown = [SnapshotError, FileError, InputLimitError].some((type) => cause instanceof type);
      // The decryption describes its damage itself.
      const isDamage = cause instanceof SnapshotError && cause.fault === 'archive';
      if ((isKnown && !isDamage) || cause === this.#sourceError) throw cause;
      const error = isDamage ? cause : unpackingError(cause);
      if (!this.#options.onDamage) throw error;
      this.#options.onDamage(error);
    }
  }
}
