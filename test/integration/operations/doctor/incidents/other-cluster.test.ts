/** A member's peer port is closed, and its client URL leads to another cluster. */
import { expect } from 'vitest';
import { describeIncidents, nextFix, writeKeptKey } from './incident.ts';
import { follow, onNode } from './on-node.ts';
import { replaceAsTold } from './replace.ts';
import { endpointsOf } from './scene.ts';

describeIncidents("another cluster answers at a member's client URL", [
  {
    cause: 'a member that lost its data, and came back as a cluster of its own at another peer URL',
    code: 'wrong-cluster',
    build: async (scene) => {
      const [first, , third] = await scene.three();
      await third.wipe();
      const peerUrl = scene.host(4).peerUrl;
      third.start({
        'listen-peer-urls': peerUrl,
        'initial-advertise-peer-urls': peerUrl,
        'initial-cluster': `m3=${peerUrl}`,
      });
      await scene.settles();
      return [endpointsOf(first)];
    },
    cure: async (scene, fix) => {
      const third = scene.host(3);
      expect(fix).toContain('stop etcd and rename the folder "member"');
      await third.wipe();
      third.flags = {};
      await replaceAsTold(scene, third, fix);
    },
  },
  {
    cause: 'a member that lost its data, and whose client URL another cluster has taken',
    code: 'wrong-cluster',
    build: async (scene) => {
      const [[first, , third], stranger] = [await scene.three(), scene.host(4)];
      await third.wipe();
      stranger.start({ 'listen-client-urls': `${stranger.clientUrl},${third.clientUrl}` });
      await scene.settles();
      await writeKeptKey(scene, stranger);
      return [endpointsOf(first)];
    },
    cure: async (scene, fix) => {
      const third = scene.host(3);
      expect(fix).toContain('leave its etcd running, and give this member another client URL');
      const { peerUrl } = third;
      third.address = scene.address(33);
      third.flags = { 'listen-peer-urls': peerUrl, 'initial-advertise-peer-urls': peerUrl };
      // The member has no data left, so its own host has the steps.
      const args = [...onNode(scene, third), `--only-endpoints=${scene.host(1).clientUrl}`];
      await follow(scene, third, await nextFix(scene, args));
    },
  },
]);
