import { describe, expect, it } from 'vitest';
import { readDatabase } from '../../../../src/server/backend/image.ts';
import { type Capture, piecesOf, writeImage } from '../../../../src/server/backend/index.ts';
import { compareBytes } from '../../../../src/base/index.ts';
import { Checker, Database } from '../../../../src/storage/bbolt/index.ts';
import { BUCKETS } from '../../../../src/storage/schema/index.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';

describe('an image', () => {
  const capture = (records: readonly (readonly [string, string])[]): Capture => {
    const unique = new Map(records);
    const list = [...unique].map(([key, value]) => [Buffer.from(key), Buffer.from(value)] as const);
    return new Map([['key', list.sort(([a], [b]) => compareBytes(a, b))]]);
  };

  it("a database image built from the stores' records is valid, has all buckets and contains those records", async () => {
    const records = Array.from({ length: 25_000 }, (_, i) => [String(i).padStart(8, '0'), `v${i}`] as const);
    const meta: Capture = new Map([['meta', [[Buffer.from('m'), Buffer.from('1')] as const]]]);
    const file = new MemoryFiles().open('/image', 'create');
    let pauses = 0;
    for (const steps = writeImage(file, [capture(records), meta]); steps.next().done !== true;) pauses += 1;
    expect(pauses).toBe(records.length + 1);
    const database = new Database(file);
    const checker = new Checker(database);
    for (const steps = checker.run(); steps.next().done !== true;);
    expect(checker.problems.messages).toEqual([]);
    for (const bucket of BUCKETS) expect(database.bucket(bucket)).toBeDefined();
    const reader = readDatabase(file);
    const found = [...reader.records('key')].map(([key, value]) =>
      [key, value].map((part) => Buffer.from(part).toString()),
    );
    expect(found).toEqual(records);
    expect([...reader.records('lease')]).toEqual([]);
    let size = 0;
    for await (const piece of piecesOf(file)) size += piece.length;
    expect(size).toBe(file.size());
  });
});
