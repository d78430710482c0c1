/** Tests the boundaries of the limits in docs/reference/limits.md that are too large for test/integration/cli/limits. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { type InputLimit, inputLimits, limited } from '../../../src/base/index.ts';
import { firstKeys } from '../../../src/embed/data/first-keys.ts';
import { checkedSnapshotStream } from '../../../src/offline/snapshot/index.ts';
import { readInput } from '../../../src/operations/export-import/index.ts';
import { zipOf } from '../../support/archives.ts';
import { databaseOf, someHistory, withDigest } from '../../support/offline/scratch.ts';

const [MIB, GIB] = [2 ** 20, 2 ** 30];
const database = databaseOf(someHistory());

/** Yields `start`, and then repeats one chunk until `bytes` bytes have been yielded. */
async function* streamOf(bytes: number, start: Uint8Array = Buffer.of(), chunk = Buffer.alloc(16 * MIB)) {
  yield start;
  for (let left = bytes - start.length; left > 0; left -= chunk.length) yield chunk.subarray(0, left);
}

async function sizeOf(chunks: AsyncIterable<{ readonly length: number }>): Promise<number> {
  let bytes = 0;
  for await (const chunk of chunks) bytes += chunk.length;
  return bytes;
}

function lower(limit: InputLimit, maxBytes: number): void {
  const before = limit.maxBytes;
  onTestFinished(() => void Reflect.set(limit, 'maxBytes', before));
  Reflect.set(limit, 'maxBytes', maxBytes);
}

describe('at the real size', () => {
  it.each([
    ['an export', 64 * GIB, (bytes: number) => limited(streamOf(bytes), inputLimits.export)],
    ['an archive', 64 * GIB, (bytes: number) => limited(streamOf(bytes), inputLimits.unpacked)],
    ['the snapshot of a test cluster', 2 * GIB, (bytes: number) => limited(streamOf(bytes), inputLimits.testSnapshot)],
    [
      'a snapshot stream',
      2 * database.length + 256 * MIB,
      (bytes: number) => checkedSnapshotStream(streamOf(bytes, database)),
    ],
  ])('reading %s fails if the input is larger than %i bytes', async (_, maxBytes, read) => {
    expect(await sizeOf(read(maxBytes))).toBe(maxBytes);
    for (const bytes of [maxBytes + 1, Infinity]) await expect(sizeOf(read(bytes))).rejects.toThrow('is larger than');
  });
});

describe('with a lowered limit', () => {
  it('an export is read up to its size limit and no further', async () => {
    lower(inputLimits.export, MIB);
    const [header, line] = [Buffer.from('{"etcdctl":1}\n'), Buffer.from(`${'{"key":"a","value":""}'.padEnd(999)}\n`)];
    const read = (bytes: number) => sizeOf(readInput(streamOf(bytes, header, line), { maxRequestBytes: 0 }));
    // An error about the truncated last line proves that the whole export was read.
    await expect(read(MIB)).rejects.toThrow('cut short');
    for (const bytes of [MIB + 1, Infinity])
      await expect(read(bytes)).rejects.toThrow('the export is larger than 1 MiB');
  });

  it("the size limit for a test cluster's snapshot applies to its unpacked size", async () => {
    const snapshot = withDigest(database);
    lower(inputLimits.testSnapshot, snapshot.length);
    for (const data of [snapshot, zipOf({ snapshot })]) expect((await firstKeys(data)).entries).toHaveLength(3);
    for (const data of [
      Buffer.concat([snapshot, Buffer.of(0)]),
      zipOf({ s: withDigest(Buffer.concat([database, database])) }),
    ])
      await expect(firstKeys(data)).rejects.toThrow('the snapshot is larger than');
  });
});

it('import refuses YAML as soon as more than 4,000,000 keys and values are in memory', async () => {
  // The first line has a key and 3,999,990 scalars. Each map counts as three values, so the fourth map is one too many.
  const file = Buffer.from(`k: [${'a,'.repeat(3_999_990)}\n${' {},\n'.repeat(9)} ]\n`);
  await expect(sizeOf(readInput(streamOf(file.length, file), { maxRequestBytes: 0 }))).rejects.toThrow(
    'line 5: more than 4,000,000 keys and values',
  );
});
