import { expect, it } from 'vitest';
import type { Cluster } from '../../../src/embed/index.ts';
import { keyRange, PermissionType } from '../../../src/library/index.ts';
import { eventually, linkTo, open, setUp } from '../../support/library.ts';

async function metric({ endpoints }: Cluster, name: string): Promise<number> {
  const text = await (await fetch(`${endpoints[0]}/metrics`)).text();
  return Number(new RegExp(`^etcd_debugging_mvcc_${name} (.*)$`, 'm').exec(text)?.[1]);
}

it('all watches share one stream, which stays open until the last watch ends', async () => {
  const { etcd, cluster } = await setUp();
  const stop = new AbortController();
  await etcd.watch('first', { signal: stop.signal });
  const keys = Array.from({ length: 100 }, (_, index) => `k${index}`);
  const watches = await Promise.all(keys.map((key) => etcd.watch(key)));
  stop.abort();
  await etcd.transaction({ do: keys.map((put) => ({ put, value: '' })) });
  expect(await Promise.all(watches.map(async (watch) => (await watch.next()).value.key))).toEqual(keys);
  expect(await metric(cluster, 'watch_stream_total')).toBe(1);
  const waiting = watches[0]!.next();
  for (const watch of watches) await watch.return!();
  expect((await waiting).done).toBe(true);
  await eventually(async () => expect(await metric(cluster, 'watch_stream_total')).toBe(0));
});

it('a watch that is not being read is suspended, without delaying other watches or losing a change', async () => {
  const { etcd, cluster } = await setUp();
  const [slow, fast] = [await etcd.watch('k'), await etcd.watch('k')];
  const revisions = [];
  for (let count = 0; count < 8; count++) {
    revisions.push(await etcd.put('k', 'x'.repeat(1e6)));
    expect((await fast.next()).value.revision).toBe(revisions.at(-1));
  }
  await eventually(async () => expect(await metric(cluster, 'watcher_total')).toBe(1));
  for (const revision of revisions) expect((await slow.next()).value.revision).toBe(revision);
});

it('watches can still be opened after the auth token expires repeatedly, without the number of streams growing', async () => {
  const { etcd, cluster } = await setUp({ auth: true, clock: 'virtual' });
  const watches = [];
  for (let count = 0; count < 8; count++) {
    watches.push((await etcd.watch('k')).next());
    await cluster.clock.advance(400_000);
  }
  await eventually(async () => expect(await metric(cluster, 'watch_stream_total')).toBeLessThanOrEqual(5));
  const revision = await etcd.put('k', '');
  for (const next of watches) expect((await next).value.revision).toBe(revision);
});

it('a missing permission ends only the affected watch or lease, not others on the same stream', async () => {
  const { etcd: root, access } = await setUp({ auth: true });
  const user = { name: 'app', password: 'pw' };
  await root.rpc.auth.userAdd(user);
  await root.rpc.auth.roleAdd({ name: 'app' });
  await root.rpc.auth.roleGrantPermission({
    name: 'app',
    perm: { permType: PermissionType.READWRITE, ...keyRange('own') },
  });
  await root.rpc.auth.userGrantRole({ user: 'app', role: 'app' });
  const etcd = await open({ ...access, user });
  const [watch, kept, lease] = [await etcd.watch('own'), await etcd.lease(600), await etcd.lease(4)];
  await root.put('other', '', { lease });
  await expect(etcd.watch('other')).rejects.toMatchObject({ reason: 'denied' });
  await expect(etcd.liveMap('other')).rejects.toMatchObject({ reason: 'denied' });
  await eventually(() => expect(lease.lost.aborted).toBe(true));
  await etcd.put('own', '');
  expect([(await watch.next()).value.key, kept.lost.aborted]).toEqual(['own', false]);
});

it.each([
  [1, 'went back from 4 to 2'],
  [5, 'revision 4 has other contents'],
])(
  'a watch detects that its cluster was replaced by a restored cluster with other data (%i new writes)',
  async (writes, message) => {
    const [old, restored] = [await setUp({ seed: 1 }), await setUp({ seed: 1 })];
    const { link, endpoints } = await linkTo(old.cluster);
    const etcd = await open({ endpoints });
    await etcd.put('gone', '');
    const [watch, map, lock] = [
      await etcd.watch('k'),
      await etcd.liveMap({ prefix: '' }),
      await etcd.lock('l', { ttlSeconds: 600 }),
    ];
    await etcd.put('k', 'old');
    await watch.next();
    for (let count = 0; count < writes; count++) await restored.etcd.put('k', 'new');
    const { port } = link;
    link.close();
    await linkTo(restored.cluster, port);
    await expect(watch.next()).rejects.toMatchObject({
      reason: 'compacted',
      message: expect.stringContaining(message),
    });
    await eventually(() => expect([lock.signal.aborted, ...map]).toEqual([true, ['k', 'new']]));
  },
);
