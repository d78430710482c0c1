/** Clients that hold one lease after another, and check that no lease ends before its time. */
import { rawTextBytes } from '../../../../src/base/index.ts';
import { PutRequest } from '../../../../src/protocol/wire/gen/rpc/kv.ts';
import { LONGEST_DELAY_MS } from './faults.ts';
import type { Machine } from './machine.ts';
import type { World } from './world.ts';

/** More leases than a leader revokes at one time. */
const CROWD_SIZE = 20;
const TTL = 3n;
const TTL_MS = Number(TTL) * 1000;
/**
 * A deposed leader renews leases until it notices that it has lost its quorum, as in etcd. That takes up to two election
 * timeouts after the last delayed message, and the new leader extends the leases by only one election timeout.
 */
const slackMs = ({ setting }: World): number => 100 * (setting.options.electionTicks ?? 10) + LONGEST_DELAY_MS;

export async function runLeases(world: World, firstId: bigint, isOver: () => boolean): Promise<void> {
  for (let id = firstId; !isOver(); id += 1n) {
    await world.sleep(50);
    const lease = await grant(world, world.anyMachine(), id);
    if (!lease) continue;
    for (const key of [`L${id}a`, `L${id}b`].map(rawTextBytes))
      await world.attempt(world.anyMachine(), ({ kv }) => kv.put(PutRequest.fromPartial({ key, lease: id }), {}));
    await hold(world, lease, world.random.int(40), isOver);
  }
}

/**
 * Grants many leases at once, and renews them only after their TTL. They survive if the leader has changed meanwhile,
 * although the old leader may have begun to revoke them.
 */
export async function runLeaseCrowds(world: World, firstId: bigint, isOver: () => boolean): Promise<void> {
  for (let id = firstId; !isOver(); id += BigInt(CROWD_SIZE)) {
    const machine = world.anyMachine();
    const ids = Array.from({ length: CROWD_SIZE }, (_, at) => id + BigInt(at));
    const leases = (await Promise.all(ids.map((each) => grant(world, machine, each)))).filter((lease) => !!lease);
    await world.sleep(leases.length > 0 ? TTL_MS + 500 : 50);
    await Promise.all(leases.map((lease) => hold(world, lease, 40, isOver)));
  }
}

interface Granted {
  readonly ID: bigint;
  /** An entry at which the lease has existed. */
  readonly index: bigint;
  readonly untilMs: number;
}

function grant(world: World, machine: Machine, ID: bigint): Promise<Granted | undefined> {
  const untilMs = world.clock.nowMs() + TTL_MS;
  return world.attempt(machine, async (member) => {
    await member.lease.grant({ ID, TTL }, {});
    return { ID, index: member.appliedIndex, untilMs };
  });
}

async function hold(world: World, granted: Granted, renewals: number, isOver: () => boolean): Promise<void> {
  const { clock, random, auditor } = world;
  const { ID } = granted;
  let promisedUntilMs = granted.untilMs;
  for (let left = renewals; left > 0 && !isOver(); left -= 1) {
    await world.sleep(random.int(500));
    const [askedMs, wasDisputed] = [clock.nowMs(), isDisputed(world)];
    const answer = await world.attempt(world.anyMachine(), ({ lease }) => lease.keepAlive(ID, {}));
    if (answer?.TTL) {
      const untilMs = askedMs + TTL_MS - (wasDisputed || isDisputed(world) ? slackMs(world) : 0);
      promisedUntilMs = Math.max(promisedUntilMs, untilMs);
    }
    const state = auditor.newestState;
    const isRevoked = state !== undefined && state.applied.index >= granted.index && !state.lessor.exists(ID);
    if (!isRevoked && answer?.TTL !== 0n) continue;
    const earlyMs = Math.floor(promisedUntilMs - clock.nowMs());
    if (earlyMs > 0)
      auditor.report(`[inv 31] lease ${ID} is ${isRevoked ? 'revoked' : 'said to be over'} ${earlyMs} ms early`);
    return;
  }
}

/** Whether a member takes itself for the leader although another member has a newer term. */
function isDisputed({ allMachines }: World): boolean {
  const members = allMachines.flatMap(({ running }) => running ?? []);
  return members.some(({ id, leaderId, term }) => id === leaderId && members.some((other) => other.term > term));
}
