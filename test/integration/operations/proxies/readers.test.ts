import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { defaultSettings } from '../../../../src/cli/connection/settings.ts';
import { type Client, openClient } from '../../../../src/client/index.ts';
import { type Cluster, startCluster } from '../../../../src/embed/index.ts';
import { byConnection, byRequest, grpcProxy } from '../../../support/servers/balancers.ts';
import { runCli, runOffline } from '../../../support/cli.ts';
import { describeNewestEtcd } from '../../../support/servers/describe-etcd.ts';
import { type EtcdCluster, startCluster as startEtcd } from '../../../support/servers/etcd-server.ts';
import { bytes } from '../../../support/fakes/key-store.ts';
import { subject } from '../../../support/processes/subject.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { wordsOf } from '../../../support/words.ts';

const directory = temporaryFolder('readers-');

async function etcdctl(url: string, line: string) {
  const run = await runCli([`--endpoints=${url}`, '--command-timeout=20s', ...wordsOf(line)], (config) =>
    openClient(config),
  );
  expect({ code: run.code, err: run.err }).toEqual({ code: 0, err: '' });
  return run;
}

const clientOf = (url: string): Promise<Client> => openClient({ ...defaultSettings.client, endpoints: [url] });
const count = (text: string, word: string): number => text.split(word).length - 1;

describe.each([
  ['connection', byConnection],
  ['request', byRequest],
])('balanced by %s, with a member that is cut off', (name, startBalancer) => {
  const KEYS = 30;
  let cluster: Cluster;
  let urls: string[];

  beforeAll(async () => {
    cluster = await startCluster({ size: 3 });
    const leader = await cluster.waitForLeader();
    const [stale, follower] = cluster.members.filter((member) => member !== leader);
    cluster.network.partition([stale!], [leader, follower!]);
    const client = await clientOf(leader.clientUrl!);
    for (let n = 0; n < KEYS; n++) await client.kv.put({ key: bytes(`/k/${n}`), value: bytes('new') });
    client.close();
    urls = [stale!, leader, follower!].map(({ clientUrl }) => clientUrl!);
  });
  afterAll(() => cluster.stop());

  /** Runs a command once for each member that the first connection or request can go to. */
  const fromEachStart = (check: (url: string, start: number) => Promise<void>) =>
    Promise.all(
      urls.map(async (_, start) => {
        const balancer = await startBalancer([...urls.slice(start), ...urls.slice(0, start)]);
        await check(balancer.url, start).finally(() => balancer.close());
      }),
    );

  it.each([
    ['export /k/', '"new"', KEYS],
    ['ls /k/', '/k/', KEYS],
    ['top /k/ --limit=99', '/k/', KEYS],
    ['du /k/ --history --depth=0', `, ${KEYS}, `, 1],
    ['history /k/ --prefix', 'PUT', KEYS],
    ['top /k/ --group-by=key --limit=99', '/k/', KEYS],
  ])('behind a balancer, %s returns every key', async (line, word, times) => {
    await fromEachStart(async (url) => expect(count((await etcdctl(url, line)).out, word)).toBe(times));
  });

  it.each(['FILE', '-', '--dir'])('behind a balancer, snapshot save %s saves every key', async (form) => {
    await fromEachStart(async (url, start) => {
      const file = join(directory, `${name}${form}${start}`);
      const target = { FILE: file, '--dir': `--dir=${mkdtempSync(file)}` }[form] ?? form;
      const { out, io } = await etcdctl(url, `snapshot save ${target}`);
      if (form !== 'FILE') writeFileSync(file, form === '-' ? io.outBytes() : readFileSync(out.trim()));
      expect(count((await runOffline('etcdutl', ['snapshot', 'ls', file, '/k/'])).out, '/k/')).toBe(KEYS);
    });
  });
});

describeNewestEtcd("through etcd's gRPC proxy", (release) => {
  let cluster: EtcdCluster;
  let direct: Client;
  let proxy: Awaited<ReturnType<typeof byRequest>>;

  beforeAll(async () => {
    cluster = await startEtcd({ release, flags: ['--unsafe-no-fsync'] });
    direct = await clientOf(cluster.endpoints[0]!);
    proxy = await grpcProxy(release.etcd)(cluster.endpoints);
  });
  afterAll(async () => {
    direct.close();
    proxy.close();
    await cluster.stop();
  });
  const put = (key: string, value: string) => direct.kv.put({ key: bytes(key), value: bytes(value) });

  it("export through the gRPC proxy includes a write that the proxy's cache has not seen", async () => {
    for (const value of ['old', 'new']) {
      await put('/cached/a', value);
      expect((await etcdctl(proxy.url, 'export /cached/')).out).toContain(`"value":"${value}"`);
    }
  });

  it.each(['FILE', 'FILE --compress', '-', '--dir=FILE'])(
    'snapshot save %s through the gRPC proxy succeeds, and has the last write',
    async (form) => {
      await put('/saved', form);
      const folder = mkdtempSync(join(directory, 'proxy-'));
      const file = form.startsWith('--dir') ? folder : join(folder, 'backup.db');
      const { io } = await etcdctl(proxy.url, `snapshot save ${form.replace('FILE', file)}`);
      if (form === '-') writeFileSync(file, io.outBytes());
      expect((await runOffline('etcdutl', ['snapshot', 'get', file, '/saved'])).out).toBe(`/saved\n${form}\n`);
    },
  );

  it('history finishes although the gRPC proxy answers no progress request', async () => {
    for (const key of ['a', 'a', 'b']) await put(key, '');
    expect(count((await etcdctl(proxy.url, 'history a')).out, 'PUT')).toBe(2);
  });

  it('top counts writes through the gRPC proxy, and tells which of them changed nothing', async () => {
    for (const value of ['1', '1', '2']) await put('/counted', value);
    expect((await etcdctl(proxy.url, 'top /counted --group-by=key')).out).toBe(
      '3 puts, 0 deletes, 27 B, 1 unchanged, /counted\n',
    );
  });

  it('history and make-mirror miss no events when the proxy merges their watch with another', async () => {
    const REVISIONS = 1100;
    const { header } = await put('start', '');
    await Promise.all(Array.from({ length: REVISIONS }, (_, n) => put(`/busy/${n}`, '')));
    const [other, destination] = [await clientOf(proxy.url), await startCluster({ size: 1 })];
    onTestFinished(() => (other.close(), destination.stop()));
    const watch = other.watch.watch({ key: bytes('/busy/'), rangeEnd: bytes('/busy0') }, { yieldCreated: true });
    await watch[Symbol.asyncIterator]().next();
    expect(count((await etcdctl(proxy.url, 'history /busy/ --prefix --limit=0')).out, 'PUT')).toBe(REVISIONS);
    const argv = ['make-mirror', '--prefix=/busy/', `--rev=${header!.revision}`, destination.endpoints[0]!];
    const mirror = spawn(subject('etcdctl'), [`--endpoints=${proxy.url}`, ...argv], { stdio: 'ignore' });
    onTestFinished(() => void mirror.kill('SIGKILL'));
    const copied = async () => expect(Object.keys(await destination.dump())).toHaveLength(REVISIONS);
    await vi.waitFor(copied, { timeout: 50_000, interval: 200 });
  });
});
