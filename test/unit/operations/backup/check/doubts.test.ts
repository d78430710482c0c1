import { afterEach, describe, expect, it, vi } from 'vitest';
import { doubtsAbout, type Evidence } from '../../../../../src/operations/backup/check/doubts.ts';
import type { CheckedBackup } from '../../../../../src/operations/backup/check/results.ts';
import { useScratch } from '../../../../support/offline/scratch.ts';
import { ago, at, backup, HOUR, MINUTE, nameTime, NOW_MS } from './evidence.ts';

const scratch = useScratch();
afterEach(() => void vi.unstubAllEnvs());

type Row = [what: string, job: CheckedBackup[], expected: RegExp | undefined, more?: Partial<Evidence>];

/** Checks the warnings about the first backup of a job. The limit is 26 hours. */
function expectDoubts(...[, job, expected, more]: Row): void {
  const doubts = doubtsAbout({ newest: job[0]!, job, all: job, nowMs: NOW_MS, maxAgeMs: 26 * HOUR, ...more });
  expect(doubts.map(({ code, message }) => `${code}: ${message}`)).toEqual(
    expected ? [expect.stringMatching(expected)] : [],
  );
}

const noLimit = { maxAgeMs: undefined };
const seconds = (count: number): number => count / 3600;

describe('the age of the newest backup', () => {
  const shared = (isDoubtful: boolean) => ({ sharedDate: { text: '20240115', isDoubtful } });
  const dayInName = { nameTime: nameTime(10, 34), timeFrom: 'name' } as const;
  const dayInNameButMtime = { nameTime: nameTime(10, 34) };
  const copied =
    /^age: the age of \/b\/a.db is from its mtime, which may be the time when the file was copied: .*date \+%FT/;
  const [a, other] = [backup('a.db', 1), backup('x.db', 1 + seconds(1))];

  it.each<Row>([
    ['a single recent file', [a], undefined],
    ['files of two nights', [a, backup('b.db', 25)], undefined],
    ['files written 59 s apart', [a, backup('b.db', 1 + seconds(59))], copied],
    ['files written 60 s apart', [a, backup('b.db', 1, { modifiedMs: ago(1) - MINUTE })], undefined],
    ['two files written together, after an older file', [a, backup('b.db', 1), backup('c.db', 25)], copied],
    ['only older files written together', [a, backup('b.db', 25), backup('c.db', 25)], undefined],
    ['files that are not in the order of their mtimes', [a, backup('b.db', 25), backup('c.db', 1)], copied],
    ['all jobs written together', [a], copied, { all: [a, other] }],
    ['only some jobs written together', [a], undefined, { all: [a, other, backup('y.db', 25)] }],
    ['files written together, without a limit', [a, backup('b.db', 1)], undefined, noLimit],
    ['files written together that are too old anyway', [backup('a.db', 27), backup('b.db', 27)], undefined],
    ['files written together, exactly at the limit', [backup('a.db', 26), backup('b.db', 26)], copied],
    [
      'a job that runs every 30 s, with a limit of 5 minutes',
      [backup('a.db', 0), backup('b.db', 0, { modifiedMs: NOW_MS - 30_000 })],
      undefined,
      { maxAgeMs: 5 * MINUTE },
    ],
    ['an archive that has kept the mtimes', [a, backup('b.db', 1, { archivedMs: ago(25) })], undefined],
    ['a copy of a dated backup beside it', [a, backup('b.db', 1, { copyOf: 'c', nameTime: nameTime(1) })], undefined],
    ['a copy of an undated backup beside it', [a, backup('b.db', 1, { copyOf: 'c' })], copied],
    [
      'a shared date that may be the real date',
      [backup('a.db', 1, shared(true))],
      /^age: the age of \/b\/a.db is from its mtime, because 20240115 is in the names .* too old/,
    ],
    ['a shared date that is part of the name', [backup('a.db', 1, shared(false))], undefined],
    [
      'a day whose start is too old',
      [backup('a.db', 10, dayInName)],
      /^age: the name of \/b\/a.db has no time of day, .* up to 34h0m0s old/,
    ],
    [
      'a zone with several meanings',
      [backup('a.db', 10, { ...dayInName, nameTime: nameTime(10, 27, { hasTime: true }) })],
      /has an abbreviation that stands for several time zones, .* up to 27h0m0s old/,
    ],
    ['a day whose start is recent', [backup('a.db', 2, { ...dayInName, nameTime: nameTime(2, 26) })], undefined],
    ['a day that the mtime narrows', [backup('a.db', 11, dayInNameButMtime)], undefined],
    ['a day that only a copy narrows', [backup('a.db', 11, dayInNameButMtime), backup('b.db', 11)], /no time of day/],
    [
      'a part of a date in the only name',
      [backup('a-12-25.db', 1)],
      /^age: the date in the name of \S+ cannot be read/,
    ],
    ['a part of a date in its folder', [backup('2603/a.db', 1)], /cannot be read/],
    [
      'a part of a date in a file that is named itself',
      [backup('2603.db', 1, { root: '/b/2603.db' })],
      /cannot be read/,
    ],
    ['a part of a date above the given folder', [backup('2603/a.db', 1, { root: '/b/2603' })], undefined],
    ['a part of a date among several names', [backup('a-12-25.db', 1), backup('a-12-24.db', 25)], undefined],
  ])('the check judges %s', (...row) => expectDoubts(...row));

  it('the check names both local days of an ambiguous date, even without a limit', () => {
    vi.stubEnv('TZ', 'Asia/Tokyo');
    const [earliestMs, latestMs] = [Date.parse('2025-05-06T00:00:00'), Date.parse('2025-06-05T23:59:59')];
    const ambiguous = backup('a.db', 1, { nameTime: { earliestMs, latestMs, hasTime: false, isSettled: false } });
    expectDoubts(
      '',
      [ambiguous],
      /^age: the date of \/b\/a.db can be read as 2025-05-06 or as 2025-06-05, and the later/,
      noLimit,
    );
  });

  it('the check warns if the only backup has an unfinished download beside it', () => {
    const path = scratch.put('etcd.db.part', '').slice(0, -'.part'.length);
    expectDoubts('', [{ ...a, path, root: path }], /^age: .+etcd.db.part shows that the last save has not finished/);
  });
});

describe('backups with the same content', () => {
  const idle = at(5, { isUnique: false });
  const changed = at(4, { isUnique: false });
  const sameAs = (age: string) => new RegExp(`^copy: /b/a.db has the same content as /b/b.db, which ${age} old\\. `);
  const a = backup('a.db', 1, idle);
  const earlier = backup('c.db', 99, changed);
  const day = { ...idle, nameTime: nameTime(20, 44) };

  it.each<Row>([
    [
      'a later copy of a unique snapshot',
      [backup('a.db', 25, at(5)), backup('b.db', 25, { ...at(5), modifiedMs: ago(1), ownTimeMs: ago(1) })],
      /^copy: \/b\/b.db is a copy of \/b\/a.db, and is therefore just as old/,
    ],
    [
      'a later copy of an encrypted file',
      [backup('a.db', 25, { fingerprint: 'f' }), backup('b.db', 1, { fingerprint: 'f' })],
      /^copy: \/b\/b.db is a copy/,
    ],
    ['a later snapshot with other content', [backup('a.db', 25, at(5)), backup('b.db', 1, at(6))], undefined],
    ['files without a fingerprint', [backup('a.db', 25), backup('b.db', 1)], undefined],
    ['a single snapshot of an idle cluster', [a], undefined],
    ['a job that has only identical snapshots', [a, backup('b.db', 2, idle)], sameAs('is 2h0m0s')],
    ['a cluster that has been idle within the limit', [a, backup('b.db', 26, idle), earlier], undefined],
    ['a cluster that has been idle for longer', [a, backup('b.db', 27, idle), earlier], sameAs('is 27h0m0s')],
    ['an idle cluster without a limit', [a, backup('b.db', 2, idle), earlier], sameAs('is 2h0m0s'), noLimit],
    ['a recent identical snapshot of another job', [a], undefined, { all: [a, backup('b.db', 2, idle)] }],
    ['an old identical snapshot of another job', [a], sameAs('is 27h0m0s'), { all: [a, backup('b.db', 27, idle)] }],
    ['an identical file of unknown age', [a, backup('b.db', 27, { ...idle, savedAtMs: undefined })], undefined],
    [
      'an identical snapshot whose day may have begun too long ago',
      [a, backup('b.db', 20, { ...day, timeFrom: 'name' }), earlier],
      sameAs('may be up to 44h0m0s'),
    ],
    ['an identical snapshot whose mtime narrows its day', [a, backup('b.db', 20, day), earlier], undefined],
  ])('the check judges %s', (...row) => expectDoubts(...row));
});

describe('the size of an encrypted backup', () => {
  const sized = (isEncrypted: boolean, earlierSize: number) => [
    backup('a.db', 1, isEncrypted ? { state: 'unchecked', isEncrypted, size: 1000 } : { size: 1000 }),
    backup('b.db', 25, { size: earlierSize }),
  ];

  it.each<Row>([
    ['a tenth of the earlier size', sized(true, 10_000), undefined],
    ['less than that', sized(true, 20_000), /^size: \/b\/a.db has only 1.0 kB, but \/b\/b.db has 20 kB/],
    ['a small backup that could be verified', sized(false, 20_000), undefined],
  ])('the check judges %s', (...row) => expectDoubts(...row));
});
