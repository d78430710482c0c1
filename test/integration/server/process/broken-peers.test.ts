// @also standalone
/** Whole members behind links that break. `ETCD_UNDER_TEST` chooses the build, whose HTTP code may differ from Node's. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { FAULTS, FaultyLink } from '../../../support/servers/faulty-link.ts';
import { base64, Gateway } from '../../../support/servers/gateway.ts';
import { OwnCluster, type Place } from '../../../support/servers/own-cluster.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { eventually } from '../../../support/until.ts';

const SNAPSHOT = /^\/raft\/snapshot/;
const urlOf = (port: number): string => `http://127.0.0.1:${port}`;

describe.concurrent.each([
  ['a small database', 1],
  ['a large database', 100_000],
])('a leader with %s and its learner', (_, valueBytes) => {
  let cluster: OwnCluster;
  let leader: Gateway;
  let learner: Gateway;
  let toLeader: FaultyLink;
  let toLearner: FaultyLink;
  const expectBothToRun = (): void => {
    for (const place of cluster.places)
      expect(cluster.process(place).hasEnded, cluster.process(place).log.slice(-2000)).toBe(false);
  };
  const untilBroken = (link: FaultyLink) =>
    eventually(() => link.broken > 0 || cluster.places.some((place) => cluster.process(place).hasEnded));
  const replicate = async (text: string): Promise<void> => {
    const key = base64(text);
    await leader.call('kv/put', { key });
    await eventually(async () => 'kvs' in (await learner.call('kv/range', { key, serializable: true })), {
      timeoutMs: 120_000,
    });
  };

  beforeAll(async () => {
    cluster = await OwnCluster.plan({ size: 2, flags: ['--snapshot-count=5', '--snapshot-catchup-entries=2'] });
    const [first, second] = cluster.places as [Place, Place];
    const [port = 0] = await lastingPorts(1);
    toLeader = await FaultyLink.to(first.peer);
    const members = `m0=${toLeader.url}`;
    cluster.join(first, {
      ETCD_NAME: 'm0',
      ETCD_INITIAL_ADVERTISE_PEER_URLS: toLeader.url,
      ETCD_INITIAL_CLUSTER: members,
    });
    await cluster.ready([first]);
    [leader, learner] = cluster.endpoints.map((endpoint) => new Gateway(endpoint)) as [Gateway, Gateway];
    for (let at = 0; at < 15; at++)
      await leader.call('kv/put', { key: base64('k'), value: base64('v'.repeat(valueBytes)) });
    await leader.call('cluster/member/add', { peerURLs: [urlOf(port)], isLearner: true });
    cluster.join(second, {
      ETCD_NAME: 'm1',
      ETCD_INITIAL_ADVERTISE_PEER_URLS: urlOf(port),
      ETCD_INITIAL_CLUSTER: `${members},m1=${urlOf(port)}`,
      ETCD_INITIAL_CLUSTER_STATE: 'existing',
    });
    // Until the link listens, the connections for snapshots are refused.
    await cluster.process(first).says('failed to send database snapshot');
    toLearner = await FaultyLink.to(second.peer, port);
    toLearner.break(SNAPSHOT, FAULTS[0]!);
  });

  afterAll(async () => {
    for (const each of [leader, learner, toLeader, toLearner]) each?.close();
    await cluster.end();
  });

  it('members survive snapshots that are refused, cut short or stalled, and keep no part of them', {
    concurrent: false,
  }, async () => {
    for (const fault of FAULTS.filter(({ stage }) => stage.includes('request'))) {
      toLearner.break(SNAPSHOT, fault);
      toLearner.dropConnections();
      await untilBroken(toLearner);
      expectBothToRun();
    }
    // The last transfer is still stalled, and has to time out. The next transfer arrives, but loses its response.
    toLearner.break(SNAPSHOT, { kind: 'reset', stage: 'before the response' });
    await cluster.ready();
    toLearner.heal();
    await replicate('after the snapshots');
    for (const place of cluster.places)
      await eventually(
        () => !readdirSync(join(cluster.dataDir(place), 'member/snap')).some((name) => name.startsWith('tmp')),
      );
    expectBothToRun();
  });

  it.each(FAULTS)(
    'members replicate again after all their connections were $kind $stage',
    { concurrent: false },
    async (fault) => {
      const links = [toLeader, toLearner];
      for (const link of links) {
        link.break(/./, fault);
        link.dropConnections();
      }
      await Promise.all(links.map(untilBroken));
      for (const link of links) link.heal();
      expectBothToRun();
      await replicate(JSON.stringify(fault));
    },
  );
});
