/** No failure goes unreported, and no call resolves without its effect. */
import { once } from 'node:events';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { keyRange, PermissionType } from '../../../src/library/index.ts';
import { byConnection, byRequest, recodingProxy } from '../../support/servers/balancers.ts';
import { lastingPorts } from '../../support/servers/ports.ts';
import { eventually, linkTo, open, setUp } from '../../support/library.ts';

/** A user who may use the keys under `app/`. */
async function setUpUser() {
  const { cluster, etcd: root } = await setUp({ auth: true });
  const user = { name: 'app', password: 'secret' };
  const grant = (permType: PermissionType) =>
    root.rpc.auth.roleGrantPermission({ name: 'app', perm: { permType, ...keyRange({ prefix: 'app/' }) } });
  await root.rpc.auth.userAdd(user);
  await root.rpc.auth.roleAdd({ name: 'app' });
  await root.rpc.auth.userGrantRole({ user: 'app', role: 'app' });
  await grant(PermissionType.READWRITE);
  return { cluster, root, grant, etcd: await cluster.connect({ user }) };
}

const fired = (signal: AbortSignal) => (signal.aborted ? undefined : once(signal, 'abort'));

describe('revoke', () => {
  it('lease.revoke rejects when etcd refuses it, and can be called again', async () => {
    const { root, etcd } = await setUpUser();
    const lease = await etcd.lease(600);
    await etcd.put('app/1', '', { lease });
    await root.put('other', '', { lease });
    await expect(lease.revoke()).rejects.toMatchObject({ reason: 'denied' });
    await root.delete('other');
    await lease.revoke();
    expect(await root.count('app/1')).toBe(0n);
  });

  it('disposing of a lease does not throw after the client was closed', async () => {
    const { etcd } = await setUp();
    const lease = await etcd.lease(600);
    await etcd.close();
    await expect(lease[Symbol.asyncDispose]()).resolves.toBeUndefined();
  });

  it('lease.revoke rejects when etcd cannot be reached', async () => {
    const { cluster } = await setUp();
    const { link, endpoints } = await linkTo(cluster);
    const lease = await (await open({ endpoints })).lease(600);
    link.silence(() => true);
    await expect(lease.revoke({ timeoutMs: 100 })).rejects.toMatchObject({ reason: 'timeout' });
  });
});

describe('a lock', () => {
  it('a lock is released even if the user may not revoke its lease', async () => {
    const { root, etcd } = await setUpUser();
    const lock = await etcd.lock('app/job');
    await root.put('other', '', { lease: (await root.get(lock.key))!.lease });
    await lock.release();
    expect(await root.count(lock.key)).toBe(0n);
  });

  it("a lock's signal fires when its key can no longer be watched", async () => {
    const { cluster, grant, etcd } = await setUpUser();
    const lock = await etcd.lock('app/job', { ttlSeconds: 600 });
    await grant(PermissionType.WRITE);
    cluster.clients.disconnect();
    await fired(lock.signal);
    expect(lock.signal.reason).toMatchObject({ name: 'AbortError', cause: { reason: 'denied' } });
  });

  it("a lock is kept if a proxy loses one of the holder's regular reads of its key", async () => {
    const { cluster } = await setUp();
    let reads: number | undefined;
    const drops = { test: (path: string) => reads !== undefined && path.endsWith('/Range') && ++reads === 1 };
    const proxy = await byRequest(cluster.endpoints, { drops });
    onTestFinished(() => proxy.close());
    const lock = await (await open({ endpoints: proxy.url })).lock('job', { ttlSeconds: 4 });
    reads = 0;
    await eventually(() => reads! > 2 || lock.signal.aborted);
    expect(lock.signal.reason).toBeUndefined();
  });

  it("a lock's signal fires when its key is deleted, even if a proxy drops the watch events", async () => {
    const { cluster, etcd: direct } = await setUp();
    const proxy = await byRequest(cluster.endpoints, { drops: /Watch$/ });
    onTestFinished(() => proxy.close());
    const lock = await (await open({ endpoints: proxy.url })).lock('job', { ttlSeconds: 2 });
    await direct.delete(lock.key);
    await fired(lock.signal);
    expect(lock.signal.aborted).toBe(true);
  });
});

it('lead() campaigns again if its callback throws because the leadership was lost', async () => {
  const { etcd } = await setUp();
  let terms = 0;
  const errors: unknown[] = [];
  const result = await etcd.lead(
    'primary',
    async ({ key, signal, proclaim }) => {
      if ((terms += 1) === 3) return 'third term';
      await etcd.delete(key);
      if (terms === 1) await proclaim('late');
      await fired(signal);
      throw new Error('the job was interrupted', { cause: signal.reason });
    },
    { onError: (error) => void errors.push(error) },
  );
  expect(result).toBe('third term');
  expect(errors.map(String)).toContain('Error: the job was interrupted');
});

it('a call without a timeout fails if the CA is wrong, instead of waiting forever', async () => {
  const [{ cluster }, { cluster: other }] = [await setUp({ tls: true }), await setUp({ tls: true })];
  const etcd = await open({ endpoints: cluster.endpoints, tls: other.tls!, timeoutMs: Number.POSITIVE_INFINITY });
  const waits = [
    etcd.get('a'),
    etcd.lock('a'),
    etcd.lead('a', async () => undefined),
    etcd.watch('a'),
    etcd.liveMap('a'),
    etcd.observe('a').next(),
    etcd.register('a', ''),
  ];
  for (const wait of await Promise.allSettled(waits)) {
    expect(wait).toMatchObject({ reason: { reason: 'denied', message: expect.stringContaining('certificate') } });
  }
});

it('a call that waits for its first connection emits a warning with the cause', async () => {
  const { cluster } = await setUp({ tls: true });
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  const etcd = await open({ endpoints: cluster.endpoints[0]!.replace('https:', 'http:') });
  etcd.lock('a').catch(() => undefined);
  await eventually(() => expect(String(warn.mock.lastCall?.[0])).toMatch(/still waiting for etcd.*it wants TLS/));
});

it('an open watch emits a warning when the server restarts with a certificate from another CA', async () => {
  const options = { tls: true, listen: { port: (await lastingPorts(1))[0]! } };
  const { cluster, etcd } = await setUp(options);
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  void (await etcd.watch('a')).next();
  await cluster.stop();
  await setUp(options);
  await eventually(() => expect(String(warn.mock.lastCall?.[0])).toMatch(/still waiting for etcd.*certificate/));
});

describe('behind one address', () => {
  it('a proxy that has answered in plaintext is not said to want TLS while etcd is down', async () => {
    const { cluster } = await setUp();
    const { endpoints } = await linkTo(cluster);
    const etcd = await open({ endpoints });
    await etcd.get('a');
    await cluster.stop();
    for (const client of [etcd, await open({ endpoints })])
      await eventually(() =>
        expect(client.get('a', { timeoutMs: 300 })).rejects.toThrow(/has answered before.*https:/),
      );
  });

  it('a call succeeds behind a load balancer even if many connections reach a learner first', async () => {
    const { cluster } = await setUp();
    const learner = await cluster.addLearner();
    const balancer = await byConnection([...Array<string>(6).fill(learner.clientUrl!), cluster.endpoints[0]!]);
    onTestFinished(() => balancer.close());
    expect(await (await open({ endpoints: balancer.url })).put('a', '')).toBe(2n);
  });

  it.each([
    ['connection', byConnection],
    ['request', recodingProxy],
  ])(
    'behind a load balancer, calls and streams avoid a learner and a member without a leader (balancing by %s)',
    async (_, balance) => {
      const { cluster, etcd: direct } = await setUp({ size: 3, electionTimeoutMs: 300, heartbeatMs: 30 });
      await cluster.moveLeader('m1');
      const [learner, cutOff] = [await cluster.addLearner(), cluster.member('m3')];
      cluster.network.partition(
        [cutOff],
        cluster.members.filter((member) => member !== cutOff),
      );
      const balancer = await balance([learner.clientUrl!, cutOff.clientUrl!, cluster.member('m1').clientUrl!]);
      onTestFinished(() => balancer.close());
      await eventually(async () => {
        const member = await cluster.connect({ member: cutOff });
        expect((await member.rpc.maintenance.status()).leader).toBe(0n);
      });
      const changes = await (await open({ endpoints: balancer.url })).watch('a');
      await eventually(() => direct.put('a', 'x', { timeoutMs: 500 }));
      expect((await changes.next()).value).toMatchObject({ key: 'a' });
    },
  );
});
