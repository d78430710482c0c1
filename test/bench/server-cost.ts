/** Measures what a command costs etcd and its other clients. */
import { setTimeout as sleep } from 'node:timers/promises';
import { defaultSettings } from '../../src/cli/connection/settings.ts';
import { type Client, openClient } from '../../src/client/index.ts';
import type { EtcdCluster } from '../support/servers/etcd-server.ts';
import { type Contender, cpuMsOf, heapBytesOf, inTurn, type Sample } from './measure.ts';
import type { Report } from './report.ts';

const PROBE_MS = 20;
const MIB = 2 ** 20;

const SERVER_FIGURES = {
  allocatedMib: ["etcd's allocations", 'MiB'],
  heapMib: ["growth of etcd's heap", 'MiB'],
  serverCpuMs: ["etcd's CPU time", 'ms'],
  slowestWriteMs: ['slowest write of another client', 'ms'],
} as const;

export type Cost = Sample & Record<keyof typeof SERVER_FIGURES, number>;

export function reportCosts(report: Report, byName: readonly (readonly [string, readonly Cost[]])[]): void {
  report.compare(new Map(byName));
  for (const [field, [label, unit]] of Object.entries(SERVER_FIGURES)) {
    const valueOf = (cost: Cost) => ({ value: cost[field as keyof typeof SERVER_FIGURES] });
    report.figure(label, unit, new Map(byName.map(([name, own]) => [name, own.map(valueOf)])));
  }
}

export async function withClient<T>({ endpoints }: EtcdCluster, work: (client: Client) => Promise<T>): Promise<T> {
  const client = await openClient({ ...defaultSettings.client, endpoints: [...endpoints] });
  return work(client).finally(() => client.close());
}

async function allocatedBytes({ endpoints: [endpoint = ''] }: EtcdCluster): Promise<number> {
  const metrics = await fetch(`http://${endpoint.replace('http://', '')}/metrics`, {
    headers: { connection: 'close' },
  });
  return Number(/^go_memstats_alloc_bytes_total (.*)/m.exec(await metrics.text())?.[1]);
}

/** Runs a command while another client writes. etcd is restarted first, because Go keeps the memory that it once had. */
export async function costOf(cluster: EtcdCluster, contender: Contender): Promise<Cost> {
  const member = cluster.members[0]!;
  await member.kill();
  member.start();
  await cluster.waitHealthy(0);
  await sleep(1000);
  return withClient(cluster, async ({ kv }) => {
    const write = () => kv.put({ key: Buffer.from('/probe') });
    await write();
    const heapNow = (): number => heapBytesOf(member.pid) ?? Number.NaN;
    const before = {
      allocated: await allocatedBytes(cluster),
      heap: heapNow(),
      cpuMs: cpuMsOf(member.pid) ?? Number.NaN,
    };
    let peak = before.heap;
    let slowestWriteMs = 0;
    const sampling = setInterval(() => (peak = Math.max(peak, heapNow())), PROBE_MS);
    const ended = new AbortController();
    const running = inTurn([contender], 1, { warmUps: 0 }).finally(() => ended.abort());
    running.catch(() => undefined);
    for (; !ended.signal.aborted; await sleep(PROBE_MS)) {
      const sentMs = performance.now();
      await write();
      slowestWriteMs = Math.max(slowestWriteMs, performance.now() - sentMs);
    }
    clearInterval(sampling);
    const [sample] = (await running).get(contender.name)!;
    const serverCpuMs = (cpuMsOf(member.pid) ?? Number.NaN) - before.cpuMs;
    const allocatedMib = ((await allocatedBytes(cluster)) - before.allocated) / MIB;
    return { ...sample!, allocatedMib, heapMib: (peak - before.heap) / MIB, serverCpuMs, slowestWriteMs };
  });
}
