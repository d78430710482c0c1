/** The ways in which the third member comes back. Each cure takes a step only if a screen has printed it. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { commandIn, nextFix } from '../../integration/operations/doctor/incidents/incident.ts';
import { follow, onNode } from '../../integration/operations/doctor/incidents/on-node.ts';
import { type Host, initialCluster, memberId } from '../../integration/operations/doctor/incidents/scene.ts';
import { eventually } from '../../support/until.ts';
import type { World } from './world.ts';

interface WayBack {
  cause(world: World, third: Host): Promise<void>;
  cure(world: World, third: Host): Promise<void>;
}

/** The fix on the screen of the first host, which is a kubeadm node. */
const fixOnFirstHost = (world: World): Promise<string> => nextFix(world.scene, world.member.writeNode().args);

function fixOnThirdHost({ scene }: World, third: Host): Promise<string> {
  // The records of the kubelet belong to the first host.
  rmSync(join(scene.directory, 'var'), { recursive: true, force: true });
  return nextFix(scene, onNode(scene, third));
}

async function loseData({ ledger }: World, third: Host): Promise<void> {
  await third.wipe();
  ledger.cause('peer');
}

export const WAYS_BACK: Readonly<Record<string, WayBack>> = {
  'a listed member with sound data is started': {
    async cause({ ledger }, third) {
      await third.stop();
      ledger.cause('peer');
    },
    async cure(world, third) {
      expect(await fixOnFirstHost(world)).toMatch(/^on m3: find out why etcd is down: `etcdctl doctor --local`/);
      const fix = await fixOnThirdHost(world, third);
      expect(fix).toMatch(/^on m3: let the kubelet start etcd/);
      expect(fix).not.toMatch(/member (add|remove|replace)/);
      third.start();
    },
  },
  'a listed member with its definition and without data is replaced': {
    cause: loseData,
    async cure(world, third) {
      const fix = await fixOnThirdHost(world, third);
      expect(fix).toContain('member replace');
      await follow(world.scene, third, fix);
    },
  },
  'a listed member whose host was installed again is removed, and kubeadm adds it': {
    cause: loseData,
    async cure(world, third) {
      const fix = await fixOnFirstHost(world);
      expect(fix).toContain('kubeadm join --control-plane');
      expect(fix).not.toContain('member add');
      await eventually(() => world.scene.paste(commandIn(fix, 'member remove')));
      // This is the request of `kubeadm join`, which etcd refuses while the list has the peer URL.
      await world.host.go('member', 'add', third.name, `--peer-urls=${third.peerUrl}`);
      third.start({ 'initial-cluster': initialCluster(world.hosts), 'initial-cluster-state': 'existing' });
    },
  },
  'a member that the list lacks sets its data aside, and is added': {
    async cause(world, third) {
      await third.stop();
      await world.host.go('member', 'remove', await memberId(world.host, third));
      world.peers = world.peers.filter((peer) => peer !== third);
      world.ledger.happened.add('peer');
    },
    async cure(world, third) {
      const fix = await fixOnThirdHost(world, third);
      expect(fix).toMatch(/set its data aside.*member add m3/);
      await follow(world.scene, third, fix);
      world.peers.push(third);
    },
  },
};
