/**
 * One simulated run of a cluster: clients and watchers work during faults, then the faults stop and the complete
 * history is read.
 */
import { messageOf } from '../../../../src/base/index.ts';
import { checks, type History, NOTHING } from '../checks/index.ts';
import type { WatchEvent } from '../history/watch-record.ts';
import { runChores } from './chores.ts';
import { type ClientLog, runClient } from './clients.ts';
import { runStorm, type Storm } from './faults.ts';
import { runLeaseCrowds, runLeases } from './leases.ts';
import { followList, runMemberChanges, runRefusedChanges } from './membership.ts';
import { extendChronicle, runWatcher, type Watcher } from './watchers.ts';
import { type Setting, World } from './world.ts';

export interface LifeSpec extends Setting {
  readonly clients: number;
  readonly watchers: number;
  /**
   * Whether watchers stay with their member as long as it runs, even if it is partitioned and later receives a
   * snapshot.
   */
  readonly areFaithful: boolean;
  readonly changesMembers: boolean;
  /** Whether many leases expire at the same moment. */
  readonly hasLeaseCrowds?: boolean;
  readonly storm: Storm;
  readonly lengthMs: number;
}

export interface Life extends History {
  readonly faults: readonly string[];
  /** The problems that were seen while the members ran. The first problem ends the run, and leaves the history empty. */
  readonly problems: readonly string[];
}

/** Longer than any stall, timeout, election and lease. */
const RECOVERY_MS = 40_000;

export async function live(spec: LifeSpec): Promise<Life> {
  const world = new World(spec);
  try {
    return await world.run(liveIn(world, spec));
  } finally {
    await world.close();
  }
}

/** The problems of a run, and the violations that the checks find in its history. */
export const problemsOf = (life: Life): string[] => [
  ...life.problems,
  ...checks.flatMap(({ title, find }) => find(life).map((problem) => `${title}: ${problem}`)),
];

async function liveIn(world: World, spec: LifeSpec): Promise<Life> {
  const { problems } = world.auditor;
  for (const machine of world.machines) await machine.start();
  await Promise.all(world.machines.map(({ running }) => running!.whenReady));

  const endMs = world.clock.nowMs() + spec.lengthMs;
  const isOver = (): boolean => world.clock.nowMs() >= endMs || problems.length > 0;
  const log: ClientLog = { operations: [], staleReads: [] };
  const [watches, faults, chronicle]: [Watcher[], string[], WatchEvent[]] = [[], [], []];
  await Promise.all([
    ...Array.from({ length: spec.clients }, (_, client) => runClient(world, client, log, isOver)),
    ...Array.from({ length: spec.watchers }, (_, index) =>
      runWatcher(world, { name: `watch ${index}`, isFaithful: spec.areFaithful }, watches, isOver),
    ),
    ...[1000n, 2000n].map((firstId) => runLeases(world, firstId, isOver)),
    runChores(world, chronicle, isOver),
    spec.hasLeaseCrowds && runLeaseCrowds(world, 10_000n, isOver),
    (spec.changesMembers ? runMemberChanges : runRefusedChanges)(world, isOver),
    runStorm(world, spec.storm, faults, isOver),
  ]);

  await recover(world);
  if (problems.length > 0) return { ...NOTHING, faults, problems };
  const hashes = await hashesOf(world);
  const voter = world.machines.find(({ running }) => !running!.isLearner())!;
  await extendChronicle(world, voter.running!, chronicle);
  return { ...log, watches, chronicle, hashes, faults, problems };
}

/** After the faults, every member has to serve and catch up, and every lease has to expire. */
async function recover(world: World): Promise<void> {
  const { auditor, clock } = world;
  const endMs = clock.nowMs() + RECOVERY_MS;
  while (auditor.problems.length === 0) {
    await world.sleep(500);
    const obstacle = await obstacleIn(world).catch(messageOf);
    if (obstacle === undefined) return auditor.compareStates();
    if (clock.nowMs() > endMs) auditor.report(`the cluster does not recover: ${obstacle}`);
  }
}

async function obstacleIn(world: World): Promise<string | undefined> {
  if (!(await followList(world))) {
    // The quorum may need a new member that has failed to join.
    for (const machine of world.machines) await machine.start();
    return 'it does not list its members';
  }
  for (const machine of world.machines) {
    // This request goes through the log.
    if (!machine.running?.isLearner()) await world.within(machine, 1000, ({ auth }) => auth.roleList({}));
  }
  await world.sleep(200);
  const state = world.auditor.newestState!;
  if (state.roster.members.length !== world.machines.length) return 'its members have changed';
  if (state.lessor.size > 0) return 'a lease does not expire';
  const late = world.machines.find(({ running }) => running?.appliedIndex !== state.applied.index);
  return late && `${late.name} does not catch up`;
}

async function hashesOf({ machines }: World): Promise<Map<string, string>> {
  const hashes = new Map<string, string>();
  for (const { name, running } of machines.filter(({ running }) => !running!.isLearner())) {
    const { header, hash, compact_revision } = await running!.maintenance.hashKv({ revision: 0n }, {});
    hashes.set(name, `${hash} at ${header?.revision} after ${compact_revision}`);
  }
  return hashes;
}
