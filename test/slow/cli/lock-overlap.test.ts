/** The judge of `lock`: real jobs on three real members. The jobs' own files show whether they have overlapped. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { byDepth, seeds } from '../../support/depth.ts';
import { run } from '../../support/processes/run.ts';
import { subject } from '../../support/processes/subject.ts';
import { Random } from '../../support/random.ts';
import { findRelease } from '../../support/servers/binaries.ts';
import { describeReleases } from '../../support/servers/describe-etcd.ts';
import { startCluster } from '../../support/servers/etcd-server.ts';
import { until } from '../../support/until.ts';

describeReleases([findRelease('3.3') ?? []].flat(), 'lock under faults, on etcd', (release) => {
  async function setUp() {
    const cluster = await startCluster({ release, members: 3 });
    onTestFinished(() => cluster.stop());
    const { directory, endpoints, members } = cluster;
    const etcdctl = async (program: string, words: string[]) => {
      const env = { PATH: process.env['PATH'], ETCDCTL_API: '3' };
      return (await run({ argv: [program, `--endpoints=${endpoints.join()}`, ...words], cwd: directory, env }))
        .exitCode;
    };
    /** Starts a job, and returns the function that lets it end. */
    async function job(name: string): Promise<() => Promise<number | null>> {
      const script = `touch ${name}.began; until [ -e ${name}.end ]; do sleep 0.05; done`;
      const ended = etcdctl(subject('etcdctl'), ['lock', '--ttl=20', 'nightly', '--', 'sh', '-c', script]);
      await until(() => existsSync(join(directory, `${name}.began`)));
      return () => (writeFileSync(join(directory, `${name}.end`), ''), ended);
    }
    return { members, job, deleteKey: () => etcdctl(release.etcdctl, ['del', 'nightly/', '--prefix']) };
  }

  it.each(seeds(byDepth({ full: 4, soak: 30 })))(
    'of two jobs that overlap, the first fails although members are killed or frozen at its end (seed %i)',
    async (seed) => {
      const random = new Random(seed);
      const { members, job, deleteKey } = await setUp();
      const endFirst = await job('first');
      expect(await deleteKey()).toBe(0);
      const endSecond = await job('second');
      const [killed, ...others] = [...members.keys()].map((at) => members[(at + seed) % 3]!);
      const isKilled = random.next() < 0.5;
      const frozen = others.slice(0, 1 + random.below(2));
      if (isKilled) await killed!.kill();
      else frozen.push(killed!);
      for (const member of frozen) member.pause();
      const first = endFirst();
      await sleep(1500 + random.below(4000));
      for (const member of frozen) member.resume();
      if (isKilled) killed!.start();
      expect([await first, await endSecond()]).toEqual([1, 0]);
    },
  );

  it.each([0, 1, 2])('a job that has kept its lock succeeds while the member %i is frozen', async (at) => {
    const { members, job } = await setUp();
    const end = await job('only');
    members[at]!.pause();
    expect(await end().finally(() => members[at]!.resume())).toBe(0);
  });
});
