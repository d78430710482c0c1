// @also standalone
/** Probes and metrics must work with authentication enabled, because their requests carry no token. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Gateway } from '../../../support/servers/gateway.ts';
import { OwnEtcd } from '../../../support/servers/own-etcd.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

describe('a process that asks for users', () => {
  const folder = temporaryFolder('probes-');
  let etcd: OwnEtcd | undefined;
  let url = '';
  beforeAll(async () => {
    const [client = 0, peer = 0] = await lastingPorts(2);
    url = `http://127.0.0.1:${client}`;
    etcd = new OwnEtcd([
      '--name=a',
      `--data-dir=${folder}`,
      `--listen-client-urls=${url}`,
      `--advertise-client-urls=${url}`,
      `--listen-peer-urls=http://127.0.0.1:${peer}`,
      `--initial-advertise-peer-urls=http://127.0.0.1:${peer}`,
      `--initial-cluster=a=http://127.0.0.1:${peer}`,
      '--bcrypt-cost=4',
    ]);
    await etcd.says('ready to serve client requests');
    const gateway = new Gateway(`127.0.0.1:${client}`);
    await gateway.call('auth/user/add', { name: 'root', password: 'p' });
    await gateway.call('auth/user/grant', { user: 'root', role: 'root' });
    await gateway.call('auth/enable');
    gateway.close();
  });
  afterAll(() => etcd?.stop('SIGKILL'));

  const get = async (path: string): Promise<{ status: number; text: string }> => {
    const answer = await fetch(url + path);
    return { status: answer.status, text: await answer.text() };
  };

  it('with authentication enabled, the health probes work without a token', async () => {
    expect(await get('/health')).toEqual({ status: 200, text: '{"health":"true","reason":""}' });
    expect((await get('/livez')).status).toBe(200);
    expect((await get('/readyz?verbose')).text).toContain('[+]linearizable_read ok');
  });

  it('with authentication enabled, /version returns the server and cluster versions without a token', async () => {
    expect(JSON.parse((await get('/version')).text)).toEqual({
      etcdserver: expect.stringMatching(/^3\.7\.\d+$/),
      etcdcluster: '3.7.0',
      storage: '3.7.0',
    });
  });

  it('with authentication enabled, /metrics returns server and disk metrics without a token', async () => {
    const { text } = await get('/metrics');
    expect(text).toContain('etcd_server_is_leader 1\n');
    expect(text).toContain('etcd_server_leader_changes_seen_total 1\n');
    expect(text).toMatch(/^etcd_disk_wal_fsync_duration_seconds_count [1-9]/m);
    expect(text).toMatch(/^etcd_debugging_auth_revision [1-9]/m);
    expect(text).toContain('etcd_server_feature_enabled{name="InitialCorruptCheck",stage="ALPHA"} 0\n');
  });
});
