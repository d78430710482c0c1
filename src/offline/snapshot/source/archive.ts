/** Finds the databases in an archive, so that a hint can name the member to extract. Nothing is extracted here. */
import { pipeline, Readable } from 'node:stream';
import { constants, createGunzip, inflateRawSync } from 'node:zlib';
import { type File, readFully, readFullyAsync } from '../../../base/index.ts';
import { hasDigest } from './digest.ts';
import { startsLikeDatabase } from './formats.ts';

export interface ArchivedDatabase {
  readonly name: string;
  /** False for the database of a member, which has no digest. */
  readonly isSnapshot: boolean;
}

const BLOCK_BYTES = 512;
const CHUNK_BYTES = 256 * 1024;
/** Of a long name, or of the directory of a zip archive. */
const MAX_METADATA_BYTES = 16 * 1024 * 1024;

/** Returns undefined if the archive cannot be read to its end. */
export async function databasesInTar(file: File, isGzip: boolean): Promise<ArchivedDatabase[] | undefined> {
  const chunks = isGzip ? pipeline(Readable.from(chunksOf(file)), createGunzip(), () => undefined) : chunksOf(file);
  const reader = new ChunkReader(chunks);
  const found: ArchivedDatabase[] = [];
  try {
    for (let longName: string | undefined; ; ) {
      const header = await reader.take(BLOCK_BYTES, BLOCK_BYTES);
      if (header[0] === 0) return found;
      // GNU tar writes sizes from 8 GiB on in binary.
      const size = header[124] === 0x80 ? header.readUIntBE(130, 6) : Number.parseInt(textAt(header, 124, 12), 8);
      if (!(size >= 0)) return undefined;
      const type = textAt(header, 156, 1);
      const kept = Math.min(size, type === 'L' || type === 'x' ? MAX_METADATA_BYTES : BLOCK_BYTES);
      const start = await reader.take(Math.ceil(size / BLOCK_BYTES) * BLOCK_BYTES, kept);
      const prefix = textAt(header, 257, 6) === 'ustar' ? textAt(header, 345, 155) : '';
      const name = longName ?? (prefix && `${prefix}/`) + textAt(header, 0, 100);
      if (startsLikeDatabase(start)) found.push({ name, isSnapshot: hasDigest(size) });
      if (type === 'L') longName = textAt(start, 0, size);
      else longName = type === 'x' ? /^\d+ path=(.*)$/m.exec(start.toString())?.[1] : undefined;
    }
  } catch {
    return undefined;
  } finally {
    await reader.close();
  }
}

const textAt = (bytes: Buffer, start: number, length: number): string =>
  bytes.toString('utf8', start, start + length).split('\0', 1)[0] ?? '';

async function* chunksOf(file: File): AsyncGenerator<Buffer> {
  for (let position = 0; position < file.size(); position += CHUNK_BYTES) {
    const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
    yield chunk.subarray(0, await readFullyAsync(file, chunk, position));
  }
}

class ChunkReader {
  readonly #chunks: AsyncIterator<Buffer>;
  #rest: Buffer = Buffer.alloc(0);

  constructor(chunks: AsyncIterable<Buffer>) {
    this.#chunks = chunks[Symbol.asyncIterator]();
  }

  /** Reads `length` bytes, and returns the first `kept` of them. */
  async take(length: number, kept: number): Promise<Buffer> {
    const start = Buffer.alloc(kept);
    for (let done = 0; done < length; ) {
      if (this.#rest.length === 0) {
        const next = await this.#chunks.next();
        if (next.done) throw new Error('unexpected end of the archive');
        this.#rest = next.value;
      }
      const part = this.#rest.subarray(0, length - done);
      if (done < kept) part.copy(start, done);
      this.#rest = this.#rest.subarray(part.length);
      done += part.length;
    }
    return start;
  }

  async close(): Promise<void> {
    await this.#chunks.return?.();
  }
}

const ZIP_END = Buffer.from('504b0506', 'hex');
const MAX_ZIP_END_BYTES = 22 + 0xffff;
const ZIP64_MARK = 0xffffffff;
const ZipMethod = { STORED: 0, DEFLATED: 8 } as const;

/** Returns undefined if the directory of the archive cannot be read, or has the 64-bit format. */
export function databasesInZip(file: File): ArchivedDatabase[] | undefined {
  const read = (position: number, length: number): Buffer => {
    const bytes = Buffer.alloc(Math.min(length, MAX_METADATA_BYTES));
    return bytes.subarray(0, readFully(file, bytes, position));
  };
  const found: ArchivedDatabase[] = [];
  try {
    const tail = read(Math.max(0, file.size() - MAX_ZIP_END_BYTES), MAX_ZIP_END_BYTES);
    const end = tail.lastIndexOf(ZIP_END);
    if (end < 0 || tail.readUInt32LE(end + 16) === ZIP64_MARK) return undefined;
    const directory = read(tail.readUInt32LE(end + 16), tail.readUInt32LE(end + 12));
    for (let at = 0; at < directory.length; ) {
      const entry = directory.subarray(at);
      const [method, size, position] = [entry.readUInt16LE(10), entry.readUInt32LE(24), entry.readUInt32LE(42)];
      if (size === ZIP64_MARK || position === ZIP64_MARK) return undefined;
      const local = read(position, 30);
      const data = read(position + local.length + local.readUInt16LE(26) + local.readUInt16LE(28), 4096);
      const isEncrypted = (entry.readUInt16LE(8) & 1) === 1;
      const isReadable = !isEncrypted && (method === ZipMethod.STORED || method === ZipMethod.DEFLATED);
      const start =
        isReadable && method === ZipMethod.DEFLATED
          ? inflateRawSync(data, { finishFlush: constants.Z_SYNC_FLUSH })
          : data;
      if (isReadable ? size >= BLOCK_BYTES && startsLikeDatabase(start) : size > BLOCK_BYTES && hasDigest(size))
        found.push({ name: textAt(entry, 46, entry.readUInt16LE(28)), isSnapshot: hasDigest(size) });
      at += 46 + entry.readUInt16LE(28) + entry.readUInt16LE(30) + entry.readUInt16LE(32);
    }
    return found;
  } catch {
    return undefined;
  }
}
