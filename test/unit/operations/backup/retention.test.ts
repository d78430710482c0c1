import { describe, expect, it } from 'vitest';
import { parsePeriod, type Retention, rulesKeeping } from '../../../../src/operations/backup/retention.ts';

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
const keptBy = (keep: Retention): string[] =>
  [...rulesKeeping(files, keep, files[0]!.savedAt)].flatMap(([{ path }, rules]) => (rules.length > 0 ? path : []));
const kept = (last: number, daily: number, weekly: number): string[] => keptBy({ last, daily, weekly });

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

it('--keep-monthly keeps the last snapshot of each month', () => {
  // The last day of November ended 17 days and 12 hours before.
  expect(keptBy({ monthly: 12 })).toEqual(['0 h', '421 h']);
});

it('--keep-within keeps what is younger than its period, but not a snapshot of exactly that age', () => {
  expect(keptBy({ within: parsePeriod('3h') })).toEqual(['0 h', '1 h', '2 h']);
  expect(keptBy({ within: parsePeriod('1d2h') })).toHaveLength(26);
});

it.each(['', '6m', '30', '1w', '2h1d', '-1d', '1.5d'])('%j is not a period', (text) => {
  expect(parsePeriod(text)).toBeUndefined();
});

it('unconfirmed snapshots push no confirmed snapshot out, and are removed in their turn', () => {
  const mixed = files.slice(0, 6).map((file, hours) => ({ ...file, isUnconfirmed: hours >= 1 && hours <= 3 }));
  const rules = rulesKeeping(mixed, { last: 2 }, mixed[0]!.savedAt);
  expect(mixed.filter((file) => rules.get(file)!.length > 0).map(({ path }) => path)).toEqual(['0 h', '1 h', '4 h']);
});
