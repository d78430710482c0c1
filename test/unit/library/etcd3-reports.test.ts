/** Problems that users of the package etcd3 have reported, by the numbers of their issues in microsoft/etcd3. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Cluster, startCluster } from '../../../src/embed/index.ts';
import { type Change, connect, type Etcd, type Held } from '../../../src/library/index.ts';
import { Link } from '../../support/servers/link.ts';
import { until } from '../../support/until.ts';

let cluster: Cluster;
let etcd: Etcd;
/** The proxy through which the second client, `remote`, connects. */
let link: Link;
let remote: Etcd;

beforeAll(async () => {
  cluster = await startCluster();
  etcd = await connect({ endpoints: cluster.endpoints });
  link = await Link.to(Number(new URL(cluster.endpoints[0]!).port));
  remote = await connect({ endpoints: `http://127.0.0.1:${link.port}` });
});

afterAll(async () => {
  await Promise.all([etcd.close(), remote.close()]);
  link.close();
  await cluster.stop();
});

const fired = async (signal: AbortSignal): Promise<void> => {
  if (!signal.aborted) await new Promise((resolve) => signal.addEventListener('abort', resolve));
};

const valueOf = ({ value }: IteratorResult<Change>): string => (value.type === 'put' ? value.entry.value : '');

it('a watch continues after its connection was lost (etcd3 #72, #78)', async () => {
  const changes = await remote.watch('watched');
  for (const value of ['1', '2', '3']) {
    await etcd.put('watched', value);
    expect(valueOf(await changes.next())).toBe(value);
    link.reset();
    await etcd.put('watched', `${value}, then cut`);
    expect(valueOf(await changes.next())).toBe(`${value}, then cut`);
  }
});

it('a watch fails if the user lacks permission for it (etcd3 #114)', async () => {
  await using secure = await startCluster({ auth: { rootPassword: 'secret' } });
  const [root, nobody] = [secure.client(), { name: 'nobody', password: 'x' }];
  await root.user(nobody.name).create(nobody.password);
  await using client = await connect({ endpoints: secure.endpoints, user: nobody });
  await expect(client.watch('key')).rejects.toMatchObject({ reason: 'denied' });
});

it('a watch fails if no server is reachable (etcd3 #51)', async () => {
  await using lost = await connect({ endpoints: 'http://127.0.0.1:1', timeoutMs: 100 });
  await expect(lost.watch('key')).rejects.toMatchObject({ reason: 'unavailable' });
});

it('requests go to another endpoint when one is down (etcd3 #121)', async () => {
  await using client = await connect({ endpoints: ['http://127.0.0.1:1', ...cluster.endpoints] });
  await client.put('failover', 'works');
  expect((await client.get('failover'))?.value).toBe('works');
});

it('requests work again after their connection broke (etcd3 #153)', async () => {
  await remote.put('broken', 'no');
  link.silence(() => true);
  await expect(remote.get('broken', { timeoutMs: 100 })).rejects.toMatchObject({ reason: 'timeout' });
  link.reset();
  link.heal();
  expect((await remote.get('broken'))?.value).toBe('no');
});

it('an election leader that loses its connection stops before the next leader starts (etcd3 #158)', async () => {
  const stop = new AbortController();
  let leader: Held | undefined;
  const cutOff = async (held: Held): Promise<void> => {
    leader = held;
    link.silence(() => true);
    await fired(held.signal);
  };
  const first = remote.lead('leader', cutOff, { ttlSeconds: 1, signal: stop.signal });
  await until(() => leader !== undefined);
  await etcd.lead('leader', async () => {
    // Timers that are due run first.
    await sleep(1);
    expect(leader?.signal.aborted).toBe(true);
  });
  stop.abort();
  link.reset();
  link.heal();
  await first.catch(() => undefined);
});

it('a candidate that withdraws does not wrongly make another candidate the leader (etcd3 #176)', async () => {
  const stop = new AbortController();
  const keys = async (count: number): Promise<void> => {
    while ((await etcd.count({ prefix: 'queue/' })) !== BigInt(count)) await sleep(2);
  };
  let isLed = true;
  const led = etcd.lead('queue', async () => {
    const second = etcd.lead('queue', async () => 'second', { signal: stop.signal });
    await keys(2);
    const third = etcd.lead('queue', async () => isLed);
    await keys(3);
    stop.abort(new Error('enough'));
    await expect(second).rejects.toThrow('enough');
    await sleep(20);
    return { third };
  });
  const { third } = await led;
  isLed = false;
  expect(await third).toBe(false);
});

it('a lease is reported as lost when the network stops responding (etcd3 #57, #110)', async () => {
  const lease = await remote.lease(1);
  await remote.put('leased', '', { lease });
  const changes = await etcd.watch('leased');
  link.silence(() => true);
  await changes.next();
  await sleep(1);
  expect(lease.lost.aborted).toBe(true);
  link.reset();
  link.heal();
});

it('a closed client leaves nothing running (etcd3 #84)', async () => {
  const client = await connect({ endpoints: cluster.endpoints });
  const [lease, changes] = [await client.lease(600), await client.watch('key')];
  const next = changes.next();
  await client.close();
  expect(await next).toMatchObject({ done: true });
  await expect(client.get('key')).rejects.toThrow('the client is closed');
  await lease.stopRenewing();
  expect(lease.lost.aborted).toBe(false);
});
