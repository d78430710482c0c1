/** Stalls, a database that fills again and again, and memory that grows. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import { allKeys } from '../../../../../src/base/index.ts';
import { Histogram } from '../../../../../src/operations/doctor/evidence/histogram.ts';
import { SERIES } from '../../../../support/servers/binaries.ts';
import { printedCommands } from '../../../../support/printed-commands.ts';
import { describeIncidents, type Incident } from './incident.ts';
import {
  bytesInUse,
  delaySyncs,
  fill,
  metricOf,
  metricsOf,
  openWatchers,
  restart,
  times,
  whyNoStrace,
  withClient,
} from './load.ts';
import { endpointsOf, eventually, type Host, type Scene } from './scene.ts';

const KEY = Buffer.from('a');
const noStrace = whyNoStrace();
const needsStrace = noStrace === undefined ? {} : { notOn: Object.fromEntries(SERIES.map((each) => [each, noStrace])) };

/** Restarting etcd resets its counters. A real fix, such as another disk or a new CPU limit, restarts etcd too. */
const restartWithoutCause: Incident['cure'] = (scene) => restart(scene.host(1));

const countStalls = async (host: Host): Promise<number> =>
  new Histogram('etcd_disk_wal_fsync_duration_seconds', await metricsOf(host)).countAbove(1000);

async function countExpensiveReads(host: Host): Promise<number> {
  const ranges = new Histogram('etcd_server_range_duration_seconds', await metricsOf(host));
  return ranges.count > 0 ? ranges.countAbove(100) : metricOf(host, 'etcd_server_slow_apply_total');
}

describeIncidents('stalls', [
  {
    cause: 'a steadily slow disk',
    code: 'slow-wal-fsync',
    ...needsStrace,
    build: async (scene) => {
      const host = await scene.one();
      const write = () =>
        withClient(host, async ({ kv }) => {
          for (let turn = 0; turn < 30; turn++) await kv.put({ key: KEY });
        });
      await delaySyncs(host, 40, write);
      return [endpointsOf(host), '--only=disk'];
    },
    cure: restartWithoutCause,
  },
  {
    cause: 'one long stall of the disk',
    code: 'disk-stalls',
    ...needsStrace,
    build: async (scene) => {
      const host = await scene.one();
      // A single member of etcd 3.3 answers before its sync has finished.
      await delaySyncs(host, 1100, async () => {
        await host.go('put', 'a', 'b');
        await eventually(async () => expect(await countStalls(host)).toBeGreaterThan(0));
      });
      return [endpointsOf(host), '--only=disk'];
    },
    cure: restartWithoutCause,
  },
  {
    cause: 'expensive range requests',
    code: 'expensive-reads',
    build: async (scene) => {
      const host = await scene.one({ 'max-txn-ops': '5000' });
      await withClient(host, async ({ kv }) => {
        // A faster machine needs more keys before a read of all of them is slow.
        for (let round = 0; (await countExpensiveReads(host)) < 10; round++) {
          await times(4, (batch) => {
            const keys = Array.from({ length: 5000 }, (_, at) => Buffer.from(`${round}/${batch}/${at}`));
            return kv.txn({ success: keys.map((key) => ({ request_put: { key } })) });
          });
          await times(10, () => kv.packedRange(allKeys()));
        }
      });
      return [endpointsOf(host), '--only=load'];
    },
    cure: async (scene, fix) => {
      await scene.paste(printedCommands(fix)[0] ?? '');
      await restart(scene.host(1));
      await scene.host(1).go('get', '0/0/', '--prefix', '--limit=500');
    },
  },
]);

const QUOTA = 8_000_000;
const smallQuota = { 'quota-backend-bytes': String(QUOTA) };
const oneKey = (): string => '/app/status';

async function pasteAll(scene: Scene, fix: string): Promise<void> {
  for (const command of printedCommands(fix)) await scene.paste(command);
}

const turnOnCompaction: Incident['cure'] = async (scene, fix) => {
  const retention = /--auto-compaction-retention=(\w+)/.exec(fix)?.[1];
  expect(retention).toBeDefined();
  await restart(scene.host(1), { 'auto-compaction-retention': retention });
  await pasteAll(scene, fix);
};

describeIncidents('the database fills again and again', [
  {
    cause: 'history that is never compacted',
    code: 'no-auto-compaction',
    build: async (scene) => {
      const host = await scene.one(smallQuota);
      await fill(host, 0.6 * QUOTA, oneKey);
      return [endpointsOf(host)];
    },
    cure: turnOnCompaction,
  },
  {
    cause: 'history that was compacted once by hand',
    code: 'no-auto-compaction',
    build: async (scene) => {
      const host = await scene.one(smallQuota);
      await fill(host, 0.1 * QUOTA, oneKey);
      await host.go('compaction', '5');
      await fill(host, 0.82 * QUOTA, oneKey);
      return [endpointsOf(host)];
    },
    cure: turnOnCompaction,
  },
  {
    cause: 'a client that rewrites a key faster than the history is compacted',
    code: 'runaway-writer',
    build: async (scene) => {
      const host = await scene.one({ ...smallQuota, 'auto-compaction-retention': '1h' });
      await fill(host, 0.1 * QUOTA, oneKey);
      await host.go('compaction', '5', '--physical');
      await fill(host, 0.6 * QUOTA, oneKey);
      return [endpointsOf(host)];
    },
    cure: async (scene, fix) => {
      expect(fix).toContain('slow down the client that writes to /app/status');
      expect(fix).toContain('etcdctl top --by=written-bytes');
      // The writing client has stopped. Compact by hand instead of waiting an hour for the next automatic compaction.
      await scene.paste(`etcdctl compaction --latest --physical ${endpointsOf(scene.host(1))}`);
    },
  },
  {
    cause: 'a client that creates keys without end',
    code: 'keys-fill-quota',
    build: async (scene) => {
      const host = await scene.one(smallQuota);
      await fill(host, 0.82 * QUOTA, (turn) => `/jobs/${turn}`);
      return [endpointsOf(host)];
    },
    cure: async (scene, fix) => {
      expect(fix).toContain('stop the client that writes to /jobs/');
      expect(await scene.paste(printedCommands(fix)[0] ?? '')).toContain('total');
      await restart(scene.host(1), { 'quota-backend-bytes': String(10 * QUOTA) });
    },
  },
  {
    cause: 'a file that is never defragmented',
    code: 'quota-nearly-full',
    build: async (scene) => {
      const host = await scene.one(smallQuota);
      await fill(host, 0.82 * QUOTA, oneKey);
      await scene.paste(`etcdctl compaction --latest --physical ${endpointsOf(host)}`);
      while ((await bytesInUse(host)) > 0.2 * QUOTA) await host.go('put', 'a', 'b');
      return [endpointsOf(host)];
    },
  },
]);

/** For each scene, the function that closes its client. */
const clients = new WeakMap<Scene, () => void>();
const endClient: Incident['cure'] = async (scene) => {
  clients.get(scene)?.();
  await scene.host(1).shows(/^etcd_debugging_mvcc_watcher_total 0/m);
  await scene.host(1).shows(/^etcd_debugging_mvcc_slow_watcher_total 0/m);
};

describeIncidents('memory grows', [
  {
    cause: 'leaked leases',
    code: 'leaked-leases',
    build: async (scene) => {
      const host = await scene.one();
      // etcd commits each grant and revocation separately. If all were sent at once, the last would time out on a busy machine.
      await withClient(host, async ({ lease }) => {
        for (let ID = 1n; ID <= 1010n; ID++) await lease.leaseGrant({ ID, TTL: 3600n });
      });
      return [endpointsOf(host)];
    },
    cure: async (scene, fix) => {
      await scene.paste(printedCommands(fix)[0]?.replace(' ID', ' 1') ?? '');
      await withClient(scene.host(1), async ({ lease }) => {
        for (let ID = 2n; ID <= 1010n; ID++) await lease.leaseRevoke({ ID });
      });
    },
  },
  {
    cause: 'leaked watchers',
    code: 'many-watchers',
    build: async (scene) => {
      const host = await scene.one();
      clients.set(scene, openWatchers(host, 2500, { isRead: true }));
      await host.shows(/^etcd_debugging_mvcc_watcher_total 2500/m);
      return [endpointsOf(host)];
    },
    cure: endClient,
  },
  {
    cause: 'a client that has stopped reading its watch',
    code: 'slow-watchers',
    build: async (scene) => {
      const host = await scene.one();
      clients.set(scene, openWatchers(host, 20, { isRead: false }));
      const isBehind = async (): Promise<boolean> =>
        (await metricOf(host, 'etcd_debugging_mvcc_slow_watcher_total')) !== 0;
      await withClient(host, async ({ kv }) => {
        // On a busy machine, a watcher falls behind for a moment before the buffers of its connection are full.
        while (!((await isBehind()) && (await sleep(1000).then(isBehind))))
          await times(50, () => kv.put({ key: KEY, value: Buffer.alloc(2000) }));
      });
      return [endpointsOf(host)];
    },
    cure: endClient,
  },
]);
