import { describe, expect, it } from 'vitest';
import { splitIntoClusters } from '../../../../../src/operations/backup/check/clusters.ts';
import {
  isOtherCluster,
  Lineages,
  oldestOf,
  type Relation,
} from '../../../../../src/operations/backup/check/lineages.ts';
import type { CheckedBackup } from '../../../../../src/operations/backup/check/results.ts';
import { findStrays } from '../../../../../src/operations/backup/check/strays.ts';
import { ago, at, backup, byCounters, GivenLineages, MINUTE, nameOf, nameTime, nightly, options } from './evidence.ts';

const textOf = (backups: readonly CheckedBackup[]): string => backups.map(nameOf).join(' ').replaceAll('.db', '');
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
    (await lineages.runs(backups)).map(textOf);

  it.each([
    ['', []],
    ['a', ['0']],
    ['aaaa', ['3 2 1 0']],
    ['aabb', ['3 2', '1 0']],
    ['abaa', ['3 2', '1', '0']],
    ['abba', ['3', '2 1', '0']],
  ])('the nights %j are split wherever a backup does not continue the backup before it', async (nights, runs) => {
    expect(await runsOf(nightly(nights))).toEqual(runs);
  });

  it('the newest backup of an unbroken job is compared only with the previous content and the oldest backup', async () => {
    const [newest, ...earlier] = nightly('aaaaa');
    const lineages = new GivenLineages();
    await lineages.runs([newest!, { ...newest!, path: '/b/copy.db' }, ...earlier]);
    expect(lineages.asked).toEqual(['3.db>4.db', '0.db>4.db']);
  });

  it.each([
    ['before the newest backup', '3', ['3', '2 1 0']],
    ['after the oldest backup', '0', ['3 2 1', '0']],
  ])('a break that only the content shows is found %s', async (_, odd, runs) => {
    const lineages = new GivenLineages((earlier, later) =>
      (textOf([earlier]) === odd) === (textOf([later]) === odd) ? 'possible' : 'unrelated',
    );
    expect(await runsOf(nightly('aaaa'), lineages)).toEqual(runs);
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
    const [newest, ...earlier] = nightly('aaa');
    expect(nameOf(oldestOf([newest!, ...earlier]))).toBe('0.db');
  });
});

describe('the histories of a job', () => {
  async function historiesOf(backups: CheckedBackup[]): Promise<string[]> {
    const lineages = new GivenLineages();
    return (await lineages.histories(await lineages.runs(backups))).map((runs) => textOf(runs.flat()));
  }

  it('runs that continue each other form a history although other runs lie between them', async () => {
    expect(await historiesOf(nightly('abacba'))).toEqual(['5 2 0', '4 1', '3']);
  });

  it('a cluster that was never written to continues no history', async () => {
    expect(await historiesOf([...nightly('-ba'), backup('0.db', 99, at(1))])).toEqual(['2', '1', '0']);
  });

  it('a run must fit before the oldest run of its history', async () => {
    expect(await historiesOf([...nightly('-baba'), backup('0.db', 999, at(5))])).toEqual(['4 2', '3 1', '0']);
  });

  it('a run is compared only with the eight newest histories', async () => {
    expect((await historiesOf(nightly('azbcdefghia'))).at(0)).toBe('10 0');
    expect(await historiesOf(nightly('zazbcdefghi'))).toHaveLength(11);
  });
});

describe('the backups of the wrong cluster, after a job has recovered', () => {
  it.each([
    ['aaxaa', '2'],
    ['aaxxaa', '3 2'],
    ['aaxaayaa', '5 2'],
    ['aaxya', '3 2'],
    ['aaaaa', ''],
    ['aaaxx', ''],
    ['xaaaa', ''],
    ['aaxxxxaa', ''],
    ['aaxxxaa', '4 3 2'],
    ['axa', ''],
    ['a-a-axa-a', ''],
    ['a-a-ax-a-a', ''],
    ['a-a-ax--a-a', '5'],
    ['a---aaaxaa', '7'],
  ])('in the nights %s, they are %j', async (nights, strays) => {
    expect(textOf(await findStrays(nightly(nights), new GivenLineages()))).toBe(strays);
  });

  it('a job has not recovered if the data does not confirm the same history', async () => {
    const unsure = new GivenLineages((earlier, later) =>
      byCounters(earlier, later) === 'same' ? 'possible' : 'contradicts',
    );
    expect(await findStrays(nightly('aaxaa'), unsure)).toEqual([]);
  });

  it('a job has not recovered if its cluster had never been written to before the break', async () => {
    expect(await findStrays([...nightly('-xaaa'), backup('0.db', 120, at(1))], new GivenLineages())).toEqual([]);
  });

  it('the times in the names show the missed runs of a job whose files were copied', async () => {
    const copied = nightly('aaxaa').map((each, place) => ({
      ...each,
      savedAtMs: ago(place),
      nameTime: nameTime(24 * place),
    }));
    const soon = copied.map((each, place) => (place > 2 ? { ...each, savedAtMs: ago(place - 1) - 1 } : each));
    expect(textOf(await findStrays(soon, new GivenLineages()))).toBe('2');
  });
});

describe('the clusters of a folder', () => {
  /** Returns the chains of each cluster. A cluster that is not proven has a question mark. */
  async function clustersOf(backups: CheckedBackup[], lineages = new GivenLineages(), isRecent = false) {
    const clusters = await splitIntoClusters(backups, () => isRecent, lineages);
    for (const { newest, chains } of clusters) expect(newest).toBe(chains[0]?.[0]);
    return clusters.map(({ chains, isProven }) => chains.map(textOf).join(', ') + (isProven ? '' : '?'));
  }
  const ofB = (revision: number) => at(revision, { memberIds: ['b'], fingerprint: `b${revision}` });
  const soon = (seconds: number): number => 1 + seconds / 3600;

  it.each<[string, CheckedBackup[], string[]]>([
    ['one job', nightly('aaa'), ['2 1 0']],
    ['one job that has changed its cluster', nightly('aabb'), ['3 2 1 0']],
    ['two clusters that are saved in turn', nightly('ababa'), ['4 2 0', '3 1']],
    ['a job that was renamed', [backup('x1', 1, at(3)), backup('y1', 25, ofB(2))], ['x1 y1']],
    ['two files of the same time', [backup('x1', 1, at(3)), backup('y1', 1, ofB(2))], ['x1 y1']],
    [
      'two jobs of two clusters',
      [backup('x2', 1, at(5)), backup('y2', 2, ofB(4)), backup('x1', 25, at(3)), backup('y1', 26, ofB(2))],
      ['x2 x1', 'y2 y1'],
    ],
    [
      'two jobs of one cluster',
      [backup('x2', 1, at(5)), backup('y2', 2, at(4)), backup('x1', 25, at(3)), backup('y1', 26, at(2))],
      ['x2 x1, y2 y1'],
    ],
    [
      'two jobs whose files were copied one after the other',
      [5, 4, 3, 2].map((revision, n) =>
        backup(n < 2 ? `x${n}` : `y${n}`, soon(n), n < 2 ? at(revision) : ofB(revision)),
      ),
      ['x0 x1', 'y2 y3'],
    ],
    [
      'a single file after a copied job',
      [backup('x0', 1, at(3)), backup('y1', soon(1), ofB(3)), backup('y2', soon(2), ofB(2))],
      ['x0 y1 y2'],
    ],
    [
      'a single file before a copied job',
      [backup('x0', 1, at(3)), backup('x1', soon(1), at(2)), backup('y2', soon(2), ofB(2))],
      ['x0 x1 y2'],
    ],
    [
      'a renamed job with several backups of each name',
      [backup('x2', 1, at(5)), backup('x1', 25, at(4)), backup('y2', 49, ofB(3)), backup('y1', 73, ofB(2))],
      ['x2 x1 y2 y1'],
    ],
    [
      'a renamed job whose names have times',
      [0, 1, 2, 3].map((n) => backup(n < 2 ? `x${n}` : `y${n}`, soon(n), { ...at(9 - n), nameTime: nameTime(1) })),
      ['x0 x1 y2 y3'],
    ],
    ['a data directory before the oldest snapshot', [backup('x1', 1, at(3)), backup('d/snap/db', 2, ofB(2))], ['x1']],
    [
      'only data directories',
      [backup('d/snap/db', 1, at(4)), backup('d/snap/db', 2, at(3)), backup('d/snap/db', 3, at(2))],
      ['d/snap/db d/snap/db d/snap/db'],
    ],
  ])('the check sorts %s', async (_, backups, clusters) => {
    expect(await clustersOf(backups)).toEqual(clusters);
  });

  it.each([
    ['q/x1', true, ['p/x1', 'q/x1']],
    ['q/x1', false, ['p/x1 q/x1']],
    ['p/y1', true, ['p/x1 p/y1']],
  ])(
    'an earlier file %s is a job of its own only if it is recent and in another folder (%s)',
    async (name, isRecent, clusters) => {
      expect(await clustersOf([backup('p/x1', 1, at(3)), backup(name, 2, ofB(2))], undefined, isRecent)).toEqual(
        clusters,
      );
    },
  );

  /** The job x runs four times, and the job y once in between. */
  const around = (hoursAgo: number, revision: number): CheckedBackup[] => [
    backup('x4', 1, at(40)),
    backup('x3', 25, at(30)),
    backup('y1', hoursAgo, at(revision)),
    backup('x9', 48, { state: 'unchecked' }),
    backup('x2', 49, at(20)),
    backup('x1', 73, at(10)),
  ];

  it.each<[Relation, Relation, string[]]>([
    ['same', 'contradicts', ['x4 x3 x9 x2 x1, y1']],
    ['unrelated', 'same', ['x4 x3 x9 x2 x1, y1']],
    ['possible', 'possible', ['x4 x3 x9 x2 x1, y1']],
    ['possible', 'contradicts', ['x4 x3 x9 x2 x1', 'y1']],
    ['unrelated', 'contradicts', ['x4 x3 x9 x2 x1', 'y1']],
    ['unrelated', 'possible', ['x4 x3 x9 x2 x1', 'y1?']],
  ])('a backup that is %s to the sound backup before it, and %s to the next', async (before, after, clusters) => {
    const given: Record<string, Relation> = { 'x2 y1': before, 'y1 x3': after };
    const lineages = new GivenLineages((...pair) => given[textOf(pair)] ?? 'same');
    expect(await clustersOf(around(30, 25), lineages)).toEqual(clusters);
    expect(lineages.asked.filter((pair) => pair.includes('y1') && pair !== 'y1>y1')).toEqual(['x2>y1', 'y1>x3']);
  });

  it.each([
    [0, 1],
    [14, 1],
    [15, 2],
  ])('a snapshot that contradicts a snapshot %i minutes later may have been taken after it', async (minutes, count) => {
    const lineages = new GivenLineages((...pair) => (/^(x. x.|x3 y1)$/.test(textOf(pair)) ? 'same' : 'contradicts'));
    expect(await clustersOf(around(25 + minutes / 60, 31), lineages)).toHaveLength(count);
  });
});
