/** Fixes that change the member list or move data, in states in which a precondition is missing. */
import { renameSync } from 'node:fs';
import { expect } from 'vitest';
import { printedCommands } from '../../../../support/printed-commands.ts';
import { shellQuote } from '../../../../support/processes/run.ts';
import { commandIn, describeIncidents, type Incident, nextFix } from './incident.ts';
import { follow, onNode } from './on-node.ts';
import { replaceAsTold } from './replace.ts';
import { endpointsOf, eventually, type Host, initialCluster, memberId, type Scene } from './scene.ts';

type Cure = NonNullable<Incident['cure']>;

const twoVoters = ['even-voters'];
const needsLearners = { notOn: { '3.3': 'etcd 3.3 has no learners' } };
const allThree = (scene: Scene): Host[] => [1, 2, 3].map((number) => scene.host(number));

/** Retries, because etcd refuses a change of the member list for some seconds after its peer connections have changed. */
const pastes =
  (words: string): Cure =>
  async (scene, fix) => {
    const command = commandIn(fix, words);
    await eventually(() => scene.paste(command));
  };

/** Pastes the missing step, and then follows the fix that `doctor` prints next on the node. */
const pastesBeforeJoining =
  (words: string, number: number): Cure =>
  async (scene, fix) => {
    expect(fix).not.toContain('member add');
    await pastes(words)(scene, fix);
    await scene.settles();
    return follow(scene, scene.host(number), await nextFix(scene, onNode(scene, scene.host(number))));
  };

const joining = (...hosts: Host[]) => ({
  'initial-cluster': initialCluster(hosts),
  'initial-cluster-state': 'existing',
});

async function withLearner(scene: Scene): Promise<[Host, Host]> {
  const [first, second] = [await scene.one(), scene.host(2)];
  await first.go('member', 'add', second.name, '--learner', `--peer-urls=${second.peerUrl}`);
  return [first, second];
}

async function withRunningLearner(scene: Scene): Promise<[Host, Host]> {
  const [first, second] = await withLearner(scene);
  second.start(joining(first, second));
  await second.go('get', 'health', '--consistency=s');
  await eventually(async () => expect(await first.go('member', 'list')).toContain(second.clientUrl));
  return [first, second];
}

describeIncidents('a member is gone for good, or does not vote', [
  {
    cause: 'a member whose host is gone',
    code: 'member-down',
    build: async (scene) => {
      const [first, , third] = await scene.three();
      await third.wipe();
      await scene.settles();
      return [endpointsOf(first)];
    },
    cure: pastes('member remove'),
    remains: twoVoters,
  },
  {
    cause: 'a fourth voter that never started',
    code: 'member-not-started',
    build: async (scene) => {
      const [first] = await scene.three();
      await first.go('member', 'add', 'm4', `--peer-urls=${scene.host(4).peerUrl}`);
      await scene.settles();
      return [endpointsOf(first)];
    },
    cure: pastes('member remove'),
  },
  {
    cause: 'a learner that never started',
    code: 'learner-not-started',
    ...needsLearners,
    build: async (scene) => [endpointsOf((await withLearner(scene))[0])],
    cure: pastes('member remove'),
  },
  {
    cause: 'a learner that is gone',
    isGoneForGood: true,
    code: 'learner-unreachable',
    ...needsLearners,
    build: async (scene) => {
      const [first, second] = await withRunningLearner(scene);
      await second.wipe();
      return [endpointsOf(first), '--only=members,learners'];
    },
    cure: pastes('member remove'),
  },
  {
    cause: 'a learner that has caught up',
    code: 'learner-ready',
    ...needsLearners,
    build: async (scene) => [endpointsOf((await withRunningLearner(scene))[0])],
    cure: pastes('member promote'),
    remains: twoVoters,
  },
]);

/** Starts a cluster of one member whose member list has etcd's default peer URL. */
async function listedAtLocalhost(scene: Scene): Promise<Host> {
  const first = await scene.one();
  await first.go('member', 'update', await memberId(first, first), '--peer-urls=http://localhost:9380');
  return first;
}

describeIncidents('a step is missing before a member can be added', [
  {
    cause: 'a new node whose only peer is listed at localhost',
    code: 'member-not-added',
    build: async (scene) => onNode(scene, scene.host(2), joining(await listedAtLocalhost(scene), scene.host(2))),
    cure: pastesBeforeJoining('member update', 2),
    remains: twoVoters,
  },
  {
    cause: 'a new node whose cluster has a dead voter',
    isGoneForGood: true,
    code: 'member-not-added',
    build: async (scene) => {
      const [first, second, third] = await scene.three();
      await third.wipe();
      await scene.settles();
      return onNode(scene, scene.host(4), joining(first, second, third, scene.host(4)));
    },
    cure: pastesBeforeJoining('member remove', 4),
  },
  {
    cause: 'a member that was started as a new cluster beside a member that is listed at localhost',
    code: 'wrong-cluster',
    build: async (scene) => {
      const [first, second] = [await listedAtLocalhost(scene), scene.host(2)];
      second.start({ 'initial-cluster': initialCluster([first, second]) });
      await second.logs(/cluster ID mismatch/i);
      return [endpointsOf(second)];
    },
    cure: async (scene, fix) => {
      const [first, second] = [scene.host(1), scene.host(2)];
      await scene.paste(commandIn(fix, 'member update'));
      await second.wipe();
      await eventually(() => scene.paste(commandIn(fix, 'member add').replace('NAME', second.name)));
      second.start(joining(first, second));
    },
    remains: twoVoters,
  },
]);

/** Gives each of three members a snapshot of its own, with another revision, and stops them. */
async function withOwnSnapshots(scene: Scene): Promise<Host[]> {
  const hosts = await scene.three();
  for (const host of hosts) {
    await host.go('put', host.name, 'a');
    await host.go('snapshot', 'save', `${host.name}.db`);
  }
  for (const host of hosts) await host.stop();
  return hosts;
}

const restoreAs = (scene: Scene, { name, dataDir }: Host, file: string): Promise<string> =>
  scene.paste(`etcdutl snapshot restore ${shellQuote(file)} --as=${name} --data-dir=${shellQuote(dataDir)} --replace`);

const fromDifferentFiles = (argsOf: (scene: Scene) => string[]): Pick<Incident, 'build' | 'cure'> => ({
  build: async (scene) => {
    const hosts = await withOwnSnapshots(scene);
    for (const host of hosts) await restoreAs(scene, host, `${host.name}.db`);
    for (const host of hosts) host.start();
    for (const host of hosts) await host.logs(/cluster ID mismatch/i);
    return argsOf(scene);
  },
  cure: async (scene, fix) => {
    expect(fix).toMatch(
      /^(on m1: )?(if they were restored, )?keep the data directories.*restore that same file on every member/,
    );
    for (const host of allThree(scene)) await host.stop();
    for (const host of allThree(scene)) await restoreAs(scene, host, 'm3.db');
    for (const host of allThree(scene)) host.start();
  },
});

/** Starts one cluster whose members were restored from the given snapshots. Returns the arguments for `doctor`. */
async function withDifferentData(scene: Scene, fileOf: (host: Host) => string): Promise<string[]> {
  const hosts = await withOwnSnapshots(scene);
  // Without --as, the cluster ID does not depend on the file.
  for (const host of hosts) {
    await host.wipe();
    const flags = `--name=${host.name} --initial-cluster=${initialCluster(hosts)} --initial-advertise-peer-urls=${host.peerUrl}`;
    await scene.paste(`etcdutl snapshot restore '${fileOf(host)}' --data-dir='${host.dataDir}' ${flags}`);
  }
  for (const host of hosts) host.start();
  await scene.settles();
  return [endpointsOf(...hosts), '--hash'];
}

/** @param walDir the `--wal-dir` of the removed member, below the scene's directory */
const removedWithWalDir = (walDir: string): Pick<Incident, 'build' | 'cure'> => ({
  build: async (scene) => {
    scene.host(3).flags = { 'wal-dir': `${scene.directory}/${walDir}` };
    const [first, , third] = await scene.three();
    const id = await memberId(first, third);
    await third.stop();
    await first.go('member', 'remove', id);
    return onNode(scene, third);
  },
  cure: async (scene, fix) => {
    const args = await follow(scene, scene.host(3), fix);
    for (const file of ['db', '*.wal'])
      expect(await scene.shell(`find . -path '*.old-*' -name '${file}'`), file).not.toBe('');
    return args;
  },
});

describeIncidents('the data of a member has to be replaced', [
  { cause: 'a removed member with a separate --wal-dir', code: 'member-removed', ...removedWithWalDir('fast/wal') },
  {
    cause: 'a removed member whose --wal-dir is the usual folder',
    code: 'member-removed',
    ...removedWithWalDir('m3.data/member/wal'),
  },
  {
    cause: 'members of which no two have the same data',
    code: 'data-differ',
    build: (scene) => withDifferentData(scene, ({ name }) => `${name}.db`),
    cure: async (scene, fix) => {
      expect(fix).toContain('restore it on all members');
      const hosts = allThree(scene);
      const save = commandIn(fix, 'snapshot save');
      for (const { name, clientUrl } of hosts)
        await scene.paste(save.replace('FILE', `now-${name}.db`).replace('URL', clientUrl));
      const help = await scene.paste(commandIn(fix, 'help recovery'));
      const restore = /^ +(etcd\w+ snapshot restore now\.db .*)$/m.exec(help)?.[1] ?? 'false';
      for (const host of hosts) await host.stop();
      const command = restore.replace('now.db', 'now-m3.db');
      for (const { name, dataDir } of hosts)
        await scene.paste(command.replace('NAME', name).replace('DATA-DIR', shellQuote(dataDir)));
      for (const host of hosts) host.start();
      for (const host of hosts) expect(await host.go('get', 'm', '--prefix')).toBe('m1\na\nm2\na\nm3\na\n');
    },
  },
  {
    cause: 'members that were restored from different files',
    code: 'initial-cluster-differs',
    ...fromDifferentFiles((scene) => [endpointsOf(...allThree(scene))]),
  },
  {
    cause: 'members that were restored from different files, on a node',
    code: 'foreign-data',
    ...fromDifferentFiles((scene) => onNode(scene, scene.host(1))),
  },
  {
    cause: 'a member whose data differs from the data of the majority',
    code: 'data-differ',
    build: (scene) => withDifferentData(scene, ({ name }) => (name === 'm3' ? 'm1.db' : 'm3.db')),
    cure: async (scene, fix) => {
      const third = scene.host(3);
      expect(fix).toContain('replace m3, which differs from the majority');
      await scene.paste(commandIn(fix, 'snapshot save').replace('FILE', 'odd.db').replace('URL', third.clientUrl));
      await third.wipe();
      await replaceAsTold(scene, third, fix);
    },
  },
  {
    cause: 'a member that was started as a cluster of its own, when only the other members are asked',
    code: 'wrong-cluster',
    build: async (scene) => {
      const [first, , third] = await scene.three();
      await third.wipe();
      third.start({ 'initial-cluster': initialCluster([third]) });
      await scene.settles();
      return [endpointsOf(first)];
    },
    cure: async (scene, fix) => {
      await scene.host(3).wipe();
      await replaceAsTold(scene, scene.host(3), fix);
    },
  },
  {
    cause: 'a member whose data directory was replaced by a restore while it ran',
    code: 'foreign-data',
    build: async (scene) => {
      const host = await scene.one();
      await host.go('snapshot', 'save', 'backup.db');
      await scene.paste('etcdutl snapshot restore backup.db --as=m1 --data-dir=restored');
      await host.go('put', 'only-in-the-running-member', 'a');
      renameSync(`${host.dataDir}/member`, `${scene.directory}/moved`);
      renameSync(`${scene.directory}/restored/member`, `${host.dataDir}/member`);
      return onNode(scene, host);
    },
    cure: async (scene, fix) => {
      await scene.paste(printedCommands(fix)[0] ?? 'false');
      const read = fix.includes('snapshot save')
        ? 'etcdutl snapshot get running-*.db only --prefix'
        : 'cat running.jsonl';
      expect(await scene.paste(read)).toContain('only-in-the-running-member');
      await scene.host(1).stop();
      scene.host(1).start();
    },
  },
  {
    cause: 'the only member, whose data directory was moved away while it ran',
    code: 'data-lost',
    build: async (scene) => {
      // etcd exits when it next tries to purge old files, unless it keeps all of them.
      const host = await scene.one({ 'max-snapshots': '0', 'max-wals': '0' });
      renameSync(`${host.dataDir}/member`, `${scene.directory}/moved`);
      return onNode(scene, host);
    },
    cure: async (scene, fix) => {
      const host = scene.host(1);
      const hasSnapshot = fix.includes('snapshot save');
      expect(hasSnapshot).toBe(scene.release.series === '3.7');
      await scene.paste(commandIn(fix, hasSnapshot ? 'snapshot save' : 'export'));
      await host.stop();
      if (hasSnapshot) await restoreAs(scene, host, /running-\w+\.db/.exec(fix)?.[0] ?? '');
      host.start();
      await host.serves();
      if (!hasSnapshot) await scene.paste(commandIn(fix, 'import'));
    },
  },
]);
