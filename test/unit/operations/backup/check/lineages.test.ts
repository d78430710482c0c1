import { describe, expect, it } from 'vitest';
import {
  isOtherCluster,
  Lineages,
  oldestOf,
  type Relation,
} from '../../../../../src/operations/backup/check/lineages.ts';
import type { CheckedBackup } from '../../../../../src/operations/backup/check/results.ts';
import { findStrays } from '../../../../../src/operations/backup/check/strays.ts';
import {
  ago,
  at,
  backup,
  byCounters,
  GivenLineages,
  lab,
  MINUTE,
  nameOf,
  nameTime,
  type Night,
  nightly,
  options,
  prod,
  shortName,
  staging,
} from './evidence.ts';

const missed = undefined;

const nightOf = (each: CheckedBackup): number => Number(shortName(each));
const nightsOf = (backups: readonly CheckedBackup[]): number[] => backups.map(nightOf);
const ofMembers = (...memberIds: string[]): CheckedBackup => backup('a.db', 1, at(2, { memberIds }));

it.each([
  ['no member in common', ofMembers('a', 'b'), ofMembers('c'), true],
  ['one member in common', ofMembers('a', 'b'), ofMembers('b', 'c'), false],
  ['a database without members', ofMembers(), ofMembers('a'), false],
  ['an encrypted file', backup('a.db', 1), ofMembers('a'), false],
])('whether two backups come from different clusters: %s', (_, one, other, expected) => {
  expect([isOtherCluster(one, other), isOtherCluster(other, one)]).toEqual([expected, expected]);
});

it.each<[string, Partial<CheckedBackup>, Partial<CheckedBackup>, Relation]>([
  ['the earlier backup is encrypted', {}, at(3), 'possible'],
  ['the later backup is encrypted', at(3), {}, 'possible'],
  ['they are copies', at(3), at(3), 'same'],
  ['the revision has fallen', at(3), at(2), 'contradicts'],
  ['they have no member in common', at(2), at(3, { memberIds: ['b'] }), 'contradicts'],
])('two backups are related without opening their files if %s', async (_, earlier, later, relation) => {
  expect(await new Lineages(options).relation(backup('1.db', 25, earlier), backup('2.db', 1, later))).toBe(relation);
});

describe('the runs of a job', () => {
  const runsOf = async (backups: CheckedBackup[], lineages = new GivenLineages()) =>
    (await lineages.runs(backups)).map(nightsOf);

  it.each<[Night[], number[][]]>([
    [[], []],
    [[prod], [[0]]],
    [[prod, prod, prod, prod], [[3, 2, 1, 0]]],
    [
      [prod, prod, staging, staging],
      [
        [3, 2],
        [1, 0],
      ],
    ],
    [
      [prod, staging, prod, prod],
      [[3, 2], [1], [0]],
    ],
    [
      [prod, staging, staging, prod],
      [[3], [2, 1], [0]],
    ],
  ])(
    'the nightly backups of %j are split wherever a backup does not continue the backup before it',
    async (nights, runs) => {
      expect(await runsOf(nightly(nights))).toEqual(runs);
    },
  );

  it('the newest backup of an unbroken job is compared only with the previous content and the oldest backup', async () => {
    const [newest, ...earlier] = nightly([prod, prod, prod, prod, prod]);
    const lineages = new GivenLineages();
    await lineages.runs([newest!, { ...newest!, path: '/b/copy.db' }, ...earlier]);
    expect(lineages.asked).toEqual([
      ['3.db', '4.db'],
      ['0.db', '4.db'],
    ]);
  });

  it.each([
    ['before the newest backup', 3, [[3], [2, 1, 0]]],
    ['after the oldest backup', 0, [[3, 2, 1], [0]]],
  ])('a break that only the content shows is found %s', async (_, odd, runs) => {
    const lineages = new GivenLineages((earlier, later) =>
      (nightOf(earlier) === odd) === (nightOf(later) === odd) ? 'possible' : 'unrelated',
    );
    expect(await runsOf(nightly([prod, prod, prod, prod]), lineages)).toEqual(runs);
  });

  type Named = Partial<Pick<CheckedBackup, 'nameTime'>>;

  it.each<[string, number, Named, Named, number]>([
    ['were copied together', MINUTE - 1, {}, {}, 1],
    ['were written a minute apart', MINUTE, {}, {}, 2],
    ['have the same time in their names', 0, { nameTime: nameTime(1) }, { nameTime: nameTime(1) }, 1],
    ['have a time in the later name', 1000, { nameTime: nameTime(1) }, {}, 2],
    ['have a time in the earlier name', 1000, {}, { nameTime: nameTime(1) }, 2],
  ])('two backups in the wrong order that %s', async (_, gapMs, later, earlier, count) => {
    const backups = [
      backup('1.db', 1, { ...at(2), ...later }),
      backup('2.db', 1, { ...at(3), savedAtMs: ago(1) - gapMs, ...earlier }),
    ];
    expect(await runsOf(backups)).toHaveLength(count);
  });

  it('the oldest backup of a run is its last', () => {
    const [newest, ...earlier] = nightly([prod, prod, prod]);
    expect(nameOf(oldestOf([newest!, ...earlier]))).toBe('0.db');
  });
});

describe('the histories of a job', () => {
  async function historiesOf(backups: CheckedBackup[]): Promise<number[][]> {
    const lineages = new GivenLineages();
    return (await lineages.histories(await lineages.runs(backups))).map((runs) => nightsOf(runs.flat()));
  }

  it('runs that continue each other form a history although other runs lie between them', async () => {
    expect(await historiesOf(nightly([prod, staging, prod, lab, staging, prod]))).toEqual([[5, 2, 0], [4, 1], [3]]);
  });

  it('a cluster that was never written to continues no history', async () => {
    expect(await historiesOf([...nightly([missed, staging, prod]), backup('0.db', 99, at(1))])).toEqual([
      [2],
      [1],
      [0],
    ]);
  });

  it('a run must fit before the oldest run of its history', async () => {
    expect(await historiesOf([...nightly([missed, staging, prod, staging, prod]), backup('0.db', 999, at(5))])).toEqual(
      [[4, 2], [3, 1], [0]],
    );
  });

  it('a run is compared only with the eight newest histories', async () => {
    const eightOthers = Array.from({ length: 8 }, (_, number) => `other-${number}`);
    const [newest] = await historiesOf(nightly([prod, lab, ...eightOthers, prod]));
    expect(newest).toEqual([10, 0]);
    expect(await historiesOf(nightly([lab, prod, lab, ...eightOthers]))).toHaveLength(11);
  });
});

describe('the backups of the wrong cluster, after a job has recovered', () => {
  it.each<[Night[], number[]]>([
    [[prod, prod, staging, prod, prod], [2]],
    [
      [prod, prod, staging, staging, prod, prod],
      [3, 2],
    ],
    [
      [prod, prod, staging, prod, prod, lab, prod, prod],
      [5, 2],
    ],
    [
      [prod, prod, staging, lab, prod],
      [3, 2],
    ],
    [[prod, prod, prod, prod, prod], []],
    [[prod, prod, prod, staging, staging], []],
    [[staging, prod, prod, prod, prod], []],
    [[prod, prod, staging, staging, staging, staging, prod, prod], []],
    [
      [prod, prod, staging, staging, staging, prod, prod],
      [4, 3, 2],
    ],
    [[prod, staging, prod], []],
    [[prod, missed, prod, missed, prod, staging, prod, missed, prod], []],
    [[prod, missed, prod, missed, prod, staging, missed, prod, missed, prod], []],
    [[prod, missed, prod, missed, prod, staging, missed, missed, prod, missed, prod], [5]],
    [[prod, missed, missed, missed, prod, prod, prod, staging, prod, prod], [7]],
  ])('if a job has saved %j, the backups of the nights %j are of the wrong cluster', async (nights, strays) => {
    expect(nightsOf(await findStrays(nightly(nights), new GivenLineages()))).toEqual(strays);
  });

  it('a job has not recovered if the data does not confirm the same history', async () => {
    const unsure = new GivenLineages((earlier, later) =>
      byCounters(earlier, later) === 'same' ? 'possible' : 'contradicts',
    );
    expect(await findStrays(nightly([prod, prod, staging, prod, prod]), unsure)).toEqual([]);
  });

  it('a job has not recovered if its cluster had never been written to before the break', async () => {
    expect(
      await findStrays(
        [...nightly([missed, staging, prod, prod, prod]), backup('0.db', 120, at(1))],
        new GivenLineages(),
      ),
    ).toEqual([]);
  });

  it('the times in the names show the missed runs of a job whose files were copied', async () => {
    const copied = nightly([prod, prod, staging, prod, prod]).map((each, place) => ({
      ...each,
      savedAtMs: ago(place),
      nameTime: nameTime(24 * place),
    }));
    const soon = copied.map((each, place) => (place > 2 ? { ...each, savedAtMs: ago(place - 1) - 1 } : each));
    expect(nightsOf(await findStrays(soon, new GivenLineages()))).toEqual([2]);
  });
});
