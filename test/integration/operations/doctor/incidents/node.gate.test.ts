/** Incidents that can be diagnosed only on a member's own node. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { runPrinted } from '../../../../support/printed-commands.ts';
import { manifest } from '../../../../support/host/node-layouts.ts';
import { shellQuote } from '../../../../support/processes/run.ts';
import { describeIncidents, type Incident } from './incident.ts';
import { failsToStart, follow, MANIFESTS, onNode, put, putProcess, putStartTime } from './on-node.ts';
import { endpointsOf, eventually, type Host, initialCluster, memberId, type Scene } from './scene.ts';

/** An address reserved for documentation, which no machine has. etcd only tries to listen on it. */
const FOREIGN_ADDRESS = '192.0.2.7';
const twoVoters = ['even-voters'];

const followOn = (number: number): Pick<Incident, 'cure'> => ({
  cure: (scene, fix) => follow(scene, scene.host(number), fix),
});

async function withAddedMember(scene: Scene): Promise<[Host, Host]> {
  const [first, second] = [await scene.one(), scene.host(2)];
  await first.go('member', 'add', second.name, `--peer-urls=${second.peerUrl}`);
  return [first, second];
}

/** Replaces a member's data by a restore of its own snapshot, and starts it again. */
async function restore(scene: Scene, host: Host, flags = ''): Promise<void> {
  await host.go('snapshot', 'save', 'saved.db');
  await host.wipe();
  const command = `etcdutl snapshot restore saved.db --data-dir=${shellQuote(host.dataDir)} ${flags}`;
  expect(await runPrinted(command, { cwd: scene.directory })).toMatchObject({ code: 0 });
  host.start();
  await host.serves();
}

/** Makes the fake node show an API server process that has run since the given time. */
function apiServerSince(scene: Scene, host: Host, timeMs: number): void {
  const command = ['kube-apiserver', `--etcd-servers=${host.clientUrl}`];
  put(scene, `${MANIFESTS}/kube-apiserver.yaml`, manifest('kube-apiserver', [{ name: 'kube-apiserver', command }]));
  putProcess(scene, 200, command);
  putStartTime(scene, 200, timeMs);
}

describeIncidents('on its node, a member does not join', [
  {
    cause: 'a new member that was started with the state new',
    isNightly: true,
    code: 'cluster-state-new',
    build: async (scene) => {
      const [first, second] = await withAddedMember(scene);
      second.start({ 'initial-cluster': initialCluster([first, second]) });
      await second.logs(/cluster ID mismatch/i);
      return onNode(scene, second);
    },
    ...followOn(2),
    remains: twoVoters,
  },
  {
    cause: 'a new member with the old data of another cluster',
    code: 'foreign-data',
    build: async (scene) => {
      const [first, second] = await withAddedMember(scene);
      second.start();
      await second.serves();
      await second.process.stop();
      const joining = { 'initial-cluster': initialCluster([first, second]), 'initial-cluster-state': 'existing' };
      return onNode(scene, second, joining);
    },
    ...followOn(2),
    remains: twoVoters,
  },
  {
    cause: 'a new member whose --initial-cluster has a member too many',
    isNightly: true,
    code: 'initial-cluster-differs',
    build: async (scene) => {
      const [first, second] = await withAddedMember(scene);
      const flags = { 'initial-cluster': initialCluster([first, second, scene.host(3)]) };
      await failsToStart(second, { ...flags, 'initial-cluster-state': 'existing' }, /member count is unequal/);
      return onNode(scene, second);
    },
    ...followOn(2),
    remains: twoVoters,
  },
  {
    cause: 'a new member that nobody has added',
    isNightly: true,
    code: 'member-not-added',
    build: async (scene) => {
      const [first, second] = [await scene.one(), scene.host(2)];
      const flags = { 'initial-cluster': initialCluster([first, second]), 'initial-cluster-state': 'existing' };
      await failsToStart(second, flags, /member count is unequal/);
      return onNode(scene, second);
    },
    ...followOn(2),
    remains: twoVoters,
  },
  {
    cause: 'a member that was wiped but not removed',
    code: 'data-lost',
    build: async (scene) => {
      const [, , third] = await scene.three();
      await third.wipe();
      await failsToStart(third, {}, /has already been bootstrapped/);
      return onNode(scene, third);
    },
    ...followOn(3),
  },
  {
    cause: 'a wiped member that was started with the state existing',
    isNightly: true,
    code: 'data-lost',
    build: async (scene) => {
      const hosts = await scene.three();
      const [first, , third] = hosts;
      // Choose the leader before the wipe, because a leader elected afterwards would send the member all data again.
      const id = await memberId(first, first);
      await eventually(() => scene.go(endpointsOf(...hosts), 'move-leader', id));
      await third.go('put', 'a', 'b');
      await third.wipe();
      await failsToStart(third, { 'initial-cluster-state': 'existing' }, /is out of range/);
      return onNode(scene, third);
    },
    ...followOn(3),
  },
  {
    cause: 'a member that was removed',
    isNightly: true,
    code: 'member-removed',
    build: async (scene) => {
      const [first, , third] = await scene.three();
      const id = await memberId(first, third);
      await third.stop();
      await first.go('member', 'remove', id);
      return onNode(scene, third);
    },
    ...followOn(3),
  },
  {
    cause: 'a member that is only stopped',
    isNightly: true,
    code: 'member-stopped',
    build: async (scene) => {
      const host = await scene.one();
      await host.stop();
      return onNode(scene, host);
    },
    ...followOn(1),
  },
]);

describeIncidents('on its node, the state after a restore', [
  {
    cause: 'a member that is listed at localhost, as after a restore without flags',
    isNightly: true,
    code: 'peer-url-differs',
    build: async (scene) => {
      const host = await scene.one();
      // The default port may belong to an etcd of this host.
      const url = 'http://localhost:9390';
      await restore(scene, host, `--initial-cluster=default=${url} --initial-advertise-peer-urls=${url}`);
      return onNode(scene, host);
    },
  },
  {
    cause: 'an API server that was not restarted',
    isNightly: true,
    code: 'api-server-not-restarted',
    build: async (scene) => {
      const host = await scene.one();
      apiServerSince(scene, host, Date.now() - 60_000);
      const own = `--name=m1 --initial-cluster=${initialCluster([host])} --initial-advertise-peer-urls=${host.peerUrl}`;
      await restore(scene, host, own);
      return onNode(scene, host);
    },
    cure: async (scene) => apiServerSince(scene, scene.host(1), Date.now()),
  },
  {
    cause: 'an API server that calls an etcd that is gone',
    isNightly: true,
    code: 'api-server-without-etcd',
    build: async (scene) => {
      const args = onNode(scene, await scene.one());
      apiServerSince(scene, scene.host(9), Date.now());
      return args;
    },
    cure: async (scene, fix) => {
      expect(fix).toContain(`to ${scene.host(1).clientUrl}`);
      apiServerSince(scene, scene.host(1), Date.now());
    },
  },
  {
    cause: 'a leftover --force-new-cluster',
    code: 'force-new-cluster',
    build: async (scene) => {
      const host = await scene.one();
      // After a kill, this flag discards the last writes, whose commit etcd has not recorded yet.
      await host.process.stop();
      host.start({ 'force-new-cluster': 'true' });
      await host.serves();
      return onNode(scene, host);
    },
    ...followOn(1),
  },
  {
    cause: 'a definition that the process has not got',
    isNightly: true,
    code: 'definition-differs',
    build: async (scene) => onNode(scene, await scene.one(), { 'snapshot-count': '5000' }),
    ...followOn(1),
  },
  {
    cause: 'a second manifest',
    code: 'duplicate-manifest',
    build: async (scene) => {
      const args = onNode(scene, await scene.one());
      put(scene, `${MANIFESTS}/etcd.yaml.bak`, readFileSync(join(scene.directory, MANIFESTS, 'etcd.yaml'), 'utf8'));
      return args;
    },
    cure: async (scene, fix) => void (await scene.paste(/`(.*)FOLDER`/.exec(fix)?.[1] + shellQuote(scene.directory))),
  },
]);

describeIncidents("on its node, a node's address changed", [
  {
    cause: 'a definition with the old address',
    isNightly: true,
    code: 'address-not-on-node',
    build: async (scene) => {
      const host = await scene.one();
      await host.stop();
      await failsToStart(
        host,
        { 'listen-peer-urls': `http://${FOREIGN_ADDRESS}:9380` },
        /cannot assign requested address/,
      );
      return onNode(scene, host);
    },
    ...followOn(1),
  },
  {
    cause: 'a member list with the old address of a stopped member',
    isNightly: true,
    code: 'peer-url-differs',
    build: async (scene) => {
      const [, , third] = await scene.three();
      await third.stop();
      await scene.settles();
      third.address = scene.address(33);
      return onNode(scene, third);
    },
    ...followOn(3),
  },
  {
    cause: 'a member list with the old address',
    isNightly: true,
    code: 'peer-url-differs',
    build: async (scene) => {
      const [, , third] = await scene.three();
      await third.stop();
      third.address = scene.address(33);
      third.start();
      await third.serves();
      return onNode(scene, third);
    },
  },
]);
