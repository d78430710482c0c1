// @also mutation
/** Members whose disks stall. Across each write, the term, the leader or the log may change. */
import { afterEach, describe, expect, it } from 'vitest';
import type { Member } from '../../../../src/server/member/index.ts';
import { ANYONE, bytes, Lab, put, range, settle, text } from './support.ts';

let lab: Lab;
afterEach(() => lab.stop());

async function keysAt(member: Member): Promise<string[]> {
  await lab.until(() => member.hasLeader());
  const { kvs } = await lab.wait(member.kv.range(range('a', { range_end: bytes('z') }), ANYONE));
  return kvs.map(({ key }) => text(key));
}

/** Begins a put. The returned list gets the key when the put is acknowledged. */
function beginPut(member: Member, key: string, acknowledged: string[] = []): string[] {
  member.kv.put(put(key, 'x'), ANYONE).then(
    () => acknowledged.push(key),
    () => undefined,
  );
  return acknowledged;
}

function slowDown(member: Member, syncMs: number): void {
  lab.diskOf(member).beforeSync = () => new Promise((resolve) => void lab.clock.after(syncMs, resolve));
}

describe('entries of a deposed leader', () => {
  it.each([1, 2, 5])(
    '[inv 5] a leader whose disk stalls acknowledges none of %i puts that its successor replaces',
    async (count) => {
      lab = await Lab.start(3);
      const { leader: old, followers } = lab;
      lab.network.cut(old.id);
      const release = lab.stall(old);
      const acknowledged: string[] = [];
      for (let i = 0; i < count; i++) {
        beginPut(old, `lost${i}`, acknowledged);
        await lab.pass(100);
      }
      const next = await lab.leaderAmong(followers);
      for (const key of ['won1', 'won2']) await lab.write(next, key);
      lab.network.heal();
      await lab.until(() => old.leaderId === next.id);
      await lab.pass(200);
      release();
      expect(await keysAt(old)).toEqual(['won1', 'won2']);
      expect(acknowledged).toEqual([]);
      expect(await keysAt(await lab.restart(old))).toEqual(['won1', 'won2']);
    },
  );

  it('[inv 4] replaced entries do not return at a restart, and so cannot make a member vote for a stale candidate', async () => {
    const snapshots = new Set<number>();
    lab = await Lab.start(3, (_, i) => ({
      snapshotCount: 15,
      log: ({ message }) => {
        if (message === 'saved snapshot to disk') snapshots.add(i);
      },
    }));
    const { leader: old, followers } = lab;
    lab.network.cut(old.id);
    for (let i = 0; i < 20; i++) beginPut(old, `lost${i}`);
    const next = await lab.leaderAmong(followers);
    await lab.write(next, 'won');
    const stale = followers.find((member) => member !== next)!;
    lab.network.heal();
    lab.network.cut(stale.id);
    const won = ['won'];
    // The old leader's snapshot is at its last entry, and the replaced entries on its disk have higher indexes.
    while (!snapshots.has(lab.members.indexOf(old))) {
      won.push(`won${won.length}`);
      await lab.write(next, won.at(-1)!);
      await lab.pass(200);
    }
    lab.network.cut(next.id);
    await lab.restart(old);
    lab.network.heal();
    lab.network.cut(next.id);
    const last = await lab.leaderAmong(lab.members.filter((member) => member !== next));
    await lab.until(() => stale.leaderId === last.id);
    expect(await keysAt(stale)).toEqual(won.toSorted());
  });
});

describe('elections', () => {
  it('[inv 1] [inv 7] a candidate asks for votes only when its own term and vote are durable', async () => {
    lab = await Lab.start(3);
    const [candidate] = lab.followers as [Member];
    const release = lab.stall(candidate);
    const before = lab.network.sent.length;
    void lab.leader.maintenance.moveLeader({ targetID: candidate.id }, ANYONE).catch(() => undefined);
    await lab.until(() => candidate.term > lab.leader.term);
    await settle();
    expect(lab.network.sent.slice(before).filter(({ type }) => type === 'MsgVote')).toEqual([]);
    release();
    expect(await lab.leaderAmong([candidate])).toBe(candidate);
  });

  it('a cluster elects a leader although two syncs take longer than any election timeout', async () => {
    lab = await Lab.start(3);
    const { leader, followers } = lab;
    for (const member of followers) slowDown(member, 1100);
    lab.network.cut(leader.id);
    expect(followers).toContain(await lab.leaderAmong(followers));
  });
});

describe('a slow leader', () => {
  /** Starts three members with lease 1, and stalls the leader's disk until it has given way. Returns a healthy member. */
  async function stallLeader(): Promise<Member> {
    lab = await Lab.start(3);
    const { leader, followers } = lab;
    const [healthy] = followers as [Member];
    await lab.wait(healthy.lease.grant({ ID: 1n, TTL: 600n }, ANYONE));
    lab.stall(leader);
    await lab.write(healthy, 'a');
    await lab.pass(2500);
    expect(lab.leader).toBe(leader);
    await lab.leaderAmong(followers);
    return healthy;
  }

  it('a leader whose disk stalls gives way after three election timeouts, so that a revoked lease is not renewed', async () => {
    const healthy = await stallLeader();
    await lab.wait(healthy.lease.revoke({ ID: 1n }, ANYONE));
    expect((await lab.wait(healthy.lease.keepAlive(1n, ANYONE))).TTL).toBe(0n);
  });

  it('after a leader whose disk stalls has given way, a new lease can be renewed, and expires', async () => {
    const healthy = await stallLeader();
    await lab.wait(healthy.lease.grant({ ID: 2n, TTL: 2n }, ANYONE));
    await lab.write(healthy, 'lock', 'x', 2n);
    expect((await lab.wait(healthy.lease.keepAlive(2n, ANYONE))).TTL).toBe(2n);
    await lab.pass(3000, 100);
    expect(await lab.read(healthy, 'lock')).toBeUndefined();
  });

  it.each([
    { what: 'the only member', size: 1, leaderMs: 6000, followerMs: [] },
    { what: 'the leader of two members', size: 2, leaderMs: 6000, followerMs: [0] },
    { what: 'a leader with only one fast follower', size: 3, leaderMs: 6000, followerMs: [0, 6000] },
    { what: 'the leader of a cluster on one slow disk', size: 3, leaderMs: 4000, followerMs: [3900, 3900] },
    { what: 'a busy leader that is always behind its followers', size: 3, leaderMs: 1200, followerMs: [0, 0] },
  ])('$what does not give way, and goes on serving', async ({ size, leaderMs, followerMs }) => {
    lab = await Lab.start(size);
    const { leader, followers } = lab;
    const { term } = leader;
    slowDown(leader, leaderMs);
    for (const [i, member] of followers.entries()) slowDown(member, followerMs[i]!);
    const acknowledged: string[] = [];
    for (let i = 0; i < 25; i++) {
      beginPut(leader, `k${i}`, acknowledged);
      await lab.pass(500, 100);
    }
    expect([lab.leader, leader.term]).toEqual([leader, term]);
    expect(acknowledged).toContain('k0');
  });
});
