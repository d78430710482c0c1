/** Three clients write through a real API server. Go's `watch` says how often, and `top` and `browse` must agree. */
import { spawn } from 'node:child_process';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { EtcdRelease } from '../../support/servers/binaries.ts';
import { describeNewestEtcd } from '../../support/servers/describe-etcd.ts';
import { startCluster } from '../../support/servers/etcd-server.ts';
import { runPrinted } from '../../support/printed-commands.ts';
import { shellQuote } from '../../support/processes/run.ts';
import { Screen } from '../../support/processes/screen.ts';
import { skipped } from '../../support/skipped.ts';
import { subject } from '../../support/processes/subject.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { until } from '../../support/until.ts';
import { ControlPlane, hasKubernetes } from './control-plane.ts';

const SLOW = { timeout: 400_000 };

const configMap = (name: string, round: number) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, namespace: 'shop' },
  data: { round: `${round}` },
});
const listOf = (items: object[]): string => JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
const times = <T>(count: number, make: (n: number) => T): T[] => Array.from({ length: count }, (_, n) => make(n));

function suite(release: EtcdRelease): void {
  let directory: string;
  let etcd: Awaited<ReturnType<typeof startCluster>>;
  let plane: ControlPlane;
  let screen: Screen;

  async function etcdctl(line: string): Promise<string> {
    const { code, out, err } = await runPrinted(
      `etcdctl --endpoints=${etcd.endpoints[0]} --command-timeout=60s ${line}`,
      {
        cwd: directory,
      },
    );
    expect(code, err).toBe(0);
    return out;
  }

  /** Returns the keys of all puts and deletions of ConfigMaps in the namespace, as Go's etcdctl prints them. */
  async function watchWithGo(): Promise<string[]> {
    const prefix = '/registry/configmaps/shop/';
    await etcdctl(`put ${prefix}~end end`);
    const go = spawn(release.etcdctl, [`--endpoints=${etcd.endpoints[0]}`, 'watch', '--prefix', '--rev=1', prefix], {
      env: { ETCDCTL_API: '3' },
    });
    onTestFinished(() => void go.kill());
    let text = '';
    go.stdout.setEncoding('latin1').on('data', (chunk: string) => (text += chunk));
    await until(() => text.includes('~end'));
    return [...text.matchAll(/^(PUT|DELETE)\n\/registry\/configmaps\/shop\/(\w+)/gm)].map(
      ([, type, name]) => `${type} ${name}`,
    );
  }

  beforeAll(async () => {
    directory = temporaryFolder('writers-');
    plane = new ControlPlane(directory);
    etcd = await startCluster({ release });
    await plane.startApiServer(`http://${etcd.endpoints[0]}`);
    await plane.kubectl('create namespace shop');
    screen = new Screen([subject('etcdctl'), `--endpoints=${etcd.endpoints[0]}`, 'browse']);
    await screen.shows('KEYS');
    await screen.type('w', 'writes since');

    // One kubectl sends a whole list, so most writes share their second with the write before.
    const apply = (manager: string, items: object[]) =>
      plane.kubectl(`apply --server-side --field-manager=${manager} -f -`, listOf(items));
    const jobs = times(12, (n) => configMap(`job-${n}`, 0));
    await Promise.all([
      apply(
        'one-object',
        times(40, (round) => configMap('leader', round)),
      ),
      apply(
        'many-objects',
        times(75, (n) => configMap(`shard-${n % 25}`, n)),
      ),
      plane
        .kubectl('create --field-manager=job-runner -f -', listOf(jobs))
        .then(() => plane.kubectl('delete --wait=false -f -', listOf(jobs))),
    ]);
  }, SLOW.timeout);

  afterAll(async () => {
    await screen.close();
    await plane.stop();
    await etcd.stop();
  });

  it('the browser shows each writer with its count in a terminal of 80 by 24', SLOW, async () => {
    for (const line of [/\b75 .*many-objects/, /\b40 .*one-object/, /\b12 .*job-runner/, /\b12 .*\(unknown\)/])
      expect(await screen.shows(line)).toMatch(line);
  });

  it("top names each writer with the count of Go's watch, in the cluster and in its snapshot", SLOW, async () => {
    await etcdctl('snapshot save backup.db');
    const [live, stored] = [
      await etcdctl('top --by=writes --limit=99'),
      await etcdctl('top --by=writes --limit=99 --snapshot=backup.db'),
    ];
    const events = await watchWithGo();
    const count = (event: string): number => events.filter((each) => each === event).length;
    expect(events).toHaveLength(40 + 75 + 12 + 12);
    for (const out of [live, stored]) {
      const rows = out.split('\n').filter((line) => line.endsWith('/configmaps/shop/'));
      expect(rows.map((line) => line.replace(/ [\d.]+ k?B,|, \/.*/g, ''))).toEqual([
        `${count('PUT shard')} puts, 0 deletes, 0 unchanged, many-objects`,
        `${count('PUT leader')} puts, 0 deletes, 0 unchanged, one-object`,
        `${count('PUT job')} puts, 0 deletes, 0 unchanged, job-runner`,
        `0 puts, ${count('DELETE job')} deletes, 0 unchanged, (unknown)`,
      ]);
    }
  });

  it('a second manager that applies the same fields is named, and its write counts as unchanged', SLOW, async () => {
    await plane.kubectl('apply --server-side --field-manager=copycat -f -', listOf([configMap('leader', 39)]));
    expect(await etcdctl('top /registry/configmaps/shop/leader --group-by=manager')).toMatch(
      /^1 puts, .* 1 unchanged, copycat$/m,
    );
  });

  it('the manager of an encrypted Secret is unknown until --encryption-config is given', SLOW, async () => {
    await plane.kubectl('create secret generic key -n shop --from-literal=a=b --field-manager=vault');
    const line = 'top --kind=secrets --group-by=manager';
    expect(await etcdctl(`${line} 2>&1`)).toMatch(/\(unknown\)\n.*--encryption-config=FILE decrypts them\n$/);
    expect(await etcdctl(`${line} --encryption-config=${shellQuote(plane.encryptionConfig)} 2>&1`)).toMatch(
      /^1 puts, .*, vault\n$/,
    );
  });
}

if (hasKubernetes) describeNewestEtcd('three writers on a real control plane, with etcd', suite);
else skipped('three writers on a real control plane', 'needs KUBE_BIN');
