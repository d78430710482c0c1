import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Deadline } from '../../src/base/index.ts';
import { type Client, openClient } from '../../src/client/index.ts';
import { defaultSettings } from '../../src/cli/connection/settings.ts';
import type { EtcdRelease } from '../support/servers/binaries.ts';
import { type EtcdCluster, startCluster } from '../support/servers/etcd-server.ts';
import { allTools, AS_GO, copyOf, type Tools } from './contenders.ts';
import { inTurn, median, type Sample } from './measure.ts';
import type { Report } from './report.ts';
import { isOurs } from './results.ts';

const KEYS = 1_000_000;
const VALUE_BYTES = 100;
const PUTS = 50_000;
const EVENTS = 10_000;
/** The number of keys for make-mirror, which copies them one by one. */
const MIRRORED = 5000;
const PUTS_PER_TXN = 5000;
const SNAPSHOT_BYTES = 500_000_000;
const IN_FLIGHT = 16;
/** Below the server's limit of 128 operations per transaction. */
const BATCH = 100;

interface Scene {
  readonly report: Report;
  readonly tools: Tools;
  readonly endpoint: string;
  readonly client: Client;
  /** A temporary directory for files. */
  readonly directory: string;
}

/** Benchmarks commands that move a lot of data, against Go's etcdctl on the same server. */
export async function bulkBench(report: Report, release: EtcdRelease): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'bench-'));
  const tools = allTools(release);
  try {
    await onServer(release, async (endpoint, client) => {
      const scene = { report, tools, endpoint, client, directory };
      await writes(scene);
      await watching(scene);
      await mirror(scene, release);
    });
    await onServer(release, async (endpoint, client) => {
      const scene = { report, tools, endpoint, client, directory };
      await largeRange(scene, ['json', 'protobuf', 'fields']);
      await largeSnapshot(scene);
    });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Benchmarks reading a large range in the default output format. */
export const rangeBench = (report: Report, release: EtcdRelease): Promise<void> =>
  onServer(release, (endpoint, client) =>
    largeRange({ report, tools: allTools(release), endpoint, client }, ['simple']),
  );

/** Runs the work against a server with fsync disabled, so that the tools are measured and not the disk. */
export async function onServer(
  release: EtcdRelease,
  work: (endpoint: string, client: Client) => Promise<void>,
): Promise<void> {
  const flags = [`--max-txn-ops=${PUTS_PER_TXN}`, '--unsafe-no-fsync'];
  const cluster: EtcdCluster = await startCluster({ release, quotaBytes: 8_000_000_000, flags });
  const [endpoint = ''] = cluster.endpoints;
  const client = await clientOf(endpoint);
  try {
    await work(endpoint, client);
  } finally {
    client.close();
    await cluster.stop();
  }
}

const clientOf = (endpoint: string): Promise<Client> =>
  openClient({ ...defaultSettings.client, endpoints: [endpoint] }, { warn: () => {} });

export const at = (endpoint: string, ...words: readonly string[]): string[] => [
  '--endpoints',
  endpoint,
  '--command-timeout=100s',
  ...words,
];

async function largeRange(
  { report, tools, endpoint, client }: Omit<Scene, 'directory'>,
  formats: readonly string[],
): Promise<void> {
  const value = Buffer.alloc(VALUE_BYTES, 'v');
  await fill(client, KEYS, (index) => ({ key: bytes(`range/${String(index).padStart(8, '0')}`), value }));
  for (const format of formats) {
    report.section(`etcdctl get --prefix of ${KEYS} keys, -w ${format}`, {
      goal: `${AS_GO}, at most 1.5 of its memory`,
    });
    report.note(`Values have ${VALUE_BYTES} bytes.`);
    const read = (prefix: string): Promise<ReadonlyMap<string, readonly Sample[]>> =>
      inTurn(tools(at(endpoint, '-w', format, 'get', '--prefix', prefix)), 3);
    // Keys have eight digits, so these prefixes select a hundredth, a tenth and all of the keys.
    const [few, some, all] = [await read('range/0000'), await read('range/000'), await read('range/00')];
    report.compare(all);
    for (const name of [...all.keys()].filter(isOurs)) {
      const cpuUs = [few, some, all].map(
        (samples) => 1000 * median(samples.get(name)?.map(({ cpuMs = 0 }) => cpuMs) ?? []),
      );
      const sizes = [KEYS / 100, KEYS / 10, KEYS];
      const each = cpuUs.map((us, index) => us / (sizes[index] ?? 1));
      report.growth({
        label: `key of get -w ${format}${name.slice('ours'.length)}`,
        unit: 'us',
        sizes,
        each,
      });
    }
  }
}

async function largeSnapshot({ report, tools, endpoint, client, directory }: Scene): Promise<void> {
  const value = Buffer.alloc(1_000_000, 's');
  for (let index = 0; index * value.length < SNAPSHOT_BYTES; index++) {
    await client.kv.put({ key: bytes(`large/${index}`), value }, within());
  }
  const path = join(directory, 'snapshot.db');
  const save = tools(at(endpoint, 'snapshot', 'save', path), { quiet: true });
  await inTurn(save.slice(0, 1), 1, { warmUps: 0 });
  report.section(`etcdctl snapshot save of ${(statSync(path).size / 1e6).toFixed(0)} MB`, {
    goal: AS_GO,
  });
  // The server has just written a lot of data. The page cache must not be flushing it during the measurement.
  const source = join(directory, 'source.db');
  renameSync(path, source);
  execFileSync('sync');
  report.compare(await inTurn([...save, copyOf(source, path)], 3));
}

/** Benchmarks writes with one transaction per process, each as large as the server allows. */
async function writes({ report, tools, endpoint, directory }: Scene): Promise<void> {
  const files = join(directory, 'txns');
  mkdirSync(files);
  for (let from = 0; from < PUTS; from += PUTS_PER_TXN) {
    const puts = Array.from(
      { length: PUTS_PER_TXN },
      (_, offset) => `put txn/${from + offset} value-${from + offset}\n`,
    );
    writeFileSync(join(files, String(from)), `\n${puts.join('')}\n\n`);
  }
  const inShell = tools(at(endpoint, 'txn')).map((contender) => ({
    ...contender,
    argv: ['sh', '-c', `for file in ${files}/*; do "$@" <"$file" || exit 1; done`, 'sh', ...contender.argv] as const,
  }));
  report.section(`etcdctl txn, ${PUTS} puts`, { goal: AS_GO });
  report.note(`From stdin, ${PUTS_PER_TXN} puts in each transaction, a process for each.`);
  report.compare(await inTurn(inShell, 3));
}

async function watching({ report, tools, endpoint, client, directory }: Scene): Promise<void> {
  const first = await client.kv.range({ key: bytes('none') }, within());
  const revision = (first.header?.revision ?? 0n) + 1n;
  const put = (index: number): { key: Uint8Array; value: Uint8Array } => ({
    key: bytes(`event/${String(index).padStart(8, '0')}`),
    value: bytes('value'),
  });
  await fill(client, EVENTS, put, 1);
  const output = join(directory, 'events');
  const wanted = EVENTS * ('PUT\n\nvalue\n'.length + put(0).key.length);
  const until = (): boolean => statSync(output).size >= wanted;
  report.section(`etcdctl watch of ${EVENTS} events`, { goal: AS_GO });
  report.note('Each event is a revision of its own.');
  const words = at(endpoint, 'watch', '--prefix', 'event/', `--rev=${revision}`);
  report.compare(await inTurn(tools(words, { output, until, quiet: true }), 3));
}

/** Benchmarks make-mirror, which copies the keys below event/ to a second server one by one. */
async function mirror({ report, tools, endpoint }: Scene, release: EtcdRelease): Promise<void> {
  await onServer(release, async (destination, client) => {
    let turn = 0;
    const contenders = tools([]).map(({ name, argv: [file, ...words] }) => {
      const prefix = `copy-${(turn += 1)}/`;
      const count = async (): Promise<bigint> => {
        const range = { key: bytes(prefix), range_end: bytes(`copy-${prefix.slice(5, -1)}0`), count_only: true };
        return (await client.kv.range(range, within())).count;
      };
      const copy = ['make-mirror', '--prefix', 'event/', '--dest-prefix', prefix, destination];
      const argv = [file, ...words, ...at(endpoint, ...copy)] as const;
      return { name, argv, until: async () => (await count()) >= BigInt(MIRRORED), quiet: true };
    });
    report.section(`etcdctl make-mirror of ${MIRRORED} keys`, { goal: AS_GO });
    report.compare(await inTurn(contenders, 1, { warmUps: 0 }));
  });
}

type Put = { readonly key: Uint8Array; readonly value: Uint8Array };

/** Writes keys in transactions of `size` operations, with several transactions in flight. */
export async function fill(
  client: Client,
  count: number,
  put: (index: number) => Put,
  size: number = BATCH,
): Promise<void> {
  let next = 0;
  const worker = async (): Promise<void> => {
    while (next < count) {
      const from = next;
      next += size;
      const success = Array.from({ length: Math.min(size, count - from) }, (_, offset) => ({
        request_put: put(from + offset),
      }));
      await client.kv.txn({ success }, within());
    }
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, worker));
}

const bytes = (text: string): Uint8Array => Buffer.from(text);
const within = (): { deadline: Deadline } => ({ deadline: Deadline.after(60_000) });
