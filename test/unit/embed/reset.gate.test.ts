import { expect, it, onTestFinished } from 'vitest';
import { type Cluster, type ClusterOptions, type Etcd3, useCluster } from '../../../src/embed/index.ts';

const DATA = { color: 'green' };
const QUOTA = { quotaBytes: 400_000 };

/** Returns the cluster of `useCluster`, a client of it, and the hook that runs after each test. */
async function use(options: ClusterOptions): Promise<{ cluster: Cluster; client: Etcd3; reset: () => Promise<void> }> {
  const works: (() => Promise<void>)[] = [];
  const hook = (work: () => Promise<void>) => works.push(work);
  const hooks = { beforeAll: hook, afterEach: hook, afterAll: hook };
  const cluster = useCluster({ listen: false, clock: 'virtual', data: DATA, ...options }, hooks);
  const [begin, reset, end] = works;
  await begin!();
  onTestFinished(() => end!());
  return { cluster: cluster(), client: cluster().client(), reset: reset! };
}

const raise = (client: Etcd3, alarm: 'Nospace' | 'Corrupt') =>
  client.maintenance.alarm({ action: 'Activate', memberID: '1', alarm });

const alarmsOf = async (client: Etcd3) =>
  (await client.maintenance.alarm({ action: 'Get' })).alarms.map(({ alarm }) => alarm);

async function expectFresh(cluster: Cluster, client: Etcd3): Promise<void> {
  expect(await cluster.dump()).toEqual(DATA);
  await client.put('size').value('large');
  expect(await client.getAll().strings()).toEqual({ ...DATA, size: 'large' });
}

it.each([[['Nospace']], [['Corrupt']], [['Nospace', 'Corrupt']]] as const)(
  'useCluster disarms the alarms %j, and keeps the history',
  async (alarms) => {
    const { cluster, client, reset } = await use({});
    for (const alarm of alarms) await raise(client, alarm);
    expect(await alarmsOf(client)).toEqual(alarms);
    await reset();
    await expectFresh(cluster, client);
    expect(await client.get('color').revision(2).string()).toBe('green');
  },
);

it('useCluster keeps an alarm that does not prevent the reset', async () => {
  const { client, reset } = await use({ data: {} });
  await raise(client, 'Nospace');
  await reset();
  expect(await alarmsOf(client)).toEqual(['Nospace']);
});

it.each([
  { size: 1, large: 'values' },
  { size: 3, large: 'values' },
  { size: 1, large: 'keys' },
])('useCluster makes room in $size members that a test has filled with large $large', async ({ size, large }) => {
  const { cluster, client, reset } = await use({ size, ...QUOTA });
  const text = 'x'.repeat(30_000);
  const fill = async (): Promise<void> => {
    for (let at = 0; at < 100; at++) {
      await (large === 'keys' ? client.put(`${at}${text}`).value('') : client.put(String(at)).value(text));
      // The size of the database grows when its backend commits.
      await cluster.clock.advance(100);
    }
  };
  await expect(fill()).rejects.toThrow('database space exceeded');
  await reset();
  await expectFresh(cluster, client);
  expect(await alarmsOf(client)).toEqual([]);
  for (const member of cluster.members)
    expect(Number((await cluster.client({ member }).maintenance.status()).dbSize)).toBeLessThan(QUOTA.quotaBytes / 2);
});

const AUTH_CHANGES: Record<string, (client: Etcd3) => Promise<unknown>> = {
  'turned authentication off': ({ auth }) => auth.authDisable(),
  "changed root's password": ({ auth }) => auth.userChangePassword({ name: 'root', password: 'other' }),
  'deleted the user and the role root': async ({ auth }) => {
    await auth.authDisable();
    await auth.userDelete({ name: 'root' });
    await auth.roleDelete({ role: 'root' });
  },
};

it.each(Object.keys(AUTH_CHANGES))('useCluster keeps its clients and users after a test has %s', async (change) => {
  const { cluster, client, reset } = await use({ auth: true });
  await client.auth.userAdd({ name: 'reader', password: 'secret' });
  await AUTH_CHANGES[change]!(client);
  await reset();
  await expectFresh(cluster, client);
  expect((await client.auth.userList()).users).toEqual(['reader', 'root']);
});

it('useCluster turns off the authentication that a test has turned on, and keeps the users', async () => {
  const { cluster, client, reset } = await use({});
  await client.auth.userAdd({ name: 'root', password: 'secret' });
  await client.auth.userGrantRole({ user: 'root', role: 'root' });
  await client.auth.authEnable();
  await reset();
  await expectFresh(cluster, client);
  expect((await client.auth.userList()).users).toEqual(['root']);
});

it('useCluster does not touch authentication that still works', async () => {
  const { cluster, reset } = await use({ auth: true });
  const { rpc } = await cluster.connect();
  const before = await rpc.auth.authStatus({});
  await reset();
  expect((await rpc.auth.authStatus({})).authRevision).toBe(before.authRevision);
});

it('useCluster names the cause if it cannot make room for its data', async () => {
  const { cluster, client, reset } = await use(QUOTA);
  for (let at = 0; at < 20; at++) await client.auth.roleAdd({ name: `${at}${'r'.repeat(20_000)}` });
  await cluster.clock.advance(1000);
  await expect(reset()).rejects.toThrow(/^cannot reset the cluster .*database space exceeded.*raise quotaBytes$/);
});

const LEFTOVERS: Record<string, (cluster: Cluster) => Promise<unknown>> = {
  'delayed messages': async (cluster) => {
    cluster.network.delay(60_000);
    await cluster.clock.advance(200);
  },
  'a transfer to a killed member': async (cluster) => {
    const [, , last] = cluster.members;
    await last!.kill();
    const { maintenance } = cluster.client({ member: cluster.leader });
    maintenance.moveLeader({ targetID: String(last!.id) }).catch(() => undefined);
    await maintenance.status();
  },
  'a member that a client has removed while it was down': async (cluster) => {
    const [first, second] = cluster.members;
    await cluster.moveLeader(second!);
    await first!.kill();
    await cluster.client().cluster.memberRemove({ ID: String(first!.id) });
  },
};

it.each(Object.keys(LEFTOVERS))('useCluster resets a cluster on a virtual clock after %s', async (leftover) => {
  const { cluster, client, reset } = await use({ size: 3 });
  await LEFTOVERS[leftover]!(cluster);
  await reset();
  await expectFresh(cluster, client);
});
