/**
 * Judges `watch --initial` on three real members. Writers run while members are killed, the history is compacted and the
 * cluster is restored. A replay of the output must give what Go's `get` reads at the end, without a gap or a repeat.
 */
import { spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { grpcProxy } from '../../support/servers/balancers.ts';
import { type EtcdRelease, findReleases, lastOrEach } from '../../support/servers/binaries.ts';
import { byDepth, seeds } from '../../support/depth.ts';
import { type EtcdCluster, startCluster } from '../../support/servers/etcd-server.ts';
import { Random } from '../../support/random.ts';
import { run } from '../../support/processes/run.ts';
import { skipped } from '../../support/skipped.ts';
import { subject } from '../../support/processes/subject.ts';
import { eventually, until } from '../../support/until.ts';

const SEEDS = seeds(byDepth({ full: 2, soak: 50 }));
const releases = [...findReleases(process.env, ['3.3']), ...lastOrEach(findReleases())];

const INITIAL = 'exec "$0" watch /app/ --prefix --initial -w json';
const GET_THEN_WATCH = '"$0" get /app/ --prefix -w json; exec "$0" watch /app/ --prefix -w json';

interface Pair {
  readonly key: string;
  readonly value?: string;
  readonly version?: number;
  readonly mod_revision: number;
}

/** Returns what is wrong with the lines of stdout and stderr, if these are the keys at the end. */
function violationsOf(lines: readonly string[], final: readonly Pair[]): string[] {
  const keys = new Map<string, Pair>();
  const violations: string[] = [];
  /** The revision of the read that the output begins with, or that follows a warning. Only such a read may skip versions. */
  let readRevision: number | undefined;
  for (const line of lines) {
    if (line.includes('only the differences')) readRevision = undefined;
    if (!line.startsWith('{')) continue;
    const batch = JSON.parse(line);
    const { revision } = batch.Header ?? batch.header;
    readRevision ??= revision;
    for (const pair of batch.kvs ?? (batch.Events ?? []).map(({ kv }: { kv: Pair }) => kv)) {
      const known = keys.get(pair.key);
      const name = `${atob(pair.key)} at ${pair.mod_revision}`;
      // Each value is written once, and a deletion has no value.
      if (known?.value === pair.value) violations.push(`repeat of ${name}`);
      else if (pair.version && pair.version !== (known?.version ?? 0) + 1 && revision !== readRevision)
        violations.push(`gap before ${name}`);
      if (pair.version) keys.set(pair.key, pair);
      else keys.delete(pair.key);
    }
  }
  for (const pair of final) {
    if (JSON.stringify(keys.get(pair.key)) !== JSON.stringify(pair)) violations.push(`stale ${atob(pair.key)}`);
    keys.delete(pair.key);
  }
  return [...violations, ...[...keys.keys()].map((key) => `stale ${atob(key)}, which is deleted`)];
}

async function newCluster(release: EtcdRelease, members: 1 | 3): Promise<EtcdCluster> {
  const cluster = await startCluster({
    release,
    members,
    flags: ['--heartbeat-interval=50', '--election-timeout=500'],
  });
  onTestFinished(() => cluster.stop());
  return cluster;
}

const go = ({ options, endpoints, directory }: EtcdCluster, ...args: string[]): Promise<string> =>
  eventually(async () => {
    const program = (args[1] === 'restore' && options.release.etcdutl) || options.release.etcdctl;
    const env = { ETCDCTL_API: '3', ETCDCTL_ENDPOINTS: endpoints[0] };
    const { exitCode, stdout, stderr } = await run({ argv: [program, ...args], cwd: directory, env });
    if (exitCode !== 0) throw new Error(String(stderr));
    return String(stdout);
  });

function startWatch(endpoints: readonly string[], script: string) {
  const env = { PATH: process.env['PATH'], ETCDCTL_API: '3', ETCDCTL_ENDPOINTS: endpoints.join() };
  const child = spawn('sh', ['-c', `exec 2>&1; ${script}`, subject('etcdctl')], { env });
  const watch = { child, output: '', exitCode: undefined as number | null | undefined };
  child.stdout.on('data', (chunk) => (watch.output += chunk));
  child.on('close', (code) => (watch.exitCode = code));
  onTestFinished(() => void child.kill('SIGKILL'));
  return watch;
}

const compact = ({ gateway }: EtcdCluster) =>
  eventually(async () => {
    const { header } = await gateway.call<{ header: { revision: string } }>('kv/put', { key: btoa('/other') });
    await gateway.call('kv/compaction', { revision: header.revision, physical: true });
  });

async function restart(cluster: EtcdCluster, indexes: readonly number[], meanwhile = async () => {}) {
  await Promise.all(indexes.map((index) => cluster.members[index]!.kill()));
  await meanwhile();
  for (const index of indexes) cluster.members[index]!.start();
  await Promise.all(indexes.map((index) => cluster.waitHealthy(index)));
}

/** The restored cluster has the same ID as before. */
const restore = (cluster: EtcdCluster) =>
  restart(cluster, [0, 1, 2], async () => {
    const peers = cluster.members.map(({ name }) => `${name}=unix://${name}:1`).join();
    for (const { name, dataDirectory } of cluster.members) {
      rmSync(dataDirectory, { recursive: true });
      const flags = [`--name=${name}`, `--initial-cluster=${peers}`, `--initial-advertise-peer-urls=unix://${name}:1`];
      await go(cluster, 'snapshot', 'restore', 'saved.db', `--data-dir=${dataDirectory}`, ...flags);
    }
  });

/** Starts one writer for each member. They use etcd's JSON gateway, and so none of our code. */
function startWriters(cluster: EtcdCluster, seed: number) {
  let isStopped = false;
  let acknowledged = 0;
  const writers = cluster.gateways.map(async (gateway, writer) => {
    const random = new Random(seed * 3 + writer);
    for (let turn = 0; ; turn++, await sleep(20)) {
      if (isStopped) return;
      const key = `/app/${random.below(150)}`;
      const put = (name: string) => ({ request_put: { key: btoa(name), value: btoa(`${writer}.${turn}`) } });
      const deletion = { request_delete_range: { key: btoa(key), range_end: btoa(`${key}~`) } };
      const success = random.pick([[put(key)], [put(key)], [put(key), put(`${key}\xff`)], [deletion]]);
      // A write that waits for a dead leader must not hold up the writer.
      const writing = gateway.call('kv/txn', { success }).then(
        () => acknowledged++,
        () => undefined,
      );
      await Promise.race([writing, sleep(300)]);
    }
  });
  const stop = async () => {
    isStopped = true;
    await Promise.all(writers);
  };
  onTestFinished(stop);
  const write = (count: number) => {
    const goal = acknowledged + count;
    return until(() => acknowledged >= goal);
  };
  return { stop, write };
}

async function trial(release: EtcdRelease, seed: number, script: string) {
  const random = new Random(seed);
  const cluster = await newCluster(release, 3);
  const writers = startWriters(cluster, seed);
  await writers.write(30);
  const watch = startWatch(cluster.endpoints, script);
  await until(() => watch.output !== '');

  await restart(cluster, random.pick([[0], [1], [2], [0, 1, 2], [0, 1, 2]]));
  await writers.write(20);
  const falseAlarms = watch.output.match(/.*only the differences/g) ?? [];

  // While the watch is suspended, the cluster gets ahead of it, also after a restore.
  const faults = [
    async () => {
      watch.child.kill('SIGSTOP');
      await restart(cluster, [0, 1, 2]);
      await writers.write(20);
      await compact(cluster);
    },
    async () => {
      await go(cluster, 'snapshot', 'save', 'saved.db');
      await writers.write(10);
      if (random.next() < 0.7) watch.child.kill('SIGSTOP');
      await restore(cluster);
      await writers.write(random.pick([0, 80]));
    },
    () => compact(cluster),
  ];
  while (faults.length > 0) {
    await faults.splice(random.below(faults.length), 1)[0]!();
    watch.child.kill('SIGCONT');
    await writers.write(random.below(60));
  }
  await writers.stop();

  let violations: string[] = [];
  await eventually(async () => {
    const { kvs = [] } = JSON.parse(await go(cluster, 'get', '/app/', '--prefix', '-w', 'json'));
    violations = violationsOf(watch.output.split('\n').slice(0, -1), kvs);
    return watch.exitCode !== undefined || !violations.some((violation) => violation.startsWith('stale'));
  }).catch((error) => violations.push(String(error)));
  return { violations: [...falseAlarms, ...violations], exitCode: watch.exitCode, output: watch.output };
}

it('the replay notices a gap, a repeat and a stale key', () => {
  const pair = (version: number) => ({ key: btoa('a'), value: `v${version}`, version, mod_revision: version });
  const lines = [1, 3, 3].map((revision) => JSON.stringify({ Header: { revision }, Events: [{ kv: pair(revision) }] }));
  expect(violationsOf(lines, [pair(4)])).toEqual(['gap before a at 3', 'repeat of a at 3', 'stale a']);
});

if (releases.length === 0) skipped('the judge of watch', 'needs a real etcd');
for (const release of releases)
  describe(`watch on etcd ${release.version}`, () => {
    it.each(SEEDS)("a replay of --initial gives what Go's get reads, with seed %i", async (seed) => {
      const { output, ...verdict } = await trial(release, seed, INITIAL);
      const notes = output.replaceAll(/^\{.*\n/gm, '');
      expect({ ...verdict, notes }).toEqual({
        violations: [],
        exitCode: undefined,
        notes: expect.stringContaining('only the differences'),
      });
    });

    if (release === releases[0])
      it('the judge fails a get that is followed by a plain watch', async () => {
        expect((await trial(release, 1, GET_THEN_WATCH)).violations.join()).toMatch(/stale/);
      });

    it('--until outlasts a compaction and a restart, also if they hide the change', async () => {
      const cluster = await newCluster(release, 1);
      for (const key of ['/old/1', '/old/2']) await go(cluster, 'put', key, 'v');
      const lines = [
        '/new/1 --until=exists',
        '/old/1 --until=delete',
        '/new/2 --until=exists',
        '/old/ --prefix --until=delete',
      ];
      const watches = lines.map((line) => startWatch(cluster.endpoints, `exec "$0" watch ${line} -- echo ran`));
      await eventually(async () => (await cluster.gateway.metric('etcd_debugging_mvcc_watcher_total')) === 4);
      for (const { child } of watches) child.kill('SIGSTOP');
      await restart(cluster, [0]);
      for (const number of [1, 2]) {
        await go(cluster, 'put', `/new/${number}`, 'v');
        await go(cluster, 'del', `/old/${number}`);
        await compact(cluster);
        for (const { child } of watches) child.kill('SIGCONT');
        const codes = number === 1 ? [0, 0, undefined, undefined] : [0, 0, 0, 0];
        await expect.poll(() => watches.map(({ exitCode }) => exitCode)).toEqual(codes);
      }
      for (const { output } of watches) expect(output).toMatch(/ran\n$/);
    });

    it("--initial follows a wiped cluster behind etcd's gRPC proxy", async () => {
      const cluster = await newCluster(release, 1);
      const proxy = await grpcProxy(release.etcd)([`http://${cluster.endpoints[0]}`]);
      onTestFinished(() => proxy.close());
      for (const value of '123') await go(cluster, 'put', '/app/old', value);
      const watch = startWatch([proxy.url], 'exec "$0" watch /app/ --prefix --initial');
      await expect.poll(() => watch.output).toContain('PUT\n/app/old\n3\n');
      await restart(cluster, [0], async () => rmSync(cluster.members[0]!.dataDirectory, { recursive: true }));
      await go(cluster, 'put', '/app/new', '1');
      await expect.poll(() => watch.output).toContain('PUT\n/app/new\n1\n');
      await expect.poll(() => watch.output).toContain('DELETE\n/app/old\n');
    });

    it('a value that is too large for the environment gets a clear error', async () => {
      const cluster = await newCluster(release, 1);
      await cluster.gateway.call('kv/put', { key: btoa('/large'), value: btoa('x'.repeat(200_000)) });
      const watch = startWatch(cluster.endpoints, 'exec "$0" watch /large --initial -- true >/dev/null');
      await expect.poll(() => watch.exitCode).toBe(1);
      expect(watch.output).toMatch(
        /argument list too long\)\n {2}the value of "\/large" is too large for the environment/,
      );
    });
  });
