import { Deadline } from '../../src/base/index.ts';
import { kv } from '../../src/protocol/wire/services/kv.ts';
import type { EtcdRelease } from '../support/servers/binaries.ts';
import { OwnCluster } from '../support/servers/own-cluster.ts';
import { allServers, type Command } from './contenders.ts';
import { cpuMsOfAll } from './measure.ts';
import type { Point, Report } from './report.ts';

const PUTS = 1_000;
/** Each client puts keys sequentially, like the clients of etcd's robustness tests. */
const CLIENTS = 8;
/** Many rounds are needed, because the duration of etcd's first election is random. */
const ROUNDS = 15;
const TIMEOUT_MS = 60_000;
const VALUE = Buffer.alloc(100, 'v');

/** Benchmarks the puts that a new cluster handles in its first second. */
export async function firstPutsBench(report: Report, release: EtcdRelease): Promise<void> {
  const servers = allServers([release]);
  for (const size of [1, 3]) {
    const members = size === 1 ? 'one member' : 'three members';
    report.section(`First ${PUTS} puts after start, ${members}`, { goal: "at most etcd's time" });
    const empty = (): Map<string, Point[]> => new Map([...servers.keys()].map((name) => [name, []]));
    const [fromStart, putsAlone] = [empty(), empty()];
    // The first round warms up the JIT compiler of this process.
    for (let round = 0; round <= ROUNDS; round += 1) {
      for (const [name, command] of servers) {
        const times = await firstPuts(size, command);
        if (round === 0) continue;
        fromStart.get(name)?.push(times.fromStart);
        putsAlone.get(name)?.push(times.putsAlone);
      }
    }
    report.figure('from the start of the processes', 'ms', fromStart);
    report.figure('from the time when they are ready', 'ms', putsAlone);
    report.note(`${CLIENTS} clients, each with one put under way. CPU time is that of the servers.`);
  }
}

/** Starts a cluster, and puts as soon as it is ready. */
async function firstPuts(
  size: number,
  command: Command,
): Promise<{ readonly fromStart: Point; readonly putsAlone: Point }> {
  const cluster = await OwnCluster.plan({ size });
  const cpuMs = (): number | undefined => cpuMsOfAll(cluster.places.map((place) => cluster.process(place).pid));
  try {
    const startedMs = performance.now();
    for (const place of cluster.places) cluster.start(place, {}, command);
    await cluster.ready();
    const [readyMs, cpuReadyMs] = [performance.now(), cpuMs() ?? 0];
    const channels = Array.from({ length: CLIENTS }, (_, at) => cluster.channel(cluster.places[at % size]!));
    const deadline = Deadline.after(TIMEOUT_MS);
    let begun = 0;
    const work = channels.map(async (channel) => {
      while (begun < PUTS) {
        begun += 1;
        await channel.unary(kv.put, { key: Buffer.from(`key${begun % 100}`), value: VALUE }, { deadline });
      }
    });
    await Promise.all(work);
    const [endedMs, cpu] = [performance.now(), cpuMs()];
    for (const channel of channels) channel.close();
    return {
      fromStart: { value: endedMs - startedMs, cpu },
      putsAlone: { value: endedMs - readyMs, cpu: cpu === undefined ? undefined : cpu - cpuReadyMs },
    };
  } finally {
    await cluster.end();
  }
}
