import { assert, double, property } from 'fast-check';
import { describe, expect, it } from 'vitest';
import { formatTimeout, parseTimeout } from '../../../../src/protocol/grpc/timeout-header.ts';

describe('formatTimeout', () => {
  it.each([
    [0, '0u'],
    [0.0001, '1u'],
    [1, '1000u'],
    [1500.5, '1500500u'],
    [99_999.999, '99999999u'],
    [100_000, '100000m'],
    [99_999_999, '99999999m'],
    [100_000_000, '100000S'],
    [99_999_999_000, '99999999S'],
    [100_000_000_000, '1666667M'],
    [99_999_999 * 60_000, '99999999M'],
    [100_000_000 * 60_000, '1666667H'],
    [1e300, '99999999H'],
  ])('a timeout of %d ms is sent as the grpc-timeout %s', (timeoutMs, header) => {
    expect(formatTimeout(timeoutMs)).toBe(header);
  });

  it('a grpc-timeout header has at most eight digits and is never shorter than the timeout', async () => {
    const perMs: Record<string, number> = { u: 1000, m: 1, S: 1 / 1000, M: 1 / 60_000, H: 1 / 3_600_000 };
    await assert(
      property(double({ min: 0, max: 1e13, noNaN: true }), (timeoutMs) => {
        const [, digits, unit] = /^(\d{1,8})([umSMH])$/.exec(formatTimeout(timeoutMs))!;
        expect(Number(digits) / perMs[unit!]!).toBeGreaterThanOrEqual(timeoutMs * (1 - 1e-9));
      }),
    );
  });
});

describe('parseTimeout', () => {
  it.each([
    ['1H', 3_600_000],
    ['2M', 120_000],
    ['3S', 3000],
    ['4m', 4],
    ['5000u', 5],
    ['6000000n', 6],
    ['0n', 0],
    ['99999999H', 99_999_999 * 3_600_000],
  ])('the grpc-timeout header %s is parsed correctly', (header, timeoutMs) =>
    expect(parseTimeout(header)).toBeCloseTo(timeoutMs, 6),
  );

  it.each(['', '5', 'S', '-1S', '1.5S', '1 S', '123456789S', '1s', '0x1S', '1SS'])(
    'the grpc-timeout header %j is rejected',
    (header) => expect(parseTimeout(header)).toBeUndefined(),
  );

  it('converting a timeout to a grpc-timeout header and back never shortens the timeout', async () => {
    await assert(
      property(double({ min: 0, max: 1e12, noNaN: true }), (timeoutMs) => {
        expect(parseTimeout(formatTimeout(timeoutMs))).toBeGreaterThanOrEqual(timeoutMs * (1 - 1e-9));
      }),
    );
  });
});
