import { afterEach, expect, it, vi } from 'vitest';
import { timeInName } from '../../../../src/operations/backup/check/names.ts';

afterEach(() => void vi.unstubAllEnvs());

const timeOf = (name: string, modified = '2030-01-01T00:00:00Z'): string | undefined => {
  vi.stubEnv('TZ', 'Asia/Tokyo');
  const ms = timeInName(name, Date.parse(modified));
  return ms === undefined ? undefined : new Date(ms).toISOString().slice(0, 19);
};

it.each([
  ['etcd-6739cc590b19eb6e-20250304T050607Z-r1700000000.db', '2025-03-04T05:06:07'],
  ['k0s_backup_2021-04-26T19_51_57_000Z.tar.gz', '2021-04-26T10:51:57'],
  ['s-2025-03-04T05:06:07-0800.db', '2025-03-04T13:06:07'],
  ['s-20250304-140607-0100.db', '2025-03-04T05:06:07'],
  ['2025-03-04T05:06:07Z-000012/etcd.backup.gz', '2025-03-04T05:06:07'],
  ['prod-2025-03-04T05:06:07-08:00.snap.age', '2025-03-04T13:06:07'],
  ['s-20250304T050607+0200', '2025-03-04T03:06:07'],
  ['etcd-snapshot-node-20200101-1741064767.zip', '2025-03-04T05:06:07'],
  ['s-1741064767123.db', '2025-03-04T05:06:07'],
  ['snapshot_2025-03-04_140607.db', '2025-03-04T05:06:07'],
  ['snapshots/db-2025-03-04_14-06/', '2025-03-04T14:06:00'],
  ['2025/03/04/snapshot.db', '2025-03-04T14:59:59'],
  ['node-10-0-1-2-r1700000000.db', undefined],
  ['build-20251399.db', undefined],
])('timeInName reads %s', (name, time) => {
  expect(timeOf(name)).toBe(time);
});

it('timeInName takes a time without a zone for UTC if the file was written then', () => {
  expect(timeOf('etcd-2025-03-04_14-06', '2025-03-04T14:07:00Z')).toBe('2025-03-04T14:06:00');
  expect(timeOf('k0s_backup_2025-03-04T14_06_00_000Z.tar.gz', '2025-03-04T14:05:50Z')).toBe('2025-03-04T14:06:00');
});

it("timeInName takes a name like Bitnami's for local time if the file was written then", () => {
  expect(timeOf('db-2025-03-04_14-06', '2025-03-04T05:07:00Z')).toBe('2025-03-04T05:06:00');
});
