/** Decompresses zstd (RFC 8878). fzstd decodes all that it is given at once, so it gets one block at a time. */
import { Decompress } from 'fzstd';
import { SnapshotError } from '../../errors.ts';

const FRAME_MAGIC = 0xfd2fb528;
/** The last four bits can have any value. */
const SKIPPABLE_MAGIC = 0x184d2a5;
const MAX_BLOCK_BYTES = 128 * 1024;
/** The memory that a frame may ask for. The program zstd has the same limit. */
const MAX_WINDOW_BYTES = 128 * 1024 * 1024;
const RUN_BLOCK = 1;

export async function* decompressZstd(input: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, undefined> {
  const reader = new ByteReader(input);
  try {
    while (await reader.has(1)) {
      const magic = await reader.take(4);
      if (magic.readUInt32LE() === FRAME_MAGIC) yield* frame(reader, magic);
      else if (magic.readUInt32LE() >>> 4 === SKIPPABLE_MAGIC) await skipFrame(reader);
      else throw new Error('invalid zstd frame');
    }
  } finally {
    await reader.close();
  }
}

async function skipFrame(reader: ByteReader): Promise<void> {
  for (let left = (await reader.take(4)).readUInt32LE(); left > 0; left -= MAX_BLOCK_BYTES)
    await reader.take(Math.min(left, MAX_BLOCK_BYTES));
}

async function* frame(reader: ByteReader, magic: Buffer): AsyncGenerator<Uint8Array, undefined> {
  const flags = (await reader.take(1)).readUInt8();
  const isOneSegment = (flags & 0x20) !== 0;
  const window = await reader.take(isOneSegment ? 0 : 1);
  const dictionary = await reader.take((1 << (flags & 3)) >> 1);
  const size = await reader.take(flags >> 6 === 0 ? Number(isOneSegment) : 1 << (flags >> 6));
  const windowBytes = isOneSegment
    ? size.reduceRight((sum, byte) => sum * 256 + byte, 0)
    : 2 ** (10 + (window.readUInt8() >> 3));
  if (windowBytes > MAX_WINDOW_BYTES || dictionary.some((byte) => byte !== 0)) {
    throw new SnapshotError('packed', 'zstd with a dictionary, or a window of more than 128 MiB, is not supported', {
      hint: 'unpack it first with zstd -d, and the option --long or -D that it was packed with',
    });
  }
  const output: Uint8Array[] = [];
  const decoder = new Decompress((block) => output.push(block));
  let header = [magic, Buffer.of(flags), window, dictionary, size];
  for (let isLast = false; !isLast; header = []) {
    const blockHeader = await reader.take(3);
    const fields = blockHeader.readUIntLE(0, 3);
    if (fields >> 3 > MAX_BLOCK_BYTES) throw new Error('invalid zstd block');
    isLast = (fields & 1) === 1;
    const checksumBytes = isLast ? flags & 4 : 0;
    const block = await reader.take((((fields >> 1) & 3) === RUN_BLOCK ? 1 : fields >> 3) + checksumBytes);
    decoder.push(Buffer.concat([...header, blockHeader, block]), isLast);
    yield* output.splice(0);
  }
}

class ByteReader {
  readonly #chunks: AsyncIterator<Uint8Array, unknown>;
  #rest: Buffer = Buffer.alloc(0);

  constructor(chunks: AsyncIterable<Uint8Array>) {
    this.#chunks = chunks[Symbol.asyncIterator]();
  }

  async has(length: number): Promise<boolean> {
    while (this.#rest.length < length) {
      const next = await this.#chunks.next();
      if (next.done === true) return false;
      this.#rest = Buffer.concat([this.#rest, next.value]);
    }
    return true;
  }

  async take(length: number): Promise<Buffer> {
    if (!(await this.has(length))) throw new Error('unexpected end of file');
    const bytes = this.#rest.subarray(0, length);
    this.#rest = this.#rest.subarray(length);
    return bytes;
  }

  async close(): Promise<void> {
    await this.#chunks.return?.();
  }
}
