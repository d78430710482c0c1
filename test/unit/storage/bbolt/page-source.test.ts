import { assert, array, constantFrom, nat, property, tuple } from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import type { File } from '../../../../src/base/index.ts';
import { Database } from '../../../../src/storage/bbolt/index.ts';
import { encodeMeta } from '../../../../src/storage/bbolt/meta.ts';
import { PageSource } from '../../../../src/storage/bbolt/page-source.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { databaseOf, fileWith, PATH, problemsOf, readTree, type Tree } from '../../../support/bbolt/trees.ts';

const CHUNK = 64 * 1024;

function openBytes(bytes: Uint8Array): { file: File; files: MemoryFiles } {
  const files = new MemoryFiles();
  files.put(PATH, bytes);
  return { file: files.open(PATH, 'read'), files };
}

/** Returns bytes whose values depend on their position. */
function pattern(length: number): Buffer {
  const bytes = Buffer.alloc(length);
  for (let i = 0; i < length; i++) bytes[i] = (Math.imul(i, 0x9e3779b1) >>> 23) & 0xff;
  return bytes;
}

describe('PageSource', () => {
  it("PageSource returns the file's bytes, in whatever order they are read", async () => {
    const bytes = pattern(CHUNK * 5 + 1000);
    const { file } = openBytes(bytes);
    const source = new PageSource(file, bytes.length);
    const length = constantFrom(1, 80, 1024, 4096, CHUNK - 1, CHUNK, CHUNK + 1, CHUNK * 2 + 5);
    await assert(
      property(array(tuple(nat({ max: bytes.length - 1 }), length), { maxLength: 30 }), (reads) => {
        for (const [from, wanted] of reads) {
          const size = Math.min(wanted, bytes.length - from);
          const into = Buffer.alloc(size + 7);
          source.read(from, into, 7, size);
          expect(into.subarray(7).equals(bytes.subarray(from, from + size))).toBe(true);
        }
      }),
    );
  });

  it('PageSource reads a chunk once for all its pages, and again after it was evicted', () => {
    // The cache has 8 MiB, so chunks that are 128 apart share a slot.
    const { file, files } = openBytes(Buffer.alloc(CHUNK * 129));
    const source = new PageSource(file, CHUNK * 129);
    const into = Buffer.alloc(4096);
    const reads = (): number => files.calls.filter((call) => call.startsWith('read')).length;
    for (let page = 0; page < 16; page++) source.read(page * 4096, into, 0, 4096);
    expect(reads()).toBe(1);
    for (let page = 0; page < 16; page++) source.read(CHUNK * 128 + page * 4096, into, 0, 4096);
    expect(reads()).toBe(5);
    source.read(0, into, 0, 4096);
    expect(reads()).toBe(6);
  });

  it('PageSource reads only the wanted pages, and keeps its chunks, while the reads jump through a large file', () => {
    const bytes = pattern(CHUNK * 257);
    const { file } = openBytes(bytes);
    const readAt = vi.spyOn(file, 'readAt');
    const source = new PageSource(file, bytes.length);
    const into = Buffer.alloc(4096);
    for (const chunk of [0, 128, 256, 128, 256, 128, 256, 128, 256, 0]) {
      source.read(chunk * CHUNK, into, 0, 4096);
      expect(into.equals(bytes.subarray(chunk * CHUNK, chunk * CHUNK + 4096))).toBe(true);
    }
    expect(readAt.mock.calls.map(([buffer]) => buffer.length)).toEqual([CHUNK, ...Array(8).fill(4096)]);
  });

  describe('in order', () => {
    const bytes = pattern(CHUNK * 14 + 5000);
    /** Reads and checks the first page of each chunk. Returns the read calls on the file. */
    function readChunks(chunks: readonly number[]): string[] {
      const { file, files } = openBytes(bytes);
      const source = new PageSource(file, bytes.length);
      const into = Buffer.alloc(4096);
      for (const chunk of chunks) {
        source.read(chunk * CHUNK, into, 0, 4096);
        expect(into.equals(bytes.subarray(chunk * CHUNK, chunk * CHUNK + 4096))).toBe(true);
      }
      return files.calls.filter((call) => call.startsWith('read'));
    }

    it.each([
      ['one after another', [0, 1, 2, 3, 4, 5, 6, 7, 8], 3],
      // Detecting the end of the file takes one more call.
      ['up to where the file ends', [8, 9, 10, 11, 12, 13, 14], 4],
      ['with others between', [4, 5, 0, 6, 0, 7, 8, 0, 9, 10], 4],
      ['with a step back', [4, 5, 6, 5, 4, 7, 8], 2],
      ['not at all', [9, 7, 5, 3, 1], 5],
    ])('PageSource reads ahead during sequential access: %s', (_, chunks, calls) => {
      expect(readChunks(chunks)).toHaveLength(calls);
    });

    it('PageSource returns no stale read-ahead data after a failed read', () => {
      const { file, files } = openBytes(bytes);
      const source = new PageSource(file, bytes.length);
      const into = Buffer.alloc(4096);
      for (const chunk of [0, 1]) source.read(chunk * CHUNK, into, 0, 4096);
      files.fault = (operation) => (operation === 'read' ? 'EIO' : undefined);
      expect(() => source.read(5 * CHUNK, into, 0, 4096)).toThrow('input/output error');
      files.fault = () => undefined;
      for (const chunk of [2, 1, 5]) {
        source.read(chunk * CHUNK, into, 0, 4096);
        expect(into.equals(bytes.subarray(chunk * CHUNK, chunk * CHUNK + 4096))).toBe(true);
      }
    });
  });

  it('PageSource returns no stale chunk data after a failed read', () => {
    const { file, files } = openBytes(pattern(CHUNK * 200));
    const source = new PageSource(file, CHUNK * 200);
    const into = Buffer.alloc(4096);
    // The next read is the one that replaces the first chunk.
    for (const chunk of [0, 128, 128, 128]) source.read(chunk * CHUNK, into, 0, 4096);
    files.fault = (operation) => (operation === 'read' ? 'EIO' : undefined);
    expect(() => source.read(CHUNK * 128, into, 0, 4096)).toThrow('input/output error');
    files.fault = () => undefined;
    source.read(0, into, 0, 4096);
    expect(into.equals(pattern(4096))).toBe(true);
  });

  it.each([
    [0, 1001],
    [1000, 1],
    [999, 2],
    [CHUNK, 1],
  ])('PageSource throws for a read beyond its size: %i + %i', (position, length) => {
    const { file } = openBytes(Buffer.alloc(CHUNK * 2));
    expect(() => new PageSource(file, 1000).read(position, Buffer.alloc(length), 0, length)).toThrow(
      `truncated database: a page ends at byte ${position + length}, beyond the end of the file`,
    );
  });

  it.each([100, CHUNK + 100])('PageSource throws if the file has become shorter than %i bytes', (size) => {
    const { file } = openBytes(Buffer.alloc(50));
    const source = new PageSource(file, size);
    expect(() => source.read(size - 100, Buffer.alloc(100), 0, 100)).toThrow('truncated database');
  });
});

describe('large files', () => {
  it('a large database is read through a cache that is much smaller than the file', () => {
    const keys: Record<string, string> = {};
    for (let i = 0; i < 3000; i++)
      keys[i.toString(16).padStart(4, '0')] = (i % 256).toString(16).padStart(2, '0').repeat(3500);
    const tree: Tree = { '01': keys, '02': { '03': 'ff' } };
    const files = fileWith(tree);
    expect(files.bytes(PATH).length).toBeGreaterThan(10 * 1024 * 1024);
    const database = databaseOf(files);
    expect(problemsOf(database)).toEqual([]);
    expect(readTree(database.root)).toEqual(tree);
    // Read backwards, so that the cache does not help.
    const bucket = database.bucket(Buffer.of(1))!;
    for (let i = 2999; i >= 0; i -= 97) {
      const key = i.toString(16).padStart(4, '0');
      expect(bucket.get(Buffer.from(key, 'hex'))?.toString('hex')).toBe(keys[key]);
    }
  });

  it.each([2 ** 20 + 3, 2 ** 31, 2 ** 32 - 1])('a database can have a page with the id %i', (id) => {
    const pageSize = 4096;
    const pages = new Map<number, Buffer>();
    const page = (at: number): Buffer => {
      const bytes = pages.get(at) ?? Buffer.alloc(pageSize);
      pages.set(at, bytes);
      return bytes;
    };
    // The distant page is a branch with one element. It points to the preceding leaf, which has one bucket with one
    // key.
    const inner = new Database(fileWith({ '6b': { '01': '02' } }).open(PATH, 'read'));
    inner.reader.readRaw(inner.meta.rootPage * pageSize, page(id - 1), pageSize);
    page(id - 1).writeBigUInt64LE(BigInt(id - 1));
    page(id).writeBigUInt64LE(BigInt(id));
    page(id).writeUInt16LE(1, 8);
    page(id).writeUInt16LE(1, 10);
    page(id).writeUInt32LE(16, 16);
    page(id).writeUInt32LE(1, 20);
    page(id).writeBigUInt64LE(BigInt(id - 1), 24);
    page(id).write('k', 32);
    const meta = { pageSize, rootPage: id, rootSequence: 0n, freelistPage: undefined, pageCount: id + 1, txid: 1n };
    page(1).set(encodeMeta(meta));
    page(0).set(encodeMeta({ ...meta, txid: 0n }));
    const file = sparseFile(pages, pageSize, (id + 2) * pageSize);
    const database = new Database(file);
    expect(database.size).toBe((id + 1) * pageSize);
    expect(readTree(database.root)).toEqual({ '6b': { '01': '02' } });
    page(1).set(encodeMeta({ ...meta, pageCount: 2 ** 32 + 1 }));
    const larger = sparseFile(pages, pageSize, 2 ** 60);
    expect(() => new Database(larger)).toThrow('invalid database: its meta page counts more than 4294967296 pages');
  });
});

describe('a huge page', () => {
  it('a page that claims a huge size is treated as corrupt and is not read', () => {
    const pageSize = 4096;
    const pageCount = 100_000;
    const leaf = Buffer.alloc(pageSize);
    leaf.writeBigUInt64LE(3n);
    leaf.writeUInt16LE(2, 8);
    leaf.writeUInt16LE(1, 10);
    leaf.writeUInt32LE(80_000, 12);
    leaf.writeUInt32LE(16, 20);
    leaf.writeUInt32LE(1, 24);
    leaf.writeUInt32LE(300_000_000, 28);
    const meta = { pageSize, rootPage: 3, rootSequence: 0n, freelistPage: undefined, pageCount, txid: 1n };
    const pages = new Map([
      [1, Buffer.from(encodeMeta(meta))],
      [3, leaf],
    ]);
    const database = new Database(sparseFile(pages, pageSize, pageCount * pageSize));
    const message = 'page 3: holds 300000033 bytes, more than can be read';
    expect(() => database.root.cursor().first()).toThrow(message);
    expect(problemsOf(database)).toEqual([`${message} (stack: [3])`]);
  });
});

/** A file that contains only zeros, except for the given pages. */
function sparseFile(pages: ReadonlyMap<number, Buffer>, pageSize: number, size: number): File {
  const { file } = openBytes(Buffer.alloc(0));
  return Object.assign(Object.create(file), {
    size: () => size,
    readAt: (into: Uint8Array, position: number) => {
      const count = Math.min(into.length, size - position);
      for (let done = 0; done < count;) {
        const at = position + done;
        const inPage = at % pageSize;
        const piece = pages.get(Math.floor(at / pageSize))?.subarray(inPage, inPage + count - done);
        if (piece) into.set(piece, done);
        else into.fill(0, done, done + pageSize - inPage);
        done += pageSize - inPage;
      }
      return count;
    },
  });
}
