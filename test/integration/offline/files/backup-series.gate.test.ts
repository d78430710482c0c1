/**
 * The check of a backup series depends on which servers produce identical snapshots, so it is tested with each real
 * release and with our server.
 */
import { copyFileSync, mkdirSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { openClient } from '../../../../src/client/index.ts';
import { startCluster as startOwnCluster } from '../../../../src/embed/index.ts';
import { findReleases, SERIES } from '../../../support/servers/binaries.ts';
import { runCli, runOffline } from '../../../support/cli.ts';
import { describeReleases } from '../../../support/servers/describe-etcd.ts';
import { startCluster } from '../../../support/servers/etcd-server.ts';
import { useScratch } from '../../../support/offline/scratch.ts';

const scratch = useScratch();

/** Returns the exit codes for nightly snapshots of an idle cluster, and for nightly copies of one snapshot. */
async function verdictsOf(name: string, endpoints: readonly string[]): Promise<Record<string, number>> {
  const etcdctl = async (...argv: string[]): Promise<void> =>
    expect(await runCli([...argv, `--endpoints=${endpoints.join()}`], openClient)).toMatchObject({ code: 0 });
  const [idle, copies] = [scratch.path(`${name}-idle`), scratch.path(`${name}-copies`)];
  for (const folder of [idle, copies]) mkdirSync(folder);
  const fileOf = (days: number): string => `etcd-${Math.floor(Date.now() / 1000) - days * 86_400}.db`;
  await etcdctl('put', 'a', '1');
  const first = `${idle}/${fileOf(3)}`;
  await etcdctl('snapshot', 'save', first);
  for (const days of [2, 1, 0]) {
    await etcdctl('snapshot', 'save', `${idle}/${fileOf(days)}`);
    copyFileSync(first, `${copies}/${fileOf(days)}`);
  }
  const verify = (folder: string) => runOffline('etcdutl', ['snapshot', 'verify', '--max-age=26h', folder]);
  const [ofIdle, ofCopies] = [await verify(idle), await verify(copies)];
  expect(ofIdle.err).not.toMatch(/history|another cluster/);
  expect(ofCopies.err).toMatch(/^Warning: .*(is a copy of|has the same content as)/);
  return { idle: ofIdle.code, copies: ofCopies.code };
}

describeReleases(findReleases(process.env, SERIES), 'a series of backups of etcd', (release) => {
  it('the backup check accepts fresh snapshots of an idle cluster, and rejects copies of one old snapshot from etcd 3.5 or later', async () => {
    const cluster = await startCluster({ release });
    onTestFinished(() => cluster.stop());
    const verdicts = await verdictsOf(release.series, cluster.endpoints);
    expect(verdicts).toEqual({ idle: 0, copies: ['3.3', '3.4'].includes(release.series) ? 0 : 1 });
  });
});

it('identical snapshots of our idle server pass the backup check with a warning', async () => {
  const cluster = await startOwnCluster();
  onTestFinished(() => cluster.stop());
  expect(await verdictsOf('own', cluster.endpoints)).toEqual({ idle: 0, copies: 0 });
});
