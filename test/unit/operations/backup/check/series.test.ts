import { describe, expect, it } from 'vitest';
import { choiceOf } from '../../../../../src/operations/backup/check/check-backups.ts';
import { STRAY_DETAIL } from '../../../../../src/operations/backup/check/strays.ts';
import type { CheckedBackup } from '../../../../../src/operations/backup/check/results.ts';
import { judgeSeries, type SeriesOptions } from '../../../../../src/operations/backup/check/series.ts';
import { ago, at, backup, HOUR, nameTime, NOW_MS, options } from './evidence.ts';

type Row = [what: string, backups: CheckedBackup[], problems: (string | RegExp)[], more?: Partial<SeriesOptions>];

async function expectProblems(...[, backups, expected, more]: Row): Promise<void> {
  const { problems } = await judgeSeries(backups, NOW_MS, { ...options, maxAgeMs: 26 * HOUR, ...more });
  expect(problems.map(({ code, message }) => `${code}: ${message}`)).toEqual(
    expected.map((each) => (typeof each === 'string' ? each : expect.stringMatching(each))),
  );
}

const encrypted = (name: string, hoursAgo: number): CheckedBackup =>
  backup(name, hoursAgo, { state: 'unchecked', isEncrypted: true });
const accept = { acceptEncrypted: true };

describe('backups that are not sound', () => {
  const sound = backup('etcd-1.db', 5);
  const noNewer = 'unchecked: 1 of 2 backups cannot be checked, and no newer backup is known to be sound';
  const none = 'unchecked: 1 of 1 backups cannot be checked, and no backup is known to be sound';
  const unreadable = (more = {}) => backup('etcd-2.db', 9, { state: 'unreadable', detail: 'the cause', ...more });

  it.each<Row>([
    [
      'an old damaged file',
      [sound, backup('etcd-2.db', 99, { state: 'damaged' })],
      ['damaged: 1 of 2 backups damaged'],
    ],
    ['an unreadable file', [sound, unreadable()], ['unreadable: 1 of 2 backups could not be read']],
    [
      'a full temporary directory',
      [sound, unreadable({ needsTemporaryFile: true })],
      ['unreadable: 1 of 2 backups could not be read: the cause'],
    ],
    ['only an encrypted file', [encrypted('etcd.age', 1)], [none]],
    ['an accepted encrypted file', [encrypted('x.age', 1)], [], accept],
    ['an unsupported format', [backup('etcd.7z', 1, { state: 'unchecked' })], [none], accept],
    ['a newer encrypted file', [encrypted('etcd-2.db.age', 4), sound], [noNewer]],
    ['an encrypted file of the same time', [sound, encrypted('etcd-2.db.age', 5)], []],
    ['an encrypted copy', [encrypted('etcd-1.db.age', 1), sound], []],
    [
      'an encrypted copy of a damaged file',
      [encrypted('etcd-1.db.age', 1), { ...sound, state: 'damaged', identity: undefined, fingerprint: undefined }],
      [/^damaged/, /^unchecked/],
    ],
    ['certificates that were encrypted just afterwards', [encrypted('etcd-pki.age', 4.9), sound], []],
    ['certificates that were encrypted 15 minutes later', [encrypted('etcd-pki.age', 4.75), sound], [noNewer]],
    ['an encrypted file after a snapshot of any name', [encrypted('y.age', 4.9), backup('x', 5)], [noNewer]],
    ['an encrypted snapshot just afterwards', [encrypted('snap.age', 4.9), sound], [noNewer]],
    ['a word that only contains "ssl"', [encrypted('etcd-brussls.age', 4.9), sound], [noNewer]],
    ['an encrypted snapshot in an archive', [{ ...encrypted('x.tar', 4.9), entry: 'a.db.age' }, sound], [noNewer]],
    [
      'recent certificates beside an old accepted snapshot',
      [encrypted('pki.age', 1), encrypted('etcd.age', 30)],
      [/^stale/],
      accept,
    ],
    [
      'an unsupported format after an accepted snapshot',
      [backup('etcd-2.7z', 1, { state: 'unchecked' }), encrypted('etcd-1.age', 5)],
      [noNewer],
      accept,
    ],
  ])('the check judges %s', (...row) => expectProblems(...row));
});

describe('the age of a series', () => {
  const tooOld = 'stale: the newest sound backup is 27h0m0s old, more than 26h0m0s';
  const oldName = (time: CheckedBackup['nameTime'], mtimeHoursAgo: number, more = {}) => [
    backup('a.db', 27, { nameTime: time, timeFrom: 'name', modifiedMs: ago(mtimeHoursAgo), ...more }),
  ];
  const inZone = nameTime(27, 27, { mtimeZone: 'UTC-06:00' });

  it.each<Row>([
    ['a backup exactly at the limit', [backup('a.db', 26)], []],
    ['an older backup', [backup('a.db', 27)], [tooOld]],
    ['an older backup without a limit', [backup('a.db', 27)], [], { maxAgeMs: undefined }],
    ['an older encrypted backup', [encrypted('a.age', 27)], [tooOld.replace('sound', 'encrypted')], accept],
    ['a clock that is an hour ahead', [backup('a.db', -1)], []],
    [
      'a clock that is further ahead',
      [backup('a.db', -1.1)],
      ['stale: the time of every sound backup is in the future: check the clocks'],
    ],
    ['an old backup beside a backup of the future', [backup('1.db', -9), backup('2.db', 27)], [tooOld]],
    [
      'a data directory of unknown age',
      [backup('d', 1, { savedAtMs: undefined, detail: 'undated' })],
      ['stale: /b/d is undated. To trust its mtime, give the path of that data directory itself'],
    ],
    [
      'a name in another zone',
      oldName(inZone, 26),
      [/26h0m0s\. Its mtime .* agrees with its name in UTC-06:00, .* set TZ/],
    ],
    ['a name in another zone on an old file', oldName(inZone, 26.5), [tooOld]],
    ['a name in another zone on a copy', oldName(inZone, 21, { copyOf: 'b.db' }), [tooOld]],
    ['a time that agrees with no zone', oldName(nameTime(27), 21), [tooOld]],
    [
      'a day that ended shortly before the mtime',
      oldName(nameTime(27, 51), 3),
      [/date in its name may be from another time zone/],
    ],
    ['a day that ended long before the mtime', oldName(nameTime(27, 51), 2), [tooOld]],
  ])('the check judges %s', (...row) => expectProblems(...row));
});

it('the check fails if a backup is gone when it is compared with the backup before it', async () => {
  const backups = [backup('2.db', 1, at(3)), backup('1.db', 25, at(2))];
  await expectProblems('', backups, [
    /^unreadable: \/b\/2.db could not be compared with the backups before it: .*no such file/,
  ]);
  expect(await judgeSeries(backups, NOW_MS, options)).toMatchObject({ clusters: [backups[0]], warnings: [] });
  await expect(judgeSeries(backups, NOW_MS, { ...options, signal: AbortSignal.abort('stop') })).rejects.toBe('stop');
});

describe('the choice of the newest sound backup', () => {
  const newest = backup('1.db', 5);
  const damaged = backup('2.db', 1, { state: 'damaged', detail: 'its digest differs' });
  const unusable = 'the newest backup, /b/2.db, cannot be used: ';
  const sound = {
    ok: true,
    nowMs: NOW_MS,
    backups: [newest],
    newest,
    clusters: [newest],
    ignored: [],
    problems: [],
    warnings: [],
  };

  it.each<[string, object, string[]]>([
    ['only older files are damaged', { backups: [newest, damaged] }, []],
    ['a newer file is damaged', { backups: [damaged, newest] }, [`${unusable}its digest differs`]],
    [
      'a file is dated in the future',
      { backups: [backup('2.db', -9), newest] },
      [`${unusable}its time is in the future`],
    ],
    ['another file has no time', { backups: [{ ...damaged, savedAtMs: undefined }, newest] }, []],
    [
      'no file has a time',
      { backups: [{ ...damaged, savedAtMs: undefined }], newest: undefined, clusters: [] },
      [`${unusable}its digest differs`],
    ],
    ['there are two clusters', { clusters: [newest, newest] }, ['the backups come from 2 clusters']],
    [
      'the check has findings',
      {
        problems: ['empty', 'stale', 'lost'].map((code) => ({ code, message: code })),
        warnings: ['history', 'copy', 'cluster', 'age'].map((code) => ({ code, message: code })),
      },
      ['empty', 'lost', 'history', 'cluster', 'age'],
    ],
  ])('the doubts if %s', (_, more, doubts) => {
    expect(choiceOf({ ...sound, ...more }).doubts).toEqual(doubts);
  });

  it("another cluster's backup does not replace a backup with a CORRUPT alarm", () => {
    const alarmed = { ...newest, revision: 5n, hasCorruptAlarm: true };
    const other = { ...backup('0.db', 9), revision: 9n };
    const withOlder = (older: object): object => ({ backups: [alarmed, older], newest: alarmed });
    const chosen = (older: object) => choiceOf({ ...sound, ...withOlder(older) }).chosen;
    expect([chosen(other), chosen({ ...other, detail: STRAY_DETAIL })]).toEqual([other, alarmed]);
  });
});
