// A vitest example: the tests of the file share one cluster, which is stopped after them.
import { type Cluster, type Etcd3, startCluster } from 'etcdctl';
import { afterAll, beforeAll, expect, test } from 'vitest';

let cluster: Cluster;
let client: Etcd3;

beforeAll(async () => {
  cluster = await startCluster({ size: 3, heartbeatMs: 20, electionTimeoutMs: 200 });
  client = cluster.client();
});

afterAll(() => cluster.stop());

test('a written key survives the failure of the leader', async () => {
  await client.put('greeting').value('hello');
  const leader = await cluster.waitForLeader();
  await leader.kill();
  const next = await cluster.waitForLeader();
  expect(await cluster.client({ member: next }).get('greeting').string()).toBe('hello');
  await leader.restart();
  expect(await cluster.client({ member: leader }).get('greeting').string()).toBe('hello');
});

test('a lease expires without real waiting on a virtual clock', async () => {
  await using timeless = await startCluster({ clock: 'virtual' });
  const etcd = timeless.client();
  const { ID } = await etcd.leaseClient.leaseGrant({ TTL: 3600 });
  await etcd.put('session').value('open').lease(ID);
  await timeless.clock.advance(2 * 3600 * 1000);
  expect(await etcd.get('session').string()).toBeNull();
});
