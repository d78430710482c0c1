/** Operations of a test cluster that meet another operation, a fault or a busy client. */
import { expect, it } from 'vitest';
import { type Cluster, startCluster, startMember, useCluster } from '../../../src/embed/index.ts';
import { BusyClient } from '../../support/test-cluster/busy-client.ts';
import { someTurns } from '../../support/test-cluster/operation.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { until } from '../../support/until.ts';

const VIRTUAL = { size: 3, clock: 'virtual', listen: false, seed: 1 } as const;

it('advance ends while a client keeps writing, and the client goes on during and after it', async () => {
  await using cluster = await startCluster({ ...VIRTUAL, listen: true });
  const etcd = await cluster.connect();
  const times = new Set<number>();
  const state = { isWriting: true };
  const writer = (async () => {
    for (; state.isWriting; times.add(cluster.clock.nowMs())) await etcd.put('counter', 'next');
  })();
  await until(() => times.size > 0);
  await cluster.clock.advance(1000);
  expect([cluster.clock.nowMs(), times.has(500)]).toEqual([1000, true]);
  state.isWriting = false;
  await writer;
});

it('beside a busy client, an advance by an hour revokes every lease that expires, and repeats exactly', async () => {
  const run = async (): Promise<object> => {
    await using cluster = await startCluster(VIRTUAL);
    const client = cluster.client();
    await Promise.all(Array.from({ length: 100 }, () => client.leaseClient.leaseGrant({ TTL: 3000 })));
    using busy = new BusyClient(client);
    await cluster.clock.advance(3_600_000);
    const { writes } = busy;
    expect((await client.leaseClient.leaseLeases()).leases).toEqual([]);
    return { writes, leader: cluster.leader?.name };
  };
  expect(await run()).toEqual(await run());
});

it('advance does not delay a client that only reacts to the expiry of leases', async () => {
  await using cluster = await startCluster({ ...VIRTUAL, size: 1 });
  const client = cluster.client();
  let sessions = 0;
  const register = async (): Promise<void> => {
    const { ID } = await client.leaseClient.leaseGrant({ TTL: 10 });
    await client.put('session').value('x').lease(ID);
    sessions += 1;
  };
  const watcher = await client.watch().key('session').create();
  watcher.on('delete', () => void register());
  await register();
  await cluster.clock.advance(805_000);
  await watcher.cancel();
  expect(sessions).toBe(81);
});

it('a follower that has restarted during a pause of the leader answers after the resume', async () => {
  await using cluster = await startCluster(VIRTUAL);
  const leader = await cluster.waitForLeader();
  const follower = cluster.members.find((member) => member !== leader)!;
  await cluster.clock.advance(1000);
  leader.pause();
  await follower.restart();
  leader.resume();
  expect(await cluster.client({ member: follower }).get('a').string()).toBeNull();
});

it('useCluster resets a cluster whose leader was cut off during a write, and then paused', async () => {
  const hooks: Record<string, () => Promise<void>> = {};
  const hook = (name: string) => (work: () => Promise<void>) => void (hooks[name] = work);
  const get = useCluster(VIRTUAL, { beforeAll: hook('start'), afterEach: hook('reset'), afterAll: hook('stop') });
  await hooks['start']!();
  await using cluster: Cluster = get();
  const leader = await cluster.waitForLeader();
  const client = cluster.client({ member: leader });
  await cluster.clock.advance(1050);
  await client.put('a').value('b');
  const others = cluster.members.filter((member) => member !== leader);
  cluster.network.partition([leader], others);
  const unanswered = client.put('a').value('c');
  unanswered.exec().catch(() => undefined);
  await someTurns();
  leader.pause();
  await hooks['reset']!();
  expect(await cluster.dump()).toEqual({});
});

it('with authentication, a put of client() succeeds after the restart of a follower', async () => {
  await using cluster = await startCluster({ size: 3, auth: true, heartbeatMs: 1000, electionTimeoutMs: 10_000 });
  await cluster.moveLeader('m2');
  const client = cluster.client();
  await client.put('a').value('1');
  await cluster.member('m1').restart();
  await client.put('a').value('2');
  expect(await cluster.dump()).toEqual({ a: '2' });
});

it.each(['restart', 'removeMember'])('%s of a paused former leader does not wait for a handover', async (call) => {
  // The former leader hands over to one of its peers, so each peer has to be the new leader once.
  for (const successor of [0, 1]) {
    await using cluster = await startCluster({ size: 3, listen: false, electionTimeoutMs: 500, heartbeatMs: 50 });
    const former = await cluster.waitForLeader();
    former.pause();
    await cluster.moveLeader(cluster.members.filter((member) => member !== former)[successor]!);
    await (call === 'restart' ? former.restart() : cluster.removeMember(former));
    expect(cluster.recentLog().map(({ message }) => message)).not.toContain('leadership transfer failed');
  }
});

it.each(['system', 'virtual'] as const)(
  'on the %s clock, several changes of members can begin at once',
  async (clock) => {
    await using cluster = await startCluster({ ...VIRTUAL, clock });
    await Promise.all([cluster.addMember(), cluster.addMember(), cluster.moveLeader('m2'), cluster.removeMember('m3')]);
    expect(cluster.members.map(({ name }) => name)).toEqual(['m1', 'm2', 'm4', 'm5']);
  },
);

it.each(['promote', 'moveLeader'] as const)(
  '%s waits for a paused member without holding up other changes',
  async (change) => {
    await using cluster = await startCluster(VIRTUAL);
    const leader = await cluster.waitForLeader();
    const [next, follower] = cluster.members.filter((member) => member !== leader);
    if (next === undefined || follower === undefined) throw new Error('the cluster lacks two followers');
    const paused = change === 'promote' ? await cluster.addLearner() : follower;
    paused.pause();
    await using client = await cluster.connect({ member: leader });
    for (let i = 0; i < 10; i++) await client.put('key', 'value');
    const waiting = cluster[change](paused);
    await cluster.moveLeader(next);
    expect(await cluster.waitForLeader()).toBe(next);
    paused.resume();
    await waiting;
    expect(change === 'promote' ? !paused.isLearner : (await cluster.waitForLeader()) === paused).toBe(true);
  },
);

it('a member on a virtual clock grants new lease IDs after a kill and a start from its dataDir', async () => {
  const options = { clock: 'virtual', storage: 'disk', dataDir: temporaryFolder('leases-'), listen: false } as const;
  const ids = new Set<string>();
  for (let run = 0; run < 3; run++) {
    await using member = await startMember(options);
    for (let i = 0; i < 5; i++) ids.add((await member.client().leaseClient.leaseGrant({ TTL: 60, ID: 0 })).ID);
    await member.kill();
  }
  expect(ids.size).toBe(15);
});
