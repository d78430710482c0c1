import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { describeNewestEtcd } from '../../../support/servers/describe-etcd.ts';
import { type Host, Hosts } from '../../../support/servers/hosts.ts';
import { until } from '../../../support/until.ts';

/** Two of three hosts lose their disks; the steps of `etcdctl help recovery` bring the cluster back. */
describeNewestEtcd('a lost quorum of', (release) => {
  let hosts: Hosts;
  let [m1, m2, m3]: readonly Host[] = [];
  beforeAll(async () => {
    hosts = await Hosts.plan([release.etcd]);
    [m1, m2, m3] = hosts.all;
    for (const host of hosts.all) hosts.start(host);
    await hosts.ready();
    const written = await hosts.type(m1!, 'etcdctl put k1 v1 && etcdctl snapshot save old.db && etcdctl put k2 v2');
    expect(written.code).toBe(0);
    // A linearizable read at the surviving member proves that it has both keys.
    expect((await hosts.type(m1!, 'etcdctl get k2')).out).toBe('k2\nv2\n');
    await Promise.all([hosts.lose(m2!), hosts.lose(m3!)]);
    // A leader notices only after an election timeout that it has no quorum.
    await until(async () => (await hosts.type(m1!, 'etcdctl endpoint status')).out.includes('no leader'));
  });
  afterAll(() => hosts.end());

  it('when the quorum is lost, the error says so and names the members that do not answer', async () => {
    const { err, code } = await hosts.type(m1!, 'etcdctl get k1 --command-timeout=1s');
    expect(code).toBe(1);
    expect(err).toBe(`Error: context deadline exceeded
  quorum is lost: 1 of 3 voting members answers (m1), 2 are needed
  m2 https://127.0.0.1:${m2!.client}: connection refused
  m3 https://127.0.0.1:${m3!.client}: connection refused
  hint: start one of them again; if their disks are gone: etcdctl help recovery
`);
  });

  it('commands with --cluster still answer after the quorum is lost', async () => {
    const { out, err } = await hosts.type(m1!, 'etcdctl endpoint status --cluster --command-timeout=1s');
    expect(out).toMatch(/^https:.* etcdserver: no leader/);
    // Before 3.5, a member lists the members without asking the others.
    const warning = release.series === '3.4' ? /^Failed to get the status/ : /^Warning: the cluster has no leader, /;
    expect(err).toMatch(warning);
  });

  it('one restore command on each host brings the cluster back, and a host with a different snapshot does not join', async () => {
    expect((await hosts.type(m1!, 'etcdctl snapshot save now.db')).code).toBe(0);
    expect((await hosts.type(m1!, restoreOf('m1'))).err).toContain('Error: etcd runs on data-dir "etcd"');
    await hosts.etcd('m1').stop();
    copyFileSync(join(m1!.directory, 'now.db'), join(m2!.directory, 'now.db'));
    copyFileSync(join(m1!.directory, 'old.db'), join(m3!.directory, 'now.db'));

    const { out } = await hosts.type(m1!, restoreOf('m1'));
    expect(out).toMatch(/^restored m1 of m1, m2, m3 from revision 3 \(now 1000000003\)\nthe old data is in /);
    const lines = out.split('\n').filter((line) => line.startsWith('  etcdutl '));
    for (const [at, host] of [m2!, m3!].entries()) {
      expect(await hosts.type(host, lines[at] ?? '')).toMatchObject({ code: 0, err: '' });
    }
    // On the first host of a kubeadm cluster, the manifest lists only that host.
    for (const [at, host] of hosts.all.entries()) hosts.start(host, hosts.all.slice(0, at + 1));
    await hosts.ready([m1!, m2!]);
    expect((await hosts.type(m1!, 'etcdctl get k --prefix')).out).toBe('k1\nv1\nk2\nv2\n');
    await until(() => /cluster.ID.mismatch/i.test(hosts.etcd('m3').log));
  });

  it('the last member joins the restored cluster once it is restored from the same snapshot as the others', async () => {
    await hosts.etcd('m3').stop();
    copyFileSync(join(m1!.directory, 'now.db'), join(m3!.directory, 'now.db'));
    expect((await hosts.type(m3!, restoreOf('m3'))).code).toBe(0);
    hosts.start(m3!);
    await hosts.ready();
    expect((await hosts.type(m3!, 'etcdctl put k3 v3')).out).toBe('OK\n');
    // The health check reads from each member, which waits until that member has applied the put.
    expect((await hosts.type(m3!, 'etcdctl endpoint health --cluster')).code).toBe(0);
    const { out } = await hosts.type(m3!, 'etcdctl endpoint hashkv --cluster --rev 1000000004');
    const hashes = out
      .trimEnd()
      .split('\n')
      .map((line) => line.split(', ')[1]);
    expect(hashes).toHaveLength(3);
    expect(new Set(hashes).size).toBe(1);
    const watch = await hosts.type(m3!, 'etcdctl watch k1 --rev=2');
    expect(watch.err).toContain('required revision has been compacted');
  });
});

const restoreOf = (name: string): string => `etcdutl snapshot restore now.db --as ${name} --data-dir etcd --replace`;
