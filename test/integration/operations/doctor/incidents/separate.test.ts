/** The state after a plain restore or a first start without configuration, and nodes whose address has changed. */
import { join } from 'node:path';
import { expect } from 'vitest';
import { printedCommands } from '../../../../support/printed-commands.ts';
import { shellQuote } from '../../../../support/processes/run.ts';
import { commandIn, describeIncidents, nextFix, writeKeptKey } from './incident.ts';
import { onNode } from './on-node.ts';
import { endpointsOf, eventually, type Host, initialCluster, type Scene } from './scene.ts';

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

/** Keeps the cluster of `kept`, and adds the other hosts to it as the fix says. */
async function joinAsTold(scene: Scene, fix: string, kept: readonly Host[], others: readonly Host[]): Promise<void> {
  const members = [...kept];
  const commands = printedCommands(fix).map((command) => command.replace('KEPT-ENDPOINT', kept[0]?.clientUrl ?? ''));
  const update = commands.find((command) => command.includes('member update'));
  if (update !== undefined) await scene.paste(update.replace('KEPT-URL', kept[0]?.peerUrl ?? ''));
  for (const host of others) await host.wipe();
  for (const host of others) {
    const command = (commands.at(-1) ?? '').replace('NAME', host.name).replace('PEER-URL', host.peerUrl);
    await eventually(() => scene.paste(command));
    members.push(host);
    host.start({
      'initial-cluster': initialCluster(members),
      'initial-cluster-state': 'existing',
      'force-new-cluster': undefined,
    });
    await host.serves();
  }
}

describeIncidents('the state after a plain restore, or a first start without configuration', [
  {
    cause: 'three restored clusters with equal IDs',
    code: 'separate-clusters',
    build: async (scene) => {
      await restorePlainly(scene, allThree(scene), scene.host(1).peerUrl);
      return [endpointsOf(...allThree(scene))];
    },
    cure: (scene, fix) => joinAsTold(scene, fix, allThree(scene).slice(0, 1), allThree(scene).slice(1)),
  },
  {
    cause: 'three restored clusters that are all listed at localhost',
    code: 'separate-clusters',
    build: async (scene) => {
      await restorePlainly(scene, allThree(scene), DEFAULT_PEER_URL);
      return [endpointsOf(...allThree(scene))];
    },
    cure: (scene, fix) => joinAsTold(scene, fix, allThree(scene).slice(0, 1), allThree(scene).slice(1)),
  },
  {
    cause: "three restored clusters, of which the kept cluster is listed at another host's peer URL",
    code: 'separate-clusters',
    build: async (scene) => {
      await restorePlainly(scene, allThree(scene), scene.host(3).peerUrl);
      return [endpointsOf(...allThree(scene))];
    },
    cure: (scene, fix) => {
      expect(fix).toContain(`If you keep ${scene.host(1).clientUrl} or ${scene.host(2).clientUrl},`);
      return joinAsTold(scene, fix, allThree(scene).slice(0, 1), allThree(scene).slice(1));
    },
  },
  {
    cause: 'three idle clusters that a package has started with the same flags',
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
    cure: (scene, fix) => joinAsTold(scene, fix, allThree(scene).slice(0, 1), allThree(scene).slice(1)),
  },
  {
    cause: 'a member that --force-new-cluster has split from two others',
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
      await scene.host(1).stop();
      scene.host(1).start({ 'force-new-cluster': undefined, 'listen-peer-urls': scene.host(1).peerUrl });
      await joinAsTold(scene, fix, allThree(scene).slice(0, 1), allThree(scene).slice(1));
    },
  },
  {
    cause: 'a member that is listed at localhost',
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
