/** Each seed chooses its own kinds of fault and its own limits, so that one run's rare path is another run's usual path. */
import { seededRandom } from '../../../../src/embed/random.ts';
import { FAULTS } from './faults.ts';
import type { LifeSpec } from './life.ts';

/** `npm test` runs this many seeds, and the longer runs begin after them. */
export const QUICK_SEEDS = 3;

export function specOf(seed: number): LifeSpec {
  const random = seededRandom(seed).fork('swarm');
  const pick = <Item>(...items: Item[]): Item => items[random.int(items.length)]!;
  const members = pick(1, 3, 3, 3, 3, 3, 3, 3, 3, 5);
  return {
    seed,
    members,
    clients: pick(2, 4),
    watchers: 2,
    areFaithful: pick(true, false),
    changesMembers: members > 1 && pick(true, false, false),
    hasLeaseCrowds: pick(true, false, false),
    firstQuotaBytes: pick(undefined, undefined, undefined, 40_000, 80_000),
    lengthMs: 15_000,
    storm: {
      faults: [pick(...FAULTS), pick(...FAULTS), ...FAULTS.filter(() => random.int(3) === 0)],
      sources: pick(1, 2, 3, 4),
      syncMs: pick(0, 5, 30, 30, 150, 400),
      stallRate: pick(0, 0.002, 0.01),
    },
    segmentBytes: pick(2000, 20_000, 200_000),
    options: {
      snapshotCount: pick(3, 10, 10, 50, 1000),
      snapshotCatchUpEntries: pick(1, 5, 50),
      maxWalFiles: pick(1, 5),
      maxSnapFiles: pick(1, 5),
      compactionBatchLimit: pick(2, 1000),
      watchQueueResponses: pick(2, 128),
      watchProgressIntervalMs: pick(200, 600_000),
      preVote: pick(true, true, false),
      initialElectionTickAdvance: pick(true, false),
      electionTicks: 5,
    },
  };
}
