/** Every test has the equality tester of test/support/equal-bytes.ts, so that tester must hide no difference. */
import { expect, it } from 'vitest';

it('byte arrays are equal only if they have the same bytes and the same class', () => {
  const bytes = Uint8Array.of(1, 2, 1, 2);
  expect({ value: bytes.subarray(0, 2) }).toEqual({ value: bytes.subarray(2) });
  for (const other of [Uint8Array.of(1, 2, 1, 3), bytes.subarray(0, 2), Buffer.from(bytes), [...bytes]])
    expect({ value: bytes }).not.toEqual({ value: other });
});
