import { afterEach, expect, it, vi } from 'vitest';
import { timesInNames } from '../../../../src/operations/backup/check/name-times.ts';
import { namesSnapshot, withoutDates } from '../../../../src/operations/backup/check/names.ts';

afterEach(() => void vi.unstubAllEnvs());

/** The time of the last name, in UTC, or `unsettled`. */
function timeAmong(names: readonly string[], modified: string): string | undefined {
  vi.stubEnv('TZ', 'Asia/Tokyo');
  const time = timesInNames(names.map((name) => ({ name, writtenMs: Date.parse(modified) }))).at(-1);
  return time && (time.isSettled ? new Date(time.latestMs).toISOString().slice(0, 19) : 'unsettled');
}

const timeOf = (name: string, modified = '2026-01-01T00:00:00Z'): string | undefined => timeAmong([name], modified);

it.each([
  ['etcd-6739cc590b19eb6e-20250304T050607Z-r1700000000.db', '2025-03-04T05:06:07'],
  ['k0s_backup_2021-04-26T19_51_57_000Z.tar.gz', '2021-04-26T10:51:57'],
  ['s-2025-03-04T05:06:07-0800.db', '2025-03-04T13:06:07'],
  ['s-20250304-140607-0100.db', '2025-03-04T05:06:07'],
  ['2025-03-04T05:06:07Z-000012/etcd.backup.gz', '2025-03-04T05:06:07'],
  ['prod-2025-03-04T05:06:07-08:00.snap.age', '2025-03-04T13:06:07'],
  ['s-20250304T050607+0200', '2025-03-04T03:06:07'],
  ['etcd-snapshot-node-20200101-1741064767.zip', '2025-03-04T05:06:07'],
  ['s-2025-03-04_0506-0600.db', '2025-03-04T11:06:00'],
  ['s-2025-03-04 05:06:07 -0330.db', '2025-03-04T08:36:07'],
  ['s-2025-03-04_0506+03.db', '2025-03-04T02:06:00'],
  ['s-2025-03-04_0506_UTC+5:30.db', '2025-03-03T23:36:00'],
  ['s-2025-03-04_0506-utc.db', '2025-03-04T05:06:00'],
  ['s-2025-03-04_0506EST.db', '2025-03-04T10:06:00'],
  ['2025-03-04_0506_CET/snapshot.db', '2025-03-04T04:06:00'],
  ['CEST/s-2025-03-04_0506.db', '2025-03-04T03:06:00'],
  ['s-2025-03-04-UTC.db', '2025-03-04T23:59:59'],
  ['etcd-Tue Mar  4 14:06:07 EST 2025.db', '2025-03-04T19:06:07'],
  ['s-2025-03-04_1406-west.db', '2025-03-04T05:06:00'],
  ['TEST/s-2025-03-04_1406.db', '2025-03-04T05:06:00'],
  ['s-1741064767123.db', '2025-03-04T05:06:07'],
  ['snapshot_2025-03-04_140607.db', '2025-03-04T05:06:07'],
  ['snapshots/db-2025-03-04_14-06/', '2025-03-04T14:06:00'],
  ['2025/03/04/snapshot.db', '2025-03-04T14:59:59'],
  ['node-10-0-1-2-r1700000000.db', undefined],
  ['build-20251399.db', undefined],
  ['etcd-25-11-2025.db', '2025-11-25T14:59:59'],
  ['etcd-11.25.2025_14:06.db', '2025-11-25T05:06:00'],
  ['etcd-25-11-2025-14-06-07.db', '2025-11-25T05:06:07'],
  ['etcd-25-11-2025-03-10-15.db', '2025-11-24T18:10:15'],
  ['etcd25112025.db', '2025-11-25T14:59:59'],
  ['etcd-2025-25-11.db', '2025-11-25T14:59:59'],
  ['etcd-2025-3-4.db', '2025-03-04T14:59:59'],
  ['etcd-2025030414.db', '2025-03-04T14:59:59'],
  ['etcd-2025-03-04_02-06-07_PM.db', '2025-03-04T05:06:07'],
  ['etcd-11-30-25.db', '2025-11-30T14:59:59'],
  ['backup113025.db', '2025-11-30T14:59:59'],
  ['etcd-04Mar2025.db', '2025-03-04T14:59:59'],
  ['etcd-March 4, 2025.db', '2025-03-04T14:59:59'],
  ['etcd-2025-Mar-04_1406.db', '2025-03-04T05:06:00'],
  ['etcd-30-nov-25.db', '2025-11-30T14:59:59'],
  ['etcd-Tue Mar  4 14:06:07 JST 2025.db', '2025-03-04T05:06:07'],
  ['etcd-Mar-04.db', '2025-03-04T14:59:59'],
  ['2025-03-04/snapshot_140607.db', '2025-03-04T14:59:59'],
  ['cp-1-2-2025-03-04.db', '2025-03-04T14:59:59'],
  ['etcd-05-06-2025.db', 'unsettled'],
  ['etcd-21-11-25.db', 'unsettled'],
  ['etcd-31-02-2025.db', undefined],
  ['etcd-140607.db', undefined],
  ['etcd-3.5.21.db', undefined],
  ['ip-10-12-11-25.db', undefined],
  ['10.12.11.25.db', undefined],
  ['snapshot-r251125.db', undefined],
  ['etcd-7c251125f.db', undefined],
])('the time in the file name %s is read as %s', (name, time) => {
  expect(timeOf(name)).toBe(time);
});

it("a timestamp without a time zone in a file name is read as UTC if that agrees with the file's mtime", () => {
  expect(timeOf('etcd-2025-03-04_14-06', '2025-03-04T14:07:00Z')).toBe('2025-03-04T14:06:00');
  expect(timeOf('k0s_backup_2025-03-04T14_06_00_000Z.tar.gz', '2025-03-04T14:05:50Z')).toBe('2025-03-04T14:06:00');
});

it('an abbreviation that stands for several time zones is resolved from the mtime', () => {
  expect(timeOf('e-2025-03-04_1400_CST', '2025-03-04T20:00:10Z')).toBe('2025-03-04T20:00:00');
  expect(timeOf('e-2025-03-04_1400_CST', '2025-03-04T06:00:10Z')).toBe('2025-03-04T06:00:00');
});

it('a folder that is named like a time zone is ignored if local time agrees with the mtime', () => {
  expect(timeOf('EST/e-2025-03-04_1400', '2025-03-04T05:00:10Z')).toBe('2025-03-04T05:00:00');
});

it("a file name in Bitnami's format is read as local time if that matches the mtime", () => {
  expect(timeOf('db-2025-03-04_14-06', '2025-03-04T05:07:00Z')).toBe('2025-03-04T05:06:00');
});

it.each([
  ['a day above 12', ['e-30-05-2025', 'e-05-06-2025'], '2025-06-05T14:59:59'],
  ['a day above 12 in the middle', ['e-04-30-2025', 'e-05-06-2025'], '2025-05-06T14:59:59'],
  ['a reading with one backup a year', ['e-20-11-25', 'e-21-11-25'], '2025-11-21T14:59:59'],
  ['three days in a row', ['e-03-12-2025', 'e-04-12-2025', 'e-05-12-2025'], '2025-12-05T14:59:59'],
  ['backups that may be monthly', ['e-01-03-2025', 'e-01-04-2025', 'e-01-05-2025'], 'unsettled'],
  ['numbers that are no dates', ['e-998877', 'e-113025'], undefined],
])(
  'an ambiguous day and month in a file name are resolved from the other file names in the folder: %s',
  (_, names, time) => {
    expect(timeAmong(names, '2026-01-01T00:00:00Z')).toBe(time);
  },
);

it("an ambiguous day and month in a file name are resolved from the file's mtime", () => {
  expect(timeOf('e-05-06-2025_1200', '2025-06-05T03:00:10Z')).toBe('2025-06-05T03:00:00');
  expect(timeOf('e-05-06-2025_1200', '2025-05-20T00:00:00Z')).toBe('2025-05-06T03:00:00');
});

it.each([
  ['during that day', '2025-06-05T03:00:00Z', '2025-06-05'],
  ['some hours before that day, as in another time zone', '2025-06-04T03:00:00Z', '2025-06-05'],
  ['some hours after that day', '2025-06-06T03:00:00Z', '2025-06-05'],
  ['two days after that day', '2025-06-07T03:00:00Z', 'unsettled'],
])('a date that may mean the 5th of June, in the name of a file written %s (%s), is read as %s', (_, modified, day) => {
  expect(timeOf('e-05-06-2025', modified)?.slice(0, 10)).toBe(day);
});

it('a file name with an unrelated extension after its date, such as .par2, is not taken for a snapshot', () => {
  const names = [
    'etcd-20250304',
    'etcd-20250304-2',
    'etcd-20250304.db.xz',
    'etcd-20250304.db.b2',
    'etcd-20250304.par2',
  ];
  expect(names.map(namesSnapshot)).toEqual([true, true, true, false, false]);
});

it('backup paths form one series if they differ only in their dates and revisions', () => {
  expect(withoutDates('2025/03/e-1a-20250304T050607Z-r9.db')).toBe(
    withoutDates('2025/04/e-1a-20250401T000000Z-h2-r12.db'),
  );
  expect(withoutDates('cluster1/e-2025-03-04.db')).not.toBe(withoutDates('cluster2/e-2025-03-04.db'));
});

it('an ambiguous date covers both of its readings', () => {
  vi.stubEnv('TZ', 'UTC');
  expect(timesInNames([{ name: 'ip-10-0-1-2-e-05-06-2025', writtenMs: Date.UTC(2026, 0) }])).toEqual([
    {
      earliestMs: Date.parse('2025-05-06T00:00:00Z'),
      latestMs: Date.parse('2025-06-05T23:59:59Z'),
      hasTime: false,
      isSettled: false,
    },
  ]);
});

it('a date without a year is the last such day before the file was written', () => {
  expect(timeOf('etcd-Jan-02.db', '2026-01-01T12:00:00Z')?.slice(0, 10)).toBe('2026-01-02');
  expect(timeOf('etcd-Jan-03.db', '2026-01-01T12:00:00Z')?.slice(0, 10)).toBe('2025-01-03');
});
