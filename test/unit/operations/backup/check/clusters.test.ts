import { describe, expect, it } from 'vitest';
import { splitIntoClusters } from '../../../../../src/operations/backup/check/clusters.ts';
import type { Relation } from '../../../../../src/operations/backup/check/lineages.ts';
import type { CheckedBackup } from '../../../../../src/operations/backup/check/results.ts';
import { at, backup, GivenLineages, nameTime, nightly, prod, shortName, staging } from './evidence.ts';

const proven = (...chains: string[][]) => ({ chains, isProven: true });
const unproven = (...chains: string[][]) => ({ chains, isProven: false });
type Cluster = ReturnType<typeof proven>;

describe('the clusters of a folder', () => {
  /** Returns each cluster with its chains, and each chain as the names of its backups. */
  async function clustersOf(backups: CheckedBackup[], lineages = new GivenLineages(), isRecent = false) {
    const clusters = await splitIntoClusters(backups, () => isRecent, lineages);
    for (const { newest, chains } of clusters) expect(newest).toBe(chains[0]?.[0]);
    return clusters.map(({ chains, isProven }) => ({ chains: chains.map((chain) => chain.map(shortName)), isProven }));
  }
  const ofB = (revision: number) => at(revision, { memberIds: ['b'], fingerprint: `b${revision}` });
  const soon = (seconds: number): number => 1 + seconds / 3600;

  it.each<[string, CheckedBackup[], Cluster[]]>([
    ['one job', nightly([prod, prod, prod]), [proven(['2', '1', '0'])]],
    ['one job that has changed its cluster', nightly([prod, prod, staging, staging]), [proven(['3', '2', '1', '0'])]],
    [
      'two clusters that are saved in turn',
      nightly([prod, staging, prod, staging, prod]),
      [proven(['4', '2', '0']), proven(['3', '1'])],
    ],
    ['a job that was renamed', [backup('x1', 1, at(3)), backup('y1', 25, ofB(2))], [proven(['x1', 'y1'])]],
    ['two files of the same time', [backup('x1', 1, at(3)), backup('y1', 1, ofB(2))], [proven(['x1', 'y1'])]],
    [
      'two jobs of two clusters',
      [backup('x2', 1, at(5)), backup('y2', 2, ofB(4)), backup('x1', 25, at(3)), backup('y1', 26, ofB(2))],
      [proven(['x2', 'x1']), proven(['y2', 'y1'])],
    ],
    [
      'two jobs of one cluster',
      [backup('x2', 1, at(5)), backup('y2', 2, at(4)), backup('x1', 25, at(3)), backup('y1', 26, at(2))],
      [proven(['x2', 'x1'], ['y2', 'y1'])],
    ],
    [
      'two jobs whose files were copied one after the other',
      [5, 4, 3, 2].map((revision, n) =>
        backup(n < 2 ? `x${n}` : `y${n}`, soon(n), n < 2 ? at(revision) : ofB(revision)),
      ),
      [proven(['x0', 'x1']), proven(['y2', 'y3'])],
    ],
    [
      'a single file after a copied job',
      [backup('x0', 1, at(3)), backup('y1', soon(1), ofB(3)), backup('y2', soon(2), ofB(2))],
      [proven(['x0', 'y1', 'y2'])],
    ],
    [
      'a single file before a copied job',
      [backup('x0', 1, at(3)), backup('x1', soon(1), at(2)), backup('y2', soon(2), ofB(2))],
      [proven(['x0', 'x1', 'y2'])],
    ],
    [
      'a renamed job with several backups of each name',
      [backup('x2', 1, at(5)), backup('x1', 25, at(4)), backup('y2', 49, ofB(3)), backup('y1', 73, ofB(2))],
      [proven(['x2', 'x1', 'y2', 'y1'])],
    ],
    [
      'a renamed job whose names have times',
      [0, 1, 2, 3].map((n) => backup(n < 2 ? `x${n}` : `y${n}`, soon(n), { ...at(9 - n), nameTime: nameTime(1) })),
      [proven(['x0', 'x1', 'y2', 'y3'])],
    ],
    [
      'a data directory before the oldest snapshot',
      [backup('x1', 1, at(3)), backup('d/snap/db', 2, ofB(2))],
      [proven(['x1'])],
    ],
    [
      'only data directories',
      [backup('d/snap/db', 1, at(4)), backup('d/snap/db', 2, at(3)), backup('d/snap/db', 3, at(2))],
      [proven(['d/snap/db', 'd/snap/db', 'd/snap/db'])],
    ],
  ])('the check sorts %s', async (_, backups, clusters) => {
    expect(await clustersOf(backups)).toEqual(clusters);
  });

  it.each([
    ['q/x1', true, [proven(['p/x1']), proven(['q/x1'])]],
    ['q/x1', false, [proven(['p/x1', 'q/x1'])]],
    ['p/y1', true, [proven(['p/x1', 'p/y1'])]],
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

  it.each<[Relation, Relation, Cluster[]]>([
    ['same', 'contradicts', [proven(['x4', 'x3', 'x9', 'x2', 'x1'], ['y1'])]],
    ['unrelated', 'same', [proven(['x4', 'x3', 'x9', 'x2', 'x1'], ['y1'])]],
    ['possible', 'possible', [proven(['x4', 'x3', 'x9', 'x2', 'x1'], ['y1'])]],
    ['possible', 'contradicts', [proven(['x4', 'x3', 'x9', 'x2', 'x1']), proven(['y1'])]],
    ['unrelated', 'contradicts', [proven(['x4', 'x3', 'x9', 'x2', 'x1']), proven(['y1'])]],
    ['unrelated', 'possible', [proven(['x4', 'x3', 'x9', 'x2', 'x1']), unproven(['y1'])]],
  ])('a backup that is %s to the sound backup before it, and %s to the next', async (before, after, clusters) => {
    const lineages = new GivenLineages((earlier, later) => {
      if (shortName(earlier) === 'x2' && shortName(later) === 'y1') return before;
      if (shortName(earlier) === 'y1' && shortName(later) === 'x3') return after;
      return 'same';
    });
    expect(await clustersOf(around(30, 25), lineages)).toEqual(clusters);
    expect(lineages.asked.filter(([earlier, later]) => (earlier === 'y1') !== (later === 'y1'))).toEqual([
      ['x2', 'y1'],
      ['y1', 'x3'],
    ]);
  });

  it.each([
    [0, 1],
    [14, 1],
    [15, 2],
  ])('a snapshot that contradicts a snapshot %i minutes later may have been taken after it', async (minutes, count) => {
    const lineages = new GivenLineages((earlier, later) => {
      const areOfJobX = shortName(earlier).startsWith('x') && shortName(later).startsWith('x');
      const isAfterX3 = shortName(earlier) === 'x3' && shortName(later) === 'y1';
      return areOfJobX || isAfterX3 ? 'same' : 'contradicts';
    });
    expect(await clustersOf(around(25 + minutes / 60, 31), lineages)).toHaveLength(count);
  });
});
