/** The planned work, the faults and the cures from which a seed picks its sequence. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { delaySyncs, metricOf, whyNoStrace, withClient } from '../../integration/operations/doctor/incidents/load.ts';
import { endpointsOf, initialCluster } from '../../integration/operations/doctor/incidents/scene.ts';
import type { Fault } from '../../support/doctor-judge/truth.ts';
import type { Random } from '../../support/random.ts';
import { eventually } from '../../support/until.ts';
import type { World } from './world.ts';

interface Step {
  /** How often the step is picked, compared with the other steps that are possible. */
  readonly weight: number;
  isPossible(world: World): boolean;
  run(world: World, random: Random): Promise<void>;
}

const HOUR_MS = 3600_000;
const MISSPELT = 'snapshot-cuont';
const canStall = whyNoStrace() === undefined;

const isHealthy = (world: World): boolean => world.isHealthy;
/** The member serves, although it may refuse writes. */
const serves = ({ standing }: World): boolean => [...standing].every((fault) => fault === 'quota');
const has = (fault: Fault) => (world: World) => world.standing.has(fault);
const isThree = (world: World): boolean => world.isHealthy && world.peers.length === 2;

/** Waits until the current run has logged a message, unless the member's log level hides it. */
async function logs({ member, setup }: World, message: RegExp, level: 'info' | 'warn'): Promise<void> {
  if (level === 'info' && setup.isQuiet) return;
  await eventually(() => {
    member.collect();
    return member.diary.lines.some(({ run, text }) => run === member.diary.run && message.test(text));
  });
}

async function failStarts(world: World, random: Random, fault: Fault, fail: () => Promise<void> | void): Promise<void> {
  const count = random.pick([1, 3, 4]);
  for (let turn = 0; turn < count; turn++) {
    if (turn > 0) world.member.scheduleRestart();
    await fail();
  }
  world.cause(fault);
  world.happened.add('loop');
}

async function kill(world: World): Promise<void> {
  await world.member.kill();
  world.process = 'down';
  if (++world.recentCrashes > 1) world.happened.add('loop');
  world.cause('kill');
}

/** Writes through the client library, because a process for each write would take too long. */
const write = (world: World, turn: Parameters<typeof withClient>[1]) => withClient(world.host, turn);

const planned: Record<string, Step> = {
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
  defragment: { weight: 1, isPossible: serves, run: async ({ host }) => void (await host.go('defrag')) },
  'back up': { weight: 1, isPossible: serves, run: async ({ host }) => void (await host.go('snapshot', 'save', 'b')) },
  'rotate the log': {
    weight: 2,
    isPossible: serves,
    async run({ member, logged }) {
      member.collect();
      member.diary.rotate();
      logged.clear();
    },
  },
  'wait two hours': {
    weight: 3,
    isPossible: serves,
    async run(world) {
      world.member.moveBack(2 * HOUR_MS);
      world.recentCrashes = 0;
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
      world.happened.add('peer');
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

const faults: Record<string, Step> = {
  stop: {
    weight: 3,
    isPossible: serves,
    async run(world) {
      await world.stop();
      world.cause('stop');
    },
  },
  'begin a stop that a watch delays': {
    weight: 2,
    isPossible: isHealthy,
    async run(world) {
      const { host, scene } = world;
      const options = { env: { ETCDCTL_API: '3' }, stdio: 'ignore' } as const;
      world.watcher = spawn(scene.release.etcdctl, [endpointsOf(host), 'watch', 'key'], options);
      await eventually(async () => (await metricOf(host, 'etcd_debugging_mvcc_watcher_total')) > 0);
      world.member.beginStop();
      await logs(world, /shutting down/, 'info');
      world.process = 'stopping';
      world.cause('stop');
    },
  },
  kill: { weight: 2, isPossible: serves, run: kill },
  'kill and start again': {
    weight: 3,
    isPossible: serves,
    async run(world, random) {
      for (let count = random.pick([1, 3]); count > 0; count--) {
        await kill(world);
        world.member.scheduleRestart();
        await world.start();
      }
    },
  },
  'take the port': {
    weight: 3,
    isPossible: serves,
    async run(world, random) {
      await world.stop();
      const { hostname, port } = new URL(world.host.peerUrl);
      world.squatter = createServer((socket) => socket.on('error', () => undefined).end('busy\n'));
      await once(world.squatter.listen(Number(port), hostname), 'listening');
      await failStarts(world, random, 'port', () => world.member.startInVain('1/FAILURE'));
    },
  },
  'misspell a flag': {
    weight: 2,
    isPossible: serves,
    async run(world, random) {
      await world.stop();
      world.member.edit({ [MISSPELT]: '5' });
      await failStarts(world, random, 'flag', () => world.member.startInVain('2/INVALIDARGUMENT'));
    },
  },
  'fail ExecStartPre': {
    weight: 4,
    isPossible: (world) => serves(world) && world.setup.wrapper === 'systemd',
    async run(world, random) {
      await world.stop();
      await failStarts(world, random, 'pre-start', () => world.member.failBeforeStart());
    },
  },
  'fill the quota': {
    weight: 5,
    isPossible: isHealthy,
    async run(world) {
      const value = Buffer.alloc(500_000);
      await eventually(async () => {
        await write(world, async ({ kv }) => {
          for (let turn = 0; turn < 4; turn++) await kv.put({ key: Buffer.from('big'), value });
        }).catch(() => undefined);
        return (await world.host.go('alarm', 'list')).includes('NOSPACE');
      });
      world.cause('quota');
    },
  },
  'stall the disk': {
    weight: 2,
    isPossible: (world) => canStall && world.isHealthy && world.peers.length === 0,
    async run(world) {
      await delaySyncs(world.host, 1050, async () => {
        await world.host.go('put', 'a', 'b');
        await logs(world, /slow fdatasync|sync duration/, 'warn');
      });
      world.cause('stall');
      world.standing.delete('stall');
    },
  },
  'cut a peer off': {
    weight: 5,
    isPossible: isThree,
    async run(world, random) {
      const peer = world.scene.host(3).process;
      if (random.below(2) === 0) peer.pause();
      else await peer.kill();
      world.cause('peer');
    },
  },
  'kill both peers': {
    weight: 3,
    isPossible: isThree,
    async run(world) {
      for (const peer of world.peers) await peer.stop();
      world.cause('peer', 'quorum');
    },
  },
};

const cures: Record<string, Step> = {
  'finish the stop': { weight: 1, isPossible: ({ process }) => process === 'stopping', run: (world) => world.stop() },
  'remove the cause and start': {
    weight: 1,
    isPossible: ({ process }) => process === 'down',
    async run(world) {
      world.squatter?.close();
      if (world.standing.has('flag')) world.member.edit({ [MISSPELT]: undefined });
      await world.start();
    },
  },
  'make room and disarm': {
    weight: 8,
    isPossible: (world) => has('quota')(world) && serves(world),
    async run(world) {
      const { host } = world;
      await host.go('del', 'big');
      const [, revision = ''] = /"revision":(\d+)/.exec(await host.go('get', 'big', '-w=json')) ?? [];
      await world.ask(host, 'compaction', '--physical', revision);
      for (const each of world.hosts) {
        await eventually(async () => {
          await each.go('defrag');
          return Number(/"dbSize":(\d+)/.exec(await each.go('endpoint', 'status', '-w=json'))?.[1]) < 1_000_000;
        });
      }
      await host.go('alarm', 'disarm');
      world.standing.delete('quota');
    },
  },
  'bring the peers back': {
    weight: 1,
    isPossible: has('peer'),
    async run(world) {
      for (const peer of world.peers) {
        if (peer.process.alive) peer.process.resume();
        else peer.start();
      }
      for (const peer of world.peers) await peer.serves();
      world.standing.delete('peer');
      world.standing.delete('quorum');
    },
  },
};

/** Picks one of the steps that are possible now, and runs it. */
export async function takeStep(world: World, random: Random, onPicked: (name: string) => void): Promise<void> {
  const possible = Object.entries({ ...planned, ...faults, ...cures }).filter(([, step]) => step.isPossible(world));
  let left = random.next() * possible.reduce((sum, [, { weight }]) => sum + weight, 0);
  const [name, step] = possible.find(([, { weight }]) => (left -= weight) < 0) ?? [];
  if (name === undefined || step === undefined) throw new Error('no step is possible');
  onPicked(name);
  await step.run(world, random);
}
