/** Lists the files of tar and zip archives. Their names are only displayed, and are never used as paths to write to. */
import { Readable } from 'node:stream';
import { callbackify } from 'node:util';
import zlib from 'node:zlib';
import { readFully, readFullyAsync } from '../../../../base/files/read-write.ts';
import { type File, messageOf, onRelease, printable } from '../../../../base/index.ts';
import { SnapshotError } from '../../errors.ts';
import { paxSparseFile, withoutGnuSparse } from './sparse.ts';

export interface ArchivedFile {
  readonly name: string;
  /** The size in bytes, or undefined if it is known only after the file has been read. */
  readonly size: number | undefined;
  /** The modification time. Undefined if the archive has none, or stores it without a time zone. */
  readonly modifiedMs: number | undefined;
  /** The file's content. It must be read to its end before the archive's next file is requested. */
  readonly chunks: AsyncIterable<Uint8Array>;
}

const CHUNK_BYTES = 64 * 1024;

export async function* chunksOf(file: File, start = 0, end = file.size()): AsyncGenerator<Buffer, undefined> {
  for (let position = start; position < end;) {
    const chunk = Buffer.allocUnsafe(Math.min(CHUNK_BYTES, end - position));
    const length = await readFullyAsync(file, chunk, position);
    if (length === 0) return;
    position += length;
    yield chunk.subarray(0, length);
  }
}

/** Decompresses a stream with a zlib decompressor, and yields all of its output. */
export async function* inflate(
  input: AsyncIterable<Uint8Array>,
  inflater: zlib.Gunzip | zlib.InflateRaw | zlib.ZstdDecompress,
): AsyncGenerator<Buffer, undefined> {
  const source = Readable.from(input, { objectMode: false }).on('error', (error) => inflater.destroy(error));
  // If the input is truncated, zlib fails on its last write and drops that write's output. Send an empty last write, so
  // that no data is lost.
  source.on('end', () => inflater.write(Buffer.alloc(0), () => inflater.end()));
  using _source = onRelease(() => source.destroy());
  try {
    const output: AsyncIterable<Buffer> = source.pipe(inflater, { end: false });
    yield* output;
  } catch (error) {
    // After an error, the stream's iterator omits the output that is still buffered, so read that output directly.
    for (let rest: unknown = inflater.read(); rest instanceof Buffer; rest = inflater.read()) yield rest;
    throw error;
  }
}

/** The limits of the tar decoder, by the messages of its errors. */
const TAR_LIMITS: ReadonlyMap<string, string> = new Map([
  ['Too many global attributes.', 'a global header of the tar archive has more than 512 entries'],
  ['Tar metadata entry exceeds maximum size.', 'a header of the tar archive is larger than 8 MiB'],
]);

/** Returns the error for a decoder's failure. An archive that exceeds a limit is not damaged. */
export function unpackingError(cause: unknown): SnapshotError {
  const limit = TAR_LIMITS.get(messageOf(cause));
  if (limit !== undefined) return new SnapshotError('packed', limit, { hint: 'extract the snapshot first, with tar' });
  return new SnapshotError('archive', `the packed file is cut short or damaged: ${messageOf(cause)}`, { cause });
}

/** These entries are skipped, because they would look like empty backups. */
const WITHOUT_CONTENT = new Set<unknown>(['link', 'symlink', 'directory', 'fifo', 'character-device', 'block-device']);

/**
 * The tar decoder drops the bytes that it has buffered if its input is cut short or fails. `salvage` needs those bytes,
 * so the end of the input is held back until a read of the decoder finds nothing.
 */
class HeldEnd {
  #end: (() => void) | undefined;
  #isReading = false;
  #timer: NodeJS.Immediate | undefined;

  hold(end: () => Promise<void>): void {
    // The reading side gets the error.
    this.#end = () => void end().catch(() => undefined);
    this.#setReading(this.#isReading);
  }

  async *read<Item>(stream: AsyncIterable<Item>): AsyncGenerator<Item, undefined> {
    this.#setReading(true);
    for await (const item of stream) {
      this.#setReading(false);
      yield item;
      this.#setReading(true);
    }
    this.#setReading(false);
  }

  /** The decoder does no I/O, so it answers a read before the next turn of the event loop, or not at all. */
  #setReading(isReading: boolean): void {
    this.#isReading = isReading;
    clearImmediate(this.#timer);
    if (isReading && this.#end !== undefined) this.#timer = setImmediate(this.#end);
  }
}

export async function* filesInTar(input: AsyncIterable<Uint8Array>): AsyncGenerator<ArchivedFile, undefined> {
  const { createTarDecoder } = await import('modern-tar');
  // Without `strict`, a truncated archive would end without an error.
  const { readable, writable } = createTarDecoder({ strict: true });
  const writer = writable.getWriter();
  const write = async (): Promise<void> => {
    for await (const chunk of withoutGnuSparse(input)) await writer.write(chunk);
  };
  const end = new HeldEnd();
  write().then(
    () => end.hold(() => writer.close()),
    (error: unknown) => end.hold(() => writer.abort(error)),
  );
  for await (const { header, body } of end.read(readable)) {
    const { name, size, mtime, type, pax = {} } = header;
    const chunks = end.read(body);
    if (WITHOUT_CONTENT.has(type)) await body.cancel();
    else yield { name, size, modifiedMs: mtime?.getTime(), chunks, ...paxSparseFile(pax, name, chunks) };
  }
}

export const ZipMethod = { STORED: 0, DEFLATED: 8 } as const;
/** The extra fields with a time in UTC: Unix and NTFS. */
const TIME_FIELDS = [0x5455, 0x000a];

export async function* filesInZip(file: File): AsyncGenerator<ArchivedFile, undefined> {
  const { default: yauzl } = await import('yauzl');
  const reader = new (class extends yauzl.RandomAccessReader {
    override read = callbackify(async (into: Buffer, offset: number, length: number, position: number) => {
      if (readFully(file, into.subarray(offset, offset + length), position) < length)
        throw new Error('unexpected end of file');
    });
  })();
  // With `decodeStrings`, an absolute name would be an error.
  const zip = await yauzl.fromRandomAccessReaderPromise(reader, file.size(), { decodeStrings: false });
  for await (const entry of zip.eachEntry()) {
    const { generalPurposeBitFlag, fileNameRaw, extraFields, compressionMethod: method } = entry;
    const name = yauzl.getFileNameLowLevel(generalPurposeBitFlag, fileNameRaw, extraFields, false);
    if (name.endsWith('/')) continue; // a directory
    if (entry.isEncrypted() || (method !== ZipMethod.STORED && method !== ZipMethod.DEFLATED)) {
      const what = entry.isEncrypted() ? 'is encrypted' : `has the unsupported compression method ${method}`;
      throw new SnapshotError('packed', `${printable(name)} in the zip archive ${what}`, {
        hint: 'extract the snapshot first, with unzip or 7z',
        reason: entry.isEncrypted() ? 'encrypted' : undefined,
      });
    }
    const { fileDataStart } = await zip.readLocalFileHeaderPromise(entry, { minimal: true });
    const stored = chunksOf(file, fileDataStart, fileDataStart + entry.compressedSize);
    const chunks =
      method === ZipMethod.STORED ? stored : inflate(stored, zlib.createInflateRaw({ chunkSize: CHUNK_BYTES }));
    const hasTime = extraFields.some(({ id }) => TIME_FIELDS.includes(id));
    yield {
      name,
      size: entry.uncompressedSize,
      modifiedMs: hasTime ? entry.getLastModDate().getTime() : undefined,
      chunks: checked(chunks, name, entry.crc32),
    };
  }
}

/** yauzl does not check the CRC. */
async function* checked(chunks: AsyncIterable<Buffer>, name: string, crc: number): AsyncGenerator<Buffer, undefined> {
  let actual = 0;
  for await (const chunk of chunks) {
    actual = zlib.crc32(chunk, actual);
    yield chunk;
  }
  if (actual !== crc) throw new Error(`wrong checksum of ${printable(name)}`);
}

export const gunzip = (input: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer, undefined> =>
  inflate(input, zlib.createGunzip({ chunkSize: CHUNK_BYTES }));
