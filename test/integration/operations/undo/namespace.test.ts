/** `etcd grpc-proxy --namespace` renames the keys everywhere except in snapshots. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { openClient } from '../../../../src/client/index.ts';
import { grpcProxy } from '../../../support/balancers.ts';
import { runCli } from '../../../support/cli.ts';
import { describeNewestEtcd } from '../../../support/describe-etcd.ts';
import { startCluster } from '../../../support/etcd-server.ts';
import { wordsOf } from '../../../support/words.ts';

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
    const folder = mkdtempSync(join(tmpdir(), 'namespace-'));
    onTestFinished(() => (proxy.close(), rmSync(folder, { recursive: true }), cluster.stop()));
    return { url, direct: runningAt(url), proxied: runningAt(proxy.url), file: join(folder, 'backup.db') };
  }

  it.each(['a deletion', 'a put'])(
    'rollback restores the keys of a large database whose last change is %s',
    async (last) => {
      const { direct, proxied } = await setUp();
      await proxied('import', Array.from({ length: 2000 }, (_, at) => `/app/${at}: v`).join('\n'));
      for (let at = 0; at < 40; at++) await direct(`put /other/${at}`, 'x'.repeat(1_000_000));
      const { revision } = JSON.parse((await proxied('del /app/ --prefix -w json')).out).header;
      if (last === 'a put') await proxied('put /later v');
      expect(await proxied(`rollback /app/ --prefix --undo-rev=${revision} --yes`)).toMatchObject({ code: 0 });
      expect((await direct('del /team/app/ --prefix --dry-run')).out).toBe('2000\n');
    },
  );

  it('rollback --from refuses a snapshot, also if no key is left to show the namespace', async () => {
    const { direct, proxied, file } = await setUp();
    await proxied('put /app/a v');
    await proxied(`snapshot save ${file}`);
    const rollBack = () => proxied(`rollback /app/ --prefix --from=${file} --yes`);
    expect(await rollBack()).toMatchObject({ code: 1, err: expect.stringContaining('has the namespace "/team"') });
    expect((await direct('del /team/app/a')).out).toBe('1\n');
    await direct('compaction --latest');
    expect(await rollBack()).toMatchObject({ code: 1, err: expect.stringContaining('may have a namespace') });
  });

  it('rollback --from refuses a snapshot if the proxy passes the member list on', async () => {
    const { url, proxied, file } = await setUp('--advertise-client-url=');
    expect((await proxied('member list')).out).toContain(url);
    await proxied('put /app/a v');
    await proxied(`snapshot save ${file}`);
    const { code, err } = await proxied(`rollback /app/ --prefix --from=${file} --yes`);
    expect([code, err]).toEqual([1, expect.stringContaining('has the namespace "/team"')]);
  });

  it('the proxy and a member of its cluster are not taken for different clusters', async () => {
    const [{ url, proxied }, other] = [await setUp(), await setUp()];
    expect(await proxied(`put k v --if-absent --endpoints=${url}`)).toMatchObject({ code: 0 });
    expect((await proxied(`put k v --if-absent --endpoints=${other.url}`)).err).toContain('different clusters');
  });
});
