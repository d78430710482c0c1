import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { type EtcdRelease, findReleases } from '../../support/servers/binaries.ts';
import { describeReleases } from '../../support/servers/describe-etcd.ts';
import { EtcdMember } from '../../support/servers/etcd-member.ts';
import { type EtcdCluster, startCluster } from '../../support/servers/etcd-server.ts';
import { base64 } from '../../support/servers/gateway.ts';
import { lastingPorts } from '../../support/servers/ports.ts';
import { run } from '../../support/processes/run.ts';
import { subject } from '../../support/processes/subject.ts';
import { eventually } from '../../support/until.ts';
import { wordsOf } from '../../support/words.ts';

const COUNT = 12;

async function output(api: '2' | '3', ...argv: [string, ...string[]]): Promise<string> {
  const { exitCode, stdout, stderr } = await run({ argv, env: { PATH: process.env['PATH'], ETCDCTL_API: api } });
  if (exitCode !== 0) throw new Error(`${argv.join(' ')}: ${String(stderr)}`);
  return String(stdout);
}

async function filledCluster(release: EtcdRelease, snapshotCount: number): Promise<EtcdCluster> {
  const cluster = await startCluster({
    release,
    members: 3,
    flags: ['--enable-v2', `--snapshot-count=${snapshotCount}`],
  });
  onTestFinished(() => cluster.stop());
  const v2 = (method: string, path: string) => fetch(`http://${cluster.endpoints[0]}/v2/keys/${path}`, { method });
  for (let at = 0; at < COUNT; at++) {
    await cluster.gateway.call('kv/put', { key: base64(`/new/${at}`), value: base64(`v${at}`) });
    await v2('PUT', `old/${at}?value=v${at}`);
  }
  await v2('DELETE', 'old/0');
  await v2('POST', 'queue?value=job');
  // etcd writes the commit index of a change to its log only with the next entry.
  await v2('GET', '?quorum=true');
  return cluster;
}

/** Starts etcd on a copy, and returns its keys and the number of its members. */
async function contentOf({ options: { release }, directory }: EtcdCluster, name: string, ...more: string[]) {
  const url = `http://127.0.0.1:${(await lastingPorts(1))[0]}`;
  const flags = [
    '--force-new-cluster',
    '--enable-v2',
    `--listen-client-urls=${url}`,
    `--advertise-client-urls=${url}`,
    `--listen-peer-urls=unix://${name}:1`,
    ...more,
  ];
  // With this variable, etcd 3.5 checks that the log, the v2 store and the database agree.
  const launcher = name.startsWith('go') ? [] : ['env', 'ETCD_VERIFY=all'];
  const member = new EtcdMember({
    launcher,
    binary: release.etcd,
    name,
    directory,
    dataDir: join(directory, name),
    flags,
  });
  const ctl = (api: '2' | '3', line: string) => output(api, release.etcdctl, `--endpoints=${url}`, ...wordsOf(line));
  member.start();
  onTestFinished(() => member.kill());
  await eventually<unknown>(() => !member.alive || ctl('2', '--no-sync ls -q'));
  if (!member.alive) throw new Error(member.logTail());
  const tree = await ctl('2', '--no-sync -o json ls -r --sort');
  const content = {
    // The indexes, and so the name of the key in the queue, count the changes of the members too.
    v2: [...tree.matchAll(/"key":"([^"]+)","value":"([^"]*)"/g)].map(([pair]) => pair.replace(/\d{20}/, 'N')),
    v3: await ctl('3', 'get --prefix /new/'),
    members: (await ctl('3', 'member list')).trim().split('\n').length,
  };
  // Go's 3.3 renumbers the log, so etcd may drop the first v3 writes on Go's copy.
  if (!name.startsWith('go')) expect((await ctl('3', 'put k v')) + (await ctl('3', 'get k'))).toBe('OK\nk\nv\n');
  await member.kill();
  return content;
}

const fingerprint = (directory: string): string[] =>
  readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .map((name) => join(directory, name))
    .filter((path) => statSync(path).isFile())
    .map((path) => path + createHash('sha1').update(readFileSync(path)).digest('hex'));

describeReleases(findReleases(process.env, ['3.3', '3.4', '3.5']), 'backup, compared with etcdctl', (release) => {
  it.each([100_000, 10])(
    "with --snapshot-count=%i, etcd starts from our copies with the keys of Go's copies",
    async (count) => {
      const cluster = await filledCluster(release, count);
      const source = cluster.members[0]!.dataDirectory;
      const backUp = (program: string, name: string, ...flags: string[]) =>
        output('2', program, 'backup', '--data-dir', source, '--backup-dir', join(cluster.directory, name), ...flags);

      await backUp(release.etcdctl, 'go');
      await backUp(subject('etcdctl'), 'ours');
      await expect(backUp(subject('etcdutl'), 'locked', '--timeout=100ms')).rejects.toThrow('needs a stopped member');
      await cluster.members[0]!.stop();
      for (const member of cluster.members) await member.kill();
      const before = fingerprint(source);
      const walDir = join(cluster.directory, 'own-wal');
      await backUp(subject('etcdctl'), 'ours-v3', '--with-v3');
      await backUp(subject('etcdutl'), 'utl', '--backup-wal-dir', walDir);
      expect(fingerprint(source)).toEqual(before);
      await backUp(release.etcdctl, 'go-v3', '--with-v3');

      const [go, ours, goWithV3, ...oursWithV3] = await Promise.all([
        contentOf(cluster, 'go'),
        contentOf(cluster, 'ours'),
        contentOf(cluster, 'go-v3'),
        contentOf(cluster, 'ours-v3'),
        contentOf(cluster, 'utl', `--wal-dir=${walDir}`),
      ]);
      expect(go).toMatchObject({ v2: { length: COUNT }, v3: '', members: 1 });
      expect(goWithV3.v3).toContain(`v${COUNT - 1}`);
      expect([ours, ...oursWithV3]).toEqual([go, goWithV3, goWithV3]);
    },
  );
});
