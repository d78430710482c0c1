import { EtcdRoleExistsError } from 'etcd3';
import { afterEach, describe, expect, it } from 'vitest';
import { until } from '../../support/until.ts';
import { type Cluster, type ClusterMember, type ClusterOptions, startCluster } from '../../../src/embed/index.ts';

const clusters: Cluster[] = [];

async function start(options: ClusterOptions): Promise<Cluster> {
  // A busy machine may need more than the default of 10 seconds.
  const cluster = await startCluster({ startTimeoutMs: 50_000, ...options });
  clusters.push(cluster);
  return cluster;
}

afterEach(async () => {
  await Promise.all(clusters.splice(0).map((cluster) => cluster.stop()));
});

const followersOf = (cluster: Cluster) => cluster.members.filter((member) => member !== cluster.leader);

describe('a cluster', () => {
  it.each([
    { size: 1, listen: true },
    { size: 1, listen: false },
    { size: 3, listen: true },
    { size: 3, listen: false },
    { size: 3, listen: true, tls: true },
    { size: 3, listen: true, tls: true, auth: true },
    { size: 1, listen: false, auth: true },
    { size: 3, storage: 'disk' },
  ] satisfies ClusterOptions[])('of %o answers etcd3', async (options) => {
    const cluster = await start(options);
    const client = cluster.client();
    await client.put('key').value('value');
    expect(await client.get('key').string()).toBe('value');
    const { kvs, count } = await client.getAll().prefix('k').exec();
    expect([count, kvs[0]?.key.toString(), kvs[0]?.version]).toEqual(['1', 'key', '1']);
    expect(cluster.members.map(({ name }) => name)).toEqual(['m1', 'm2', 'm3'].slice(0, options.size));
    expect(cluster.endpoints.length).toBe(options.listen === false ? 0 : options.size);
  });

  it("the member list of an embedded cluster contains the members' real client URLs", async () => {
    const cluster = await start({ size: 3 });
    const { members } = await cluster.client().cluster.memberList({});
    const told = members
      .map(({ name, clientURLs }) => [name, ...clientURLs])
      .toSorted((a, b) => String(a).localeCompare(String(b)));
    expect(told).toEqual(cluster.members.map(({ name, clientUrl }) => [name, clientUrl]));
  });

  it('the members of an embedded cluster have the given names', async () => {
    const cluster = await start({ names: ['north', 'south', 'west'] });
    expect(cluster.members.map(({ name }) => name)).toEqual(['north', 'south', 'west']);
    expect(cluster.member('south')).toBe(cluster.members[1]);
    expect(() => cluster.member('east')).toThrow('no member is named east');
  });

  it('an embedded cluster with authentication accepts only clients that sign in', async () => {
    const cluster = await start({ auth: { rootPassword: 'secret' } });
    expect(cluster.credentials).toStrictEqual({ username: 'root', password: 'secret' });
    expect(cluster.credentials?.name).toBe('root');
    expect(await (await cluster.connect({ user: cluster.credentials })).count('missing')).toBe(0n);
    const stranger = cluster.client({ auth: { username: 'root', password: 'wrong' } });
    await expect(stranger.put('key').value('value')).rejects.toThrow(/invalid user ID or password/);
  });

  it('an embedded cluster and its clients are stopped at the end of an `await using` block', async () => {
    let endpoint = '';
    {
      await using cluster = await startCluster({ size: 1 });
      [endpoint = ''] = cluster.endpoints;
      await cluster.client().put('key').value('value');
    }
    await expect(fetch(`${endpoint}/health`)).rejects.toThrow();
  });
});

describe('through etcd3 without a port', () => {
  it('an in-process etcd3 client can watch puts and deletes', async () => {
    const client = (await start({ size: 3, listen: false })).client();
    const watcher = await client.watch().prefix('w').create();
    const heard: string[] = [];
    const seen = new Promise<void>((resolve) => {
      watcher.on('put', (kv) => heard.push(`put ${kv.key.toString()}=${kv.value.toString()}`));
      watcher.on('delete', (kv) => {
        heard.push(`delete ${kv.key.toString()}`);
        resolve();
      });
    });
    await client.put('w1').value('one');
    await client.put('other').value('two');
    await client.delete().key('w1');
    await seen;
    await watcher.cancel();
    expect(heard).toEqual(['put w1=one', 'delete w1']);
  });

  it('an in-process etcd3 client keeps a lease alive, and revoking the lease deletes its keys', async () => {
    const client = (await start({ listen: false })).client();
    const lease = client.lease(60);
    await lease.put('leased').value('here');
    await lease.keepaliveOnce();
    expect(await client.get('leased').string()).toBe('here');
    await lease.revoke();
    expect(await client.get('leased').string()).toBeNull();
  });

  it('an in-process etcd3 client can take a lock', async () => {
    const client = (await start({ listen: false })).client();
    const result = await client.lock('resource').do(async () => client.getAll().prefix('resource').count());
    expect(result).toBe(1);
  });

  it('an in-process etcd3 client can compare and swap', async () => {
    const client = (await start({ listen: false })).client();
    const swap = (): Promise<{ succeeded: boolean }> =>
      client.if('key', 'Create', '==', 0).then(client.put('key').value('first')).commit();
    expect([(await swap()).succeeded, (await swap()).succeeded]).toEqual([true, false]);
  });

  it("an in-process etcd3 client throws etcd3's own error classes", async () => {
    const client = (await start({ listen: false })).client();
    await client.role('reader').create();
    await expect(client.role('reader').create()).rejects.toBeInstanceOf(EtcdRoleExistsError);
  });

  it('an in-process etcd3 client switches to another member when its member is killed', async () => {
    const cluster = await start({ size: 3, listen: false });
    const client = cluster.client();
    await client.put('key').value('one');
    await cluster.members[0]?.kill();
    await cluster.waitForLeader();
    expect(await client.get('key').string()).toBe('one');
  });
});

describe('members', () => {
  it('a restarted member keeps its address and its data', async () => {
    const cluster = await start({ size: 1 });
    const [member] = cluster.members;
    const before = member?.clientUrl;
    await cluster.client().put('key').value('kept');
    await member?.stop();
    expect([member?.isRunning, cluster.leader]).toEqual([false, undefined]);
    await member?.restart();
    await cluster.waitForLeader();
    expect(member?.clientUrl).toBe(before);
    expect(await cluster.client().get('key').string()).toBe('kept');
  });

  it('a killed leader is replaced, and catches up after a restart', async () => {
    const cluster = await start({ size: 3, heartbeatMs: 20, electionTimeoutMs: 200 });
    const lost = await cluster.waitForLeader();
    await lost.kill();
    const next = await cluster.waitForLeader();
    expect(next).not.toBe(lost);
    await cluster.client({ member: next }).put('key').value('written meanwhile');
    await lost.restart();
    expect(await cluster.client({ member: lost }).get('key').string()).toBe('written meanwhile');
  });

  it('a member can be paused and resumed', async () => {
    const cluster = await start({ size: 3, heartbeatMs: 20, electionTimeoutMs: 200 });
    const paused = await cluster.waitForLeader();
    paused.pause();
    let isAnswered = false;
    const answer = cluster.client({ member: paused }).get('key').string();
    const done = answer.then(
      () => (isAnswered = true),
      () => (isAnswered = true),
    );
    const others = followersOf(cluster);
    while (!others.some(({ isLeader }) => isLeader)) await new Promise((resolve) => setTimeout(resolve, 5));
    expect([paused.isPaused, isAnswered]).toEqual([true, false]);
    paused.resume();
    await done;
    expect(paused.isPaused).toBe(false);
  });

  it("a paused member does not count as the cluster's leader", async () => {
    const cluster = await start({ size: 3, heartbeatMs: 20, electionTimeoutMs: 200 });
    const paused = await cluster.waitForLeader();
    paused.pause();
    expect(await cluster.waitForLeader()).not.toBe(paused);
    paused.resume();
  });

  it('a member can be added immediately after the leader was killed and restarted', async () => {
    const cluster = await start({ size: 3, heartbeatMs: 20, electionTimeoutMs: 200 });
    const lost = await cluster.waitForLeader();
    await lost.kill();
    await cluster.waitForLeader();
    await lost.restart();
    expect(await cluster.addLearner()).toMatchObject({ name: 'm4', isLearner: true });
    expect(await cluster.addMember()).toMatchObject({ name: 'm5', isLearner: false });
  });

  it('a member cannot start again after it was removed or its cluster was stopped', async () => {
    const cluster = await start({ size: 3 });
    const [first, second, third] = cluster.members;
    await cluster.removeMember(third!);
    await expect(third!.restart()).rejects.toThrow('member m3 was removed from the cluster');
    const restarted = expect(first!.restart()).rejects.toThrow('the cluster was stopped');
    await cluster.stop();
    await restarted;
    await expect(second!.restart()).rejects.toThrow('the cluster was stopped');
    expect(cluster.members.map(({ isRunning }) => isRunning)).toEqual([false, false]);
  });

  it('moveLeader transfers leadership to another member', async () => {
    const cluster = await start({ size: 3 });
    const [target] = followersOf(cluster);
    await cluster.moveLeader(target!);
    expect(cluster.leader).toBe(target);
    await cluster.moveLeader(target!.name);
    expect(cluster.leader).toBe(target);
  });

  it('members can be added to an embedded cluster and removed', async () => {
    const cluster = await start({ size: 1 });
    await cluster.client().put('key').value('value');
    const added = await cluster.addMember();
    expect([added.name, added.isLearner, cluster.members.length]).toEqual(['m2', false, 2]);
    const learner = await cluster.addLearner({ name: 'pupil' });
    expect(learner.isLearner).toBe(true);
    await cluster.promote(learner);
    expect(await cluster.client({ member: 'pupil' }).get('key').string()).toBe('value');
    await cluster.removeMember(added);
    expect(cluster.members.map(({ name }) => name)).toEqual(['m1', 'pupil']);
    const { members } = await cluster.client().cluster.memberList({});
    expect(members.map(({ name }) => name).toSorted()).toEqual(['m1', 'pupil']);
    await expect(cluster.addMember({ name: 'm1' })).rejects.toThrow('a member named m1 already exists');
  });
});

it('addMember picks an unused name, and the name of a removed member can be used again', async () => {
  const cluster = await start({ names: ['m2', 'm3', 'other'] });
  const added = await cluster.addMember();
  expect(added.name).toBe('m4');
  await cluster.removeMember('m3');
  const again = await cluster.addMember({ name: 'm3' });
  await cluster.client().put('key').value('value');
  expect(await cluster.client({ member: again }).get('key').string()).toBe('value');
});

describe('the network', () => {
  const fast = { size: 3, heartbeatMs: 20, electionTimeoutMs: 200 } as const;

  it('in a partition, the majority keeps working, and the minority catches up after the partition heals', async () => {
    const cluster = await start(fast);
    const old = await cluster.waitForLeader();
    const others = followersOf(cluster);
    cluster.network.partition([old], others);
    // The old leader still believes that it leads, but without a majority it is not the cluster's leader.
    expect([old.isLeader, cluster.leader]).toEqual([true, undefined]);
    const elected = (): ClusterMember | undefined => others.find(({ isLeader }) => isLeader);
    while (elected() === undefined) await new Promise((resolve) => setImmediate(resolve));
    // The new leader counts from its election on, even if the old leader has not stepped down.
    expect(cluster.leader).toBe(elected());
    await cluster
      .client({ member: await cluster.waitForLeader() })
      .put('key')
      .value('majority');
    cluster.network.heal();
    // Until the old leader learns of the new leader, it refuses reads, as etcd does. It never returns stale data.
    const client = cluster.client({ member: old });
    const answers = new Set<string | null>();
    await until(async () => {
      const answer = await client
        .get('key')
        .string()
        .catch(() => undefined);
      if (answer !== undefined) answers.add(answer);
      return answer !== undefined;
    });
    expect([...answers]).toEqual(['majority']);
  });

  it('a cluster answers requests even if its network delays and drops messages', async () => {
    const cluster = await start({ ...fast, seed: 7 });
    cluster.network.delay({ minMs: 0, maxMs: 5 });
    cluster.network.drop(0.1);
    // Send to the leader, because a request that a follower forwards can be dropped and would then time out.
    const client = cluster.client({ member: await cluster.waitForLeader() });
    for (let index = 0; index < 20; index++) await client.put(`key${index}`).value('value');
    expect(await client.getAll().prefix('key').count()).toBe(20);
  });
});
