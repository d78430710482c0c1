import { copyFileSync, writeFileSync } from 'node:fs';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { findReleases, lastOrEach } from '../../support/servers/binaries.ts';
import { type Host, Hosts } from '../../support/servers/hosts.ts';
import { lastingPorts } from '../../support/servers/ports.ts';
import { ownCommand } from '../../support/servers/own-etcd.ts';

const servers: readonly (readonly [string, readonly [string, ...string[]]])[] = [
  ...findReleases()
    .filter(({ series }) => series === '3.5')
    .map(({ version, etcd }) => [`etcd ${version}`, [etcd]] as const),
  ['our server', ownCommand],
];

let hosts: Hosts | undefined;
afterEach(() => hosts?.end());

/** Writes until the database is full. Returns the keys that were acknowledged. */
async function fill(host: Host): Promise<string[]> {
  // One key is overwritten again and again: its history takes the space.
  writeFileSync(join(host.directory, 'value'), randomBytes(700_000).toString('hex'));
  const line = `i=0; while etcdctl put ack/$i $i >/dev/null && etcdctl put large <value >/dev/null; do echo ack/$i; i=$((i+1)); done`;
  const { out, err } = await hosts!.type(host, line);
  expect(err).toContain('etcdserver: mvcc: database space exceeded');
  return out.trimEnd().split('\n');
}

/**
 * The worst case: the database fills up, and then two of three disks are lost. The test uses only documented commands.
 */
describe.each(lastOrEach(servers))('a cluster of %s', (_, command) => {
  it('a cluster loses no acknowledged write when its database fills up, it loses its quorum, and it is restored', async () => {
    hosts = await Hosts.plan(command, ['--quota-backend-bytes=8388608']);
    const [m1, m2, m3] = hosts.all;
    if (!m1 || !m2 || !m3) throw new Error('there are three hosts');
    for (const host of hosts.all) hosts.start(host);
    await hosts.ready();
    const acknowledged = await fill(m1);
    expect(acknowledged.length).toBeGreaterThan(2);

    const resolved = await hosts.type(m2, 'etcdctl alarm resolve');
    expect(resolved).toMatchObject({ code: 0 });
    expect(await hosts.type(m3, 'etcdctl put ack/after resolved')).toMatchObject({ out: 'OK\n', code: 0 });
    // A successful read proves that the surviving member has applied the write.
    expect((await hosts.type(m1, 'etcdctl get ack/after')).out).toBe('ack/after\nresolved\n');

    await Promise.all([hosts.lose(m2), hosts.lose(m3)]);
    expect(await hosts.type(m1, 'etcdctl snapshot save now.db')).toMatchObject({ code: 0 });
    await hosts.etcd('m1').stop();
    // The new host of m3 has another address.
    const [peer = 0] = await lastingPorts(1);
    const restored: readonly Host[] = [m1, m2, { ...m3, peer }];
    const change = `--peer m3=https://127.0.0.1:${peer}`;
    for (const { name, directory } of restored) {
      if (name !== 'm1') copyFileSync(join(m1.directory, 'now.db'), join(directory, 'now.db'));
    }
    for (const host of restored) {
      const line = `etcdutl snapshot restore now.db --as ${host.name} --data-dir etcd --replace ${change}`;
      expect(await hosts.type(host, line)).toMatchObject({ code: 0, err: '' });
    }
    for (const host of restored) hosts.start(host, restored);
    expect(await hosts.type(m2, 'etcdctl endpoint health --cluster --wait=30s')).toMatchObject({ code: 0 });

    const keys = await hosts.type(m3, 'etcdctl get ack/ --prefix --keys-only');
    expect(keys.out.split('\n')).toEqual(expect.arrayContaining([...acknowledged, 'ack/after']));
    // The health check reads from each member, which ensures that each has applied all earlier writes.
    const { out } = await hosts.type(
      m1,
      'etcdctl endpoint health --cluster >/dev/null && etcdctl endpoint hashkv --cluster',
    );
    const hashes = out
      .trimEnd()
      .split('\n')
      .map((line) => line.split(', ')[1]);
    expect(hashes).toHaveLength(3);
    expect(new Set(hashes).size).toBe(1);
  });
});
