import { describe, expect, it } from 'vitest';
import { prefixRange, rangeContains } from '../../../../src/base/index.ts';

describe('key ranges', () => {
  it.each([
    ['666f6f', '666f6f', '666f70'],
    ['61ff', '61ff', '62'],
    ['ffff', 'ffff', '00'],
    ['', '00', '00'],
  ])('the key range for the prefix %j is from %s to %s', (prefix, start, end) => {
    const { key, range_end } = prefixRange(Buffer.from(prefix, 'hex'));
    expect([key.toHex(), range_end.toHex()]).toEqual([start, end]);
  });

  it.each([
    ['', ['b']],
    ['c', ['b', 'bb']],
    ['\0', ['b', 'bb', 'c']],
    ['a', []],
  ])('the key range from "b" to %j contains the keys %j', (end, keys) => {
    const range = { key: Buffer.from('b'), range_end: Buffer.from(end) };
    expect(['a', 'b', 'bb', 'c'].filter((key) => rangeContains(range, Buffer.from(key)))).toEqual(keys);
  });
});
