/** What the watches of one client do to each other, and to etcd. */
import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../src/base/index.ts';
import { bytes, type ConnectOptions } from '../../../src/library/index.ts';
import { openEtcd } from '../../../src/library/open.ts';
import { Channel } from '../../../src/protocol/grpc/index.ts';
import { GrpcServer, openPipe } from '../../../src/protocol/grpc/server/index.ts';
import type { WireMethod } from '../../../src/protocol/wire/index.ts';
import { kv } from '../../../src/protocol/wire/services/kv.ts';
import { lease } from '../../../src/protocol/wire/services/lease.ts';
import { maintenance } from '../../../src/protocol/wire/services/maintenance.ts';
import { watch } from '../../../src/protocol/wire/services/watch.ts';
import { eventually, setUp } from '../../support/library.ts';

/** A client whose requests pass a relay, which records them and can hold them up. */
async function observed(options: Partial<ConnectOptions> = {}) {
  const { cluster, etcd: admin } = await setUp();
  const channel = new Channel({ kind: 'tcp', host: '127.0.0.1', port: Number(new URL(cluster.endpoints[0]!).port) });
  const server = new GrpcServer({ clock: systemClock });
  const seen = { streams: 0, starts: [] as bigint[], created: 0, cancels: 0, reads: 0, progress: 0n };
  const hooks: { beforeCreate?: () => Promise<unknown>; afterRead?: () => Promise<unknown> } = {};
  const pass = (method: WireMethod<any, any>) => server.unary(method, (request) => channel.unary(method, request));
  for (const method of [kv.put, kv.txn, kv.deleteRange, lease.leaseGrant, lease.leaseRevoke, maintenance.status])
    pass(method);
  server.unary(kv.range, async (request) => {
    const response = await channel.unary(kv.range, request);
    seen.reads += 1;
    await hooks.afterRead?.();
    return response;
  });
  server.duplex(lease.leaseKeepAlive, async (requests, responses) => {
    for await (const { ID } of requests) responses.send({ header: undefined, ID, TTL: 600n });
  });
  server.duplex(watch.watch, async (requests, responses) => {
    const call = channel.open(watch.watch);
    seen.streams += 1;
    (async () => {
      for await (const response of call) {
        if (response.created) seen.created += 1;
        else if (response.watch_id === -1n) seen.progress = response.header!.revision;
        responses.send(response);
      }
    })().catch(() => undefined);
    for await (const request of requests) {
      if (request.create_request) await hooks.beforeCreate?.();
      if (request.create_request) seen.starts.push(request.create_request.start_revision);
      if (request.cancel_request) seen.cancels += 1;
      await call.write(request);
    }
  });
  const connect = () => {
    const { near, far } = openPipe();
    server.accept(far, { address: 'in-process' });
    return near;
  };
  const etcd = await openEtcd<string>({ endpoints: 'http://127.0.0.1:1', timeoutMs: 60_000, ...options }, { connect });
  onTestFinished(async () => {
    await etcd.close();
    channel.close();
    await server.stop();
  });
  return { admin, etcd, seen, hooks, disconnect: () => server.disconnect() };
}

const LOCK = { ttlSeconds: 600 };

it('waiters, holders and registrations watch without a start revision, also after a lost connection', async () => {
  const { admin, etcd, seen, disconnect } = await observed();
  const first = await admin.lock('job', LOCK);
  const waiting = etcd.lock('job', { ...LOCK, etcd3: true });
  await etcd.register('me', 'up', LOCK);
  await eventually(() => expect(seen.created).toBe(2));
  await first.release();
  const held = await waiting;
  await eventually(() => expect(seen.created).toBe(4));
  disconnect();
  await eventually(() => expect(seen.created).toBe(7));
  expect([new Set(seen.starts), held.signal.aborted]).toEqual([new Set([0n]), false]);
});

it('a holder learns of a deletion that came before its watch existed', async () => {
  const { admin, etcd, hooks } = await observed();
  hooks.beforeCreate = () => admin.delete({ prefix: 'job/' });
  const held = await etcd.lock('job', LOCK);
  await eventually(() => expect(held.signal.aborted).toBe(true));
});

it('a waiter gets a lock that was released before its watch existed', async () => {
  const { admin, etcd, hooks } = await observed();
  const first = await admin.lock('job', LOCK);
  hooks.beforeCreate = () => first.release();
  expect((await etcd.lock('job', LOCK)).revision).toBeGreaterThan(first.revision);
});

it('watches that start in the future get exactly their changes, and the other watches still progress', async () => {
  const { admin, etcd, seen } = await observed();
  await etcd.watch('quiet');
  const now = await admin.put('k', 'old');
  const later = await etcd.watch('k', { fromRevision: now + 3n });
  const initial = await etcd.watch('k', { initial: true });
  await eventually(() => expect(seen.progress).toBe(now));
  for (const value of ['1', '2', '3']) await admin.put('k', value);
  const next = async (changes: typeof later) => (await changes.next()).value.entry.value;
  expect([await next(later), await next(initial), await next(initial), seen.streams]).toEqual(['3', 'old', '1', 1]);
});

it('a watch misses no change if its start revision passes while it is being created', async () => {
  const { admin, etcd, hooks } = await observed();
  await etcd.watch('quiet');
  const now = await admin.put('k', 'old');
  hooks.beforeCreate = () => admin.put('k', 'new');
  const changes = await etcd.watch('k', { fromRevision: now + 1n });
  expect((await changes.next()).value.revision).toBe(now + 1n);
});

it('an event above maxResponseBytes fails only its own watch', async () => {
  const { admin, etcd, seen } = await observed({ maxResponseBytes: 10_000 });
  const held = await etcd.lock('job', LOCK);
  const [other, large] = [await etcd.watch('other'), await etcd.watch('large')];
  await admin.put('large', 'small');
  await admin.put('large', 'x'.repeat(200_000));
  await admin.put('other', '1');
  expect((await large.next()).value.entry.value).toBe('small');
  await expect(large.next()).rejects.toThrow('the response is larger than the limit of this client');
  expect([(await other.next()).value.key, held.signal.aborted, seen.streams]).toEqual(['other', false, 1]);
});

/** Opens a live map, and makes more changes during its first load than its watch may queue. */
async function overrunMap(beforeLoadEnds: (disconnect: () => void) => void = () => {}) {
  const { admin, etcd, seen, hooks, disconnect } = await observed();
  const written: bigint[] = [];
  hooks.afterRead = async () => {
    delete hooks.afterRead;
    while (seen.cancels === 0) written.push(await admin.put('d/hot', 'x'.repeat(1_000_000)));
    beforeLoadEnds(disconnect);
  };
  const changed: bigint[] = [];
  const states: boolean[] = [];
  const map = await etcd.liveMap(
    { prefix: 'd/' },
    { onChange: ({ revision }) => void changed.push(revision), onCurrent: (state) => void states.push(state) },
  );
  written.push(await admin.put('d/last', ''));
  await eventually(() => expect(map.has('d/last')).toBe(true));
  return { written, changed, states };
}

it('a live map whose watch overflows during the load gets every change, and does not load again', async () => {
  const { written, changed, states } = await overrunMap();
  expect([changed, states]).toEqual([written, []]);
});

it('a live map loads again if the connection is lost while its watch has overflowed', async () => {
  const { states } = await overrunMap((disconnect) => disconnect());
  expect(states).toEqual([false, true]);
});

it.each([undefined, 'put'] as const)(
  'a watch with only: %s reports no restore after a put whose transaction has deleted the key',
  async (only) => {
    const { admin, etcd, disconnect } = await observed();
    const changes = await etcd.watch({ prefix: 'z/' }, { only });
    await admin.transaction({ do: [{ put: 'z/a', value: '1' }, { delete: { from: 'z/' } }] });
    for (let count = only ? 1 : 2; count > 0; count--) await changes.next();
    disconnect();
    await admin.put('z/b', '2');
    expect((await changes.next()).value.key).toBe('z/b');
  },
);

it('a watch reports no restore after the program has overwritten the bytes of a value', async () => {
  const { admin, etcd, disconnect } = await observed();
  const changes = await etcd.withValues(bytes).watch('secret');
  await admin.put('secret', 'abc');
  (await changes.next()).value.entry.value.fill(0);
  disconnect();
  const revision = await admin.put('secret', 'def');
  expect((await changes.next()).value.revision).toBe(revision);
});
