/** A connection that does not reach its host says nothing about etcd, so a recovery stands only under its condition. */
import { expect, it } from 'vitest';
import type { ConnectFailure, PeerAnswer } from '../../../../src/client/inspect/index.ts';
import { diagnose, examine } from '../../../../src/operations/doctor/engine.ts';
import { down, factsOf, up, withoutList } from './facts.ts';
import { dataOf, nodeOf, settingsOf, three } from './node-facts.ts';
import { smallScreen } from './screen-rules.ts';

const failed = (reason: ConnectFailure): PeerAnswer => ({
  kind: reason === 'refused' ? 'closed' : 'unknown',
  error: '',
  reason,
});

const scenes = {
  'the only member that answers': (reason: ConnectFailure) =>
    factsOf([up(1, { leader: 0n }), ...[2, 3].map((id) => down(id, `https://10.0.0.${id}:2379`))], {
      peer: async () => failed(reason),
    }),
  'a peer port': (reason: ConnectFailure) =>
    withoutList({
      endpoints: ['https://10.0.0.1:2379'],
      peer: async (url) =>
        url === 'https://10.0.0.1:2380' ? { kind: 'etcd', clusterId: 0n, members: three } : failed(reason),
    }),
  'the node': (reason: ConnectFailure) =>
    withoutList({ node: nodeOf({ process: settingsOf(), data: dataOf(0n), askPeer: async () => reason }) }),
};

const fixesFor = async (scene: keyof typeof scenes, reason: ConnectFailure): Promise<string> =>
  (await examine(scenes[scene](reason), ['members', 'leader', 'node'])).findings.map(({ fix }) => fix).join('\n');

for (const scene of Object.keys(scenes) as (keyof typeof scenes)[]) {
  it.each(['no-route', 'timeout'] as const)(
    `seen from ${scene}, the failure %s suggests a firewall first, and a recovery only if the hosts are lost for good`,
    async (reason) => {
      const fixes = await fixesFor(scene, reason);
      expect(fixes).toMatch(/firewall.*; if hosts or data are lost for good[^:]*: etcdctl help recovery$/m);
      expect(fixes).not.toMatch(/member replace|start etcd|start the other/);
    },
  );

  it.each(['no-route', 'timeout', 'refused'] as const)(
    `seen from ${scene}, the screen for the failure %s has the way out once, in two lines below a step that changes nothing`,
    async (reason) => {
      const screen = smallScreen(await diagnose(scenes[scene](reason), { checks: ['members', 'leader', 'node'] }, 0));
      expect(screen.match(/help recovery/g), screen).toHaveLength(1);
      expect(screen).toMatch(/^fix [^]*^way out +if hosts or data are lost for good.*\n +etcdctl help recovery$/m);
      expect(screen).toMatch(/^fix .*(find out why|etcd may well|look at the hosts)/m);
    },
  );

  it(`seen from ${scene}, refused connections mean that the members are stopped`, async () => {
    expect(await fixesFor(scene, 'refused')).toMatch(/start the other members.*help recovery/);
  });
}
