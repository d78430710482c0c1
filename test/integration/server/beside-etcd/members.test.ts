// @also standalone
/** Our server and real etcd, in one cluster or on one log. */
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { describeEtcd } from '../../../support/servers/describe-etcd.ts';
import { base64, Gateway } from '../../../support/servers/gateway.ts';
import { OwnCluster, type Place } from '../../../support/servers/own-cluster.ts';
import { ownCommand } from '../../../support/servers/own-etcd.ts';
import { eventually } from '../../../support/until.ts';

const canLock =
  ownCommand.length === 1 || spawnSync('flock', ['--help'], { encoding: 'utf8' }).stdout?.includes('--fcntl');

async function planned(size: number): Promise<{ cluster: OwnCluster; place: Place; gateways: Gateway[] }> {
  const cluster = await OwnCluster.plan({ size });
  const gateways = cluster.endpoints.map((endpoint) => new Gateway(endpoint));
  onTestFinished(async () => {
    for (const gateway of gateways) gateway.close();
    await cluster.end();
  });
  return { cluster, place: cluster.places[0]!, gateways };
}

type Command = typeof ownCommand;

/** Starts a second server on the log of a running member, and returns its output when it has failed. */
async function intrude(owner: Command, intruder: Command, segments: number): Promise<string> {
  const [first, second] = [await planned(1), await planned(1)];
  const env = { ETCD_WAL_DIR: join(first.cluster.dataDir(first.place), 'shared') };
  first.cluster.start(first.place, env, owner);
  await first.cluster.ready();
  const put = () => first.gateways[0]!.call('kv/put', { key: base64('k'), value: base64('v'.repeat(1_000_000)) });
  while (readdirSync(env.ETCD_WAL_DIR).filter((name) => name.endsWith('.wal')).length < segments) await put();
  second.cluster.start(second.place, env, intruder);
  await expect(second.cluster.ready()).rejects.toThrow('ended before it was ready');
  await eventually(put);
  return second.cluster.process(second.place).log;
}

describeEtcd('our server beside etcd', ({ etcd, series }) => {
  it('each member of a mixed cluster accepts the simple tokens of the other member', async () => {
    const { cluster, place, gateways } = await planned(2);
    cluster.start(place, {}, [etcd]);
    // With etcd 3.4, each member hashes the password while it applies the entry. On a busy machine, that causes an election.
    cluster.start(cluster.places[1]!, { ETCD_EMULATED_VERSION: series, ETCD_BCRYPT_COST: '4' });
    await cluster.ready();
    const root = { name: 'root', password: 'secret' };
    await eventually(() => gateways[0]!.call('auth/user/add', root));
    await gateways[0]!.call('auth/user/grant', { user: 'root', role: 'root' });
    await gateways[0]!.call('auth/enable');
    for (const issuer of gateways) {
      await issuer.login(root);
      for (const gateway of gateways) {
        gateway.token = issuer.token;
        expect(await gateway.call('kv/range', { key: base64('k') })).toHaveProperty('header');
      }
    }
  });

  it('our server refuses a log that etcd writes to', async () => {
    expect(await intrude([etcd], ownCommand, 1)).toContain('another member writes to this log');
  });

  it.for([1, 3])('etcd refuses a log of %i segments that our server writes to', async (segments, { skip }) => {
    skip(!canLock, 'the build for Node.js needs flock --fcntl');
    expect(await intrude(ownCommand, [etcd], segments)).toContain('file already locked');
  });
});
