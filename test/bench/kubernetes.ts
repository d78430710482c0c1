import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { EtcdRelease } from '../support/servers/binaries.ts';
import { shellQuote } from '../support/processes/run.ts';
import { allServers, type Command } from './contenders.ts';
import type { Point, Report } from './report.ts';

const TURNS = 3;
/** A selection that takes half a minute: objects are created, read, changed, deleted, listed and watched. */
const TESTS = [
  '-test.run=^Test(Compact|(Unc|C)onditionalDelete|(Consistent)?List|Create|Get|GuaranteedUpdate|List(Continuation|Paging|PaginationRareObject)|Watch)$',
  // These tests sleep, or duplicate the other tests.
  '-test.skip=^TestWatch$/^(ProgressNotify|RangeStream|WatchDispatchBookmarkEvents)',
];

/**
 * Runs Kubernetes' storage tests, which each start a server, to measure the cost of servers that live a second or less.
 */
export async function kubernetesBench(report: Report, release: EtcdRelease): Promise<void> {
  report.section("Kubernetes' storage tests (short-lived members)");
  const program = process.env['KUBERNETES_STORAGE_TESTS'];
  if (!program) {
    report.note(
      'Left out: `KUBERNETES_STORAGE_TESTS` does not name [the program with the tests](../internals/testing.md#variables).',
    );
    return;
  }
  const servers = allServers([release]);
  const points = new Map([...servers].map(([name]) => [name, [] as Point[]]));
  let started = 0;
  for (let turn = 0; turn < TURNS; turn += 1) {
    for (const [name, command] of servers) {
      const run = await runStorageTests([program, ...TESTS], command);
      points.get(name)?.push({ value: run.wallMs, cpu: run.cpuMs });
      started = run.servers;
    }
  }
  report.figure('', 'ms', points);
  report.note(
    `Tests of \`k8s.io/apiserver/pkg/storage/etcd3\`, one after the other, with ${started} servers of one member. CPU time is that of the servers alone, from start to end.`,
  );
}

/**
 * The script that the tests start instead of a server. It runs the server, forwards SIGTERM, and records the server's
 * CPU time at exit.
 */
const measured = (command: Command, directory: string): string => `#!/usr/bin/env bash
trap 'kill $pid' TERM
${command.map(shellQuote).join(' ')} "$@" &
pid=$!
while kill -0 $pid 2> /dev/null; do wait $pid; done
times > ${shellQuote(directory)}/$$.times
`;

/** @throws Error with the output if a test fails, or if they started no server */
export async function runStorageTests(
  [program, ...flags]: Command,
  server: Command,
): Promise<{ readonly wallMs: number; readonly cpuMs: number; readonly servers: number }> {
  const directory = mkdtempSync(join(tmpdir(), 'bench-'));
  try {
    const etcd = join(directory, 'etcd');
    writeFileSync(etcd, measured(server, directory), { mode: 0o755 });
    const beganMs = performance.now();
    // Do not inherit this process's variables, because servers read every ETCD_ variable as a setting.
    const env = { PATH: process.env['PATH'], TMPDIR: directory, TEST_ASSET_ETCD: etcd };
    await promisify(execFile)(program, flags, { env, maxBuffer: 2 ** 28 }).catch((error: unknown) => {
      const output = error instanceof Error && 'stdout' in error ? `\n${String(error.stdout)}` : '';
      throw new Error(`${program} failed with ${server.join(' ')}${output}`, { cause: error });
    });
    const wallMs = performance.now() - beganMs;
    const times = readdirSync(directory).filter((name) => name.endsWith('.times'));
    if (times.length === 0) throw new Error(`${program} did not start what TEST_ASSET_ETCD names`);
    const cpuMs = times.reduce((sum, name) => sum + childrenMs(readFileSync(join(directory, name), 'utf8')), 0);
    return { wallMs, cpuMs, servers: times.length };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/**
 * Parses the output of bash's `times`: one line such as `0m0.002s 0m0.001s` for the shell, and one for its children.
 */
function childrenMs(times: string): number {
  const [, children = ''] = times.replaceAll(',', '.').split('\n');
  return [...children.matchAll(/(\d+)m([\d.]+)s/g)].reduce(
    (sum, [, minutes, seconds]) => sum + Number(minutes) * 60_000 + Number(seconds) * 1000,
    0,
  );
}
