/** Real etcd judges doctor's fixes in states that nobody has thought of: each seed makes its own history. */
import { afterAll, it } from 'vitest';
import { byDepth, seeds } from '../../../support/depth.ts';
import { findReleases, SERIES } from '../../../support/servers/binaries.ts';
import { skipped } from '../../../support/skipped.ts';
import { judge, shrink } from './judge.ts';
import { historyOf } from './operations.ts';

const COUNT = Number(process.env['JUDGE_SEEDS'] || byDepth({ full: 12, soak: 200 }));

const found = findReleases(process.env, SERIES);
const endings: string[] = [];

afterAll(() =>
  console.log(Object.entries(Object.groupBy(endings, String)).map(([name, all]) => `${name}: ${all?.length}`)),
);

if (found.length === 0) skipped("doctor's screens keep the writes of random histories", 'needs a real etcd');
// The oldest release gets all seeds, and the newest release a quarter of them.
for (const release of new Set([...found.slice(0, 1), ...found.slice(-1)]))
  for (const seed of seeds(release === found[0] ? COUNT : Math.ceil(COUNT / 4)))
    it.concurrent(`on etcd ${release.series}, doctor's screens keep the writes of the history of seed ${seed}`, {
      timeout: 1_800_000,
    }, async ({ expect }) => {
      const history = historyOf(seed);
      const { ending, faults, diary, doubts } = await judge(release, history);
      endings.push(`${release.series} ${faults.length > 0 ? 'failed' : ending}${doubts > 0 ? ' after a doubt' : ''}`);
      const smallest = faults.length > 0 ? await shrink(release, history) : history;
      expect(
        faults,
        `${[...diary, ...faults].join('\n')}\nadd to cases.gate.test.ts: ${JSON.stringify(smallest)}`,
      ).toEqual([]);
    });
