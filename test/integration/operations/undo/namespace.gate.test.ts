/** `etcd grpc-proxy --namespace` renames the keys everywhere except in snapshots. */
import { join } from 'node:path';
import { beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { type Client, openClient } from '../../../../src/client/index.ts';
import { grpcProxy } from '../../../support/servers/balancers.ts';
import { findRelease, findReleases, lastOrEach, SERIES } from '../../../support/servers/binaries.ts';
import { runCli } from '../../../support/cli.ts';
import { describeNewestEtcd, describeReleases } from '../../../support/servers/describe-etcd.ts';
import { startCluster } from '../../../support/servers/etcd-server.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { wordsOf } from '../../../support/words.ts';

/** Such a proxy passes the member list on, and so looks like a member. */
const WITHOUT_URL = '--advertise-client-url=';

const runningAt =
  (url: string) =>
  (line: string, stdin = '') =>
    runCli([...wordsOf(line), `--endpoints=${url}`, '--command-timeout=60s', '--dial-timeout=60s'], openClient, {
      stdin,
    });

describeNewestEtcd('behind grpc-proxy --namespace', (release) => {
  async function setUp(...proxyFlags: string[]) {
    const cluster = await startCluster({ release });
    const url = `http://${cluster.endpoints[0]}`;
    const proxy = await grpcProxy(release.etcd, '--namespace=/team', ...proxyFlags)([url]);
    onTestFinished(() => (proxy.close(), cluster.stop()));
    return { url, direct: runningAt(url), proxied: runningAt(proxy.url) };
  }

  it.each([
    ['a deletion', []],
    ['a deletion', [WITHOUT_URL]],
    ['a put', []],
  ])(
    'rollback restores the keys of a large database whose last change is %s, with the proxy flags %j',
    async (last, flags) => {
      const { direct, proxied } = await setUp(...flags);
      await proxied('import', Array.from({ length: 2000 }, (_, at) => `/app/${at}: v`).join('\n'));
      for (let at = 0; at < 40; at++) await direct(`put /other/${at}`, 'x'.repeat(1_000_000));
      const { revision } = JSON.parse((await proxied('del /app/ --prefix -w json')).out).header;
      if (last === 'a put') await proxied('put /later v');
      expect(await proxied(`rollback /app/ --prefix --undo-rev=${revision} --yes`)).toMatchObject({ code: 0 });
      expect((await direct('del /team/app/ --prefix --dry-run')).out).toBe('2000\n');
    },
  );

  it('the proxy and a member of its cluster are not taken for different clusters', async () => {
    const [{ url, proxied }, other] = [await setUp(), await setUp()];
    expect(await proxied(`put k v --if-absent --endpoints=${url}`)).toMatchObject({ code: 0 });
    expect((await proxied(`put k v --if-absent --endpoints=${other.url}`)).err).toContain('different clusters');
  });

  it('a mirror into a namespace inside its source stops before it copies its copies without end', async () => {
    const { url, direct, proxied } = await setUp();
    const inner = await grpcProxy(release.etcd, '--namespace=/team/copy')([url]);
    onTestFinished(() => inner.close());
    await proxied('put /a v');
    const { code, err } = await proxied(`make-mirror ${inner.url}`);
    expect([code, err]).toEqual([1, expect.stringContaining('overlap in the same cluster')]);
    expect((await direct('ls -r')).out).toBe('/team/a\n/team/copy/a\n/team/copy/copy/a\n');
  });

  it('a mirror into another namespace of its cluster goes on', async () => {
    const { url, direct } = await setUp();
    const proxyFor = async (namespace: string): Promise<string> => {
      const proxy = await grpcProxy(release.etcd, `--namespace=${namespace}`)([url]);
      onTestFinished(() => proxy.close());
      return proxy.url;
    };
    const clients: Client[] = [];
    const argv = ['make-mirror', await proxyFor('/to'), `--endpoints=${await proxyFor('/from')}`];
    const mirror = runCli(argv, async (config) => {
      const client = await openClient(config);
      clients.push(client);
      return client;
    });
    for (const value of ['1', '2', '3', '4']) {
      await direct(`put /from/a ${value}`);
      await expect.poll(async () => (await direct('get /to/a --print-value-only')).out).toBe(`${value}\n`);
    }
    for (const client of clients) client.close();
    expect((await mirror).err).not.toContain('overlap');
  });
});

const newFile = (): string => join(temporaryFolder('namespace-'), 'backup.db');
const REFUSED = { code: 1, err: expect.stringContaining('the endpoint is a gRPC proxy with a namespace') };
const releases = [findRelease('3.3') ?? [], lastOrEach(findReleases(process.env, SERIES.slice(1)))].flat();

describe.each(releases)('snapshots and etcd $version', (release) => {
  const foreign = newFile();
  let member: string;
  beforeAll(async () => {
    const [cluster, other] = await Promise.all([startCluster({ release }), startCluster({ release })]);
    for (const line of ['put /app/a foreign', `snapshot save ${foreign}`]) await runningAt(other.endpoints[0]!)(line);
    await other.stop();
    member = `http://${cluster.endpoints[0]}`;
    return () => cluster.stop();
  });

  describe.each([
    ['a member', undefined],
    ['a proxy', []],
    ['a proxy without a URL', [WITHOUT_URL]],
    ['a proxy with a namespace', ['--namespace=/team']],
    ['a proxy with a namespace and without a URL', ['--namespace=/team', WITHOUT_URL]],
  ])('through %s', (route, flags) => {
    const renames = route.includes('namespace');
    const outcome = renames ? 'changes nothing' : 'works';
    let run: ReturnType<typeof runningAt>;
    beforeAll(async () => {
      const proxy = flags && (await grpcProxy(release.etcd, ...flags)([member]));
      run = runningAt(proxy?.url ?? member);
      return () => proxy?.close();
    });
    beforeEach(async () => void (await runningAt(member)('del / --prefix')));

    async function expectOutcome(line: string, wanted: string) {
      const stored = async () => (await runningAt(member)('get / --prefix')).out;
      const before = await stored();
      expect(await run(line)).toMatchObject(renames ? REFUSED : { code: 0 });
      expect(await stored()).toBe(renames ? before : wanted);
    }

    it.each(['unchanged', 'deleted', 'written again', 'also outside the namespace'])(
      `rollback --from ${outcome} if the keys are %s`,
      async (state) => {
        const file = newFile();
        if (state === 'also outside the namespace') await runningAt(member)('put /app/a outside');
        await run('put /app/a saved');
        await runningAt(member)(`snapshot save ${file}`);
        if (state !== 'unchanged') await run('del /app/a');
        if (state === 'written again') await run('put /app/a default');
        await runningAt(member)('compaction --latest');
        await expectOutcome(`rollback /app/ --prefix --from=${file} --yes`, '/app/a\nsaved\n');
      },
    );

    it(`rollback --from ${outcome} with an empty cluster and another cluster's snapshot`, async () => {
      await expectOutcome(`rollback /app/ --prefix --from=${foreign} --yes`, '/app/a\nforeign\n');
    });

    it('du --history warns exactly if there is a namespace', async () => {
      const { code, err } = await run('du --history');
      expect([code, err.includes('namespace')]).toEqual([0, renames]);
    });

    it(`del --save-first ${outcome}`, async () => {
      await run('put /app/a saved');
      await expectOutcome(`del /app/ --prefix --save-first=${newFile()}`, '');
    });
  });
});

describeReleases([findRelease('3.3') ?? []].flat(), 'below the quota of etcd', (release) => {
  it('a namespace is found behind a second proxy, and a proxy for large requests is not taken for a namespace', async () => {
    const cluster = await startCluster({ release, flags: ['--max-request-bytes=9000000'] });
    onTestFinished(() => cluster.stop());
    const proxyTo = async (url: string, ...flags: string[]): Promise<string> => {
      const proxy = await grpcProxy(release.etcd, ...flags)([url]);
      onTestFinished(() => proxy.close());
      return proxy.url;
    };
    const [member, file] = [`http://${cluster.endpoints[0]}`, newFile()];
    for (const line of ['put /app/a v', `snapshot save ${file}`]) await runningAt(member)(line);
    const chain = runningAt(await proxyTo(await proxyTo(member, '--namespace=/team')));
    const large = runningAt(await proxyTo(member, '--max-send-bytes=9000000'));
    for (const line of [`rollback /app/a --from=${file} --dry-run`, `del /app/a --save-first=${file}`]) {
      expect(await chain(line), line).toMatchObject(REFUSED);
      expect(await large(line), line).toMatchObject({ code: 0 });
    }
  });

  it('a dry run checks the size of a request if the quota is disabled', async () => {
    const cluster = await startCluster({ release, flags: ['--quota-backend-bytes=-1'] });
    onTestFinished(() => cluster.stop());
    const { code, err } = await runningAt(cluster.endpoints[0]!)('import --dry-run', `k: ${'x'.repeat(1_700_000)}`);
    expect([code, err]).toEqual([1, expect.stringContaining('request is too large')]);
  });
});

describeReleases([findRelease('3.3') ?? []].flat(), 'past the quota of etcd', (release) => {
  it.each([
    ['a member', undefined],
    ['a proxy', []],
    ['a proxy with a namespace', ['--namespace=/team']],
  ])('no read and no dry run raises NOSPACE through %s', async (route, flags) => {
    const cluster = await startCluster({ release });
    onTestFinished(() => cluster.stop());
    const member = `http://${cluster.endpoints[0]}`;
    const [direct, file] = [runningAt(member), newFile()];
    for (const key of ['/app/a', '/team/app/a']) await direct(`put ${key}`, 'x'.repeat(900_000));
    await direct(`snapshot save ${file}`);
    await cluster.members[0]!.kill();
    cluster.members[0]!.start(['--quota-backend-bytes=1000000']);
    await cluster.waitHealthy(0);
    const proxy = flags && (await grpcProxy(release.etcd, ...flags)([member]));
    onTestFinished(() => proxy?.close());
    const run = runningAt(proxy?.url ?? member);
    const outcome = route.includes('namespace') ? REFUSED : { code: 0 };
    expect(await run(`rollback /app/ --prefix --from=${file} --dry-run`)).toMatchObject(outcome);
    for (const line of ['du --history', 'history /app/a', 'top --by=writes', 'del /app/* --glob --dry-run'])
      expect(await run(line), line).toMatchObject({ code: 0 });
    // These dry runs may say that the keys do not fit.
    for (const line of ['import --dry-run', 'cp /app/a /app/b --dry-run', 'mv /app/a /app/b --dry-run'])
      expect((await run(line, '/app/c: v')).err, line).toMatch(/no space for the keys|were not checked/);
    expect((await direct('alarm list')).out).toBe('');
    expect(await run(`del /app/ --prefix --save-first=${newFile()}`)).toMatchObject(outcome);
  });
});
