import { assert, property } from 'fast-check';
import { describe, expect, it } from 'vitest';
import { BulkPlan, BulkStream, BulkWriter } from '../../../../src/storage/bbolt/index.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { anyTree, fileWith, PATH, writeTree } from '../../../support/bbolt/trees.ts';

const keyOf = (i: number): string => `k${String(i).padStart(6, '0')}`;

function planOf(sizes: readonly number[]): Uint8Array {
  const plan = new BulkPlan();
  plan.beginBucket('b');
  for (const [i, size] of sizes.entries()) plan.putSizes(keyOf(i).length, size);
  plan.endBucket();
  return plan.finish();
}

function* chunksOf(sizes: readonly number[], metaPages = planOf(sizes)): Generator<Uint8Array> {
  const stream = new BulkStream(metaPages);
  stream.beginBucket('b');
  for (const [i, size] of sizes.entries()) {
    stream.put(keyOf(i), Buffer.alloc(size, 1 + (i % 255)));
    for (let chunk = stream.nextChunk(); chunk; chunk = stream.nextChunk()) yield chunk;
  }
  stream.endBucket();
  yield* stream.finish();
}

function written(sizes: readonly number[]): Uint8Array {
  const files = new MemoryFiles();
  const writer = new BulkWriter(files.open(PATH, 'create'));
  writer.beginBucket('b');
  for (const [i, size] of sizes.entries()) writer.put(keyOf(i), Buffer.alloc(size, 1 + (i % 255)));
  writer.endBucket();
  writer.finish();
  return files.bytes(PATH);
}

describe('a database that is produced in order', () => {
  it('a streamed database has the same bytes as a database that is written to a file', async () => {
    const hasSameBytes = property(anyTree, (tree) => {
      const plan = new BulkPlan();
      writeTree(plan, tree);
      const stream = new BulkStream(plan.finish());
      writeTree(stream, tree);
      expect(Buffer.concat([...stream.finish()]).equals(fileWith(tree).bytes(PATH))).toBe(true);
    });
    await assert(hasSameBytes, { numRuns: 100 });
  });

  it.each([
    ['small values', Array.from({ length: 20_000 }, (_, i) => (i * 7919) % 2500)],
    [
      'pages that are larger than a chunk',
      Array.from({ length: 80 }, (_, i) => (i >= 60 && i < 64 ? 2_500_000 : 300_000)),
    ],
  ])('a streamed chunk stays valid until two more chunks have been returned: %s', (_, sizes) => {
    const expected = Buffer.from(written(sizes));
    let position = 0;
    let count = 0;
    let before: Uint8Array[] = [];
    // The slowest allowed consumer, which reads each chunk as late as possible.
    const consume = (chunk: Uint8Array): void => {
      expect(expected.subarray(position, (position += chunk.length)).equals(chunk)).toBe(true);
      count++;
    };
    for (const chunk of chunksOf(sizes)) {
      before = [...before, chunk];
      if (before.length > 2) consume(before.shift()!);
    }
    for (const chunk of before) consume(chunk);
    expect(position).toBe(expected.length);
    expect(count).toBeGreaterThan(5);
  });

  it('streaming a database fails if its content has changed since its page layout was planned', () => {
    expect(() => [...chunksOf([9000], planOf([10]))]).toThrow('the database differs from its plan');
  });
});
