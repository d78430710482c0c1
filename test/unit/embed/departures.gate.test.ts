import { expect, it } from 'vitest';
import { type Cluster, type ClusterNetwork, type ClusterOptions, startCluster } from '../../../src/embed/index.ts';
import { someTurns } from '../../support/test-cluster/operation.ts';

const VIRTUAL = { size: 3, clock: 'virtual', listen: false } as const;

const followerOf = (cluster: Cluster) => cluster.members.find((member) => member !== cluster.leader)!;

it.each(['system', 'virtual'] as const)(
  'the survivor of two members takes over from the removed leader on the %s clock',
  async (clock) => {
    await using cluster = await startCluster({
      size: 2,
      clock,
      listen: false,
      heartbeatMs: 20,
      electionTimeoutMs: 200,
    });
    const leader = await cluster.waitForLeader();
    const survivor = followerOf(cluster);
    await cluster.removeMember(leader);
    if (clock === 'virtual') await cluster.clock.advance(1000);
    expect(await cluster.waitForLeader()).toBe(survivor);
    await cluster.client().put('key').value('value');
    expect(cluster.recentLog().filter(({ message }) => /transfer/.test(message))).toEqual([]);
  },
);

it.each<[string, (network: ClusterNetwork) => void]>([
  ['no fault', () => undefined],
  ['a fault that is turned off', (network) => network.drop(0)],
  ['a delay', (network) => network.delay(5)],
])('with %s, a cluster on the system clock accepts a write right after the removal of its leader', async (_, fault) => {
  await using cluster = await startCluster({ size: 3, listen: false });
  fault(cluster.network);
  await cluster.removeMember(await cluster.waitForLeader());
  expect(cluster.leader).toBeDefined();
  await cluster.client().put('key').value('value');
});

it('a removed leader stays until its delayed messages have reached the survivor', async () => {
  await using cluster = await startCluster({ ...VIRTUAL, size: 2 });
  const survivor = followerOf(cluster);
  cluster.network.delay(200);
  const removed = cluster.removeMember(cluster.leader!);
  for (let step = 0; step < 30; step++) {
    await cluster.clock.advance(50);
    await someTurns();
  }
  await removed;
  await cluster.clock.advance(5000);
  expect(cluster.leader).toBe(survivor);
});

it('a follower answers its own removal even if it never gets the entry', async () => {
  await using cluster = await startCluster(VIRTUAL);
  const follower = followerOf(cluster);
  const { cluster: members } = cluster.client({ member: follower });
  cluster.network.delay(60_000, { from: cluster.leader, to: follower });
  const answer = members.memberRemove({ ID: String(follower.id) });
  await someTurns();
  // The follower's campaign makes a peer tell it of the removal.
  await cluster.clock.advance(3000);
  expect((await answer).members).toHaveLength(2);
  await expect(follower.restart()).rejects.toThrow('was removed from the cluster');
});

it('a leader stops on a virtual clock while clients keep the cluster busy', async () => {
  await using cluster = await startCluster(VIRTUAL);
  const leader = cluster.leader!;
  const client = cluster.client({ member: followerOf(cluster) });
  const write = async (): Promise<void> => {
    while (leader.isRunning) await client.put('key').value('value');
  };
  for (let writer = 0; writer < 3; writer++) write().catch(() => undefined);
  await leader.stop();
  expect([leader.isRunning, cluster.leader?.isRunning]).toEqual([false, true]);
});

it.each([1, 2])('a leader does not hand over to its paused follower %i', async (at) => {
  await using cluster = await startCluster(VIRTUAL);
  const leader = cluster.leader!;
  const paused = cluster.members[at]!;
  paused.pause();
  await leader.stop();
  expect(cluster.members.filter(({ isLeader }) => isLeader)).toEqual([cluster.members[3 - at]]);
});

it('a cluster stops while a new member waits for a delayed response', async () => {
  const log: ClusterOptions['log'] = ({ message, fields }) => {
    if (message === 'added member' && fields['member'] === 'm1' && cluster !== undefined) cluster.network.delay(1000);
  };
  let cluster: Cluster | undefined = undefined;
  cluster = await startCluster({ ...VIRTUAL, size: 1, log });
  const added = cluster.addMember();
  added.catch(() => undefined);
  await someTurns();
  await cluster.stop();
  await expect(added).rejects.toThrow('the cluster was stopped');
});

it('a forwarded request ends when its paused receiver is killed', async () => {
  await using cluster = await startCluster({ ...VIRTUAL, heartbeatMs: 20, electionTimeoutMs: 200 });
  const leader = cluster.leader!;
  const { leaseClient } = cluster.client({ member: followerOf(cluster) });
  const { ID } = await leaseClient.leaseGrant({ TTL: 600 });
  leader.pause();
  const answer = leaseClient.leaseTimeToLive({ ID });
  await someTurns();
  await leader.kill();
  // This is enough for an election, but not for the timeout of a request to a peer.
  await cluster.clock.advance(4000);
  expect(await answer).toMatchObject({ grantedTTL: '600' });
});

it('a member catches up after it was paused and killed while a snapshot was on its way to it', async () => {
  let onSnapshot = (): void => undefined;
  const log: ClusterOptions['log'] = ({ message }) => void (message === 'sending merged snapshot' && onSnapshot());
  await using cluster = await startCluster({ ...VIRTUAL, snapshotCount: 10, snapshotCatchUpEntries: 5, log });
  const member = followerOf(cluster);
  const client = cluster.client({ member: cluster.leader });
  await member.kill();
  for (let value = 0; value < 30; value++) await client.put('key').value(value);
  onSnapshot = () => member.pause();
  await member.restart();
  await cluster.clock.advance(500);
  expect(member.isPaused).toBe(true);
  onSnapshot = () => undefined;
  await member.kill();
  await member.restart();
  await cluster.clock.advance(500);
  expect(await cluster.client({ member }).get('key').serializable(true).string()).toBe('29');
});

it('the same operations with the same seed cause the same events on a virtual clock', async () => {
  const run = async (): Promise<string[]> => {
    const events: string[] = [];
    const log: ClusterOptions['log'] = ({ level, message, fields }) =>
      void (level !== 'debug' && events.push(`${String(fields['member'])} ${message}`));
    await using cluster = await startCluster({ ...VIRTUAL, seed: 7, log });
    await cluster.leader!.restart();
    await cluster.removeMember(cluster.leader!);
    await cluster.clock.advance(5000);
    await cluster.addMember();
    await cluster.leader!.stop();
    return [...events.toSorted(), cluster.leader!.name, String(cluster.clock.nowMs())];
  };
  expect(await run()).toEqual(await run());
});
