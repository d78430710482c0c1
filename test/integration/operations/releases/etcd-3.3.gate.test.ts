/**
 * Runs an operator's etcdctl alias against three members of etcd 3.3 with mutual TLS. The tests share one cluster and
 * depend on their order.
 */
import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { connect } from '../../../../src/library/index.ts';
import { findRelease } from '../../../support/servers/binaries.ts';
import { base64 } from '../../../support/servers/gateway.ts';
import { QUOTA_BYTES, startKubeadmCluster } from './kubeadm-cluster.ts';

const release = findRelease('3.3');
const afterReplacement = [1, 2, 4];

describe.skipIf(release === undefined)('an alias on etcd 3.3 with mutual TLS', () => {
  let cluster: Awaited<ReturnType<typeof startKubeadmCluster>>;
  beforeAll(async () => {
    cluster = await startKubeadmCluster(release!);
  });
  afterAll(() => cluster?.stop());
  const put = (key: string, value: string) =>
    cluster.gateways[0]!.call('kv/put', { key: base64(key), value: base64(value) });
  const names = async (through: number[]) =>
    (await cluster.theirs('member list', {}, through)).out
      .match(/, m\d,/g)
      ?.map((cell) => cell.slice(2, 4))
      .toSorted();

  it('with ETCDCTL_REPLACES=3.3, the output equals that of etcdctl 3.3', async () => {
    await put('/registry/a', '1');
    const env = { ETCDCTL_REPLACES: '3.3', ETCDCTL_API: '3' };
    for (const line of ['member list -w table', 'get /registry --prefix', 'endpoint hashkv'])
      expect(await cluster.ours(line, { env })).toEqual(await cluster.theirs(line));
    expect(await cluster.ours('endpoint health --cluster', { env })).toMatchObject({
      code: 0,
      out: '',
      err: expect.stringMatching(/^(\S+ is healthy: .*\n){3}$/),
    });
  });

  it('etcdctl refuses the options that etcd 3.3 would silently ignore', async () => {
    const learner = await cluster.ours(`member add m4 --learner --peer-urls=${cluster.peerUrl(4)}`);
    expect(learner).toMatchObject({ code: 1, err: expect.stringContaining('--learner needs etcd 3.4') });
    expect((await cluster.theirs('member list')).out).not.toContain(cluster.peerUrl(4));
    expect(await cluster.ours('auth status')).toMatchObject({ code: 0, out: 'Authentication Status: false\n' });
  });

  it('on etcd 3.3, user add --no-password stores no empty password', async () => {
    expect((await cluster.ours('user add backup --no-password')).code).toBe(0);
    for (const line of ['user add root:secret', 'user grant-role root root', 'auth enable']) await cluster.theirs(line);
    const login = (name: string, password: string) =>
      cluster.gateways[0]!.call('auth/authenticate', { name, password }).then(
        () => 'accepted',
        () => 'refused',
      );
    const logins = [await login('root', 'secret'), await login('backup', '')];
    expect((await cluster.theirs('auth disable --user=root:secret')).code).toBe(0);
    expect(logins).toEqual(['accepted', 'refused']);
  });

  it('the library works against etcd 3.3', async () => {
    await using etcd = await connect({ endpoints: [1, 2, 3].map(cluster.endpoint), tls: cluster.tls });
    const revision = await etcd.put('app/a', '1', { ttlSeconds: 60 });
    const map = await etcd.liveMap({ prefix: 'app/' });
    await etcd.update('app/a', (old) => `${old}2`);
    await vi.waitFor(() => expect(map.get('app/a')).toBe('12'), { timeout: 40_000 });
    expect((await etcd.get('app/a', { revision }))?.value).toBe('1');
  });

  // This test must run before the quota is filled. A new member replays the whole Raft log, so it would fill its own
  // database and raise the NOSPACE alarm again.
  it('on etcd 3.3, member replace adds the new member as a voter', async () => {
    const replacing = cluster.ours(`member replace m3 --name=m4 --peer-urls=${cluster.peerUrl(4)}`);
    const list = () => cluster.gateways[0]!.call<{ members: object[] }>('cluster/member/list');
    await vi.waitFor(async () => expect((await list()).members).toHaveLength(4), { timeout: 40_000, interval: 200 });
    expect(await names([1])).toEqual(['m1', 'm2', 'm3']);
    cluster.start(4, [1, 2, 3, 4], 'existing');
    expect(await replacing).toMatchObject({ code: 0, err: expect.stringContaining('add m4 as a voting member') });
    await vi.waitFor(async () => expect(await names([1])).toEqual(['m1', 'm2', 'm4']), { timeout: 40_000 });
  });

  it('on etcd 3.3, a NOSPACE alarm is shown with the sizes from the metrics, and alarm resolve clears it', async () => {
    for (let size = 0; await put('big', 'v'.repeat(100_000)).then(Boolean, () => false); size += 100_000)
      expect(size).toBeLessThan(20 * QUOTA_BYTES);
    const status = await cluster.ours('endpoint status --columns=in-use,quota,errors', {}, afterReplacement);
    expect(status.out).toMatch(/^([1-9][\d.]* .B, 2.0 MB, memberID:\d+ alarm:NOSPACE .*\n){3}$/);
    const resolved = await cluster.ours('alarm resolve', {}, afterReplacement);
    expect(resolved).toMatchObject({ code: 0, out: expect.stringContaining('of 2.0 MB used; writes work again') });
    expect(
      resolved.err.match(/^Warning: etcd 3\.3\.\d+ has a known bug: defragmentation can corrupt data/gm),
    ).toHaveLength(1);
    expect(resolved.out.match(/Finished defragmenting/g)).toHaveLength(3);
    expect(await cluster.theirs('put after 1', {}, afterReplacement)).toMatchObject({ code: 0 });
  });

  it('on etcd 3.3, snapshot save removes no backup during a CORRUPT alarm', async () => {
    await mkdir(join(cluster.directory, 'backups'));
    expect(await cluster.ours('snapshot save --dir=backups --keep-last=1', {}, afterReplacement)).toMatchObject({
      code: 0,
    });
    const [good] = await readdir(join(cluster.directory, 'backups'));
    await put('later', '1');
    await cluster.gateways[0]!.call('maintenance/alarm', { action: 'ACTIVATE', memberID: '1', alarm: 'CORRUPT' });
    expect((await cluster.ours('snapshot save --dir=backups --keep-last=1', {}, afterReplacement)).err).toContain(
      'CORRUPT',
    );
    expect(await cluster.theirs('alarm disarm', {}, afterReplacement)).toMatchObject({ code: 0 });
    expect(await readdir(join(cluster.directory, 'backups'))).toContain(good);
  });

  it('etcd 3.3 starts from a data directory that we have restored', async () => {
    expect(await cluster.ours('snapshot save last.db', {}, [1])).toMatchObject({ code: 0 });
    await Promise.all([...cluster.members.values()].map((member) => member.kill()));
    const restore = 'snapshot restore last.db --as m1 --data-dir m1.data --replace';
    expect((await cluster.ours(restore)).out).toContain('can list former members');
    expect(await cluster.ours(`${restore} --peer m2= --peer m4=`)).toMatchObject({ code: 0 });
    cluster.start(1);
    await cluster.untilHealthy(1);
    expect((await cluster.theirs('get after', {}, [1])).out).toBe('after\n1\n');
  });
});
