import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../../../src/base/index.ts';
import { restore, type RestoreOptions } from '../../../../src/offline/snapshot/index.ts';
import type { EtcdRelease } from '../../../support/servers/binaries.ts';
import { ROOT } from '../../../support/servers/etcd-auth.ts';
import { EtcdCluster } from '../../../support/servers/etcd-server.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { tool } from './source-cluster.ts';

/** The settings with which a member is restored. */
export interface Place {
  readonly snapshot: string;
  readonly dataDir: string;
  readonly name: string;
  readonly peerUrl: string;
  readonly initialCluster: string;
}

export type Restorer = (place: Place) => Promise<unknown>;

export const byOurs =
  (more: Partial<RestoreOptions> = {}): Restorer =>
  ({ snapshot, dataDir, name, peerUrl, initialCluster }) =>
    restore({
      source: snapshot,
      dataDir,
      name,
      initialCluster,
      initialClusterToken: 'etcd-cluster',
      initialAdvertisePeerUrls: [peerUrl],
      ...more,
    });

/** Restores with the release's own tool: etcdutl, or etcdctl for releases that have no etcdutl. */
export const byTheirs =
  (release: EtcdRelease, ...flags: string[]): Restorer =>
  async ({ snapshot, dataDir, name, peerUrl, initialCluster }) => {
    await tool(
      release.etcdutl ?? release.etcdctl,
      'snapshot',
      'restore',
      snapshot,
      `--data-dir=${dataDir}`,
      `--name=${name}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
      `--initial-cluster=${initialCluster}`,
      ...flags,
    );
  };

const peerUrl = (name: string): string => `unix://${name}:1`;

/** Restores all members of a new cluster from the same snapshot, starts them and logs in. */
export async function startRestored(
  release: EtcdRelease,
  snapshot: string,
  members: 1 | 3,
  restorer: Restorer,
  isAuthOn = true,
): Promise<EtcdCluster> {
  const directory = await mkdtemp(join(tmpdir(), 'etcd-'));
  const cluster = new EtcdCluster({ release, members }, directory, await lastingPorts(members));
  try {
    const initialCluster = cluster.members.map(({ name }) => `${name}=${peerUrl(name)}`).join(',');
    for (const { name, dataDirectory: dataDir } of cluster.members) {
      await restorer({ snapshot, dataDir, name, peerUrl: peerUrl(name), initialCluster });
    }
    for (const member of cluster.members) member.start();
    await Promise.all(cluster.members.map((_, index) => waitServing(cluster, index)));
    if (isAuthOn) for (const gateway of cluster.gateways) await gateway.login(ROOT);
    return cluster;
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

/**
 * Waits until the member serves requests. etcd's health check cannot be used, because an alarm in the snapshot would
 * fail it.
 */
async function waitServing(cluster: EtcdCluster, index: number): Promise<void> {
  const read = async (): Promise<string> => {
    try {
      await cluster.gateways[index]!.call('kv/range', { key: 'AA==' });
      return '';
    } catch (error) {
      return messageOf(error);
    }
  };
  for (let answer = await read(); !/^$|user name is empty/.test(answer); answer = await read()) {
    const member = cluster.members[index]!;
    if (!member.alive) throw new Error(`etcd ${member.name} ended while starting\n${member.logTail()}`);
    await sleep(20);
  }
}
