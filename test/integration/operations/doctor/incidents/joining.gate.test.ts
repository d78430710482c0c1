/** Members that do not join, and clusters that never form, as `doctor` sees them from outside. */
import { expect } from 'vitest';
import { describeIncidents, firstCommandOf, flagsIn, nextFix } from './incident.ts';
import { follow, onNode } from './on-node.ts';
import { endpointsOf, eventually, type Host, initialCluster, type Scene } from './scene.ts';

/** From outside, nothing shows what the member needs. So the first screen leads to its host, where the second has the cure. */
async function onThirdHost(scene: Scene, fix: string): Promise<void> {
  expect(firstCommandOf(fix)).toBe('etcdctl doctor --local');
  await follow(scene, scene.host(3), await nextFix(scene, onNode(scene, scene.host(3))));
}

/** A cluster of one member, to which a second voter was added. It has no quorum until that voter runs. */
async function withAddedVoter(scene: Scene): Promise<[Host, Host]> {
  const [first, second] = [await scene.one(), scene.host(2)];
  await first.go('member', 'add', second.name, `--peer-urls=${second.peerUrl}`);
  await first.shows(/^etcd_server_has_leader 0/m);
  return [first, second];
}

/** Starts a member with the flags that a fix names. */
function startAsTold(host: Host, fix: string): void {
  const flags = flagsIn(fix.replace('NAME=', `${host.name}=`));
  expect(flags).toMatchObject({ 'initial-cluster-state': 'existing' });
  host.start(flags);
}

async function wipeAndRejoinSecond(scene: Scene, fix: string): Promise<void> {
  await scene.host(2).wipe();
  startAsTold(scene.host(2), fix);
}

const MISMATCH = /cluster ID mismatch/i;
const twoVoters = ['even-voters'];

describeIncidents('a member does not join, or the cluster never forms', [
  {
    cause: 'a second voter that never started',
    code: 'member-not-started',
    build: async (scene) => [endpointsOf((await withAddedVoter(scene))[0])],
    cure: async (scene, fix) => startAsTold(scene.host(2), fix),
    remains: twoVoters,
  },
  {
    cause: 'a second voter that cannot run at its peer URL',
    isNightly: true,
    code: 'member-not-started',
    build: async (scene) => [endpointsOf((await withAddedVoter(scene))[0])],
    cure: async (scene, fix) => {
      expect(fix).toContain('start m1 once with --force-new-cluster');
      await scene.host(1).stop();
      scene.host(1).start({ 'force-new-cluster': 'true' });
    },
  },
  {
    cause: 'a new member that was started with the state new',
    isNightly: true,
    code: 'wrong-cluster',
    build: async (scene) => {
      const [first, second] = await withAddedVoter(scene);
      second.start({ 'initial-cluster': initialCluster([first, second]) });
      await second.logs(MISMATCH);
      return [endpointsOf(first)];
    },
    cure: wipeAndRejoinSecond,
    remains: twoVoters,
  },
  {
    cause: 'a new member that was started with the state new, when only that member is asked',
    isNightly: true,
    code: 'wrong-cluster',
    build: async (scene) => {
      const [first, second] = await withAddedVoter(scene);
      second.start({ 'initial-cluster': initialCluster([first, second]) });
      await second.logs(MISMATCH);
      return [endpointsOf(second)];
    },
    cure: wipeAndRejoinSecond,
    remains: twoVoters,
  },
  {
    cause: 'a new member with the data of an old cluster',
    isNightly: true,
    code: 'wrong-cluster',
    build: async (scene) => {
      scene.host(2).start();
      await scene.host(2).serves();
      return [endpointsOf((await withAddedVoter(scene))[0])];
    },
    // Only its own host shows that the old cluster has no keys.
    cure: async (scene, fix) => {
      expect(fix).toMatch(/etcdctl doctor --local$/);
      const second = scene.host(2);
      await second.process.stop();
      const joining = { 'initial-cluster': initialCluster([scene.host(1), second]) };
      await follow(scene, second, await nextFix(scene, onNode(scene, second, joining)));
    },
    remains: twoVoters,
  },
  {
    cause: 'a new member whose --initial-cluster differs from the member list',
    isNightly: true,
    code: 'member-not-started',
    build: async (scene) => {
      const [first, second] = await withAddedVoter(scene);
      second.start({
        'initial-cluster': initialCluster([first, second, scene.host(3)]),
        'initial-cluster-state': 'existing',
      });
      await second.logs(/member count is unequal/);
      return [endpointsOf(first)];
    },
    cure: async (scene, fix) => {
      await scene.host(2).stop();
      startAsTold(scene.host(2), fix);
    },
    remains: twoVoters,
  },
  {
    cause: 'a member that was wiped but not removed',
    code: 'member-down',
    build: async (scene) => {
      const [first, , third] = await scene.three();
      await third.wipe();
      third.start();
      await third.logs(/has already been bootstrapped/);
      await eventually(() => expect(third.process.alive).toBe(false));
      await scene.settles();
      return [endpointsOf(first)];
    },
    cure: onThirdHost,
  },
  {
    cause: 'a member that was permanently removed',
    isNightly: true,
    code: 'endpoint-unreachable',
    build: async (scene) => {
      const [first, second, third] = await scene.three();
      const [id = ''] = /^\w+(?=, started, m3)/m.exec(await first.go('member', 'list')) ?? [];
      await first.go('member', 'remove', id);
      await eventually(() => expect(third.process.alive).toBe(false));
      await scene.settles();
      return [endpointsOf(first, second, third)];
    },
    cure: onThirdHost,
  },
  {
    cause: 'a member that waits for two others that were not started',
    isNightly: true,
    code: 'no-leader',
    build: async (scene) => {
      scene.host(1).start({ 'initial-cluster': initialCluster([1, 2, 3].map((number) => scene.host(number))) });
      await eventually(async () => expect((await fetch(`${scene.host(1).peerUrl}/members`)).ok).toBe(true));
      return [endpointsOf(scene.host(1))];
    },
    cure: async (scene, fix) => {
      expect(fix).toMatch(/^on the other members' hosts, find out why etcd is down/);
      for (const number of [2, 3]) scene.host(number).start(scene.host(1).flags);
    },
  },
  {
    cause: 'members that were first started with different tokens',
    isNightly: true,
    code: 'initial-cluster-differs',
    build: async (scene) => {
      const hosts = [1, 2, 3].map((number) => scene.host(number));
      for (const host of hosts)
        host.start({ 'initial-cluster': initialCluster(hosts), 'initial-cluster-token': host.name });
      for (const host of hosts) await host.logs(MISMATCH);
      return [endpointsOf(...hosts)];
    },
    cure: async (scene, fix) => {
      expect(fix).toMatch(/^if they were restored, keep the data .* Only if the cluster is new .* rename the folder/);
      const hosts = [1, 2, 3].map((number) => scene.host(number));
      for (const host of hosts) await host.wipe();
      for (const host of hosts) host.start({ 'initial-cluster-token': 'one' });
    },
  },
  {
    cause: 'a member that its peers cannot reach',
    isNightly: true,
    code: 'peer-url-unreachable',
    notOn: { '3.3': 'the member works through its own connections, and 3.3 has no metric of the connections to it' },
    build: async (scene) => {
      const [first, , third] = await scene.three();
      await third.stop();
      third.start({ 'listen-peer-urls': `http://${scene.address(9)}:9380` });
      await scene.settles();
      await first.logs(/prober detected unhealthy|health check for peer/);
      return [endpointsOf(first)];
    },
    cure: async (scene, fix) => {
      await scene.host(3).stop();
      scene.host(3).start({ 'listen-peer-urls': /--listen-peer-urls=([^)]+)/.exec(fix)?.[1] });
    },
  },
  {
    cause: 'a member whose process hangs',
    isNightly: true,
    code: 'member-unreachable',
    build: async (scene) => {
      const [first, , third] = await scene.three();
      third.process.pause();
      for (const host of [first, scene.host(2)]) await host.serves();
      return [endpointsOf(first, third)];
    },
    cure: async (scene, fix) => {
      expect(fix).toContain('restart etcd there');
      await scene.host(3).stop();
      scene.host(3).start();
    },
  },
]);
