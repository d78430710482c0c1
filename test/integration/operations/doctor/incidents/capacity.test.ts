/** Warnings about the space, the speed and the memory of a cluster that works. */
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import { Histogram } from '../../../../../src/operations/doctor/evidence/histogram.ts';
import { beginDefrag } from '../healthy/set-ups.ts';
import { describeIncidents } from './incident.ts';
import { bytesInUse, delaySyncs, metricOf, metricsOf, restartInTurn, times, whyNoStrace, withClient } from './load.ts';
import { onNode } from './on-node.ts';
import { endpointsOf, type Host, memberId, type Scene, whyNoNamespaces } from './scene.ts';

/** Forwards the host's peer port to its port 9385, and delays the answers. */
function slowLine({ address }: Host): { delayMs: number } {
  const line = { delayMs: 0 };
  const server = createServer((caller) => {
    const member = connect(9385, address).on('error', () => caller.destroy());
    caller.on('error', () => member.destroy()).pipe(member);
    member.on('data', (chunk) => setTimeout(() => caller.write(chunk), line.delayMs));
    member.on('close', () => setTimeout(() => caller.destroy(), line.delayMs));
  });
  server.listen(9380, address).unref();
  return line;
}

const lines = new WeakMap<Scene, { delayMs: number }>();
const defragmentations = new WeakMap<Scene, () => Promise<void>>();
const LEASES = 100_000;
const BATCH = 500;

describeIncidents('a warning about capacity', [
  {
    cause: 'a slow network to one member',
    code: 'slow-network',
    build: async (scene) => {
      const third = scene.host(3);
      third.flags = { 'listen-peer-urls': `http://${third.address}:9385` };
      const line = slowLine(third);
      lines.set(scene, line);
      const hosts = await scene.three();
      line.delayMs = 1000;
      // etcd takes two samples in 30 seconds, and doctor needs ten samples.
      const isSlow = async (): Promise<boolean> => {
        const id = await memberId(hosts[0], third);
        const samples = (await metricsOf(hosts[0])).filter(({ labels }) => labels.get('To') === id);
        const trips = new Histogram('etcd_network_peer_round_trip_time_seconds', samples);
        return trips.count >= 10 && trips.countAbove(800) > 0.6 * trips.count;
      };
      while (!(await isSlow())) await sleep(5000);
      return [endpointsOf(...hosts), '--only=network', '--command-timeout=15s'];
    },
    cure: async (scene, fix) => {
      expect(fix).toContain('After the repair, a restart of one member at a time');
      Object.assign(lines.get(scene) ?? {}, { delayMs: 0 });
      await restartInTurn(scene.running);
    },
  },
  {
    cause: 'databases that are mostly free pages',
    code: 'space-reclaimable',
    build: async (scene) => {
      const hosts = await scene.three();
      await withClient(hosts[0], async ({ kv }) => {
        for (let turn = 0; turn < 110; turn++)
          await kv.put({ key: Buffer.from('large'), value: Buffer.alloc(1_000_000) });
      });
      await hosts[0].go('del', 'large');
      await scene.paste(`etcdctl compaction --latest --physical ${endpointsOf(hosts[0])}`);
      for (const host of hosts) while ((await bytesInUse(host)) > 3_000_000) await host.go('put', 'a', 'b');
      return [endpointsOf(...hosts)];
    },
  },
  {
    cause: 'a disk without room for a second database',
    code: 'no-room-for-defrag',
    // A tmpfs stands for the small disk.
    needsVerbose: true,
    obstacle: whyNoNamespaces(),
    build: async (scene) => {
      await scene.mountTmpfs(scene.host(1).dataDir, 400);
      const host = await scene.one();
      await withClient(host, async ({ kv }) => {
        for (let turn = 0; turn < 20; turn++)
          await kv.put({ key: Buffer.from(`large/${turn}`), value: Buffer.alloc(1_000_000) });
      });
      await host.go('snapshot', 'save', 'commit.db');
      const copy = 'm1.data/member.old-20240101T000000Z';
      await scene.shell(`mkdir ${copy}`);
      await scene.shell(`fallocate -l $(($(df --output=avail -B1 m1.data | tail -1) - 72000000)) ${copy}/db`);
      return onNode(scene, host);
    },
    cure: async (scene, fix) => {
      await scene.shell(/`(mv [^`]+)FOLDER`/.exec(fix)?.[1] + '.');
      await scene.host(1).go('defrag');
    },
    remains: ['data-in-memory'],
  },
  {
    cause: 'slow commits of the database',
    code: 'slow-backend-commit',
    obstacle: whyNoStrace(),
    build: async (scene) => {
      const host = await scene.one();
      const commits = (): Promise<number> => metricOf(host, 'etcd_disk_backend_commit_duration_seconds_count');
      const write = (): Promise<void> =>
        withClient(host, async ({ kv }) => {
          while ((await commits()) < 40) await kv.put({ key: Buffer.from('a') });
        });
      await delaySyncs(host, 80, write, join(host.dataDir, 'member/snap/db'));
      return [endpointsOf(host), '--only=disk'];
    },
    cure: async (scene, fix) => {
      expect(fix).toContain('a disk (SSD) of its own, and restart it there');
      const host = scene.host(1);
      await host.process.stop();
      await scene.shell('mkdir ssd && cp -a m1.data ssd');
      host.dataDir = join(scene.directory, 'ssd/m1.data');
      host.start();
    },
  },
  {
    cause: 'a defragmentation of the only member',
    code: 'member-defragmenting',
    obstacle: whyNoStrace(),
    build: async (scene) => {
      const host = await scene.one();
      defragmentations.set(scene, await beginDefrag(scene, host));
      return [endpointsOf(host)];
    },
    cure: async (scene, fix) => {
      expect(fix).toMatch(/^do not restart it, and run doctor again later/);
      await defragmentations.get(scene)?.();
    },
  },
  {
    cause: 'a lease for each key',
    code: 'many-leases',
    build: async (scene) => {
      const host = await scene.one({ 'max-txn-ops': String(BATCH) });
      await withClient(host, async ({ kv, lease }) => {
        for (let first = 1; first <= LEASES; first += BATCH) {
          const ids = Array.from({ length: BATCH }, (_, at) => BigInt(first + at));
          // A grant that has timed out may have been applied. The transaction fails if a lease is missing.
          await Promise.allSettled(ids.map((ID) => lease.leaseGrant({ ID, TTL: 3600n })));
          await kv.txn({
            success: ids.map((id) => ({ request_put: { key: Buffer.from(`/session/${id}`), lease: id } })),
          });
        }
      });
      return [endpointsOf(host), '--only=leases', '--command-timeout=30s'];
    },
    cure: async (scene, fix) => {
      expect(fix).toContain('share a lease among their keys');
      await withClient(scene.host(1), ({ kv, lease }) =>
        times(100, async (turn) => {
          await kv.put({ key: Buffer.from(`/session/${turn + 1}`), lease: BigInt(LEASES) });
          await lease.leaseRevoke({ ID: BigInt(turn + 1) });
        }),
      );
    },
  },
]);
