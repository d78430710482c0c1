/** The columns of the matrix: states of the cluster, and events while a command runs. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { base64 } from '../support/servers/gateway.ts';
import { lastingPorts } from '../support/servers/ports.ts';
import { eventually } from '../support/until.ts';
import { type Result, runProcess, stepVariables } from './execute.ts';
import type { ServerOptions } from './servers.ts';
import { APP_USER, ROOT } from './store.ts';
import type { World } from './world.ts';

/**
 * The conditions that a command may need and a state may lack.
 * - `members`: every member serves requests
 * - `addresses`: each member can be reached at its own URL
 * - `voters`: there is no learner, which refuses most requests
 * - `endpoints`: no endpoint accepts a request and then fails it, since a write is never retried elsewhere
 * - `history`: earlier revisions and keys are still there
 * - `keys`: the cluster has keys
 * - `agreement`: all members have the same data
 * - `answers`: something listens at every given endpoint that is not a member's
 * - `transactions`: transactions without a put are accepted, which etcd 3.3 refuses once its file has passed the quota
 * - `second prefix`: the user may write under `/shop/` too
 * - `names`: a snapshot has the keys under the names that the endpoint shows
 * - `solitude`: nothing else changes the cluster or the files meanwhile
 */
export type Condition =
  | 'quorum'
  | 'members'
  | 'addresses'
  | 'voters'
  | 'endpoints'
  | 'space'
  | 'root'
  | 'history'
  | 'keys'
  | 'agreement'
  | 'answers'
  | 'transactions'
  | 'second prefix'
  | 'names'
  | 'solitude'
  | 'disk';

export interface State {
  readonly lacks: readonly Condition[];
  readonly servers?: Partial<ServerOptions>;
  /** Whether the state replaces the members' data by calling `World.restart`. */
  readonly replacesData?: boolean;
  /** The state concerns the command's own process, so it also applies to commands without a cluster. */
  readonly isLocal?: boolean;
  /** The state depends on how etcd's file grows. */
  readonly needsRealEtcd?: boolean;
  /**
   * The gate has only the states that are the most likely to cost data: for all commands, or for those that change a
   * cluster or a file.
   */
  readonly inGate?: 'all' | 'writers';
  readonly enter?: (world: World) => Promise<unknown>;
  /** Runs the command as a process. `midway` is the number of a step in the middle of its work. */
  readonly run?: (world: World, line: string, midway: number) => Promise<Result[]>;
}

const QUOTA_BYTES = 245 * 4096;

/** Makes a write that the last member misses. */
const writeLate = ({ store }: World) => store.put({ '/app/late': 'late' });

async function isolateLast(world: World): Promise<void> {
  world.store.servers.isolate(2, BigInt((await world.store.status(2)).header.member_id));
  await writeLate(world);
}

async function killLast(world: World): Promise<void> {
  await world.members[2]!.kill();
  await writeLate(world);
}

async function signIn(world: World, user: typeof ROOT, folders = ['/app']): Promise<void> {
  await world.store.enableAuth(folders);
  world.user = user;
}

const untilLeaderless = ({ store }: World, member: number) =>
  eventually(async () => ((await store.status(member)).leader ?? '0') === '0');

async function fill({ store }: World): Promise<void> {
  const request = { key: base64('/other/fill'), value: base64('f'.repeat(100_000)) };
  await eventually(async () => {
    await store.callOnce('kv/put', request).catch(() => undefined);
    return 'alarms' in (await store.call('maintenance/alarm'));
  });
  for (const member of [1, 2]) await store.sync(member);
}

/** etcd admits a write by the size of its file at the last commit, so writes that just fit take the file past the quota. */
async function overfill(world: World): Promise<void> {
  const { store } = world;
  await eventually(async () => {
    const sizes = await Promise.all([0, 1, 2].map(async (member) => Number((await store.status(member)).dbSize)));
    const smallest = Math.min(...sizes);
    if (smallest >= QUOTA_BYTES) return true;
    const { alarms = [] } = await store.call<{ alarms?: object[] }>('maintenance/alarm');
    for (const alarm of alarms) await store.call('maintenance/alarm', { ...alarm, action: 'DEACTIVATE' });
    const request = { key: base64('/other/fill'), value: base64('f'.repeat(QUOTA_BYTES - smallest - 1000)) };
    await Promise.allSettled([1, 2].map(() => store.callOnce('kv/put', request, sizes.indexOf(smallest))));
    return false;
  });
  await fill(world);
  await store.delete('/other/fill');
}

async function changeLeader({ store }: World): Promise<void> {
  const { header, leader } = await store.status(1);
  await store.makeLeader(leader === header.member_id ? 2 : 1);
}

/**
 * Pauses the command at a step while `act` runs. The number of steps varies a little, so the command may exit earlier.
 */
async function pauseAt(world: World, line: string, step: number, act: (pid: number) => unknown): Promise<Result> {
  const file = world.path('paused');
  let isRunning = true;
  const running = runProcess(line, { ...world.env, ...stepVariables(file, step) }).finally(() => (isRunning = false));
  const pausedPid = () => (existsSync(file) ? Number(readFileSync(file, 'utf8')) : 0);
  await eventually(() => !isRunning || pausedPid() > 0);
  if (isRunning) await act(pausedPid());
  rmSync(file, { force: true });
  return running;
}

export const states = {
  healthy: { inGate: 'all', lacks: [], isLocal: true },
  'member down': { lacks: ['members'], enter: killLast },
  // An alias still lists a member that was removed. In 'member down', the first endpoint is down too.
  'first endpoint down': {
    lacks: ['answers'],
    enter: async (world) => (world.deadEndpoints = [`http://127.0.0.1:${(await lastingPorts(1))[0]}`]),
  },
  'member frozen': {
    lacks: ['members', 'endpoints'],
    enter(world) {
      world.members[2]!.freeze();
      return writeLate(world);
    },
  },
  'member cut off': {
    inGate: 'all',
    lacks: ['members', 'endpoints'],
    enter: (world) => isolateLast(world).then(() => untilLeaderless(world, 2)),
  },
  'member lagging': {
    lacks: ['endpoints', 'solitude'],
    async enter(world) {
      await isolateLast(world);
      setTimeout(() => world.store.servers.heal(), 600);
    },
  },
  'member diverged': {
    lacks: ['agreement'],
    replacesData: true,
    enter: (world) => world.save('now.db').then(() => world.restart(['now.db', 'now.db', 'past.db'])),
  },
  'member never started': {
    replacesData: true,
    lacks: ['members'],
    enter: (world) => world.save('now.db').then(() => world.restart(['now.db', 'now.db'])),
  },
  learner: {
    lacks: ['voters'],
    async enter({ store }) {
      await store.servers.addLearner(async (url) => {
        await store.call('cluster/member/add', { peerURLs: [url], isLearner: true });
        for (const member of [1, 2]) await store.sync(member);
      });
      await eventually(async () => (await store.members()).every(({ name }) => name !== undefined));
      for (const member of [1, 2]) await store.sync(member);
    },
  },
  'no quorum': {
    lacks: ['quorum', 'members', 'endpoints'],
    async enter(world) {
      await Promise.all(world.members.slice(1).map((member) => member.kill()));
      world.store.hasQuorum = false;
      await untilLeaderless(world, 0);
    },
  },
  NOSPACE: { lacks: ['space', 'transactions'], servers: { quotaBytes: QUOTA_BYTES }, enter: fill },
  'past the quota': {
    lacks: ['space', 'transactions'],
    servers: { quotaBytes: QUOTA_BYTES },
    needsRealEtcd: true,
    enter: overfill,
  },
  restored: {
    lacks: ['history'],
    replacesData: true,
    enter: (world) => world.restart(['past.db', 'past.db', 'past.db']),
  },
  'restored, and past the old revision': {
    inGate: 'all',
    lacks: ['history'],
    replacesData: true,
    async enter(world) {
      await world.restart(['past.db', 'past.db', 'past.db']);
      for (let count = 0; count < 10; count++) await world.store.put({ [`/app/c/${count}`]: 'after' });
    },
  },
  wiped: {
    replacesData: true,
    lacks: ['history', 'keys'],
    enter: (world) => world.restart([undefined, undefined, undefined]),
  },
  password: { lacks: [], enter: (world) => signIn(world, ROOT) },
  'password, member down': { lacks: ['members'], enter: (world) => signIn(world, ROOT).then(() => killLast(world)) },
  'non-root user': { lacks: ['root', 'second prefix'], enter: (world) => signIn(world, APP_USER) },
  'user with two prefixes': { lacks: ['root'], enter: (world) => signIn(world, APP_USER, ['/app', '/shop']) },
  'low server limits': { lacks: [], servers: { maxTxnOps: 8, maxRequestBytes: 6000 } },
  'compaction midway': {
    lacks: ['solitude', 'history'],
    run: async (world, line, step) => [await pauseAt(world, line, step, () => world.store.compact())],
  },
  'leader change midway': {
    lacks: ['solitude', 'endpoints'],
    run: async (world, line, step) => [await pauseAt(world, line, step, () => changeLeader(world))],
  },
  'killed midway, run again': {
    inGate: 'writers',
    lacks: ['solitude'],
    isLocal: true,
    async run(world, line, step) {
      await pauseAt(world, line, step, (pid) => process.kill(pid, 'SIGKILL'));
      return [await runProcess(line, world.env)];
    },
  },
  'twice at once': {
    inGate: 'writers',
    lacks: ['solitude'],
    isLocal: true,
    async run(world, line, step) {
      let second: Promise<Result> | undefined;
      // The second run may wait for the first.
      const first = await pauseAt(world, line, step, () =>
        Promise.race([(second = runProcess(line, world.env)), sleep(1500)]),
      );
      return second ? [first, await second] : [first];
    },
  },
  // A limit on the size of files makes writes fail as a full disk does, and needs no privileges.
  'full disk': {
    inGate: 'all',
    lacks: ['disk'],
    isLocal: true,
    async run(world, line) {
      const result = await runProcess(line, world.env, 'ulimit -f 16; exec "$@" >"$HOME/stdout"');
      return [{ ...result, out: readFileSync(world.path('stdout'), 'utf8') }];
    },
  },
  'slow reader': {
    lacks: [],
    isLocal: true,
    async run(world, line) {
      for (const marker of ['began', 'ended', 'read']) rmSync(world.path(marker), { force: true });
      const reader =
        'dd bs=1 count=1 2>/dev/null; : >"$HOME/began"; until [ -e "$HOME/read" ]; do sleep 0.05; done; cat';
      const running = runProcess(line, world.env, `{ "$@"; code=$?; : >"$HOME/ended"; exit $code; } | { ${reader}; }`);
      await eventually(() => existsSync(world.path('began')));
      const endMs = Date.now() + world.timeoutMs + 200;
      await eventually(() => existsSync(world.path('ended')) || Date.now() > endMs);
      if (!existsSync(world.path('ended'))) await world.store.compact();
      writeFileSync(world.path('read'), '');
      return [await running];
    },
  },
} satisfies Record<string, State>;

export type StateName = keyof typeof states;
