// @also mutation
/** A leader that was paused or cut off does not know at once that it has a successor. */
import { afterEach, describe, expect, it } from 'vitest';
import { MemberClock } from '../../../../src/embed/member-clock.ts';
import { TxnRequest } from '../../../../src/protocol/wire/gen/rpc/kv.ts';
import type { Member } from '../../../../src/server/member/index.ts';
import { ANYONE, Lab, range, settle, valueOf } from './support.ts';

let lab: Lab;
afterEach(() => lab.stop());

const renew = async (member: Member, id: bigint): Promise<bigint> =>
  (await lab.wait(member.lease.keepAlive(id, ANYONE))).TTL;

/** Moves the leadership, and lets the old leader hear nothing of it. */
async function deposeSecretly(): Promise<{ old: Member; next: Member }> {
  const [old, next] = [lab.leader, lab.followers[0]!];
  lab.network.lets = ({ to }) => to !== old.id;
  void old.maintenance.moveLeader({ targetID: next.id }, ANYONE).catch(() => undefined);
  await lab.leaderAmong([next]);
  return { old, next };
}

describe('a deposed leader', () => {
  it('[inv 23] a deposed leader answers no read-only transaction from its old state', async () => {
    lab = await Lab.start(3);
    await lab.write(lab.leader, 'a', 'old');
    const { old, next } = await deposeSecretly();
    await lab.write(next, 'a', 'new');
    const seen = old.kv.txn(TxnRequest.fromPartial({ success: [{ request_range: range('a') }] }), ANYONE).then(
      ({ responses }) => valueOf(responses[0]!.response_range!),
      () => 'failed',
    );
    await settle();
    lab.network.lets = () => true;
    expect(await lab.wait(seen)).not.toBe('old');
  });

  it('[inv 31] a deposed leader does not say that a lease of its successor is over', async () => {
    lab = await Lab.start(3);
    await lab.write(lab.leader, 'a');
    const { old, next } = await deposeSecretly();
    await lab.wait(next.lease.grant({ ID: 1n, TTL: 60n }, ANYONE));
    const renewal = old.lease.keepAlive(1n, ANYONE).catch((error: Error) => error.message);
    const remaining = old.lease.timeToLive({ ID: 1n, keys: false }, ANYONE).catch((error: Error) => error.message);
    await settle();
    lab.network.lets = () => true;
    expect(await lab.wait(renewal)).toBe('not a primary lessor');
    expect(await lab.wait(remaining)).toBe('etcdserver: leader changed');
  });

  it('[inv 36] a deposed leader drops the revocations that it has not proposed yet', async () => {
    lab = await Lab.start(3);
    const { leader: old, followers } = lab;
    // A leader proposes 16 revocations at a time.
    const ids = Array.from({ length: 40 }, (_, i) => BigInt(i + 1));
    await lab.wait(Promise.all(ids.map((ID) => old.lease.grant({ ID, TTL: 5n }, ANYONE))));
    // The leases expire on the old leader after it was cut off, and before it steps down.
    await lab.pass(4700, 100);
    lab.network.cut(old.id);
    const next = await lab.leaderAmong(followers);
    lab.network.heal();
    for (let second = 0; second < 9; second++) {
      expect(await Promise.all(ids.map((id) => renew(next, id)))).toEqual(ids.map(() => 5n));
      await lab.pass(1000, 100);
    }
  });
});

describe('a resumed leader', () => {
  /** Pauses the leader for longer than the TTL of lease 1, which is renewed on the next leader meanwhile. */
  async function pauseLeader(phaseMs: number): Promise<{ old: Member; next: Member; resume: () => void }> {
    const clocks: MemberClock[] = [];
    lab = await Lab.start(3, ({ clock }, i) => ({ clock: (clocks[i] = new MemberClock(clock)) }));
    const { leader: old, followers } = lab;
    const clock = clocks[lab.members.indexOf(old)]!;
    await lab.wait(old.lease.grant({ ID: 1n, TTL: 3n }, ANYONE));
    await lab.wait(old.lease.grant({ ID: 2n, TTL: 600n }, ANYONE));
    await lab.write(old, 'lock', 'x', 1n);
    await lab.until(() => lab.clock.nowMs() % 500 === phaseMs);
    clock.pause();
    lab.network.cut(old.id);
    const next = await lab.leaderAmong(followers);
    for (let second = 0; second < 3; second++) {
      await lab.pass(1000, 100);
      await renew(next, 1n);
    }
    const resume = (): void => {
      clock.resume();
      lab.clock.advance(0);
    };
    return { old, next, resume };
  }

  // The phase decides whether the overdue tick runs before the task that revokes leases.
  it.each([20, 420])('[inv 36] a leader that was paused at %i ms revokes no renewed lease', async (phaseMs) => {
    const { old, next, resume } = await pauseLeader(phaseMs);
    const waiting = lab.network.sent.findLast(({ type, to }) => type === 'MsgHeartbeat' && to === old.id)!;
    lab.network.heal();
    // As in Node.js, the timers run first, then the sockets are read, and then raft works.
    resume();
    lab.network.deliver(waiting);
    await lab.pass(500);
    expect(await lab.read(next, 'lock')).toBe('x');
  });

  it('a leader asks a quorum only for the first renewal after a short pause', async () => {
    const clocks: MemberClock[] = [];
    lab = await Lab.start(3, ({ clock }, i) => ({ clock: (clocks[i] = new MemberClock(clock)) }));
    const { leader } = lab;
    await lab.wait(leader.lease.grant({ ID: 1n, TTL: 60n }, ANYONE));
    for (const clock of clocks) clock.pause();
    await lab.pass(500, 100);
    for (const clock of clocks) clock.resume();
    await lab.pass(100, 100);
    await renew(leader, 1n);
    lab.network.cut(leader.id);
    expect(await renew(leader, 1n)).toBe(60n);
  });

  it.each([
    ['no read', 0],
    ['a read', 1],
  ])('a leader whose disk has stalled renews a lease after a short pause, while %s waits', async (_, reads) => {
    const clocks: MemberClock[] = [];
    lab = await Lab.start(3, ({ clock }, i) => ({ clock: (clocks[i] = new MemberClock(clock)) }));
    const { leader, followers } = lab;
    await lab.wait(leader.lease.grant({ ID: 1n, TTL: 2n }, ANYONE));
    lab.stall(leader);
    await lab.write(followers[0]!, 'lock', 'x', 1n);
    for (let i = 0; i < reads; i++) leader.kv.range(range('lock'), ANYONE).catch(() => undefined);
    for (const clock of clocks) clock.pause();
    await lab.pass(500, 100);
    for (const clock of clocks) clock.resume();
    await lab.pass(100, 100);
    const beganMs = lab.clock.nowMs();
    expect(await renew(leader, 1n)).toBe(2n);
    expect(lab.clock.nowMs() - beganMs).toBeLessThan(500);
  });

  it('a leader that was paused does not renew a lease that its successor has revoked', async () => {
    const { old, next, resume } = await pauseLeader(20);
    await lab.wait(next.lease.revoke({ ID: 2n }, ANYONE));
    resume();
    const renewal = old.lease.keepAlive(2n, ANYONE).catch((error: Error) => error.message);
    await settle();
    lab.network.heal();
    expect(await lab.wait(renewal)).toBe('not a primary lessor');
  });
});

it('a read that shares its ReadIndex request with a lease renewal still waits for the applied state', async () => {
  const clocks: MemberClock[] = [];
  lab = await Lab.start(3, ({ clock }, i) => ({ clock: (clocks[i] = new MemberClock(clock)) }));
  const { leader, followers } = lab;
  await lab.wait(leader.lease.grant({ ID: 1n, TTL: 60n }, ANYONE));
  await lab.write(leader, 'a', 'old');
  const release = lab.stall(leader);
  await lab.write(followers[0]!, 'a', 'new');
  // After a pause, the leader asks a quorum before it renews a lease.
  for (const clock of clocks) clock.pause();
  await lab.pass(500, 100);
  for (const clock of clocks) clock.resume();
  await lab.pass(100, 100);
  const [renewal, seen] = [leader.lease.keepAlive(1n, ANYONE), leader.kv.range(range('a'), ANYONE)];
  await lab.wait(renewal);
  release();
  expect(valueOf(await lab.wait(seen))).toBe('new');
});

it('a leader that is elected again does not revoke the leases that had expired in its earlier term', async () => {
  lab = await Lab.start(3);
  const { leader: old, followers } = lab;
  // A leader proposes 16 revocations at a time. The others wait until those have timed out.
  const ids = Array.from({ length: 40 }, (_, i) => BigInt(i + 1));
  const renewAll = (member: Member): Promise<bigint[]> =>
    lab.wait(Promise.all(ids.map(async (id) => (await member.lease.keepAlive(id, ANYONE)).TTL)));
  await lab.wait(Promise.all(ids.map((ID) => old.lease.grant({ ID, TTL: 5n }, ANYONE))));
  await lab.pass(4700, 100);
  lab.network.cut(old.id);
  const next = await lab.leaderAmong(followers);
  lab.network.heal();
  await lab.pass(500, 100);
  await renewAll(next);
  await lab.wait(next.maintenance.moveLeader({ targetID: old.id }, ANYONE));
  for (let second = 0; second < 9; second++) {
    await lab.pass(1000, 100);
    expect(await renewAll(old)).toEqual(ids.map(() => 5n));
  }
});
