import { expect, it, onTestFinished, vi } from 'vitest';
import { systemClock } from '../../../src/base/index.ts';
import { connect } from '../../../src/library/index.ts';
import { openEtcd } from '../../../src/library/open.ts';
import { doctor } from '../../../src/library/operations/index.ts';
import { type Address, GrpcError, StatusCode } from '../../../src/protocol/grpc/index.ts';
import { GrpcServer, openPipe } from '../../../src/protocol/grpc/server/index.ts';
import { kv } from '../../../src/protocol/wire/services/kv.ts';
import { eventually, linkTo, open, setUp } from '../../support/library.ts';

it('when a connection stops responding, the library retries reads and watches on another connection, but not writes', async () => {
  const { cluster, etcd: direct } = await setUp();
  const { link, endpoints } = await linkTo(cluster);
  const etcd = await open({ endpoints });
  const watch = await etcd.watch('a');
  link.forget();
  const write = etcd.put('b', '').catch((error: unknown) => error);
  await direct.put('a', '1');
  expect((await etcd.get('a', { timeoutMs: 12_000 }))?.value).toBe('1');
  expect((await watch.next()).value.key).toBe('a');
  link.reset();
  expect(await write).toMatchObject({ reason: 'unavailable', mayHaveBeenApplied: true });
  expect(await cluster.dump()).toEqual({ a: '1' });
});

it('connect signs in even if the first member accepts connections but never answers', async () => {
  const { cluster, access } = await setUp({ size: 3, auth: true });
  const stuck = cluster.members.find(({ isLeader }) => !isLeader)!;
  stuck.pause();
  const random = vi.spyOn(Math, 'random').mockReturnValue(0);
  const etcd = await open({ ...access, endpoints: [stuck.clientUrl!, cluster.leader!.clientUrl!] }).finally(() =>
    random.mockRestore(),
  );
  expect(await etcd.count('a')).toBe(0n);
});

it.each(['timeout', 'signal', 'close'])('every call to a server that never answers can be ended by %s', async (how) => {
  const { link, endpoints } = await linkTo((await setUp()).cluster);
  const etcd = await open({ endpoints, timeoutMs: Number.POSITIVE_INFINITY });
  await etcd.lock('l');
  const stop = new AbortController();
  const limits = how === 'timeout' ? { timeoutMs: 200 } : { signal: stop.signal };
  const queued = Promise.allSettled([etcd.lock('l', { ...limits, ttlSeconds: 600 })]);
  if (how !== 'timeout') await eventually(async () => expect(await etcd.count({ prefix: 'l/' })).toBe(2n));
  link.silence(() => true);
  const calls = Promise.allSettled([
    etcd.get('a', limits),
    etcd.put('a', '', { ...limits, ttlSeconds: 5 }),
    etcd.update('a', () => '', limits),
    etcd.list('a', limits).next(),
    etcd.watch('a', limits),
    etcd.liveMap('a', limits),
    etcd.lease(5, limits),
    etcd.tryLock('a', limits),
    etcd.lead('a', async () => undefined, limits),
    etcd.snapshot(limits).next(),
    etcd.rpc.lease.leaseKeepAlive({ ID: 1n }, limits),
    ...(how === 'close'
      ? []
      : [connect({ endpoints, user: { name: 'a', password: 'b' }, ...limits }), doctor({ endpoints }, limits)]),
  ]);
  for (const iterator of [etcd.list('a'), etcd.snapshot(), etcd.observe('a')]) {
    const next = iterator.next();
    await new Promise(setImmediate);
    await iterator.return!();
    expect((await next).done).toBe(true);
  }
  if (how === 'close') await etcd.close();
  else stop.abort(new RangeError('stop'));
  const results = [...(await calls), ...(await queued)];
  expect(results).toMatchObject(
    results.map(() => ({ reason: { name: how === 'signal' ? 'RangeError' : 'EtcdError' } })),
  );
});

it('a client can take a lock again even if its earlier release of that lock failed during an outage', async () => {
  const { cluster, etcd: direct } = await setUp();
  const { link, endpoints } = await linkTo(cluster);
  const etcd = await open({ endpoints, timeoutMs: 1000 });
  const kept = await etcd.lock('kept', { ttlSeconds: 600, timeoutMs: 60_000 });
  const old = await etcd.lock('l', { ttlSeconds: 600, timeoutMs: 60_000 });
  link.silence(() => true);
  await old.release();
  link.reset();
  link.heal();
  expect(await direct.count(old.key)).toBe(1n);
  const next = await etcd.lock('l', { timeoutMs: 20_000 });
  expect(Object.keys(await cluster.dump())).toEqual([kept.key, next.key]);
});

it('the abort reason of lease.lost says that the lease was lost', async () => {
  const { etcd } = await setUp();
  const { id, lost } = await etcd.lease(2);
  await etcd.rpc.lease.leaseRevoke({ ID: id });
  await eventually(() => expect(lost.reason).toMatchObject({ name: 'AbortError', message: 'the lease was lost' }));
});

it('a pending write to a stopping member can still succeed after the client has switched to another member', async () => {
  const [stopping, other] = [new GrpcServer({ clock: systemClock }), new GrpcServer({ clock: systemClock })];
  onTestFinished(async () => void (await Promise.all([stopping.stop(), other.stop()])));
  const header = { cluster_id: 1n, member_id: 1n, revision: 7n, raft_term: 1n };
  let answer: (() => void) | undefined;
  stopping.unary(kv.put, () => new Promise((resolve) => (answer = () => resolve({ header, prev_kv: undefined }))));
  other.unary(kv.range, async () => ({ header, kvs: [], more: false, count: 0n }));
  // Only the first connection to the stopping member is accepted; later ones stay silent.
  let isFirst = true;
  const dial = (address: Address) => {
    const { near, far } = openPipe();
    const isOther = address.kind === 'tcp' && address.port === 2;
    if (isOther ? answer !== undefined : isFirst) (isOther ? other : stopping).accept(far, { address: 'in-process' });
    isFirst = false;
    return near;
  };
  const random = vi.spyOn(Math, 'random').mockReturnValue(0);
  const etcd = await openEtcd<string>(
    { endpoints: ['127.0.0.1:1', '127.0.0.1:2'], timeoutMs: 60_000 },
    { connect: dial },
  );
  random.mockRestore();
  onTestFinished(() => etcd.close());
  const write = etcd.put('a', '').catch(String);
  await eventually(() => expect(answer).toBeDefined());
  void stopping.drain(60_000);
  await eventually(() => expect(etcd.connection.isConnected).toBe(false));
  expect(await etcd.get('a')).toBeUndefined();
  answer!();
  expect(await write).toBe(7n);
});

it('close() waits until a cancelled election leader has resigned in etcd', async () => {
  const { cluster, etcd } = await setUp();
  const stopping = new AbortController();
  const work = async (): Promise<void> => {
    cluster.clients.delay(300);
    stopping.abort();
  };
  await etcd.lead('job', work, { signal: stopping.signal });
  await etcd.close();
  cluster.clients.heal();
  expect(await cluster.dump()).toEqual({});
});

it.each(['etcdserver: request cancelled', 'context canceled'])(
  'a write fails as unavailable if the server answers "%s" with the code Unknown',
  async (details) => {
    const server = new GrpcServer({ clock: systemClock });
    onTestFinished(() => server.stop());
    server.unary(kv.put, () => Promise.reject(new GrpcError(StatusCode.Unknown, details)));
    const dial = () => {
      const { near, far } = openPipe();
      server.accept(far, { address: 'in-process' });
      return near;
    };
    const etcd = await openEtcd<string>({ endpoints: '127.0.0.1:1', timeoutMs: 60_000 }, { connect: dial });
    onTestFinished(() => etcd.close());
    await expect(etcd.put('a', '')).rejects.toMatchObject({
      reason: 'unavailable',
      mayHaveBeenApplied: true,
      message: expect.stringContaining(details),
    });
  },
);
