/** Features that services need in addition to reads and writes: registrations, revisions and the connection state. */
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type ConnectionState, connect, json } from '../../../src/library/index.ts';
import { eventually, linkTo, open, setUp } from '../../support/library.ts';

describe('a registration', () => {
  it('register() writes its key again after a deletion or a revoked lease, and removes the key on close()', async () => {
    const { etcd } = await setUp();
    const registration = await etcd.namespace('app/').withValues(json()).register('me', { port: 1 });
    const first = (await etcd.get('app/me'))!;
    expect([first.value, registration.isRegistered]).toEqual(['{"port":1}', true]);
    await etcd.delete('app/me');
    await eventually(async () => expect((await etcd.get('app/me'))?.lease).toBe(first.lease));
    await etcd.rpc.lease.leaseRevoke({ ID: first.lease });
    await eventually(async () => expect((await etcd.get('app/me'))?.value).toBe(first.value));
    await registration.close();
    expect([await etcd.get('app/me'), registration.isRegistered]).toEqual([undefined, false]);
    expect((await etcd.rpc.lease.leaseLeases()).leases).toEqual([]);
  });

  it('a registered key comes back after an outage that is longer than its TTL', async () => {
    const { cluster, etcd: direct } = await setUp();
    const { link, endpoints } = await linkTo(cluster);
    const registration = await (await open({ endpoints })).register('me', 'up', { ttlSeconds: 2 });
    link.silence(() => true);
    await eventually(async () => expect([registration.isRegistered, await direct.count('me')]).toEqual([false, 0n]));
    link.reset();
    link.heal();
    await eventually(async () => expect([registration.isRegistered, await direct.count('me')]).toEqual([true, 1n]));
  });

  it('register() lets a newer process take over its key, and writes the key again when that process ends', async () => {
    const { etcd } = await setUp();
    await etcd.register('me', 'old');
    const later = await etcd.register('me', 'new');
    await sleep(100);
    expect(await etcd.get('me')).toMatchObject({ value: 'new', version: 2n });
    await later.close();
    await eventually(async () => expect((await etcd.get('me'))?.value).toBe('old'));
  });
});

describe('revisions', () => {
  it.each([0, 3, 300])("read() returns %d entries together with the store's revision", async (count) => {
    const { etcd } = await setUp();
    await Promise.all(Array.from({ length: count }, (_, at) => etcd.put(`a/${at}`, 'x')));
    const revision = await etcd.put('b', '');
    await etcd.put('a/later', '');
    for (const limit of [{}, { limit: 100 }]) {
      const { entries, ...rest } = await etcd.read({ prefix: 'a/' }, { revision, ...limit });
      expect([rest, entries.length]).toEqual([{ revision }, Math.min(count, limit.limit ?? count)]);
      expect((await etcd.read({ prefix: 'a/' }, limit)).revision).toBe(revision + 1n);
    }
  });

  it('a watch with the option "progress" yields a progress event after the initial keys, and after a write to an unwatched key', async () => {
    const { etcd } = await setUp();
    await etcd.put('a/1', 'x');
    const loaded = await etcd.put('b', '');
    const changes = await etcd.watch({ prefix: 'a/' }, { initial: true, progress: true });
    expect((await changes.next()).value).toMatchObject({ type: 'put', key: 'a/1' });
    expect((await changes.next()).value).toEqual({ type: 'progress', revision: loaded });
    const later = await etcd.put('b', '');
    expect((await changes.next()).value).toEqual({ type: 'progress', revision: later });
  });

  it('an idle watch survives a compaction and a reconnection', async () => {
    const { cluster, etcd } = await setUp();
    const [quiet, witness] = [await etcd.watch('quiet'), await etcd.watch('quiet', { progress: true })];
    const next = quiet.next();
    await etcd.put('other', '');
    const revision = await etcd.put('other', '').then(() => etcd.put('other', ''));
    for await (const progress of witness) if (progress.revision === revision) break;
    await etcd.rpc.kv.compact({ revision });
    cluster.clients.disconnect();
    await (await cluster.connect()).put('quiet', 'now');
    expect((await next).value).toMatchObject({ type: 'put', entry: { value: 'now' } });
  });

  it('a watch ignores progress notifications from etcd releases that may send them ahead of earlier events', async () => {
    const { etcd } = await setUp({ emulatedVersion: '3.5' });
    const changes = await etcd.watch('quiet', { progress: true });
    await etcd.put('other', '');
    await sleep(1500);
    await etcd.put('quiet', '');
    expect((await changes.next()).value).toMatchObject({ type: 'put' });
  });
});

describe('a live map', () => {
  it("a live map reports a key's previous entry, even if the key was deleted while the map was disconnected", async () => {
    const { cluster, etcd: direct } = await setUp({ data: { a: '1', b: '2' } });
    const { link, endpoints } = await linkTo(cluster);
    const events: unknown[] = [];
    const map = await (await open({ endpoints })).liveMap(
      { prefix: '' },
      {
        previous: true,
        onChange: ({ type, key, previous }) => events.push([type, key, previous?.value]),
        onCurrent: (isCurrent) => events.push(isCurrent),
      },
    );
    await map.waitForRevision(await direct.put('a', '3'));
    link.silence(() => true);
    await direct.delete('b');
    link.reset();
    link.heal();
    await eventually(() => expect(events).toEqual([['put', 'a', '1'], false, ['delete', 'b', '2'], true]));
  });

  it("a live map's waitForRevision resolves even if the awaited revision changed only keys outside the map", async () => {
    const { cluster, etcd } = await setUp();
    const map = await etcd.liveMap({ prefix: 'a/' });
    const revision = await etcd.put('b', '');
    await map.waitForRevision(revision);
    expect(map.revision).toBe(revision);
    await expect(map.waitForRevision(revision + 1n, { timeoutMs: 300 })).rejects.toMatchObject({ reason: 'timeout' });
    const waiting = map.waitForRevision(revision + 2n);
    await (await cluster.connect()).put('a/1', 'x');
    await etcd.put('b', '');
    await waiting;
    expect([...map]).toEqual([['a/1', 'x']]);
    const late = map.waitForRevision(1000n);
    await map.close();
    await expect(late).rejects.toThrow('closed');
  });
});

describe('ttlSeconds', () => {
  it("a transaction's puts with ttlSeconds get a lease, and no lease remains for the branch that did not run", async () => {
    const { etcd } = await setUp({ data: { touched: 'kept' } });
    await etcd.transaction({
      do: [
        { put: 'a', value: '', ttlSeconds: 60 },
        {
          transaction: { do: [{ touch: 'touched', ttlSeconds: 70 }], else: [{ put: 'c', value: '', ttlSeconds: 80 }] },
        },
      ],
      else: [{ put: 'b', value: '', ttlSeconds: 90 }],
    });
    await etcd.atomically((draft) => draft.put('d', '', { ttlSeconds: 100 }));
    await eventually(async () => expect((await etcd.rpc.lease.leaseLeases()).leases).toHaveLength(3));
    const ttls = (await etcd.read({ prefix: '' })).entries.map(async ({ key, value, lease }) => [
      key,
      value,
      (await etcd.rpc.lease.leaseTimeToLive({ ID: lease })).grantedTTL,
    ]);
    expect(await Promise.all(ttls)).toEqual([
      ['a', '', 60n],
      ['d', '', 100n],
      ['touched', 'kept', 70n],
    ]);
  });
});

describe('a connection', () => {
  it('with syncEndpointsMs, the client updates its endpoints to the voting members and reports its connection state', async () => {
    const { cluster } = await setUp({ size: 3 });
    const [first, second, third] = cluster.endpoints;
    const states: ConnectionState[] = [];
    const etcd = await open({ endpoints: first!, syncEndpointsMs: 50, onConnection: (state) => states.push(state) });
    const expectEndpoints = (...urls: unknown[]) =>
      eventually(() => expect(new Set(states.at(-1)?.endpoints)).toEqual(new Set(urls)));
    const learner = await cluster.addLearner();
    await expectEndpoints(first, second, third);
    await cluster.promote(learner);
    await cluster.removeMember('m3');
    await expectEndpoints(first, second, learner.clientUrl);
    await cluster.member('m1').stop();
    await etcd.get('a');
    expect([second, learner.clientUrl]).toContain(etcd.connection.endpoint);
    await Promise.all(cluster.members.map((member) => member.kill()));
    await eventually(() => expect(states.at(-1)).toMatchObject({ isConnected: false, endpoint: undefined }));
  });

  it("with syncEndpointsMs, the client ignores a member's advertised URL if a different cluster answers there", async () => {
    const { cluster } = await setUp({ size: 3 });
    await cluster.moveLeader('m1');
    const [first, second, third] = cluster.endpoints;
    await cluster.member('m3').kill();
    await setUp({ names: ['other'], listen: { port: Number(new URL(third!).port) } });
    const etcd = await open({ endpoints: first!, syncEndpointsMs: 20 });
    await eventually(() => expect(etcd.connection.endpoints).toContain(second));
    await sleep(200);
    expect(etcd.connection.endpoints).toEqual([first, second]);
  });

  it('connect() takes missing options from ETCDCTL_ variables only if it is given the option "env"', async () => {
    const { cluster } = await setUp({ auth: { rootPassword: 'a:b' } });
    const env = { ETCDCTL_ENDPOINTS: new URL(cluster.endpoints[0]!).host, ETCDCTL_USER: 'root:a:b', ETCDCTL_CERT: '' };
    await (await open({ env })).put('a', '');
    await (await open({ env: { ...env, ETCDCTL_USER: 'root', ETCDCTL_PASSWORD: 'a:b' } })).put('a', '');
    await expect(connect({ env, user: { name: 'root', password: 'x' } })).rejects.toMatchObject({ reason: 'denied' });
    await expect(connect({ env: { ETCDCTL_CONTEXT: 'prod' } })).rejects.toThrow('ETCDCTL_CONTEXT is not supported');
    vi.stubEnv('ETCDCTL_ENDPOINTS', env.ETCDCTL_ENDPOINTS);
    onTestFinished(() => void vi.unstubAllEnvs());
    expect((await open({})).connection.endpoints).toEqual(['http://127.0.0.1:2379']);
  });
});
