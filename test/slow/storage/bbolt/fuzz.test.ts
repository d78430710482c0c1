import { array, assert, constantFrom, integer, nat, property, record, tuple } from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  BboltError,
  type Bucket,
  Checker,
  copyCompacted,
  Database,
  updateFile,
} from '../../../../src/storage/bbolt/index.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { encodeMeta } from '../../../../src/storage/bbolt/meta.ts';
import { anyOptions, anyTree, fileWith, PATH, type Tree } from '../../../support/bbolt/trees.ts';

/** Runs a function on arbitrary bytes. It may only throw a `BboltError`, whose message is then returned. */
function survives(run: () => void): string | undefined {
  try {
    run();
    return undefined;
  } catch (error) {
    if (!(error instanceof BboltError)) throw error;
    expect(error.message.length).toBeLessThan(300);
    return error.message;
  }
}

/** Visits every key of every bucket. A broken tree makes it throw. */
function walk(bucket: Bucket, depth: number): number {
  let keys = 0;
  const cursor = bucket.cursor();
  for (let found = cursor.first(); found; found = cursor.next()) {
    keys += cursor.key.length + cursor.value.length;
    const within = cursor.isBucket && depth < 8 ? bucket.bucket(cursor.key) : undefined;
    if (within) survives(() => (keys += walk(within, depth + 1)));
  }
  return keys;
}

/** Reads, walks, checks, copies and changes the file; counts the bytes that were read to do so. */
function exercise(bytes: Uint8Array): { readonly read: number; readonly sound: boolean } {
  const files = new MemoryFiles();
  files.put(PATH, bytes);
  let read = 0;
  let sound = false;
  files.fault = (operation) => {
    if (operation === 'read') read++;
    return undefined;
  };
  survives(() => {
    const database = new Database(files.open(PATH, 'read'));
    survives(() => walk(database.root, 0));
    const checker = new Checker(database);
    for (const steps = checker.run(); !steps.next().done;);
    sound = checker.problems.count === 0;
    const copied = survives(() => {
      for (const steps = copyCompacted(database, files.open('/copy', 'replace')); !steps.next().done;);
    });
    // A file that passes the check can be copied, unless it has an empty key. bbolt forbids writing an empty key, but
    // its check accepts one.
    if (sound) expect([undefined, 'key required']).toContain(copied);
  });
  survives(() =>
    updateFile(
      PATH,
      (root) => {
        root.bucketOrCreate('new').put('key', Buffer.alloc(3));
        for (const name of [Buffer.of(1), Buffer.of(2)]) if (root.bucket(name)) root.deleteBucket(name);
      },
      files,
    ),
  );
  return { read, sound };
}

const samples: Tree[] = [
  {
    '01': Object.fromEntries(Array.from({ length: 400 }, (_, i) => [i.toString(16).padStart(4, '0'), 'ab'.repeat(30)])),
    '02': { aa: 'bb' },
  },
  { '01': { aa: '00'.repeat(9000), bb: { cc: { dd: 'ee'.repeat(300) } } }, '02': {} },
];

/** Bytes that break sizes and ids rather than text. */
const nasty = constantFrom(0x00, 0x01, 0x02, 0x03, 0x04, 0x10, 0x7f, 0x80, 0xff);

describe('damaged files', () => {
  it('reading a database with randomly changed bytes either succeeds or throws a BboltError', async () => {
    await assert(
      property(
        nat({ max: 1 }),
        constantFrom('written' as const, 'absent' as const),
        array(record({ at: nat({ max: 2 ** 20 }), byte: nasty }), { minLength: 1, maxLength: 12 }),
        (which, freelist, changes) => {
          const bytes = fileWith(samples[which]!, { pageSize: 1024, freelist }).bytes(PATH);
          for (const { at, byte } of changes) bytes[at % bytes.length] = byte;
          exercise(bytes);
        },
      ),
      { numRuns: 400 },
    );
  });

  it('reading a database with damaged page headers and element tables either succeeds or throws a BboltError', async () => {
    await assert(
      property(
        nat({ max: 1 }),
        array(tuple(nat({ max: 40 }), nat({ max: 47 }), nasty), { minLength: 1, maxLength: 12 }),
        (which, changes) => {
          const bytes = fileWith(samples[which]!, { pageSize: 1024 }).bytes(PATH);
          const pages = bytes.length / 1024;
          for (const [page, at, byte] of changes) bytes[(2 + (page % (pages - 2))) * 1024 + at] = byte;
          exercise(bytes);
        },
      ),
      { numRuns: 600 },
    );
  });

  it('reading a database whose meta pages have random values but valid checksums either succeeds or throws a BboltError', async () => {
    const any = integer({ min: 0, max: 2 ** 31 });
    await assert(
      property(
        record({
          rootPage: nat({ max: 60 }),
          pageCount: constantFrom(0, 1, 2, 4, 20, 2 ** 40, 2 ** 53),
          freelistPage: any,
        }),
        constantFrom(1024, 4096, 2 ** 24),
        (change, pageSize) => {
          const files = fileWith(samples[0]!, { pageSize: 1024 });
          const bytes = files.bytes(PATH);
          const { meta } = new Database(files.open(PATH, 'read'));
          for (const txid of [0n, 1n]) {
            bytes.set(encodeMeta({ ...meta, ...change, pageSize, txid }).subarray(0, 80), Number(txid) * 1024);
          }
          exercise(bytes);
        },
      ),
      { numRuns: 200 },
    );
  });

  it('reading a database that is truncated at any point either succeeds or throws a BboltError', () => {
    const bytes = fileWith(samples[1]!, { pageSize: 1024 }).bytes(PATH);
    for (let length = 0; length < bytes.length; length += 97)
      expect(exercise(bytes.subarray(0, length)).sound).toBe(false);
  });

  it('reading a damaged database never reads more than a few times the size of the file', async () => {
    await assert(
      property(anyTree, anyOptions, nat(), nasty, (tree, options, at, byte) => {
        const bytes = fileWith(tree, options).bytes(PATH);
        bytes[at % bytes.length] = byte;
        expect(exercise(bytes).read).toBeLessThan(400 + bytes.length / 100);
      }),
      { numRuns: 100 },
    );
  });

  it('walking a damaged B+tree terminates even if several branch pages point to the same children', () => {
    // Twenty branches, each with forty references to the next: 40^20 paths through 22 pages.
    const pageSize = 1024;
    const bytes = Buffer.alloc(24 * pageSize);
    for (let page = 2; page < 22; page++) writeBranch(bytes.subarray(page * pageSize), page, page + 1, 40);
    bytes.writeBigUInt64LE(22n, 22 * pageSize);
    bytes.writeUInt16LE(2, 22 * pageSize + 8);
    for (const txid of [0n, 1n]) {
      const meta = { pageSize, rootPage: 2, rootSequence: 0n, freelistPage: undefined, pageCount: 24, txid };
      bytes.set(encodeMeta(meta), Number(txid) * pageSize);
    }
    const { read, sound } = exercise(bytes);
    expect(sound).toBe(false);
    expect(read).toBeLessThan(200);
  });
});

function writeBranch(page: Buffer, id: number, child: number, count: number): void {
  page.writeBigUInt64LE(BigInt(id));
  page.writeUInt16LE(1, 8);
  page.writeUInt16LE(count, 10);
  for (let i = 0; i < count; i++) {
    const at = 16 + i * 16;
    page.writeUInt32LE(16 + count * 16 + i - at, at);
    page.writeUInt32LE(1, at + 4);
    page.writeBigUInt64LE(BigInt(child), at + 8);
    page[16 + count * 16 + i] = i;
  }
}
