/**
 * Puts the holes back into the sparse files of a tar archive, which the tar decoder does not do. A sparse file is
 * stored as its regions with data, and a map of where they belong. See "Sparse Formats" in the manual of GNU tar.
 */
import { printable } from '../../../../base/index.ts';
import { SnapshotError } from '../../errors.ts';

const BLOCK_BYTES = 512;
const ZEROS = Buffer.alloc(64 * 1024);
/** Limits the memory for the map of one file, and for a pax header. */
const MAX_MAP_BYTES = 32 * 1024 * 1024;
const Header = { SIZE: 124, CHECKSUM: 148, TYPE: 156, MAP: 386, IS_EXTENDED: 482, REAL_SIZE: 483 } as const;
/** The offset of the "is extended" flag in a continuation block of a GNU map. The regions come before it. */
const EXTENSION_IS_EXTENDED = 504;
const NUMBER_BYTES = 12;

/** The offset and the length of each region, in one list. */
type SparseMap = readonly number[];

const paddingOf = (size: number): number => (BLOCK_BYTES - (size % BLOCK_BYTES)) % BLOCK_BYTES;

/** Passes a tar archive through, and converts sparse files in GNU tar's own format to ordinary files. */
export async function* withoutGnuSparse(archive: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, undefined> {
  const reader = new ByteReader(archive);
  let paxSize: number | undefined;
  for (;;) {
    const header = await reader.read(BLOCK_BYTES);
    // Leave the end of the archive, or a damaged header, for the decoder to handle.
    if (header.length < BLOCK_BYTES || numberAt(header, Header.CHECKSUM, 8) !== checksumOf(header)) {
      yield header;
      return yield* reader.stream(Infinity);
    }
    const type = header.toString('latin1', Header.TYPE, Header.TYPE + 1);
    const size = paxSize ?? numberAt(header, Header.SIZE);
    paxSize = undefined;
    if (type === 'S') {
      const realSize = numberAt(header, Header.REAL_SIZE);
      const map = await readGnuMap(header, reader);
      yield ordinaryHeader(header, realSize);
      yield* withHoles(reader, map, realSize);
      await reader.read(paddingOf(size));
      yield ZEROS.subarray(0, paddingOf(realSize));
    } else if (type === 'x' && size <= MAX_MAP_BYTES) {
      const records = await reader.read(size + paddingOf(size));
      const text = /(?:^|\n)\d+ size=(\d+)\n/.exec(records.toString('latin1'))?.[1];
      if (text !== undefined) paxSize = Number(text);
      yield Buffer.concat([header, records]);
    } else {
      yield header;
      yield* reader.stream(size + paddingOf(size));
    }
  }
}

async function readGnuMap(header: Buffer, reader: ByteReader): Promise<SparseMap> {
  const map: number[] = [];
  let [block, start, flagAt]: [Buffer, number, number] = [header, Header.MAP, Header.IS_EXTENDED];
  for (;;) {
    for (let at = start; at < flagAt && block[at] !== 0; at += NUMBER_BYTES) map.push(numberAt(block, at));
    if (block[flagAt] === 0) return map;
    [block, start, flagAt] = [await reader.read(BLOCK_BYTES), 0, EXTENSION_IS_EXTENDED];
    if (block.length < BLOCK_BYTES || map.length * NUMBER_BYTES > MAX_MAP_BYTES) throw invalidMap();
  }
}

function ordinaryHeader(sparse: Buffer, size: number): Buffer {
  const header = Buffer.from(sparse).fill(0, Header.MAP);
  header.write('0', Header.TYPE);
  // Limit the size to what the header's twelve octal digits can hold. That is safe, because a file of that size exceeds
  // our limit on unpacked bytes anyway.
  const octal = Math.min(size, 8 ** NUMBER_BYTES - 1).toString(8);
  header.write(octal.padStart(NUMBER_BYTES, '0'), Header.SIZE);
  header.write(`${checksumOf(header).toString(8).padStart(7, '0')}\0`, Header.CHECKSUM);
  return header;
}

/** For the checksum, the checksum field itself is read as eight spaces. */
const checksumOf = (header: Buffer): number =>
  header.reduce((sum, byte, at) => sum + (at >= Header.CHECKSUM && at < Header.TYPE ? 0x20 : byte), 0);

/** Reads a number from a tar header. It is stored in octal or, if it is large, in binary with the highest bit set. */
const numberAt = (block: Buffer, at: number, length = NUMBER_BYTES): number =>
  block[at] === 0x80
    ? block.readUIntBE(at + length - 6, 6)
    : Number.parseInt(block.toString('latin1', at, at + length), 8) || 0;

interface SparseFile {
  readonly name: string;
  readonly size: number;
  readonly chunks: AsyncIterable<Uint8Array>;
}

/** Returns undefined for a file whose pax header does not describe a sparse file. */
export function paxSparseFile(
  pax: Readonly<Record<string, string>>,
  storedName: string,
  stored: AsyncIterable<Uint8Array>,
): SparseFile | undefined {
  const field = (key: string): string | undefined => pax[`GNU.sparse.${key}`];
  const size = Number(field('realsize') ?? field('size'));
  if (Number.isNaN(size)) return undefined;
  const name = field('name') ?? storedName;
  const listed = field('map')?.split(',').map(Number);
  // GNU sparse format 0.0 repeats the same pax header keys for each region, and the tar decoder keeps only the last
  // values. Such a file therefore cannot be rebuilt.
  if (listed === undefined && field('major') !== '1') {
    if (!/(^|[./])db$/.test(name)) return undefined;
    throw new SnapshotError('packed', `${printable(name)} in the tar archive has an obsolete sparse format`, {
      hint: 'extract the snapshot first, with tar',
    });
  }
  async function* chunks(): AsyncGenerator<Uint8Array, undefined> {
    const reader = new ByteReader(stored);
    yield* withHoles(reader, listed ?? (await readPaxMap(reader)), size);
    if ((await reader.read(1)).length > 0) throw invalidMap();
  }
  return { name, size, chunks: chunks() };
}

/** In format 1.0, the data begins with blocks of decimal lines: the number of regions, then the map. */
async function readPaxMap(reader: ByteReader): Promise<SparseMap> {
  const numbers: number[] = [];
  for (let rest = '', bytes = 0; numbers.length <= 2 * (numbers[0] ?? 0); bytes += BLOCK_BYTES) {
    const block = await reader.read(BLOCK_BYTES);
    if (block.length < BLOCK_BYTES || bytes > MAX_MAP_BYTES || rest.length > BLOCK_BYTES) throw invalidMap();
    const lines = (rest + block.toString('latin1')).split('\n');
    rest = lines.pop() ?? '';
    numbers.push(...lines.map(Number));
  }
  return numbers.slice(1);
}

async function* withHoles(data: ByteReader, map: SparseMap, size: number): AsyncGenerator<Uint8Array, undefined> {
  let position = 0;
  for (let at = 0; at <= map.length; at += 2) {
    const [offset = size, length = 0] = map.slice(at, at + 2);
    if (!(offset >= position && length >= 0 && offset + length <= size)) throw invalidMap();
    for (; position < offset; position += ZEROS.length) yield ZEROS.subarray(0, offset - position);
    position = offset;
    for await (const chunk of data.stream(length)) {
      position += chunk.length;
      yield chunk;
    }
    if (position < offset + length) throw new Error('a sparse file ends too early');
  }
}

const invalidMap = (): Error => new Error('the map of a sparse file is invalid');

/** Reads a given number of bytes from a stream. Both methods return fewer bytes at the end of the stream. */
class ByteReader {
  readonly #input: AsyncIterator<Uint8Array>;
  #rest: Uint8Array = new Uint8Array(0);

  constructor(input: AsyncIterable<Uint8Array>) {
    this.#input = input[Symbol.asyncIterator]();
  }

  async *stream(length: number): AsyncGenerator<Uint8Array, undefined> {
    for (let left = length; left > 0;) {
      if (this.#rest.length === 0) {
        const next = await this.#input.next();
        if (next.done === true) return;
        this.#rest = next.value;
      }
      const chunk = this.#rest.subarray(0, Math.min(left, this.#rest.length));
      this.#rest = this.#rest.subarray(chunk.length);
      left -= chunk.length;
      yield chunk;
    }
  }

  async read(length: number): Promise<Buffer> {
    const chunks: Uint8Array[] = [];
    for await (const chunk of this.stream(length)) chunks.push(chunk);
    return Buffer.concat(chunks);
  }
}
