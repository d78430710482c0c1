/**
 * Simulates whole cluster runs from lists of steps: ticks; late, lost, duplicated or reordered messages; crashes that
 * lose unsynced data; partitions; and membership changes. An oracle checks raft's invariants after each step. At the
 * end all faults stop, and the cluster must make progress again.
 *
 * SEED selects the runs. A failure prints the seed that reproduces it.
 */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { byDepth } from '../../../../support/depth.ts';
import type { Member } from './member.ts';
import { type Setting, type Step, World } from './world.ts';

const RUNS = byDepth({ full: 100, soak: 10_000 });

const number = fc.noBias(fc.nat(1023));

function step(action: Step[0], weight: number): fc.WeightedArbitrary<Step> {
  return { weight, arbitrary: fc.tuple(fc.constant(action), number, number) };
}

const everyday = [
  step('tick', 10),
  step('tickAll', 20),
  step('work', 15),
  step('append', 10),
  step('apply', 8),
  step('local', 10),
  step('settle', 25),
  step('deliver', 15),
  step('deliverFirst', 40),
  step('exchange', 30),
  step('lose', 5),
  step('duplicate', 3),
  step('propose', 25),
  step('read', 10),
  step('campaign', 2),
  step('transfer', 2),
  step('forgetLeader', 1),
  step('unreachable', 2),
  step('compact', 3),
  step('crash', 2),
  step('crashWhileWriting', 2),
  step('restart', 5),
  step('cut', 2),
  step('heal', 4),
];

function life(steps: fc.WeightedArbitrary<Step>[]): fc.Arbitrary<Step[]> {
  return fc.noBias(fc.array(fc.oneof(...steps), { minLength: 200, maxLength: 800, size: 'max' }));
}

const setting: fc.Arbitrary<Setting> = fc.record({
  voters: fc.integer({ min: 1, max: 5 }),
  members: fc.integer({ min: 5, max: 6 }),
  seed: fc.nat(),
  asyncStorageWrites: fc.boolean(),
  stepDownOnRemoval: fc.boolean(),
  preVote: fc.boolean(),
  checkQuorum: fc.boolean(),
  maxInflightMessages: fc.integer({ min: 1, max: 4 }),
  maxBytesPerMessage: fc.constantFrom(0, 20, Number.POSITIVE_INFINITY),
  maxApplyingBytes: fc.constantFrom(1, 40, Number.POSITIVE_INFINITY),
});

describe('the life of a cluster', () => {
  it('[inv 1] [inv 4] [inv 5] [inv 8] a simulated cluster with fixed members violates no raft invariant and recovers when the faults stop', async () => {
    let committed = 0;
    await fc.assert(
      fc.property(setting, life(everyday), (how, steps) => {
        const world = new World(how);
        world.run(steps);
        expect(comesToWork(world), 'the cluster is at work').toBe(true);
        committed += world.oracle.committedCount;
      }),
      { numRuns: RUNS, endOnFailure: true },
    );
    // Runs that commit nothing would prove nothing.
    expect(committed / RUNS).toBeGreaterThan(5);
  });

  it('[inv 1] [inv 5] [inv 11] a simulated cluster with membership changes violates no raft invariant', async () => {
    let atWork = 0;
    const steps = life([...everyday, step('changeMembers', 15), step('leaveJoint', 3)]);
    await fc.assert(
      fc.property(setting, steps, (how, taken) => {
        const world = new World(how);
        world.run(taken);
        atWork += comesToWork(world) ? 1 : 0;
      }),
      { numRuns: RUNS, endOnFailure: true },
    );
    // Not every run recovers. A change takes effect when it is applied, so a crash at that moment can leave two nodes
    // waiting for each other: one has left the old membership, and the other still needs its vote.
    expect(atWork / RUNS).toBeGreaterThan(0.8);
  });
});

/**
 * Gives the cluster time to recover, because elections may be repeated and pending changes may add or remove members.
 */
function comesToWork(world: World): boolean {
  for (let i = 0; i < 12; i++) {
    world.calm(30);
    if (isAtWork(world)) {
      return true;
    }
  }
  return false;
}

/** Whether a proposal is applied by all voters, according to the membership of the latest term's leader. */
function isAtWork(world: World): boolean {
  const leaders = world.members.filter(({ node }) => node?.basicStatus().role === 'leader');
  const [leader] = leaders.sort((a, b) => Number(termOf(b) - termOf(a)));
  const status = leader?.node?.status();
  if (leader === undefined || status === undefined) {
    return false;
  }
  leader.call((node) => node.propose(world.name()));
  world.calm(10);
  const voters = world.members.filter(({ id }) => status.config.voters.incoming.has(id));
  return voters.every(({ applied }) => applied > status.commit);
}

function termOf({ node }: Member): bigint {
  return node?.basicStatus().term ?? 0n;
}
