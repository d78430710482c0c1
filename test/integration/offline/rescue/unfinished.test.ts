/**
 * Real etcd leaves the files of an unfinished start, join or snapshot. The advice of `inspect` is then checked with the
 * same etcd.
 */
import { execSync } from 'node:child_process';
import { cpSync, existsSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { findRelease, findReleases } from '../../../support/servers/binaries.ts';
import { runOffline } from '../../../support/cli.ts';
import { describeReleases } from '../../../support/servers/describe-etcd.ts';
import { EtcdMember } from '../../../support/servers/etcd-member.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { base64 } from '../../../support/servers/gateway.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';

const FLAGS = ['--heartbeat-interval=10', '--election-timeout=50'];
const RELEASES = [findRelease('3.3') ?? [], findReleases(process.env, ['3.5', '3.7'])].flat();

const inspect = (member: EtcdMember) => runOffline('etcdutl', ['inspect', member.dataDirectory]);
const runMove = (out: string) => execSync(/: (mv .*)/.exec(out)?.[1] ?? 'false');

describeReleases(RELEASES, 'etcdutl inspect on the files of etcd', (release) => {
  let cluster: EtcdCluster;
  beforeEach(async () => {
    cluster = await startCluster({ release, flags: [...FLAGS, '--snapshot-count=5'] });
  });
  afterEach(() => cluster.stop());

  async function startSecondMember(...flags: string[]): Promise<EtcdMember> {
    const [port] = await lastingPorts(1);
    const urls = [
      ...['listen-peer', 'initial-advertise-peer'].map((name) => `--${name}-urls=unix://m2:1`),
      ...['listen-client', 'advertise-client'].map((name) => `--${name}-urls=http://127.0.0.1:${port}`),
    ];
    const { directory } = cluster;
    const member = new EtcdMember({
      binary: release.etcd,
      name: 'm2',
      directory,
      flags: [...FLAGS, ...urls, ...flags],
    });
    onTestFinished(() => member.kill());
    member.start();
    return member;
  }

  it('inspect recognizes a join that the cluster refused, and does not advise a salvage', async () => {
    const member = await startSecondMember(
      '--initial-cluster=m1=unix://m1:1,m2=unix://m2:1',
      '--initial-cluster-state=existing',
    );
    await expect.poll(() => member.alive).toBe(false);
    expect(member.logTail()).toContain('member count is unequal');
    const { code, out } = await inspect(member);
    expect([code, out]).toEqual([1, expect.stringContaining('(this member has never joined a cluster)')]);
    expect(out).not.toMatch(/salvage|member replace|buckets/);
  });

  it('inspect recognizes a member that founded its own cluster by mistake, and the suggested command lets that member join', async () => {
    const flags = '--initial-cluster=m1=unix://m1:1,m2=unix://m2:1';
    const mistaken = await startSecondMember(flags, '--initial-cluster-token=other');
    await expect.poll(() => existsSync(join(mistaken.dataDirectory, 'member/wal'))).toBe(true);
    await mistaken.kill();
    const { out } = await inspect(mistaken);
    expect(out).toContain('etcd will start (this member has never joined a cluster)');
    runMove(out);
    await cluster.gateway.call('cluster/member/add', { peerURLs: ['unix://m2:1'] });
    const member = await startSecondMember(flags, '--initial-cluster-state=existing');
    await cluster.waitHealthy(0);
    // A pause of 50 ms in either member starts an election, and a put that is sent during an election is lost.
    const put = () => cluster.gateway.call('kv/put', { key: base64('needs both members') });
    await expect.poll(put).toHaveProperty('header');
    await member.kill();
    expect((await inspect(member)).out).not.toContain('never joined');
  });

  it('inspect predicts whether a .snap file that is ahead of the log stops this etcd release from starting', async () => {
    const member = cluster.members[0]!;
    const snapDir = join(member.dataDirectory, 'member/snap');
    const earlier = join(cluster.directory, 'earlier');
    await cluster.gateway.call('kv/put', { key: base64('k'), value: base64('earlier') });
    await member.stop();
    expect((await inspect(member)).out).toContain(`etcd will start (checked for etcd ${release.series})\n`);
    execSync(`cp -a "$FROM" "$TO"`, { env: { ...process.env, FROM: member.dataDirectory, TO: earlier } });
    await cluster.start();
    for (let i = 0; i < 20; i++) await cluster.gateway.call('kv/put', { key: base64('k') });
    await member.stop();
    const ahead = readdirSync(snapDir).filter((name) => name.endsWith('.snap'));
    for (const name of ahead.slice(-2)) cpSync(join(snapDir, name), join(earlier, 'member/snap', name));
    rmSync(member.dataDirectory, { recursive: true });
    renameSync(earlier, member.dataDirectory);

    const { code, out } = await inspect(member);
    const isStopped = await cluster.start().then(
      () => false,
      () => true,
    );
    expect([code, isStopped], out).toEqual(release.version === '3.3.15' ? [1, true] : [code, false]);
    expect(out).toMatch(code === 0 ? /notice: snap: .*does not record/ : /unsafe: snap: .*3\.3\.20 or older/);
    if (isStopped) {
      runMove(out);
      await cluster.start();
    }
    expect(await cluster.gateway.call('kv/range', { key: base64('k') })).toMatchObject({
      kvs: [{ value: base64('earlier') }],
    });
  });
});
