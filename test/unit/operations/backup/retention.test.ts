import { describe, expect, it } from 'vitest';
import { outdated } from '../../../../src/operations/backup/retention.ts';

const hourMs = 3_600_000;
/** One snapshot for each hour before Friday noon, the newest first. */
const files = Array.from({ length: 24 * 30 }, (_, hours) => ({
  path: `${hours} h`,
  clusterId: 'abc',
  history: 1,
  isCompressed: false,
  savedAt: new Date(Date.UTC(2026, 11, 18, 12) - hours * hourMs),
  revision: BigInt(10_000 - hours),
}));
const kept = (last: number, daily: number, weekly: number): string[] => {
  const removed = outdated(files, { last, daily, weekly });
  return files.filter((file) => !removed.includes(file)).map(({ path }) => path);
};

describe('the retention of snapshots', () => {
  it.each([
    [
      [3, 0, 0],
      ['0 h', '1 h', '2 h'],
    ],
    [
      [0, 3, 0],
      ['0 h', '13 h', '37 h'],
    ],
    // Sunday night was 109 hours before.
    [
      [0, 0, 2],
      ['0 h', '109 h'],
    ],
    [
      [2, 2, 1],
      ['0 h', '1 h', '13 h'],
    ],
  ] as const)(
    'retention with the counts %j for last, daily and weekly keeps the right snapshots',
    ([last, daily, weekly], expected) => {
      expect(kept(last, daily, weekly)).toEqual(expected);
    },
  );
});
