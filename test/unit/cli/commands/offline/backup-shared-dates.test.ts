// @also mutation
import { readdirSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ago, clusterOf, stamp, useBackupChecks } from './backup-checks.ts';

const { folderOf, verdict } = useBackupChecks();

/** Saves successive backups of one cluster. Each has a name, and was written some hours ago. */
function folderWith(files: readonly (readonly [name: string, hours: number])[], isOneSnapshot = false): string {
  const cluster = clusterOf();
  const first = cluster.snapshot();
  const next = (name: string): Buffer => (isOneSnapshot ? first : cluster.write('a', name).snapshot());
  const folder = folderOf(Object.fromEntries(files.map(([name]) => [name, next(name)])));
  for (const [name, hours] of files) utimesSync(join(folder, name), ago(hours), ago(hours));
  return folder;
}

const writtenAt = (pattern: string, ...hours: number[]) =>
  hours.map((each, at) => [pattern.replace('*', ['Mon', 'Tue', 'Wed', 'Thu'][at] ?? ''), each] as const);

describe('a date in the names of many backups', () => {
  it.each(['shop-20240115/*.db', 'shop-2024-01-15-*.db'])(
    'snapshot verify takes the age from the mtimes if backups of several days are named %s',
    async (pattern) => {
      expect(await verdict(folderWith(writtenAt(pattern, 49, 25, 1)))).toEqual([]);
      expect(await verdict(folderWith(writtenAt(pattern, 99, 75, 51)))).toEqual(['stale']);
    },
  );

  it('snapshot verify recognises a shared date in files that a shell pattern names', async () => {
    const folder = folderWith(writtenAt('shop-20240115-*.db', 49, 25, 1));
    expect(await verdict(...readdirSync(folder).map((name) => join(folder, name)))).toEqual([]);
  });

  it("snapshot verify reads each backup's own date before the cluster's name, even if the files were copied", async () => {
    const copied = (...hours: number[]) => folderWith(hours.map((each) => [`${stamp(each)}-shop-20240115.db`, 0.1]));
    expect(await verdict(copied(49, 25, 1))).toEqual([]);
    expect(await verdict(copied(99, 75, 51))).toEqual(['stale']);
  });

  it('snapshot verify only warns if backups with one old date were written within a few hours', async () => {
    expect(await verdict(folderWith(writtenAt('shop-20240115/*.db', 3, 2, 1)))).toEqual(['age?']);
  });

  it.each([
    ['were copied together', writtenAt('2024-01-15/*.db', 1.002, 1.001, 1), false],
    ['are only two', writtenAt('2024-01-15/*.db', 49, 1), false],
    ['are copies of one snapshot', writtenAt('2024-01-15/*.db', 49, 25, 1), true],
    ['were written in another order than they were saved', writtenAt('2024-01-15/*.db', 1, 25, 49), false],
    [
      'follow the backups of another date',
      [['2024-01-14/Sun.db', 4] as const, ...writtenAt('2024-01-15/*.db', 3, 2, 1)],
      false,
    ],
  ])('snapshot verify keeps the old date in the names of backups that %s', async (_, files, isOneSnapshot) => {
    expect(await verdict(folderWith(files, isOneSnapshot))).toContain('stale');
  });
});
