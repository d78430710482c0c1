/** The faults and the cures of a sequence, and how a seed picks its steps. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { delaySyncs, metricOf, whyNoStrace } from '../../integration/operations/doctor/incidents/load.ts';
import { endpointsOf } from '../../integration/operations/doctor/incidents/scene.ts';
import { type FAULTS, type Fault, MIN_LOOP, type Setup } from '../../support/doctor-judge/truth.ts';
import type { Random } from '../../support/random.ts';
import { eventually } from '../../support/until.ts';
import { planned } from './planned.ts';
import { has, isHealthy, isThree, rotate, serves, type Step, write } from './step.ts';
import type { World } from './world.ts';

const MISSPELT = 'snapshot-cuont';
export const canStall = whyNoStrace() === undefined;

/** Waits until the current run has logged a message, unless the member's log level hides it. */
async function logs(
  { member, setup }: World,
  message: RegExp,
  level: 'info' | 'warn',
  { since = 0, timeoutMs = 60_000 } = {},
): Promise<void> {
  if (level === 'info' && setup.isQuiet) return;
  await eventually(
    () => {
      member.collect();
      return member.diary.lines.slice(since).some(({ run, text }) => run === member.diary.run && message.test(text));
    },
    { timeoutMs },
  );
}

async function failStarts(world: World, random: Random, fault: Fault, fail: () => Promise<void> | void): Promise<void> {
  const count = random.pick([1, 3, 4]);
  for (let turn = 0; turn < count; turn++) {
    if (turn > 0) world.member.scheduleRestart();
    await fail();
    world.ledger.noteFailedStart(fault);
  }
}

async function kill(world: World): Promise<void> {
  await world.member.kill();
  world.ledger.noteKill();
}

async function killAndStart(world: World): Promise<void> {
  await kill(world);
  world.member.scheduleRestart();
  await world.start();
}

const faults: Record<string, Step> = {
  stop: {
    weight: 3,
    isPossible: serves,
    async run(world) {
      await world.stop();
      world.ledger.cause('stop');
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
      world.ledger.noteStop('stopping');
      world.ledger.cause('stop');
    },
  },
  kill: { weight: 2, isPossible: serves, run: kill },
  'kill and start again': {
    weight: 2,
    isPossible: serves,
    run: killAndStart,
  },
  'kill and start again three times': {
    weight: 2,
    isPossible: serves,
    async run(world, random) {
      const rotatesAt = random.below(6);
      for (let turn = 0; turn < MIN_LOOP; turn++) {
        await killAndStart(world);
        if (turn === rotatesAt) rotate(world);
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
      world.ledger.cause('quota');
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
      world.ledger.cause('stall');
      world.ledger.cure('stall');
    },
  },
  'cut a peer off': {
    weight: 5,
    isPossible: isThree,
    async run(world, random) {
      const peer = world.scene.host(3).process;
      world.member.collect();
      const since = world.member.diary.lines.length;
      if (random.below(2) === 0) peer.pause();
      else await peer.kill();
      // A follower need not log that another follower hangs, and the judge looks at the lines that there are.
      await logs(world, /became inactive/, 'info', { since, timeoutMs: 8000 }).catch(() => undefined);
      world.ledger.cause('peer');
    },
  },
  'kill both peers': {
    weight: 3,
    isPossible: isThree,
    async run(world) {
      world.member.collect();
      const since = world.member.diary.lines.length;
      for (const peer of world.peers) await peer.stop();
      await logs(world, /quorum is not active|is starting a new election/, 'info', { since });
      world.ledger.cause('peer', 'quorum');
    },
  },
};

const cures: Record<string, Step> = {
  'finish the stop': {
    weight: 1,
    isPossible: ({ ledger }) => ledger.process === 'stopping',
    run: (world) => world.stop(),
  },
  'remove the cause and start': {
    weight: 1,
    isPossible: ({ ledger }) => ledger.process === 'down',
    async run(world) {
      world.squatter?.close();
      if (world.ledger.standing.has('flag')) world.member.edit({ [MISSPELT]: undefined });
      await world.start();
    },
  },
  'make room and disarm': {
    weight: 8,
    isPossible: (world) => has('quota')(world) && serves(world),
    async run(world, random) {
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
      // Clients keep writing while the operator works.
      if (random.below(2) === 0) await world.ask(host, 'put', 'refused', 'x');
      await host.go('alarm', 'disarm');
      world.ledger.cure('quota');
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
      world.ledger.cure('peer', 'quorum');
    },
  },
};

/** The step that causes each fault in a healthy cluster, and what it needs. */
export const GOALS: Record<(typeof FAULTS)[number], Partial<Setup> & { readonly step: string }> = {
  stop: { step: 'stop' },
  kill: { step: 'kill' },
  port: { step: 'take the port' },
  flag: { step: 'misspell a flag' },
  'pre-start': { step: 'fail ExecStartPre', wrapper: 'systemd' },
  quota: { step: 'fill the quota' },
  peer: { step: 'cut a peer off', size: 3 },
  quorum: { step: 'kill both peers', size: 3 },
  stall: { step: 'stall the disk', size: 1 },
  loop: { step: 'kill and start again three times' },
};

/** Picks one of the steps that are possible now, and runs it. @param wanted the step to pick if it is possible */
export async function takeStep(
  world: World,
  random: Random,
  onPicked: (name: string) => void,
  wanted?: string,
): Promise<void> {
  const possible = Object.entries({ ...planned, ...faults, ...cures }).filter(([, step]) => step.isPossible(world));
  let left = random.next() * possible.reduce((sum, [, { weight }]) => sum + weight, 0);
  const [name, step] =
    possible.find(([each]) => each === wanted) ?? possible.find(([, { weight }]) => (left -= weight) < 0) ?? [];
  if (name === undefined || step === undefined) throw new Error('no step is possible');
  onPicked(name);
  await step.run(world, random);
}
