import { afterEach, describe, expect, it } from 'vitest';
import {
  type Cluster,
  type ClusterOptions,
  startCluster,
  type TestHooks,
  useCluster,
} from '../../../src/embed/index.ts';

const clusters: Cluster[] = [];

async function start(options: ClusterOptions): Promise<Cluster> {
  // A busy machine may need more than the default of 10 seconds.
  const cluster = await startCluster({ startTimeoutMs: 50_000, clock: 'virtual', listen: false, ...options });
  clusters.push(cluster);
  return cluster;
}

afterEach(async () => {
  await Promise.all(clusters.splice(0).map((cluster) => cluster.stop()));
});

describe('a virtual clock', () => {
  it('a lease expires when the virtual clock passes its TTL, and not before', async () => {
    const cluster = await start({});
    const client = cluster.client();
    const { ID } = await client.leaseClient.leaseGrant({ TTL: 60 });
    await client.put('leased').value('value').lease(ID);
    await cluster.clock.advance(50_000);
    expect(await client.get('leased').string()).toBe('value');
    await cluster.clock.advance(15_000);
    expect(await client.get('leased').string()).toBeNull();
  });

  it.each(['memory', 'disk'] as const)(
    'advancing the virtual clock elects a new leader within a few election timeouts (storage: %s)',
    async (storage) => {
      const cluster = await start({ size: 3, storage });
      const lost = await cluster.waitForLeader();
      await lost.kill();
      const beforeMs = cluster.clock.nowMs();
      for (let waited = 0; cluster.leader === undefined && waited < 100; waited++) await cluster.clock.advance(100);
      await expect(cluster.waitForLeader()).resolves.toBe(cluster.leader);
      // A follower waits at most two election timeouts. About one vote in ten is split, which costs the same time
      // again.
      expect(cluster.clock.nowMs() - beforeMs).toBeLessThanOrEqual(10_000);
    },
  );

  it('waitForLeader does not advance the virtual clock', async () => {
    const cluster = await start({ size: 1 });
    await cluster.members[0]?.stop();
    const failure = cluster.waitForLeader({ timeoutMs: 20 });
    // The message is a single line, and the members' log is in its cause.
    await expect(failure).rejects.toThrow(
      /^no member became leader within 20 ms; .* until clock.advance\(\) is called$/,
    );
    await expect(failure).rejects.toMatchObject({
      cause: { message: expect.stringMatching(/\n {2}\w+: .*member=m1/) },
    });
  });

  it('a cluster on the system clock cannot be advanced', async () => {
    const cluster = await start({ clock: 'system' });
    expect(cluster.clock.isVirtual).toBe(false);
    await expect(cluster.clock.advance(1)).rejects.toThrow("start it with clock: 'virtual'");
  });
});

describe('requests while the time stands still', () => {
  // Between heartbeats, members defer some work with timers that have no delay.
  it.each([1, 3])('a cluster of %s members answers requests while its virtual clock stands still', async (size) => {
    const cluster = await start({ size });
    const client = cluster.client();
    await client.put('key').value('first');
    await cluster.clock.advance(50);
    await client.put('key').value('second');
    await cluster.clock.advance(37);
    expect(await client.get('key').string()).toBe('second');
    const watcher = await client.watch().key('key').startRevision('1').create();
    const seen = await new Promise((resolve) => void watcher.once('put', ({ value }) => resolve(value.toString())));
    expect(seen).toBe('first');
    await client.kv.compact({ revision: '3', physical: true });
    await expect(client.get('key').revision(2).exec()).rejects.toThrow('compacted');
  });
});

describe('members on a virtual clock', () => {
  it.each([1, 3])(
    'members can be added, removed and made leader without advancing the virtual clock (initial size %i)',
    async (size) => {
      const cluster = await start({ size });
      const beforeMs = cluster.clock.nowMs();
      const added = await cluster.addMember();
      await cluster.promote(await cluster.addLearner());
      await cluster.moveLeader(added);
      expect(cluster.leader).toBe(added);
      await cluster.removeMember('m1');
      expect([cluster.members.length, cluster.clock.nowMs()]).toEqual([size + 1, beforeMs]);
      await cluster.client().put('key').value('value');
      expect(await cluster.dump()).toEqual({ key: 'value' });
    },
  );
});

it('useCluster provides a leader for the next test, even if the previous test killed a majority', async () => {
  const works: (() => Promise<void>)[] = [];
  const hook: TestHooks['beforeAll'] = (work) => works.push(work);
  const options: ClusterOptions = { size: 3, clock: 'virtual', listen: false, data: { color: 'green' } };
  const cluster = useCluster(options, { beforeAll: hook, afterEach: hook, afterAll: hook });
  const [begin, renew, end] = works;
  await begin!();
  try {
    await cluster().client().put('color').value('red');
    await Promise.all(cluster().members.map((member) => member.kill()));
    await renew!();
    expect(await cluster().dump()).toEqual({ color: 'green' });
  } finally {
    await end!();
  }
});

describe('a long time', () => {
  const DAY_MS = 24 * 3600 * 1000;

  it.each([1, 3])(
    'a cluster of %s members keeps its leader when the virtual clock is advanced by a day',
    async (size) => {
      const cluster = await start({ size });
      const client = cluster.client();
      const leader = await cluster.waitForLeader();
      const before = await client.maintenance.status();
      const [long, short] = await Promise.all([DAY_MS, DAY_MS / 2].map((ms) => leased(cluster, ms / 1000)));
      await cluster.clock.advance(DAY_MS - 1000);
      expect(await cluster.dump()).toEqual({ [long!]: '' });
      await cluster.clock.advance(2000);
      expect(await cluster.dump()).toEqual({});
      expect(short).not.toBe(long);
      const after = await client.maintenance.status();
      expect([cluster.leader, after.raftTerm]).toEqual([leader, before.raftTerm]);
    },
  );

  it('a fault after a long idle period on the virtual clock still causes an election', async () => {
    const cluster = await start({ size: 3 });
    const leader = await cluster.waitForLeader();
    await cluster.clock.advance(DAY_MS);
    expect(cluster.leader).toBe(leader);
    const others = cluster.members.filter((member) => member !== leader);
    cluster.network.partition([leader], others);
    await cluster.clock.advance(60_000);
    expect(others).toContain(cluster.leader);
    cluster.leader!.pause();
    cluster.network.heal();
    await cluster.clock.advance(60_000);
    expect([leader, ...others].filter(({ isPaused }) => !isPaused)).toContain(cluster.leader);
  });

  it.each([1, 3])(
    'advancing the virtual clock in one large step or in many small steps causes the same events (%i members)',
    async (size) => {
      const lived = async (stepMs: number): Promise<unknown[]> => {
        const events: string[] = [];
        const started: Cluster[] = [];
        const log: ClusterOptions['log'] = ({ level, message, fields }) => {
          // Only some debug events repeat with every heartbeat.
          const [running] = started;
          if (running === undefined || level === 'debug') return;
          events.push(`${running.clock.nowMs()} ${String(fields['member'])} ${message}`);
        };
        const cluster = await start({ size, seed: 7, log });
        started.push(cluster);
        const pass = async (durationMs: number): Promise<void> => {
          for (let at = 0; at < durationMs; at += stepMs)
            await cluster.clock.advance(Math.min(stepMs, durationMs - at));
        };
        for (const seconds of [10, 31, 200]) await leased(cluster, seconds);
        await pass(40_000);
        const [first] = cluster.members;
        await first!.kill();
        if (size === 3) await pass(25_050);
        await first!.restart();
        await pass(20_000);
        return [...events.toSorted(), await cluster.dump()];
      };
      const [inSeconds, atOnce] = [await lived(1000), await lived(100_000)];
      expect(atOnce).toEqual(inSeconds);
      expect(atOnce.at(-1)).toEqual({ 200: '' });
    },
  );
});

/** Stores a key with a lease of this TTL. The key is named after the number of seconds. */
async function leased(cluster: Cluster, seconds: number): Promise<string> {
  const client = cluster.client();
  const { ID } = await client.leaseClient.leaseGrant({ TTL: seconds });
  await client.put(String(seconds)).value('').lease(ID);
  return String(seconds);
}
