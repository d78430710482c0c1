import { expect, it, onTestFinished, vi } from 'vitest';
import { findDate } from '../../../../../src/operations/backup/check/dates.ts';
import {
  offsetsInPath,
  offsetsOf,
  withoutSummerTime,
  zoneText,
} from '../../../../../src/operations/backup/check/zones.ts';

it.each([
  ['', []],
  ['Z', [0]],
  ['-utc', [0]],
  ['_gmt', [0]],
  ['_CEST', [2]],
  ['NZDT', [13]],
  ['WITA', [8]],
  ['CST', [-6, -5, 8]],
  ['-west', []],
  ['zulu', []],
  ['tz', []],
  ['+0530', [5.5]],
  ['-03:30', [-3.5]],
  ['+03', [3]],
  ['UTC+5:45', [5.75]],
  // The number may be a counter.
  ['UTC-2', [-2, 0]],
])('the zone %j has the offsets %j', (zone, offsets) => {
  expect(offsetsOf(zone)).toEqual(offsets);
});

it('the zone of a path is its last word that names a zone', () => {
  expect(['EST/PDT/JST/e.db', 'TEST/ESTATE/e.db'].map(offsetsInPath)).toEqual([[9], []]);
});

it('a zone has the same abbreviation in summer as in winter', () => {
  expect(withoutSummerTime('PDT/CEST/EEST/WEST/BST/AEST/EST/WIDTH')).toBe('PST/CET/EET/WET/GMT/AEST/EST/WIDTH');
});

it('an offset is printed in hours and minutes', () => {
  expect([-3.5, 0, 5.75].map(zoneText)).toEqual(['UTC-03:30', 'UTC+00:00', 'UTC+05:45']);
});

it.each(['00:30', '01:30'])('a name from the repeated hour in autumn, written at %s UTC, has that time', (time) => {
  vi.stubEnv('TZ', 'Europe/Berlin');
  onTestFinished(() => void vi.unstubAllEnvs());
  const latestMs = Date.parse(`2026-10-25T${time}:00Z`);
  expect(findDate('etcd-2026-10-25_02-30-00.db', latestMs + 5000)?.readings[0]).toMatchObject({ latestMs });
});
