/** The stricter forms of `endpoint health` on real etcd. All clusters of the tests with equally many members have equal IDs. */
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { openClient } from '../../../../src/client/index.ts';
import { runCli, runPatiently } from '../../../support/cli.ts';
import { byConnection, byRequest, grpcProxy } from '../../../support/servers/balancers.ts';
import { findReleases, SERIES } from '../../../support/servers/binaries.ts';
import { describeReleases } from '../../../support/servers/describe-etcd.ts';
import { ALICE } from '../../../support/servers/etcd-auth.ts';
import { type ClusterOptions, type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';

const STRICT = [
  ['--quorum', '--exit-codes'],
  ['--cluster', '--exit-codes'],
  ['--cluster', '--wait=20s'],
];
const AS_ALICE = `--user=${ALICE.name}:${ALICE.password}`;

const health = (endpoints: readonly string[], ...flags: string[]) =>
  runPatiently(['endpoint', 'health', `--endpoints=${endpoints.join()}`, ...flags], (config) => openClient(config));

describeReleases(findReleases(process.env, SERIES), 'endpoint health beside etcd', (release) => {
  let cluster: EtcdCluster;
  beforeAll(async () => void (cluster = await startCluster({ release, members: 3 })));
  afterAll(() => cluster?.stop());

  async function another(options: Omit<ClusterOptions, 'release'> = {}): Promise<EtcdCluster> {
    const started = await startCluster({ release, ...options });
    onTestFinished(() => started.stop());
    return started;
  }

  async function expectQuiet(endpoints: readonly string[]): Promise<void> {
    for (const flags of STRICT) expect(await health(endpoints, ...flags)).toMatchObject({ code: 0, err: '' });
  }

  it.each([1, 3] as const)('the check fails beside another cluster of %i members', async (members) => {
    const [other = ''] = (await another({ members })).endpoints;
    for (const endpoints of [
      [other, ...cluster.endpoints],
      [...cluster.endpoints, other],
    ]) {
      const { code, err } = await health(endpoints, '--quorum', '--exit-codes');
      expect([code, err]).toEqual([1, expect.stringMatching(new RegExp(`^    (http://)?${other} \\(cluster`, 'm'))]);
      expect(await health(endpoints, '--cluster')).toMatchObject({ code: 0 });
      expect(await health(endpoints, '--wait=1m')).toMatchObject({ code: 0 });
    }
  });

  it('the check fails for two clusters also as a user with one prefix', async () => {
    const endpoints = [...(await another({ auth: true })).endpoints, ...(await another({ auth: true })).endpoints];
    const { code, err } = await health(endpoints, '--quorum', AS_ALICE);
    expect([code, err]).toEqual([1, expect.stringContaining('2 separate clusters')]);
  });

  it('the check is quiet with a second name of a member', () =>
    expectQuiet([...cluster.endpoints, cluster.endpoints[0]!.replace('127.0.0.1', '[::ffff:127.0.0.1]')]));

  it.each([
    ['a balancer of connections', byConnection],
    ['a balancer of requests', (urls: readonly string[]) => byRequest(urls)],
    ['etcd grpc-proxy', grpcProxy(release.etcd)],
  ])('the check is quiet with %s among the endpoints', async (_, start) => {
    const balancer = await start(cluster.endpoints.map((endpoint) => `http://${endpoint}`));
    onTestFinished(() => balancer.close());
    for (const flags of STRICT) {
      const { code, err } = await health([...cluster.endpoints, balancer.url], ...flags);
      expect([code, err]).toEqual([0, expect.not.stringContaining('cluster')]);
    }
  });

  it('the check passes while members are added and removed, and keys are written', async () => {
    const etcdctl = (...argv: string[]) =>
      runPatiently([`--endpoints=${cluster.endpoints.join()}`, ...argv], (config) => openClient(config));
    const changes = (async () => {
      for (let round = 0; round < 5; round++) {
        // Members refuse membership changes during their first five seconds.
        const add = async () => {
          const { code, out } = await etcdctl('member', 'add', 'm4', '--peer-urls=http://127.0.0.1:9');
          expect(code).toBe(0);
          return /^Member +(\w+)/.exec(out)?.[1] ?? '';
        };
        const id = await vi.waitFor(add, { timeout: 40_000, interval: 500 });
        await etcdctl('put', 'key', id);
        expect(await etcdctl('member', 'remove', id)).toMatchObject({ code: 0 });
      }
    })();
    let isChanging = true;
    const ended = changes.finally(() => (isChanging = false));
    const isOver = (): boolean => !isChanging;
    while (!isOver()) expect(await health(cluster.endpoints, '--quorum')).toMatchObject({ code: 0 });
    await ended;
  });

  it.each([false, true])('a lost quorum gives 13, and no member gives 10, if authentication is %s', async (auth) => {
    const lost = await another({ members: 3, auth });
    const argv = ['endpoint', 'health', '--quorum', '--exit-codes', `--endpoints=${lost.endpoints.join()}`];
    const code = async () =>
      (await runCli([...argv, ...(auth ? [AS_ALICE] : [])], (config) => openClient(config))).code;
    await Promise.all(lost.members.slice(1).map((member) => member.kill()));
    expect(await code()).toBe(13);
    await lost.members[0]!.kill();
    expect(await code()).toBe(10);
  });
});
