// @also standalone
/**
 * Tests one server with many clients, slow clients and clients that violate the protocol. A soak multiplies the
 * load by ten, to 1,000 connections with 10,000 watchers.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Deadline } from '../../../src/base/index.ts';
import { GrpcError, StatusCode } from '../../../src/protocol/grpc/index.ts';
import { kv } from '../../../src/protocol/wire/services/kv.ts';
import { byDepth } from '../../support/depth.ts';
import { Gateway } from '../../support/servers/gateway.ts';
import { OwnCluster } from '../../support/servers/own-cluster.ts';
import { until } from '../../support/until.ts';
import { Crowd } from './clients/crowd.ts';
import { MisbehavingClient, MISBEHAVIOURS } from './clients/misbehaving.ts';
import { SlowReader } from './clients/slow-reader.ts';

const scale = byDepth({ full: 1, soak: 10 });
const CONNECTIONS = 100 * scale;
const WATCHERS_EACH = 10;
/** With fewer readers, a copy for each reader would fit into the margin of the test. */
const SLOW_READERS = byDepth({ full: 50, soak: 100 });
const EVENTS = 1_000 * scale;
const EVENT_BYTES = 8 * 1024;
/**
 * The maximum number of queued events per stream. The queue holds 128 responses, like etcd's channel, and some
 * responses are filled with events.
 */
const MOST_WAITING = 600;
const MIB = 2 ** 20;
const TOLD_OFF_MS = 10_000;
/** The file descriptors of a server without clients, plus a margin. */
const MOST_DESCRIPTORS = 35;
const FOUND_OUT_MS = 60_000;
const LIMIT_MS = 120_000 + 60_000 * scale;

let cluster: OwnCluster;
let gateway: Gateway;
beforeAll(async () => {
  cluster = await OwnCluster.started({ size: 1 });
  gateway = new Gateway(cluster.endpoints[0] ?? '');
}, LIMIT_MS);
afterAll(async () => {
  gateway?.close();
  await cluster?.end();
});

const report = (figures: object): void => {
  if (scale > 1) console.log(figures);
};
const memoryMib = async (): Promise<number> =>
  Math.round((await gateway.metric('process_resident_memory_bytes')) / MIB);
const within = (): { deadline: Deadline } => ({ deadline: Deadline.after(30_000) });
const put = (value: Buffer, key = 'key') => ({ key: Buffer.from(key), value });

describe('many clients', () => {
  it(
    `on ${CONNECTIONS} connections, each of ${CONNECTIONS * WATCHERS_EACH} watchers receives the events of its own key`,
    async () => {
      const beforeMib = await memoryMib();
      const sinceMs = performance.now();
      const crowd = await Crowd.gather(cluster, CONNECTIONS, WATCHERS_EACH);
      const gatheredMs = Math.round(performance.now() - sinceMs);
      const channel = cluster.channel(cluster.places[0]!);
      try {
        expect(await gateway.metric('etcd_debugging_mvcc_watcher_total')).toBe(CONNECTIONS * WATCHERS_EACH);
        expect(await gateway.metric('etcd_debugging_mvcc_watch_stream_total')).toBe(CONNECTIONS);
        const heldMib = await memoryMib();
        const firstMs = Math.round(await crowd.changeAll(channel, '1'));
        const secondMs = Math.round(await crowd.changeAll(channel, '2'));
        expect(crowd.whoseHearingIsNot(['1', '2'])).toEqual([]);
        report({
          connections: CONNECTIONS,
          watchers: crowd.watchers,
          gatheredMs,
          firstMs,
          secondMs,
          beforeMib,
          heldMib,
        });
      } finally {
        crowd.leave();
        channel.close();
      }
      await until(async () => (await gateway.metric('etcd_debugging_mvcc_watcher_total')) === 0);
    },
    LIMIT_MS,
  );
});

describe('slow clients', () => {
  it(
    `the server does not copy ${EVENTS} unread events of ${EVENT_BYTES / 1024} KiB for each of ${SLOW_READERS} slow watchers`,
    async () => {
      const place = cluster.places[0]!;
      const readers = await Promise.all(
        Array.from({ length: SLOW_READERS }, () => SlowReader.of(cluster.channel(place), 'slow')),
      );
      const channel = cluster.channel(place);
      const beforeMib = await memoryMib();
      const value = Buffer.alloc(EVENT_BYTES, 'v');
      const revisions: bigint[] = [];
      for (let at = 0; at < EVENTS; at += 50) {
        const batch = Array.from({ length: 50 }, () => channel.unary(kv.put, put(value, 'slow'), within()));
        for (const { header } of await Promise.all(batch)) revisions.push(header?.revision ?? 0n);
      }
      revisions.sort((a, b) => (a < b ? -1 : 1));
      const waiting = await gateway.metric('etcd_debugging_mvcc_pending_events_total');
      const afterMib = await memoryMib();
      expect(waiting).toBeLessThanOrEqual(SLOW_READERS * MOST_WAITING);
      // Allow for one copy of the events in the history plus a margin, but not for one copy per reader.
      const historyMib = (EVENTS * EVENT_BYTES) / MIB;
      const allowedMib = 4 * historyMib + 150;
      expect(allowedMib).toBeLessThan((historyMib * SLOW_READERS) / 2);
      expect(afterMib - beforeMib).toBeLessThan(allowedMib);
      const heard = await Promise.all(readers.map((reader) => reader.read(EVENTS)));
      expect(heard.filter((all) => all.join() !== revisions.join())).toEqual([]);
      report({
        slowReaders: SLOW_READERS,
        events: EVENTS,
        historyMib,
        ifHeldForEachMib: historyMib * SLOW_READERS,
        waiting,
        beforeMib,
        afterMib,
        afterReadingMib: await memoryMib(),
      });
      for (const reader of readers) reader.leave();
      channel.close();
    },
    LIMIT_MS,
  );
});

describe('clients that break the protocol', () => {
  it.each(MISBEHAVIOURS)(
    'a client that violates the protocol affects only its own connection: $name',
    async (rudeness) => {
      const place = cluster.places[0]!;
      const good = cluster.channel(place);
      const listener = await SlowReader.of(cluster.channel(place), 'polite');
      const rude = await Promise.all(
        Array.from({ length: scale * 5 }, () => MisbehavingClient.of(place.client, rudeness)),
      );
      try {
        const { header } = await good.unary(kv.put, put(Buffer.from('v'), 'polite'), within());
        expect(await listener.read(1)).toEqual([header?.revision]);
        if (rudeness.isToldOff) {
          expect(await Promise.all(rude.map((each) => each.isToldOff(TOLD_OFF_MS)))).not.toContain(false);
        }
      } finally {
        for (const each of rude) each.leave();
      }
      const again = await good.unary(kv.put, put(Buffer.from('w'), 'polite'), within());
      expect(await listener.read(1)).toEqual([again.header?.revision]);
      expect(cluster.process(place).hasEnded).toBe(false);
      listener.leave();
      good.close();
    },
    LIMIT_MS,
  );

  it('the server rejects a message that is too large and keeps serving the client', async () => {
    const channel = cluster.channel(cluster.places[0]!);
    const outcome = channel.unary(kv.put, put(Buffer.alloc(3 * MIB)), within());
    await expect(outcome).rejects.toThrow(GrpcError);
    await expect(outcome).rejects.toMatchObject({ code: StatusCode.ResourceExhausted });
    const { header } = await channel.unary(kv.put, put(Buffer.from('small')), within());
    expect(header?.revision).toBeGreaterThan(1n);
    channel.close();
  });

  it(
    'clients that violate the protocol leave no open file descriptors in the server',
    async () => {
      // After a broken frame the server receives nothing more from the connection, and only a ping shows that it is
      // closed.
      const giveUpMs = performance.now() + FOUND_OUT_MS;
      while ((await gateway.metric('process_open_fds')) > MOST_DESCRIPTORS && performance.now() < giveUpMs)
        await sleep(100);
      expect(await gateway.metric('process_open_fds')).toBeLessThanOrEqual(MOST_DESCRIPTORS);
    },
    LIMIT_MS,
  );
});
