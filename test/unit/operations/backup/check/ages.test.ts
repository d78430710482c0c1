import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { isNamedItself, withAges } from '../../../../../src/operations/backup/check/ages.ts';
import type { UndatedBackup } from '../../../../../src/operations/backup/check/results.ts';
import { ago, at, DAY, HOUR, MINUTE, nameOf, NOW_MS } from './evidence.ts';

beforeEach(() => void vi.stubEnv('TZ', 'UTC'));
afterEach(() => void vi.unstubAllEnvs());

const file = (name: string, hoursAgo: number, more: Partial<UndatedBackup> = {}): UndatedBackup =>
  ({
    path: `/b/${name}`,
    root: '/b',
    state: 'sound',
    detail: '',
    modifiedMs: ago(hoursAgo),
    ...more,
  }) as UndatedBackup;

/** Returns a line for each backup, the newest first: its name, its age in hours, and where that age comes from. */
const agesOf = (files: readonly UndatedBackup[]): string[] =>
  withAges(files, NOW_MS).map((each) => {
    if (each.savedAtMs === undefined) return `${nameOf(each)}: ${each.detail}`;
    return `${nameOf(each)} ${Math.round((NOW_MS - each.savedAtMs) / HOUR)} ${each.copyOf ?? each.timeFrom}`;
  });

type Row = [what: string, files: UndatedBackup[], ages: string[]];
const expectAges = (...[, files, ages]: Row): void => expect(agesOf(files)).toEqual(ages);

/** 12 and 36 hours ago. */
const [TODAY, YESTERDAY] = ['20260120T0000Z', '20260119T0000Z'];

it.each<Row>([
  ['the mtimes', [file('a', 5), file('b', 1), file('c', 9)], ['b 1 mtime', 'a 5 mtime', 'c 9 mtime']],
  ['a name that is older than the file', [file(TODAY, 1)], [`${TODAY} 12 name`]],
  ['a file that is older than its name', [file(TODAY, 20)], [`${TODAY} 20 mtime`]],
  ['the mtime in an archive', [file('a.tar', 1, { archivedMs: ago(7) })], ['a.tar 7 mtime']],
  ['an archive without real mtimes', [file('a.tar', 1, { archivedMs: 1000 })], ['a.tar 1 mtime']],
  ['a name in an archive', [file('a.tar', 1, { entry: `${TODAY}.db` })], ['a.tar 12 name']],
  ['a name on a file without a real mtime', [file(TODAY, 1, { modifiedMs: 0 })], [`${TODAY} 12 name`]],
  ['a file without any real time', [file('a', 1, { modifiedMs: 0 })], [`a ${NOW_MS / HOUR} mtime`]],
  ['a path that cannot be read', [file(TODAY, 1, { modifiedMs: undefined, detail: 'denied' })], [`${TODAY}: denied`]],
  ['a folder below the given path', [file(`${TODAY}/x/y/a`, 1)], [`${TODAY}/x/y/a 12 name`]],
  ['the given folder', [file(`${TODAY}/x/a`, 1, { root: `/b/${TODAY}` })], [`${TODAY}/x/a 12 name`]],
  ['a folder above the given path', [file(`${TODAY}/x/a`, 1, { root: `/b/${TODAY}/x` })], [`${TODAY}/x/a 1 mtime`]],
  ['the folder of a named file', [file(`${TODAY}/a`, 1, { root: `/b/${TODAY}/a` })], [`${TODAY}/a 12 name`]],
  [
    'the folder above a named data directory',
    [file(`${TODAY}/etcd/member/snap/db`, 1, { root: `/b/${TODAY}/etcd/member/snap/db` })],
    [`${TODAY}/etcd/member/snap/db 12 name`],
  ],
  [
    'equal times in the names',
    [file(`a${TODAY}`, 5), file(`b${TODAY}`, 1), file(`c${TODAY}`, 9)],
    [`b${TODAY} 12 name`, `a${TODAY} 12 name`, `c${TODAY} 12 name`],
  ],
])('the check finds the age of a backup with %s', (...row) => expectAges(...row));

describe('copies', () => {
  const idle = at(5, { isUnique: false });

  it.each<Row>([
    [
      'a unique snapshot',
      [file(TODAY, 1, at(5)), file('a', 2, at(5)), file('b', 40, at(5)), file('c', 3, at(6))],
      ['c 3 mtime', 'b 40 mtime', `${TODAY} 40 /b/b`, 'a 40 /b/b'],
    ],
    [
      'an encrypted file',
      [file('a', 1, { fingerprint: 'f' }), file('b', 9, { fingerprint: 'f' })],
      ['b 9 mtime', 'a 9 /b/b'],
    ],
    ['an idle cluster without dates', [file('a', 1, idle), file('b', 9, idle)], ['a 1 mtime', 'b 9 mtime']],
    [
      'an idle cluster with dates',
      [file(YESTERDAY, 35, idle), file('latest', 1, idle), file(TODAY, 11, idle)],
      [`${TODAY} 12 name`, `latest 12 /b/${TODAY}`, `${YESTERDAY} 36 name`],
    ],
    [
      'a file of unknown age',
      [file('a', 1, at(5)), file('b', 1, { ...at(5), modifiedMs: undefined })],
      ['a 1 mtime', 'b: '],
    ],
  ])('the check dates the identical files of %s', (...row) => expectAges(...row));

  it('a copy keeps its own time too', () => {
    const [, copy] = withAges([file('a', 1, at(5)), file(TODAY, 9, at(5))], NOW_MS);
    expect(copy).toMatchObject({
      savedAtMs: ago(12),
      ownTimeMs: ago(1),
      timeFrom: 'name',
      nameTime: { hasTime: true },
    });
  });
});

describe('a data directory', () => {
  const DATED = `${TODAY}/member/snap/db`;
  const restored = `${DATED}: a data directory of unknown age: it may have been restored from a snapshot`;
  const undated = 'd/snap/db: a data directory of unknown age: its name has no date';
  const snapshot = file(YESTERDAY, 36, at(5));
  const snapshotAge = `${YESTERDAY} 36 name`;

  it.each<Row>([
    ['without a date', [file('d/snap/db', 1, at(9))], [undated]],
    ['that is named itself', [file('d/snap/db', 1, { ...at(9), root: '/b/d' })], ['d/snap/db 1 mtime']],
    ['that is damaged', [file('d/snap/db', 1, { state: 'damaged' })], ['d/snap/db 1 mtime']],
    ['in an archive', [file('d.tar', 1, { ...at(9), entry: 'd/snap/db' })], ['d.tar 1 mtime']],
    ['with a date', [file(DATED, 1, at(9))], [`${DATED} 12 name`]],
    ['that continues a snapshot', [snapshot, file(DATED, 1, at(9))], [`${DATED} 12 name`, snapshotAge]],
    ['at the revision of a snapshot', [snapshot, file(DATED, 1, at(5, { fingerprint: 'd' }))], [snapshotAge, restored]],
    ['with a new log', [snapshot, file(DATED, 1, at(9, { index: 3n }))], [snapshotAge, restored]],
    ['with other members', [snapshot, file(DATED, 1, at(9, { memberIds: ['b'] }))], [snapshotAge, restored]],
    ['before all snapshots', [file('a', 1, at(20)), file(DATED, 1, at(9))], ['a 1 mtime', `${DATED} 12 name`]],
    ['of the same time as a snapshot', [file('a', 12, at(20)), file(DATED, 1, at(9))], ['a 12 mtime', restored]],
    [
      'after a damaged file',
      [snapshot, file('a', 20, { state: 'damaged' }), file(DATED, 1, at(4))],
      ['a 20 mtime', snapshotAge, restored],
    ],
    [
      'beside the snapshots of another path',
      [{ ...snapshot, root: '/other' }, file(DATED, 1, at(4))],
      [`${DATED} 12 name`, snapshotAge],
    ],
  ])('the check dates a data directory %s', (...row) => expectAges(...row));

  it('the user names a data directory by its own path, its folder member, or its database', () => {
    const roots = ['/d', '/d/member', '/d/member/snap/db', '/'];
    expect(roots.map((root) => isNamedItself({ root, path: '/d/member/snap/db' }))).toEqual([true, true, true, false]);
  });
});

describe('a date that several names have', () => {
  /** Backups with rising revisions, which were written so long ago. */
  const written = (agesMs: number[], nameAt = (n: number) => `shop-20240115/${'abcde'[n]}`): UndatedBackup[] =>
    agesMs.map((ms, n) => file(nameAt(n), 0, { ...at(n + 2), modifiedMs: NOW_MS - ms }));
  const days = [2 * DAY, DAY, 0];
  const hours = [2 * HOUR, HOUR, 0];

  it.each<[string, UndatedBackup[], 'own' | 'shared' | 'doubtful']>([
    ['backups of three days', written(days), 'shared'],
    ['backups of two days', written([2 * DAY, 0]), 'own'],
    ['backups of 36 hours', written([36 * HOUR, DAY, 0]), 'doubtful'],
    ['backups of a few hours', written(hours), 'doubtful'],
    ['backups a minute apart', written([2 * MINUTE, MINUTE, 0]), 'doubtful'],
    ['backups that were copied together', written([2 * MINUTE, MINUTE - 1, 0]), 'own'],
    ['backups of a few hours with a time of day', written(hours, (n) => `20240115T0${n}00Z`), 'own'],
    ['backups of a few hours on the day after', written(hours, (n) => `20260119/${n}`), 'own'],
    ['backups of a few hours beside another date', [...written(hours), file('20240116/a', 9)], 'own'],
    ['copies of one backup', written(days).map((each) => ({ ...each, ...at(2) }) as UndatedBackup), 'own'],
    ['files without a fingerprint', [...written([DAY, 0]), file('shop-20240115/c', 48)], 'own'],
    [
      'backups whose revisions fall',
      written(days).map((each, n) => ({ ...each, ...at(9 - n) }) as UndatedBackup),
      'own',
    ],
    [
      'backups of an idle cluster',
      written(days).map((each, n) => ({ ...each, ...at(2, { fingerprint: `${n}` }) }) as UndatedBackup),
      'shared',
    ],
    ['backups in any order', written(days).toReversed(), 'shared'],
    ['backups under separate paths', written(days).map((each, n) => ({ ...each, root: `/b${n}` })), 'own'],
    ['backups that a shell pattern names', written(days).map((each) => ({ ...each, root: each.path })), 'shared'],
    ['copied backups with three other dates', written([0, 0, 0], (n) => `2026011${n}-shop-20240115`), 'shared'],
    ['copied backups with two other dates', written([0, 0, 0], (n) => `2026011${n % 2}-shop-20240115-${n}`), 'own'],
  ])('in the names of %s, it counts as %s', (_, files, finding) => {
    const { sharedDate } = withAges(files, NOW_MS).find(({ path }) => path === files[0]?.path)!;
    expect(sharedDate).toEqual(
      finding === 'own' ? undefined : { text: '20240115', isDoubtful: finding === 'doubtful' },
    );
  });
});
