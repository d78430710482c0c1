/**
 * Simulates whole cluster runs, in which clients work while disks stall and members are partitioned, paused, killed,
 * added and removed. A failure names its seed. To repeat that seed: npx vitest run test/slow/sim/life -t '(seed 33)'
 * For the members' log, give `live` a `trace`.
 */
import { expect, it } from 'vitest';
import { byDepth, seeds } from '../../support/depth.ts';
import { live, problemsOf } from './world/life.ts';
import { QUICK_SEEDS, specOf } from './world/swarm.ts';

it.each(seeds(byDepth({ gate: 12, full: 150, soak: 1000 })).slice(QUICK_SEEDS))(
  'a simulated cluster with slow disks and faults keeps its invariants (seed %i)',
  async (seed) => {
    const life = await live(specOf(seed));
    expect(problemsOf(life), life.faults.join('; ')).toEqual([]);
  },
);

// Other faults usually depose such a leader again before its revocations have timed out.
it.each(seeds(byDepth({ gate: 5, full: 20, soak: 200 })))(
  'a leader that is cut off while many leases expire, and then leads again, revokes no renewed lease (seed %i)',
  async (seed) => {
    const storm = { faults: ['isolate and return'], sources: 1, syncMs: 5, stallRate: 0 } as const;
    const calm = { members: 3, clients: 1, watchers: 0, changesMembers: false, firstQuotaBytes: undefined };
    const life = await live({ ...specOf(seed), ...calm, hasLeaseCrowds: true, storm });
    expect(problemsOf(life), life.faults.join('; ')).toEqual([]);
  },
);

// An empty history would pass every check.
it('a simulated run does real work, and repeats from its seed', async () => {
  const runs = [];
  for (let run = 0; run < 2; run++) {
    const log: string[] = [];
    const storm = { faults: ['isolate', 'stall', 'power failure'], sources: 2, syncMs: 5, stallRate: 0 } as const;
    const spec = { ...specOf(1), members: 3, changesMembers: true, storm, segmentBytes: 2000 };
    const options = { ...spec.options, snapshotCount: 10, snapshotCatchUpEntries: 1 };
    runs.push({ log, life: await live({ ...spec, options, trace: (line) => log.push(line) }) });
  }
  const { life, log } = runs[0]!;
  expect(life.operations.filter(({ returned }) => returned !== undefined).length).toBeGreaterThan(50);
  expect(life.chronicle.length).toBeGreaterThan(30);
  expect(life.watches.flatMap(({ responses }) => responses).length).toBeGreaterThan(20);
  expect(life.staleReads.length).toBeGreaterThan(3);
  for (const event of ['applied snapshot', 'purged', 'removed member', 'finished scheduled compaction'])
    expect(log.join('\n')).toContain(event);
  expect(runs[1]).toEqual(runs[0]);
});
