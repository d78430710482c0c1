import { setTimeout as sleep } from 'node:timers/promises';
import { Deadline } from '../../src/base/index.ts';
import { kv } from '../../src/protocol/wire/services/kv.ts';
import { watch } from '../../src/protocol/wire/services/watch.ts';
import type { EtcdRelease } from '../support/servers/binaries.ts';
import type { OwnCluster } from '../support/servers/own-cluster.ts';
import { allServers } from './contenders.ts';
import { fillLarge, onServers, readLarge } from './process.ts';
import type { Point, Report } from './report.ts';

const TURNS = 3;
const RANGES = 500;
const PAUSE_MS = 20;

/** Benchmarks the delay of watch events while other clients send large reads. */
export async function watchDelayBench(report: Report, release: EtcdRelease): Promise<void> {
  report.section('A watch beside ranges of 5 MB', { goal: '150 ms' });
  const servers = allServers([release]);
  const points = new Map([...servers].map(([name]) => [name, [] as Point[]]));
  for (let turn = 0; turn < TURNS; turn += 1) {
    for (const [name, command] of servers)
      points.get(name)?.push({ value: await onServers({ size: 1 }, command, longestDelayMs) });
  }
  report.figure('longest time from a put to its event', 'ms', points);
  report.note(`On a new server, while ten other connections read ${RANGES} ranges.`);
}

async function longestDelayMs(cluster: OwnCluster): Promise<number> {
  await fillLarge(cluster);
  const channel = cluster.channel(cluster.places[0]!);
  const key = Buffer.from('watched');
  const call = channel.open(watch.watch);
  const responses = call[Symbol.asyncIterator]();
  await call.write({ create_request: { key } });
  await responses.next();
  const reading = readLarge(cluster.endpoints[0]!, { count: RANGES }).then(() => false);
  let longestMs = 0;
  while (await Promise.race([reading, sleep(PAUSE_MS, true)])) {
    const sinceMs = performance.now();
    await channel.unary(kv.put, { key }, { deadline: Deadline.after(60_000) });
    if ((await responses.next()).done) throw new Error(`the watch ended: ${JSON.stringify(await call.status)}`);
    longestMs = Math.max(longestMs, performance.now() - sinceMs);
  }
  channel.close();
  return longestMs;
}
