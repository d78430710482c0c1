import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { minInt64 } from '../../../../src/base/go/number.ts';
import { formatDuration, formatMs, maxInt64, parseDuration } from '../../../../src/base/index.ts';
import { messageOf, recorded } from '../testdata.ts';

interface DurationCase {
  readonly in: string;
  readonly ns?: string;
  readonly text?: string;
  readonly err?: string;
}

describe('parseDuration', () => {
  it.each(recorded<DurationCase>('parse-duration'))(
    'parseDuration handles $in as Go does',
    ({ in: text, ns, text: canonical, err }) => {
      if (ns === undefined) {
        expect(messageOf(() => parseDuration(text))).toBe(err);
        return;
      }
      expect(parseDuration(text)).toBe(BigInt(ns));
      expect(formatDuration(BigInt(ns))).toBe(canonical);
    },
  );
});

describe('formatMs', () => {
  it.each([
    [0, '0s'],
    [0.000_000_4, '0s'],
    [0.001_5, '1.5µs'],
    [3.25, '3.25ms'],
    [300_000, '5m0s'],
  ])('formatMs formats %d ms as %s', (ms, text) => expect(formatMs(ms)).toBe(text));
});

describe('formatDuration', () => {
  it.each(recorded<[string, string]>('format-duration'))('formatDuration formats %s ns as %s', (ns, text) => {
    expect(formatDuration(BigInt(ns))).toBe(text);
  });

  it('parseDuration reverses formatDuration', async () => {
    await fc.assert(
      fc.property(fc.bigInt(minInt64, maxInt64), (ns) => {
        expect(parseDuration(formatDuration(ns))).toBe(ns);
      }),
    );
    await fc.assert(
      fc.property(fc.bigInt(-2_000_000_000n, 2_000_000_000n), (ns) => {
        expect(parseDuration(formatDuration(ns))).toBe(ns);
      }),
    );
  });
});
