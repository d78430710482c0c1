/** A service on three members with a password. The seed selects the order of the faults, their targets and the writes. */
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Etcd, Held } from '../../../src/library/index.ts';
import { byConnection, recodingProxy } from '../../support/servers/balancers.ts';
import { byDepth, seeds } from '../../support/depth.ts';
import { Random } from '../../support/random.ts';
import { all, eventually, open } from '../../unit/library/support.ts';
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

  async join(etcd: Etcd, client: number): Promise<void> {
    const work = async (held: Held): Promise<void> => {
      if (held.signal.aborted) return;
      if (this.holder) this.problems.push(`${client} began before ${this.holder.client} was told`);
      this.terms.push({ client, held });
      await new Promise((resolve) => held.signal.addEventListener('abort', resolve));
    };
    try {
      for (;;) await etcd[client === 0 ? 'lead' : 'withLock']('turn', work, { ttlSeconds: 2 });
    } catch (error) {
      this.problems.push(error);
    }
  }
}

/** In the second layout the cluster has a learner, and each client has one address for all members. */
const LAYOUTS = ['direct', 'behind proxies'] as const;
type Layout = (typeof LAYOUTS)[number];
const PROXIES = [byConnection, recodingProxy];

async function throughProxy(client: number, endpoints: readonly string[]): Promise<string> {
  const proxy = await PROXIES[client]!(endpoints);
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
      open({ endpoints: layout === 'direct' ? endpoints : await throughProxy(client, endpoints), user }),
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
