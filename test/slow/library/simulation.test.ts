/**
 * A service on three members. In the first part it has a password, and the seed selects the order of the faults, their
 * targets and the writes. The second part goes through every failure of one member, on every route.
 */
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { ClientDeps } from '../../../src/client/index.ts';
import type { Etcd, Held } from '../../../src/library/index.ts';
import { openEtcd } from '../../../src/library/open.ts';
import { byConnection, byRequest, recodingProxy, type StartBalancer } from '../../support/servers/balancers.ts';
import { findReleases } from '../../support/servers/binaries.ts';
import { byDepth, seeds } from '../../support/depth.ts';
import { Random } from '../../support/random.ts';
import { skipped } from '../../support/skipped.ts';
import { all, eventually, open } from '../../support/library.ts';
import { servers, Stage } from './stage.ts';

const SEEDS = seeds(byDepth({ full: 1, soak: 5 }));
const user = { name: 'root', password: 'secret' };
const range = { prefix: 'map/' };
const FLAGS = ['--auth-token-ttl=1', '--bcrypt-cost=4', '--heartbeat-interval=50', '--election-timeout=500'];

/** Contenders for one lock or election. Each holds it until its signal reports the loss. */
class Contest {
  readonly terms: { readonly client: number; readonly held: Held }[] = [];
  readonly problems: unknown[] = [];

  get holder() {
    return this.terms.find(({ held }) => !held.signal.aborted);
  }

  async join(etcd: Etcd, client: number, ttlSeconds = 2, name = 'turn'): Promise<void> {
    const work = async (held: Held): Promise<void> => {
      if (held.signal.aborted) return;
      if (this.holder) this.problems.push(`${client} began before ${this.holder.client} was told`);
      this.terms.push({ client, held });
      await new Promise((resolve) => held.signal.addEventListener('abort', resolve));
    };
    // The work ends only when its lock is lost, and `withLock` then rejects.
    const unlessLost = (error: unknown): void => {
      if (!String(error).includes('was lost during its work')) throw error;
    };
    try {
      for (;;) await etcd[client === 0 ? 'lead' : 'withLock'](name, work, { ttlSeconds }).catch(unlessLost);
    } catch (error) {
      this.problems.push(error);
    }
  }
}

/** In the second layout the cluster has a learner, and each client has one address for all members. */
const LAYOUTS = ['direct', 'behind proxies'] as const;
type Layout = (typeof LAYOUTS)[number];
const PROXIES = [byConnection, recodingProxy];

async function throughProxy(start: StartBalancer, endpoints: readonly string[]): Promise<string> {
  const proxy = await start(endpoints);
  onTestFinished(() => proxy.close());
  return proxy.url;
}

async function startService(binary: string, layout: Layout) {
  const stage = await Stage.open(binary, FLAGS);
  onTestFinished(() => stage.close());
  if (layout !== 'direct') await stage.addLearner(binary, FLAGS);
  const admin = await open({ endpoints: (await stage.route()).endpoints, user, timeoutMs: 10_000 });
  // A stall of half a second starts an election, which can lose a write or only its response.
  const { auth } = admin.rpc;
  await eventually(async () => (await auth.userList()).users.length > 0 || auth.userAdd(user));
  await eventually(async () => (await auth.roleList()).roles.length > 0 || auth.roleAdd({ name: 'root' }));
  await eventually(() => auth.userGrantRole({ user: 'root', role: 'root' }));
  await eventually(() => auth.authEnable());
  const routes = [await stage.route(), await stage.route()];
  const clients = await Promise.all(
    routes.map(async ({ endpoints }, client) =>
      open({ endpoints: layout === 'direct' ? endpoints : await throughProxy(PROXIES[client]!, endpoints), user }),
    ),
  );
  const contest = new Contest();
  const maps = await Promise.all(
    clients.map((etcd) => etcd.liveMap(range, { onError: (error) => void contest.problems.push(error) })),
  );
  for (const [index, etcd] of clients.entries()) {
    void contest.join(etcd, index);
    await etcd.register(`up/${index}`, '', { ttlSeconds: 3, onError: (error) => void contest.problems.push(error) });
  }
  return { stage, admin, routes, clients, contest, maps };
}

async function simulate(binary: string, layout: Layout, random: Random): Promise<Contest> {
  const { stage, admin, routes, clients, contest, maps } = await startService(binary, layout);
  // A proxy of requests answers pings itself, so it has to notice a silent member.
  const links = routes.slice(0, layout === 'direct' ? 2 : 1).flatMap((route) => route.links);
  async function write(): Promise<void> {
    for (let count = 0; count < 10; count++) {
      const [key, value] = [`map/${random.below(20)}`, random.below(1000)];
      const limits = { timeoutMs: 1000 };
      await eventually(() => (value < 300 ? admin.delete(key, limits) : admin.put(key, String(value), limits)));
    }
  }
  await write();
  const backup = await buffer(admin.snapshot());
  const faults = Object.entries({
    'partition of the holder, and compaction': async () => {
      const { client } = contest.terms.at(-1)!;
      for (const link of routes[client]!.links) link.silence(() => true);
      await write();
      await eventually(async () => admin.rpc.kv.compact({ revision: await admin.put('other', '') }));
      await eventually(() => expect(contest.holder?.client).toBe(1 - client));
      for (const link of routes[client]!.links) link.reset();
      stage.heal();
    },
    'partition of a member': () => stage.isolate(random.below(3)),
    'silent connections': async () => links.forEach((link) => link.forget()),
    'token expiry': async () => {
      await sleep(2100);
      for (const etcd of [admin, ...clients]) maps.push(await etcd.liveMap(range));
    },
    restore: async () => {
      await stage.kill(stage.members);
      await stage.restore(backup);
      // A restore drops all locks, so the cluster must stay down until their TTL has passed.
      await eventually(() =>
        expect([contest.holder, maps.some(({ isCurrent }) => isCurrent)]).toEqual([undefined, false]),
      );
      await stage.start(stage.members);
    },
  });
  await eventually(() => expect(contest.holder).toBeDefined());
  while (faults.length > 0) {
    const [name, inject] = faults.splice(random.below(faults.length), 1)[0]!;
    await inject();
    await write();
    await eventually(async () => {
      const stored = new Set(await all(admin.list(range), ({ key, value }) => [key, value]));
      for (const map of maps) expect([map.isCurrent, new Set(map)], name).toEqual([true, stored]);
      expect(contest.holder, name).toBeDefined();
      expect(await admin.count({ prefix: 'up/' }), name).toBe(2n);
    });
    stage.heal();
  }
  return contest;
}

const stages = servers.flatMap((server) => LAYOUTS.map((layout) => ({ ...server, layout })));

describe.each(stages)('a service on $name, $layout', ({ binary, layout }) => {
  it.each(SEEDS)(
    'live maps, locks and registered keys keep their guarantees under random faults (seed %i)',
    async (seed) => {
      const { problems, terms } = await simulate(binary, layout, new Random(seed));
      expect(problems).toEqual([]);
      expect(terms.length).toBeGreaterThanOrEqual(3);
    },
    300_000,
  );
});

const TTL_SECONDS = 20;
const ROUTES = { 'direct endpoints': undefined, 'a TCP balancer': byConnection, 'a balancer of requests': byRequest };
const FAILURES = {
  'cut off': (stage: Stage, member: number) => stage.isolate(member),
  frozen: async (stage: Stage, member: number) => stage.freeze(member),
  restarted: (stage: Stage, member: number) => stage.kill([member]).then(() => stage.start([member])),
};

/** A client whose first connection and watch go to the first of these members. It holds a lock that a rival waits for. */
async function startHolder(route: string, members: readonly string[], name: string, rival: Etcd) {
  const balancer = ROUTES[route as keyof typeof ROUTES];
  const endpoints = balancer ? await throughProxy(balancer, members) : members;
  const deps: ClientDeps = { random: () => 0 };
  const etcd = await openEtcd<string>({ endpoints, timeoutMs: 10_000 }, deps);
  onTestFinished(() => etcd.close());
  const contest = new Contest();
  const revisions: bigint[] = [];
  all(await etcd.watch(range), ({ revision }) => revisions.push(revision)).catch((error) =>
    contest.problems.push(error),
  );
  const map = await etcd.liveMap(range, { onError: (error) => void contest.problems.push(error) });
  void contest.join(etcd, 1, TTL_SECONDS, name);
  await eventually(() => expect(contest.holder).toBeDefined());
  void contest.join(rival, 2, TTL_SECONDS, name);
  return { name, balancer, etcd, contest, revisions, map };
}

async function checkFailure(binary: string, failure: keyof typeof FAILURES, role: string): Promise<void> {
  const stage = await Stage.open(binary);
  onTestFinished(() => stage.close());
  const victim = ((await stage.leader()) + (role === 'leader' ? 0 : 1)) % 3;
  const from = (step: number) => stage.members.map((at) => stage.endpoints[(victim + step + at) % 3]!);
  const admin = await open({ endpoints: from(0).slice(1) });
  const holders = await Promise.all(
    Object.keys(ROUTES).flatMap((route) =>
      stage.members.map((step) => startHolder(route, from(step), `${route}, ${step} after the victim`, admin)),
    ),
  );
  const written: bigint[] = [];
  void all(await admin.watch(range), ({ revision }) => written.push(revision));
  const write = (key: number) => eventually(() => admin.put(`map/${key}`, 'x'.repeat(1000)));
  const expectUpToDate = async (judged: typeof holders, revision: unknown) => {
    const stored = new Set(await all(admin.list(range), ({ key }) => key));
    expect(written).toContain(revision);
    for (const { name, map, revisions } of judged)
      expect([map.isCurrent, new Set(map.keys()), revisions], name).toEqual([true, stored, written]);
  };

  await FAILURES[failure](stage, victim);
  // A holder reads its key after one TTL, and gives up after a second TTL without an answer.
  for (const end = AbortSignal.timeout((2 * TTL_SECONDS + 2) * 1000); !end.aborted; await sleep(250))
    await write(written.length);
  const last = await write(written.length);
  // The documented limit: behind a balancer of requests, nothing shows that the member of a watch is frozen.
  const noticing = holders.filter(({ balancer }) => failure !== 'frozen' || balancer !== byRequest);
  await eventually(() => expectUpToDate(noticing, last));
  await Promise.all(holders.map(({ etcd }) => eventually(() => etcd.get('other'))));
  // A leader that thaws may revoke the leases that have expired by its own clock, so the locks are judged first.
  for (const { name, contest } of holders)
    expect([contest.terms.map(({ client, held }) => held.signal.reason ?? client), contest.problems], name).toEqual([
      [1],
      [],
    ]);

  stage.heal();
  await eventually(() => expectUpToDate(holders, last));
}

const realEtcd = findReleases(process.env, ['3.3', '3.5', '3.7']).slice(0, byDepth({ full: 1, soak: 3 }));
if (realEtcd.length === 0) skipped('a service outlasts every failure of one member', 'needs a real etcd');

describe.each(realEtcd)('one member of etcd $version fails', ({ etcd }) => {
  const failures = Object.keys(FAILURES) as (keyof typeof FAILURES)[];
  it.each(failures.flatMap((failure) => ['leader', 'follower'].map((role) => [role, failure] as const)))(
    'locks are kept, and watches and live maps get every change, on each route while a %s is %s',
    (role, failure) => checkFailure(etcd, failure, role),
    300_000,
  );
});
