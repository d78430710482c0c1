import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { KeyIds } from '../../../../src/offline/rescue/key-ids.ts';

const bytes = fc.uint8Array({ maxLength: 3, max: 3 });

it('KeyIds assigns ids and scans ranges like a sorted list', async () => {
  const property = fc.property(fc.array(fc.tuple(bytes, fc.option(bytes)), { maxLength: 40 }), (steps) => {
    const ids = new KeyIds();
    const known: Buffer[] = [];
    const idOf = (key: Uint8Array) => known.findIndex((other) => other.equals(key)) + 1;
    for (const [key, end] of steps) {
      expect(ids.find(key)).toBe(idOf(key));
      if (idOf(key) === 0) known.push(Buffer.from(key));
      expect(ids.idOf(key)).toBe(idOf(key));
      if (end === null) continue;
      const found: number[] = [];
      ids.scan(key, end, (id) => found.push(id));
      const inRange = known.filter((other) => other.compare(key) >= 0 && other.compare(end) < 0);
      expect(found).toEqual(inRange.sort((a, b) => a.compare(b)).map(idOf));
    }
  });
  await fc.assert(property, { seed: 1 });
});

it('KeyIds keeps its ids and keys while it grows, including a key that is larger than a chunk', () => {
  const ids = new KeyIds();
  const keys = Array.from({ length: 20_000 }, (_, i) => Buffer.from(String(i).padEnd(i === 7 ? 300_000 : 40, '.')));
  for (const key of keys) ids.idOf(key);
  expect(ids.limit).toBe(keys.length + 1);
  expect(keys.filter((key, i) => ids.idOf(key) !== i + 1 || !key.equals(ids.keyOf(i + 1)))).toEqual([]);
});

it('KeyIds finds a key at any offset of a buffer, even after the buffer has changed', () => {
  const ids = new KeyIds();
  const page = Buffer.alloc(64).subarray(3);
  for (let length = 0; length < 12; length++) {
    const key = Buffer.from('abcdefghijkl'.slice(0, length));
    const id = ids.idOf(key);
    for (let start = 0; start < 5; start++) {
      page.fill(start).set(key, start);
      expect(ids.idOf(page, start, start + length)).toBe(id);
    }
  }
});

it('KeyIds distinguishes keys that have the same hash', () => {
  // With 32 bits, about ten pairs of these keys have the same hash.
  const count = 300_000;
  const digestOf = (i: number) => createHash('md5').update(String(i)).digest();
  const ids = new KeyIds();
  for (let i = 0; i < count; i++) ids.idOf(digestOf(i));
  expect(ids.limit).toBe(count + 1);
});
