/** An operator who adds, promotes and removes members, and keeps the hosts in line with the list of members. */
import type { Member as MemberInfo } from '../../../../src/protocol/wire/index.ts';
import type { Member } from '../../../../src/server/member/index.ts';
import { Machine, peerUrlOf } from './machine.ts';
import type { World } from './world.ts';

/** With three voters or more, the others have a quorum even if a removed leader ends before it has told them. */
const FEWEST_VOTERS = 3;
const MOST_VOTERS = 5;
const UNKNOWN_ID = 7n;

export async function runMemberChanges(world: World, isOver: () => boolean): Promise<void> {
  for (let added = 1; !isOver(); added += 1) {
    await world.sleep(world.random.int(2000));
    const members = await followList(world);
    if (!members) continue;
    const learner = members.find(({ isLearner }) => isLearner);
    const isGrowing = members.length <= FEWEST_VOTERS || (members.length < MOST_VOTERS && world.random.int(2) === 0);
    const [victim, isLearner] = [learner ?? world.pick(members), world.random.int(2) === 0];
    // The operator goes on only when the request has ended, so that two removals cannot add up.
    await world
      .within(world.anyMachine(), 8000, async ({ cluster }) => {
        if (learner && world.random.int(4) > 0) await cluster.promote({ ID: learner.ID }, {});
        else if (isGrowing && !learner) await cluster.add({ peerURLs: [peerUrlOf(`n${added}`)], isLearner }, {});
        else await cluster.remove({ ID: victim.ID }, {});
      })
      .catch(() => undefined);
    await followList(world);
  }
}

/** Asks for changes that pass through the log and are refused there. The members of the cluster must not change meanwhile. */
export async function runRefusedChanges(world: World, isOver: () => boolean): Promise<void> {
  while (!isOver()) {
    await world.sleep(world.random.int(3000));
    const [peerURLs, isLearner] = [[peerUrlOf(world.anyMachine().name)], world.random.int(2) === 0];
    const changes: ((member: Member) => Promise<unknown>)[] = [
      ({ cluster }) => cluster.add({ peerURLs, isLearner }, {}),
      ({ cluster }) => cluster.add({ peerURLs, isLearner: !isLearner }, {}),
      ({ cluster }) => cluster.remove({ ID: UNKNOWN_ID }, {}),
      ({ cluster, id }) => cluster.promote({ ID: id }, {}),
    ];
    if (await world.attempt(world.anyMachine(), world.pick(changes)))
      world.auditor.report('an invalid change of members was accepted');
  }
}

/**
 * Starts the members that were added, and turns off the hosts of removed members. Returns the list of members, or
 * undefined if the cluster does not answer.
 */
export async function followList(world: World): Promise<readonly MemberInfo[] | undefined> {
  const answer = await world.attempt(world.anyMachine(), ({ cluster }) => cluster.list({ linearizable: true }, {}));
  if (!answer) return undefined;
  const nameOf = ({ peerURLs }: MemberInfo): string => new URL(peerURLs[0]!).hostname.replace('.invalid', '');
  const initialCluster = new Map(answer.members.map((member) => [nameOf(member), member.peerURLs]));
  const beginning = { initialCluster, initialClusterState: 'existing' } as const;
  for (const name of initialCluster.keys()) {
    if (!world.allMachines.some((machine) => machine.name === name))
      world.allMachines.push(new Machine(world, name, beginning));
  }
  for (const machine of world.machines) {
    machine.beginning = beginning;
    machine.isRemoved ||= !initialCluster.has(machine.name);
    if (machine.isRemoved) machine.crash(false);
    else if (!machine.isHeldDown) await machine.start();
  }
  return answer.members;
}
