/** Runs part of the matrix on real etcd 3.3 and 3.4, and on a cluster in the middle of the upgrade between them. */
import { beforeEach, describe } from 'vitest';
import { findReleases, type Series } from '../support/servers/binaries.ts';
import { testCells } from './cell.ts';
import { routes } from './routes.ts';
import { onlineRows } from './rows/index.ts';
import { processes } from './servers.ts';
import { share } from './share.ts';

const CHANGES = { alarm: ['NOSPACE'], defrag: ['healthy'], rollback: ['healthy'] } as const;

const CLUSTERS = [
  {
    series: ['3.3'],
    isSelected: share(
      ['healthy', 'member cut off', 'NOSPACE'],
      { ...CHANGES, defrag: ['healthy', 'member down'], member: ['member down'] },
      ['learner'],
    ),
  },
  {
    series: ['3.3'],
    route: 'one tunnel',
    isSelected: share(['member down'], {}, ['learner', 'member diverged']),
  },
  { series: ['3.4'], isSelected: share(['healthy'], { defrag: ['healthy'] }) },
  { series: ['3.4', '3.3'], isSelected: share(['healthy', 'NOSPACE'], { alarm: ['NOSPACE'] }, ['learner']) },
] as const;

for (const cluster of CLUSTERS) {
  const series: readonly Series[] = cluster.series;
  const route = 'route' in cluster ? cluster.route : undefined;
  const releases = findReleases(process.env, series);
  describe.concurrent(`etcd ${series.join(' with ')}${route ? `, ${route}` : ''}`, () => {
    beforeEach(({ skip }) => skip(releases.length < series.length, `needs real etcd ${series.join(' and ')}`));
    testCells(onlineRows, processes(...releases), cluster.isSelected, route && routes[route]);
  });
}
