/** The planned work of a sequence. None of it is a fault. */
import { initialCluster } from '../../integration/operations/doctor/incidents/scene.ts';
import { eventually } from '../../support/until.ts';
import { isThree, rotate, serves, type Step, write } from './step.ts';

const HOUR_MS = 3600_000;

export const planned: Record<string, Step> = {
  restart: {
    weight: 4,
    isPossible: serves,
    async run(world) {
      await world.stop();
      await world.start();
    },
  },
  'restart four times': {
    weight: 2,
    isPossible: (world) => serves(world) && world.peers.length === 0,
    async run(world) {
      for (let turn = 0; turn < 4; turn++) {
        await world.stop();
        await world.start();
      }
    },
  },
  // Debian's package starts etcd under the host's name, before anybody has configured it.
  'rename the member': {
    weight: 1,
    isPossible: (world) => world.isHealthy && world.peers.length === 0,
    async run(world) {
      await world.stop();
      const name = `${world.host.flags['name'] ?? world.host.name}x`;
      world.member.edit({ name, 'initial-cluster': `${name}=${world.host.peerUrl}` });
      await world.start();
    },
  },
  defragment: { weight: 1, isPossible: serves, run: async ({ host }) => void (await host.go('defrag')) },
  'back up': { weight: 1, isPossible: serves, run: async ({ host }) => void (await host.go('snapshot', 'save', 'b')) },
  'rotate the log': {
    weight: 2,
    isPossible: serves,
    run: async (world) => rotate(world),
  },
  'wait two hours': {
    weight: 3,
    isPossible: serves,
    async run(world) {
      world.member.moveBack(2 * HOUR_MS);
      world.ledger.noteWait();
    },
  },
  // etcd keeps the files of its log until its next snapshot, and tries to remove the oldest file at each start.
  'fill a file of the write-ahead log, and restart': {
    weight: 0.3,
    isPossible: (world) => world.isHealthy && world.peers.length === 0,
    async run(world) {
      await write(world, async ({ kv }) => {
        for (let turn = 0; turn < 48; turn++) await kv.deleteRange({ key: Buffer.alloc(1_400_000, 'k') });
      });
      await world.stop();
      await world.start();
    },
  },
  'remove a member': {
    weight: 4,
    isPossible: isThree,
    async run(world) {
      const { host, peers } = world;
      const leaving = world.scene.host(3);
      const [id = ''] = /^\w+(?=, started, m3)/m.exec(await host.go('member', 'list')) ?? [];
      // The answer is lost if the leader is removed, so the list decides.
      await eventually(
        async () => {
          await world.ask(host, 'member', 'remove', id);
          return !(await host.go('member', 'list')).includes(id);
        },
        { intervalMs: 1000 },
      );
      world.peers = peers.filter((peer) => peer !== leaving);
      await leaving.stop();
      // Its supervisor starts it once more, and it learns of its removal.
      leaving.start();
      await eventually(() => !leaving.process.alive);
      await leaving.wipe();
      world.ledger.happened.add('peer');
    },
  },
  'add a member': {
    weight: 6,
    isPossible: (world) => world.isHealthy && world.peers.length === 1,
    async run(world) {
      const joining = world.scene.host(3);
      await eventually(
        async () => {
          await world.ask(world.host, 'member', 'add', joining.name, `--peer-urls=${joining.peerUrl}`);
          return (await world.host.go('member', 'list')).includes(joining.peerUrl);
        },
        { intervalMs: 1000 },
      );
      for (const peer of world.peers) await peer.go('get', 'probe');
      world.peers.push(joining);
      joining.start({ 'initial-cluster': initialCluster(world.hosts), 'initial-cluster-state': 'existing' });
      await joining.serves();
    },
  },
};
