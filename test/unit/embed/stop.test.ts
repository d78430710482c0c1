import { expect, it } from 'vitest';
import { type Cluster, startCluster } from '../../../src/embed/index.ts';

/**
 * Starts every kind of call that can block, mostly while waiting for a leader. Watches are left out, because an etcd3
 * watch waits for a server forever.
 */
function callAll(cluster: Cluster): Record<string, () => Promise<unknown>> {
  const client = cluster.client();
  const [first, , last] = cluster.members;
  return {
    put: async () => client.put('key').value('2'),
    get: async () => client.get('key').string(),
    grant: () => client.leaseClient.leaseGrant({ TTL: 10 }),
    waitForLeader: () => cluster.waitForLeader(),
    addMember: () => cluster.addMember(),
    addLearner: () => cluster.addLearner(),
    promote: () => cluster.promote(last!),
    moveLeader: () => cluster.moveLeader(last!),
    removeMember: () => cluster.removeMember(last!),
    dump: () => cluster.dump(),
    clear: () => cluster.clear(),
    snapshot: () => cluster.snapshot(),
    restart: () => first!.restart(),
    ...(cluster.clock.isVirtual && { advance: () => cluster.clock.advance(3_600_000) }),
  };
}

it.each(['system', 'virtual'] as const)(
  'all pending calls end when a cluster with the %s clock is stopped',
  async (clock) => {
    const cluster = await startCluster({ size: 3, clock, listen: false });
    await cluster.client().put('key').value('1');
    await Promise.all(cluster.members.slice(0, 2).map((member) => member.kill()));
    const waiting = new Set<string>();
    const begin = (when: string): Promise<unknown>[] =>
      Object.entries(callAll(cluster)).map(async ([name, call]) => {
        waiting.add(`${name} ${when}`);
        await call().catch(() => undefined);
        waiting.delete(`${name} ${when}`);
      });
    const before = begin('before');
    expect(waiting.size).toBe(before.length);
    await cluster.stop();
    const all = Promise.all([...before, ...begin('after')]);
    await expect.poll(() => [...waiting]).toEqual([]);
    await all;
    expect(cluster.members.some(({ isRunning }) => isRunning)).toBe(false);
  },
);

it('stopping a cluster while addMember is in progress ends that call and leaves no member running', async () => {
  for (let turns = 0; turns < 12; turns++) {
    const cluster = await startCluster({ size: 3 });
    const adding = cluster.addMember().catch(() => undefined);
    for (let turn = 0; turn < turns; turn++) await new Promise(setImmediate);
    await cluster.stop();
    await adding;
    expect(cluster.members.filter(({ isRunning }) => isRunning)).toEqual([]);
  }
});
