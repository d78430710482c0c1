/** The state after a plain restore or a first start without configuration, and nodes whose address has changed. */
import { join } from 'node:path';
import { expect } from 'vitest';
import { shellQuote } from '../../../../support/processes/run.ts';
import { commandIn, describeIncidents, nextFix, writeKeptKey } from './incident.ts';
import { keepCluster, keepData, saveSides } from './keep-side.ts';
import { onNode } from './on-node.ts';
import { endpointsOf, type Host, initialCluster, type Scene } from './scene.ts';

/** Stands for etcd's default, `http://localhost:2380`. Nothing listens there. */
const DEFAULT_PEER_URL = 'http://localhost:9380';

const allThree = (scene: Scene): Host[] => [1, 2, 3].map((number) => scene.host(number));

/** Restores one snapshot on several hosts without membership flags, and starts etcd with its usual flags. */
async function restorePlainly(scene: Scene, hosts: readonly Host[], peerUrl: string): Promise<void> {
  const file = join(scene.directory, 'backup.db');
  await (await scene.one()).go('snapshot', 'save', file);
  for (const host of hosts) {
    await host.wipe();
    const membership = `--initial-cluster=default=${peerUrl} --initial-advertise-peer-urls=${peerUrl}`;
    await scene.paste(
      `etcdutl snapshot restore ${shellQuote(file)} --data-dir=${shellQuote(host.dataDir)} ${membership}`,
    );
    host.start();
  }
  for (const host of hosts) await host.serves();
}

function keepFirst(scene: Scene, fix: string): Promise<void> {
  expect(fix).toMatch(/\(3\) .*choose the side to keep: `?etcdctl help recovery/);
  return keepData(scene, scene.host(1), allThree(scene));
}

describeIncidents('the state after a plain restore, or a first start without configuration', [
  {
    cause: 'three restored clusters with equal IDs',
    code: 'separate-clusters',
    build: async (scene) => {
      await restorePlainly(scene, allThree(scene), scene.host(1).peerUrl);
      return [endpointsOf(...allThree(scene))];
    },
    cure: keepFirst,
  },
  {
    cause: 'three restored clusters that are all listed at localhost',
    isNightly: true,
    code: 'separate-clusters',
    build: async (scene) => {
      await restorePlainly(scene, allThree(scene), DEFAULT_PEER_URL);
      return [endpointsOf(...allThree(scene))];
    },
    cure: keepFirst,
  },
  {
    cause: "three restored clusters, of which the kept cluster is listed at another host's peer URL",
    isNightly: true,
    code: 'separate-clusters',
    build: async (scene) => {
      await restorePlainly(scene, allThree(scene), scene.host(3).peerUrl);
      return [endpointsOf(...allThree(scene))];
    },
    cure: keepFirst,
  },
  {
    cause: 'three idle clusters that a package has started with the same flags',
    isNightly: true,
    code: 'separate-clusters',
    build: async (scene) => {
      const { peerUrl, clientUrl } = scene.host(1);
      const defaults = {
        'initial-advertise-peer-urls': peerUrl,
        'advertise-client-urls': clientUrl,
        name: 'm1',
        'initial-cluster': `m1=${peerUrl}`,
      };
      for (const host of allThree(scene)) host.start(defaults);
      for (const host of allThree(scene)) {
        await host.serves();
        host.flags = {};
      }
      await writeKeptKey(scene, scene.host(1));
      return [endpointsOf(...allThree(scene))];
    },
    cure: keepFirst,
  },
  {
    cause: 'a member that --force-new-cluster has split from two others',
    isNightly: true,
    code: 'separate-clusters',
    build: async (scene) => {
      const [first, second, third] = await scene.three();
      // After a kill, --force-new-cluster drops the last write, because the log does not yet mark it as committed.
      await first.go('get', 'health');
      await first.process.stop();
      first.start({ 'force-new-cluster': 'true', 'listen-peer-urls': `http://${scene.address(9)}:9380` });
      await scene.settles();
      return [endpointsOf(first, second, third)];
    },
    cure: async (scene, fix) => {
      await saveSides(scene, fix);
      await scene.host(1).stop();
      scene.host(1).start({ 'force-new-cluster': undefined, 'listen-peer-urls': scene.host(1).peerUrl });
      await scene.host(1).serves();
      await keepCluster(scene, scene.host(1), allThree(scene).slice(1));
    },
  },
  {
    cause: 'a member that is listed at localhost',
    isNightly: true,
    code: 'peer-url-differs',
    build: async (scene) => {
      await restorePlainly(scene, [scene.host(1)], DEFAULT_PEER_URL);
      return [endpointsOf(scene.host(1))];
    },
  },
]);

describeIncidents("a node's address changed", [
  {
    cause: 'a member list that has the old address of a member',
    isNightly: true,
    code: 'peer-url-differs',
    build: async (scene) => {
      const [first, , third] = await scene.three();
      await third.stop();
      third.address = scene.address(9);
      third.start({ 'initial-cluster': initialCluster(allThree(scene)) });
      await scene.settles();
      expect(await first.go('member', 'list')).toContain(third.clientUrl);
      return [endpointsOf(first)];
    },
    // etcd 3.3 has no metric for its connections, so only the member's own host can prove the fault.
    cure: async (scene, fix) => {
      const proven = fix.includes('doctor --local') ? await nextFix(scene, onNode(scene, scene.host(3))) : fix;
      await scene.paste(commandIn(proven, 'member update'));
    },
  },
]);
