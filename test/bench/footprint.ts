import { setTimeout as sleep } from 'node:timers/promises';
import { Deadline } from '../../src/base/index.ts';
import type { Channel } from '../../src/protocol/grpc/index.ts';
import { kv } from '../../src/protocol/wire/services/kv.ts';
import { lease } from '../../src/protocol/wire/services/lease.ts';
import { watch } from '../../src/protocol/wire/services/watch.ts';
import type { EtcdRelease } from '../support/servers/binaries.ts';
import type { OwnCluster } from '../support/servers/own-cluster.ts';
import { allServers } from './contenders.ts';
import { cpuMsOf, residentBytesOf } from './measure.ts';
import { onServers } from './process.ts';
import type { Point, Report } from './report.ts';

const TURNS = 2;
const SHORT_TURNS = 5;
const KEYS = 500_000;
const WATCHERS = 100_000;
const LEASES = 100_000;
const KEYS_PER_TXN = 100;
const IN_FLIGHT = 200;
/** How long to wait for a server's background work after the last request. */
const SETTLE_MS = 1000;

/** Benchmarks one member: its CPU time in the first second, and its memory as keys, watchers and leases are added. */
export async function footprintBench(report: Report, release: EtcdRelease): Promise<void> {
  report.section('A server that lives for a second', { goal: "twice etcd's CPU time" });
  const servers = allServers([release]);
  const inTurns = async (turns: number, work: (cluster: OwnCluster) => Promise<number>) => {
    const points = new Map([...servers].map(([name]) => [name, [] as Point[]]));
    for (let turn = 0; turn < turns; turn += 1) {
      for (const [name, command] of servers)
        points.get(name)?.push({ value: await onServers({ size: 1 }, command, work) });
    }
    return points;
  };
  report.figure('CPU time, with one put', 'ms', await inTurns(SHORT_TURNS, cpuMsAfterASecond));

  report.section('Memory of a server', { goal: "100 MiB when empty; etcd's growth" });
  report.figure('almost empty', 'MiB', await inTurns(TURNS, settledMib));
  for (const { label, work } of growths) {
    const grown = async (cluster: OwnCluster): Promise<number> => {
      const channel = cluster.channel(cluster.places[0]!);
      const emptyMib = await settledMib(cluster);
      await work(channel);
      const grownMib = await settledMib(cluster);
      channel.close();
      return grownMib - emptyMib;
    };
    report.figure(label, 'MiB', await inTurns(TURNS, grown));
  }
  report.note('Resident memory of a new server, a second after the last request; values have 100 bytes.');
}

/** NaN where CPU time is not known. */
async function cpuMsAfterASecond(cluster: OwnCluster): Promise<number> {
  await sleep(1000);
  return cpuMsOf(cluster.process(cluster.places[0]!).pid) ?? Number.NaN;
}

/** Each measurement gets a new server, because memory freed by one measurement would hide the growth of the next. */
const growths = [
  { label: `growth by ${KEYS} keys`, work: putKeys },
  { label: `growth by ${WATCHERS} watchers`, work: openWatchers },
  { label: `growth by ${LEASES} leases`, work: grantLeases },
];

/** NaN where memory is not known. */
async function settledMib(cluster: OwnCluster): Promise<number> {
  await sleep(SETTLE_MS);
  return (residentBytesOf(cluster.process(cluster.places[0]!).pid) ?? Number.NaN) / 2 ** 20;
}

const within = (): { readonly deadline: Deadline } => ({ deadline: Deadline.after(120_000) });

async function putKeys(channel: Channel): Promise<void> {
  const value = Buffer.alloc(100, 'v');
  const put = (index: number) => ({ request_put: { key: Buffer.from(`/registry/pods/${index}`), value } });
  await atOnce(KEYS / KEYS_PER_TXN, (turn) => {
    const success = Array.from({ length: KEYS_PER_TXN }, (_, index) => put(turn * KEYS_PER_TXN + index));
    return channel.unary(kv.txn, { success }, within());
  });
}

/** Opens the watchers on one stream, each for a different key. */
async function openWatchers(channel: Channel): Promise<void> {
  const call = channel.open(watch.watch);
  // Use the iterator directly, because leaving a `for await` loop would close the call.
  const responses = call[Symbol.asyncIterator]();
  for (let first = 0; first < WATCHERS; first += IN_FLIGHT) {
    const keys = Array.from({ length: IN_FLIGHT }, (_, index) => Buffer.from(`/registry/pods/${first + index}`));
    for (const key of keys) await call.write({ create_request: { key } });
    for (const _ of keys) {
      if ((await responses.next()).done) throw new Error(`the watch ended: ${JSON.stringify(await call.status)}`);
    }
  }
}

async function grantLeases(channel: Channel): Promise<void> {
  await atOnce(LEASES, () => channel.unary(lease.leaseGrant, { TTL: 3600n }, within()));
}

async function atOnce(count: number, call: (index: number) => Promise<unknown>): Promise<void> {
  let next = 0;
  const worker = async (): Promise<void> => {
    while (next < count) await call(next++);
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, worker));
}
