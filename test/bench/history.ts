import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { EtcdRelease } from '../support/binaries.ts';
import { startCluster } from '../support/etcd-server.ts';
import { at } from './bulk.ts';
import { allTools, goName, type Tools } from './contenders.ts';
import { findEtcdBenchmark } from './load.ts';
import { type Contender, inTurn, type Sample } from './measure.ts';
import type { Report } from './report.ts';

const KEYS = 300_000;
const VALUE_BYTES = 200;
/** etcd's default limit, which `import` also fills. */
const TXN_OPS = 128;
const CLIENTS = 4;
const READ_TURNS = 5;
const WRITE_TURNS = 3;

/** All keys have the same length. */
const keyOf = (index: number): string => `/k/${KEYS + index}`;

interface Scene {
  readonly report: Report;
  readonly release: EtcdRelease;
  readonly ours: Tools;
  /** An export of all keys. */
  readonly file: string;
  readonly output: string;
}

/** Benchmarks `import` against etcd's load generator, and the readers of its history against Go's `watch`. */
export async function historyBench(report: Report, release: EtcdRelease): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'bench-'));
  const [file, output] = [join(directory, 'keys.jsonl'), join(directory, 'output')];
  try {
    const pairs = Array.from({ length: KEYS }, (_, index) => ({ key: keyOf(index), value: 'v'.repeat(VALUE_BYTES) }));
    writeFileSync(file, [{ etcdctl: 1 }, ...pairs, { end: KEYS }].map((line) => `${JSON.stringify(line)}\n`).join(''));
    const scene = { report, release, ours: allTools([]), file, output };
    await reading(scene);
    await writing(scene);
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

async function reading({ report, release, ours, file, output }: Scene): Promise<void> {
  await onNewServer(release, async (endpoint) => {
    await inTurn(ours(at(endpoint, 'import', file), { quiet: true }).slice(0, 1), 1, { warmUps: 0 });
    const allBytes = KEYS * (`PUT\n${keyOf(0)}\n\n`.length + VALUE_BYTES);
    const watch: Contender = {
      name: `watch of ${goName(release)}`,
      argv: [release.etcdctl, ...at(endpoint, 'watch', '/k/', '--prefix', '--rev=1')],
      output,
      until: () => statSync(output).size >= allBytes,
    };
    for (const [command, goal] of [
      ['history --prefix', "at most 1.3 of the time of Go's watch, and 250 MB"],
      ['top --by=writes', "at most the time of Go's watch"],
    ] as const) {
      report.section(`etcdctl ${command} of ${KEYS} events`, { goal });
      report.note(`Values have ${VALUE_BYTES} bytes, and each revision has ${TXN_OPS} keys.`);
      report.compare(
        await inTurn([watch, ...ours(at(endpoint, ...command.split(' '), '/k/'), { output })], READ_TURNS),
      );
    }
  });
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
