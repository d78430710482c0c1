import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type EtcdRelease, findReleases } from '../support/servers/binaries.ts';
import { type EtcdCluster, startCluster } from '../support/servers/etcd-server.ts';
import { allTools, AS_GO } from './contenders.ts';
import { inTurn } from './measure.ts';
import type { Report } from './report.ts';

const KEYS = 20_000;
/** etcd keeps the last 1000 events. */
const EVENTS = 1000;
const TURNS = 7;

export const V2_SECTIONS = {
  ls: `v2: etcdctl -o json ls -r of ${KEYS} keys`,
  watch: `v2: etcdctl watch --forever of ${EVENTS} events`,
  execWatch: `v2: etcdctl exec-watch of ${EVENTS} events`,
};

/** Benchmarks the v2 command line over mutual TLS, against etcd 3.3 and its etcdctl. */
export async function v2Bench(report: Report): Promise<void> {
  const [release] = findReleases(process.env, ['3.3']);
  if (release === undefined) {
    report.section('v2');
    return report.note('Not measured: etcd 3.3 is not in ETCD_BIN_33.');
  }
  const cluster = await startCluster({ release, transport: 'mtls' });
  try {
    await measure(report, release, cluster);
  } finally {
    await cluster.stop();
  }
}

async function measure(report: Report, release: EtcdRelease, cluster: EtcdCluster): Promise<void> {
  const { caFile, client } = cluster.credentials!;
  const url = `https://${cluster.endpoints.join()}`;
  const curl = ['--silent', '--fail', '--noproxy', '*', '--cacert', caFile, '--cert', client.cert, '--key', client.key];
  const puts = `${url}/v2/keys/k/[1-${KEYS}]?value=${'v'.repeat(100)}`;
  execFileSync('curl', [...curl, '--parallel', '--request', 'PUT', puts], { stdio: 'ignore' });

  const tools = allTools(release);
  const flags = [`--endpoints=${url}`, `--ca-file=${caFile}`, `--cert-file=${client.cert}`, `--key-file=${client.key}`];
  report.section(V2_SECTIONS.ls, { goal: "at most 1.5 times the time of Go's" });
  report.compare(await inTurn(tools([...flags, '-o', 'json', 'ls', '-r', '/']), TURNS));

  const last = execFileSync(release.etcdctl, [...flags, '-o', 'json', 'set', '/k/last', 'v'], { encoding: 'utf8' });
  const range = ['--recursive', `--after-index=${JSON.parse(last).node.modifiedIndex - EVENTS}`];
  const output = join(cluster.directory, 'events');
  for (const [title, words, linesPerEvent] of [
    [V2_SECTIONS.watch, ['watch', '--forever', ...range, '/k'], 2],
    [V2_SECTIONS.execWatch, ['exec-watch', ...range, '/k', '--', 'echo'], 1],
  ] as const) {
    const until = (): boolean => readFileSync(output, 'utf8').split('\n').length > EVENTS * linesPerEvent;
    report.section(title, { goal: AS_GO });
    report.compare(await inTurn(tools([...flags, ...words], { output, until }), TURNS));
  }
}
