import { expect, it, vi } from 'vitest';
import { connect } from '../../../src/library/index.ts';
import { doctor } from '../../../src/library/operations/index.ts';
import { eventually, linkTo, open, setUp } from './support.ts';

it('moves reads and watches off a silent connection, but does not repeat a write', async () => {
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

it('signs in although the first member accepts connections and is stuck', async () => {
  const { cluster, access } = await setUp({ size: 3, auth: true });
  const stuck = cluster.members.find(({ isLeader }) => !isLeader)!;
  stuck.pause();
  const random = vi.spyOn(Math, 'random').mockReturnValue(0);
  const etcd = await open({ ...access, endpoints: [stuck.clientUrl!, cluster.leader!.clientUrl!] }).finally(() =>
    random.mockRestore(),
  );
  expect(await etcd.count('a')).toBe(0n);
});

it.each(['timeout', 'signal', 'close'])('ends every call to a silent server by %s', async (how) => {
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

it('does not wait behind its own lock that it released during an outage', async () => {
  const { cluster, etcd: direct } = await setUp();
  const { link, endpoints } = await linkTo(cluster);
  const etcd = await open({ endpoints, timeoutMs: 1000 });
  const kept = await etcd.lock('kept', { ttlSeconds: 600 });
  const old = await etcd.lock('l', { ttlSeconds: 600 });
  link.silence(() => true);
  await old.release();
  link.reset();
  link.heal();
  expect(await direct.count(old.key)).toBe(1n);
  const next = await etcd.lock('l', { timeoutMs: 20_000 });
  expect(Object.keys(await cluster.dump())).toEqual([kept.key, next.key]);
});

it('says that a lease was lost', async () => {
  const { etcd } = await setUp();
  const { id, lost } = await etcd.lease(2);
  await etcd.rpc.lease.leaseRevoke({ ID: id });
  await eventually(() => expect(lost.reason).toMatchObject({ name: 'AbortError', message: 'the lease was lost' }));
});
