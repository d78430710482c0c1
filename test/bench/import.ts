import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { EtcdRelease } from '../support/servers/binaries.ts';
import { startCluster } from '../support/servers/etcd-server.ts';
import { at } from './bulk.ts';
import { allTools, type Tools } from './contenders.ts';
import { findEtcdBenchmark } from './load.ts';
import { type Contender, inTurn, type Sample } from './measure.ts';
import type { Report } from './report.ts';

const KEYS = 300_000;
const VALUE_BYTES = 200;
/** etcd's default limit, which `import` also fills. */
const TXN_OPS = 128;
const CLIENTS = 4;
const WRITE_TURNS = 3;

/** All keys have the same length. */
const keyOf = (index: number): string => `/k/${KEYS + index}`;

interface Scene {
  readonly report: Report;
  readonly release: EtcdRelease;
  readonly ours: Tools;
  /** An export of all keys. */
  readonly file: string;
}

/** Benchmarks `import` against etcd's load generator. */
export async function importBench(report: Report, release: EtcdRelease): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'bench-'));
  const file = join(directory, 'keys.jsonl');
  try {
    const pairs = Array.from({ length: KEYS }, (_, index) => ({ key: keyOf(index), value: 'v'.repeat(VALUE_BYTES) }));
    writeFileSync(file, [{ etcdctl: 1 }, ...pairs, { end: KEYS }].map((line) => `${JSON.stringify(line)}\n`).join(''));
    await writing({ report, release, ours: allTools([]), file });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

async function onNewServer<T>(release: EtcdRelease, work: (endpoint: string) => Promise<T>): Promise<T> {
  const cluster = await startCluster({ release, flags: ['--unsafe-no-fsync'] });
  try {
    return await work(cluster.endpoints.join());
  } finally {
    await cluster.stop();
  }
}

async function writing({ report, release, ours, file }: Scene): Promise<void> {
  report.section(`etcdctl import of ${KEYS} keys`, { goal: "at most twice the time of etcd's benchmark txn-put" });
  const benchmark = findEtcdBenchmark();
  if (benchmark === undefined)
    return report.note("Not measured: etcd's benchmark is not on PATH or in ETCD_BENCHMARK.");
  report.note(`Values have ${VALUE_BYTES} bytes. The peer has ${CLIENTS} clients and ${TXN_OPS} puts per transaction.`);
  const transactions = Math.ceil(KEYS / TXN_OPS);
  const load = [
    `--clients=${CLIENTS}`,
    `--txn-ops=${TXN_OPS}`,
    `--total=${transactions}`,
    `--key-space-size=${transactions * TXN_OPS}`,
    `--key-size=${keyOf(0).length}`,
    `--val-size=${VALUE_BYTES}`,
  ];
  const contendersAt = (endpoint: string): Contender[] => [
    { name: 'benchmark txn-put', argv: [benchmark, 'txn-put', `--endpoints=${endpoint}`, ...load], quiet: true },
    ...ours(at(endpoint, 'import', file), { quiet: true }),
  ];
  const samples = new Map<string, Sample[]>(contendersAt('').map(({ name }) => [name, []]));
  for (let turn = 0; turn < WRITE_TURNS; turn++) {
    for (const [name, own] of samples) {
      // Each run gets an empty server, because a put costs etcd more in a larger store.
      await onNewServer(release, async (endpoint) => {
        const contender = contendersAt(endpoint).filter((each) => each.name === name);
        own.push(...((await inTurn(contender, 1, { warmUps: 0 })).get(name) ?? []));
        // etcd's benchmark exits with 0 even if its requests fail.
        const count = countKeys(release, endpoint);
        if (!(count >= KEYS)) throw new Error(`${name} wrote only ${count} keys`);
      });
    }
  }
  report.compare(samples);
}

function countKeys({ etcdctl }: EtcdRelease, endpoint: string): number {
  const words = at(endpoint, 'get', '', '--from-key', '--limit=1', '-w', 'json');
  return Number(JSON.parse(execFileSync(etcdctl, words, { encoding: 'utf8' })).count ?? 0);
}
