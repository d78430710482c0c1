import { Etcd3, type Watcher } from 'etcd3';
import type { EtcdRelease } from '../support/servers/binaries.ts';
import { startCluster } from '../support/servers/etcd-server.ts';
import { clientPackage } from './package.ts';
import type { Point, Report } from './report.ts';

const WATCHES = 10_000;
const keys = Array.from({ length: WATCHES }, (_, index) => `key${index}`);

/** Each contender opens all watches and returns its client. */
const contenders: Readonly<Record<string, (endpoint: string) => Promise<{ close(): unknown }>>> = {
  etcd3: async (hosts) => {
    const client = new Etcd3({ hosts });
    const watchers: Watcher[] = [];
    for (const key of keys) watchers.push(await client.watch().key(key).create());
    for (const watcher of watchers) watcher.on('error', () => undefined);
    // An open watcher of a closed client keeps the process alive.
    return { close: () => Promise.all(watchers.map((watcher) => watcher.cancel())).then(() => client.close()) };
  },
  ours: async (endpoints) => {
    const etcd = await clientPackage().connect({ endpoints, timeoutMs: 60_000 });
    for (const changes of await Promise.all(keys.map((key) => etcd.watch(key)))) void changes.next();
    return etcd;
  },
};

/** Benchmarks how much memory one program's watches use on a freshly started real etcd. */
export async function watchMemoryBench(report: Report, release: EtcdRelease): Promise<void> {
  report.section('Server memory for 10,000 watches of a Node program', { goal: "at most 1.2 times etcd3's" });
  const points = new Map<string, Point[]>();
  for (const [name, open] of Object.entries(contenders)) {
    const cluster = await startCluster({ release });
    try {
      const endpoint = `http://${cluster.endpoints[0]}`;
      const client = await open(endpoint);
      const metrics = await (await fetch(`${endpoint}/metrics`)).text();
      await client.close();
      const read = (metric: string): number => Number(new RegExp(`^${metric} (.*)$`, 'm').exec(metrics)?.[1]);
      if (read('etcd_debugging_mvcc_watcher_total') !== WATCHES) throw new Error(`${name} has not opened all watches`);
      points.set(name, [{ value: read('process_resident_memory_bytes') / 2 ** 20 }]);
    } finally {
      await cluster.stop();
    }
  }
  report.figure('resident memory', 'MiB', points);
}
