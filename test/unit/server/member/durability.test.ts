// @also mutation
import { afterEach, describe, expect, it } from 'vitest';
import type { Member } from '../../../../src/server/member/index.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { describeMessage } from '../raft/interaction/describe.ts';
import { ANYONE, Lab, put, range, settle, valueOf } from './support.ts';

let lab: Lab;
afterEach(() => lab.stop());

const isAnswered = async (call: Promise<unknown>): Promise<boolean> => {
  let answered = false;
  void call.then(() => (answered = true));
  await lab.pass(60);
  return answered;
};

describe('[inv 7] what is promised', () => {
  it('a single member acknowledges a write only after it is durable', async () => {
    lab = await Lab.start(1);
    const release = lab.stall(lab.leader);
    const written = lab.leader.kv.put(put('a', '1'), ANYONE);
    expect(await isAnswered(written)).toBe(false);
    const serializable = await lab.wait(lab.leader.kv.range(range('a', { serializable: true }), ANYONE));
    expect(valueOf(serializable)).toBeUndefined();
    release();
    expect(await isAnswered(written)).toBe(true);
  });

  it("a follower's acknowledgement counts only after the entry is durable on that follower", async () => {
    lab = await Lab.start(3);
    await lab.pass(300);
    const [release] = lab.followers.map((member) => lab.stall(member));
    const before = lab.network.sent.length;
    const written = lab.leader.kv.put(put('a', '1'), ANYONE);
    expect(await isAnswered(written)).toBe(false);
    const answers = lab.network.sent.slice(before).filter(({ type }) => type === 'MsgAppResp');
    expect(answers.map((m) => describeMessage(m))).toEqual([]);
    release!();
    expect(await isAnswered(written)).toBe(true);
  });

  it('an entry commits once it is durable on a majority, even if it is not yet durable on the leader', async () => {
    lab = await Lab.start(3);
    await lab.pass(300);
    const { leader } = lab;
    lab.stall(leader);
    void leader.kv.put(put('a', '1'), ANYONE).catch(() => undefined);
    await lab.pass(200);
    // The followers have the entry and know that it is committed. Only the leader still waits for its disk.
    const late = lab.followers[0]!;
    const seen = await lab.wait(late.kv.range(range('a', { serializable: true }), ANYONE));
    expect(valueOf(seen)).toBe('1');
  });

  it('a vote is durable before it is sent', async () => {
    lab = await Lab.start(3);
    const { leader } = lab;
    const [candidate, voter] = lab.followers as [Member, Member];
    const releases = [leader, voter].map((member) => lab.stall(member));
    const before = lab.network.sent.length;
    void leader.maintenance.moveLeader({ targetID: candidate.id }, ANYONE).catch(() => undefined);
    await lab.pass(500);
    const types = lab.network.sent.slice(before).map(({ type }) => type);
    expect([types.includes('MsgVote'), types.includes('MsgVoteResp')]).toEqual([true, false]);
    for (const release of releases) release();
    await lab.leaderAmong([candidate]);
  });
});

describe('the start of a cluster', () => {
  it("a new member loses no message that the leader sends while the member's first disk write is still pending", async () => {
    lab = new Lab();
    const initialCluster = new Map([0, 1, 2].map((i) => [`m${i}`, lab.options(i).peerUrls]));
    const files = new MemoryFiles();
    const release = files.stall();
    for (const i of [0, 1]) await lab.add({ ...lab.options(i), initialCluster });
    await lab.add({ ...lab.options(2), initialCluster, storage: { dataDir: '/data', files, segmentBytes: 100_000 } });
    await lab.until(() => lab.members.every((member) => member.hasLeader()));
    const late = lab.members[2]!;
    expect(late.voterIds).toEqual([]);
    release();
    let isReady = false;
    void late.whenReady.then(() => (isReady = true));
    // The member sent its publish request to the leader earlier, and does not repeat it while the clock is stopped.
    await settle();
    expect([late.voterIds.length, isReady]).toEqual([3, true]);
  });
});

describe('a write in progress', () => {
  it('all entries that arrive during a log write are combined into the next write', async () => {
    lab = await Lab.start(1);
    const disk = lab.diskOf(lab.leader);
    await lab.pass(300);
    const release = lab.stall(lab.leader);
    const calls = [lab.leader.kv.put(put('first', '1'), ANYONE)];
    await settle(3);
    for (let i = 0; i < 50; i++) {
      calls.push(lab.leader.kv.put(put(`k${i}`, '1'), ANYONE));
      await settle(1);
    }
    const syncs = (): number => disk.calls.filter((call) => call.startsWith('sync') && call.endsWith('.wal')).length;
    const before = syncs();
    release();
    await lab.wait(Promise.all(calls));
    expect(syncs() - before).toBeLessThanOrEqual(3);
  });
});

describe('a disk that fails', () => {
  it.each(['.wal', 'db'])(
    'a disk failure stops the member, which reports the cause and acknowledges nothing more: %s',
    async (name) => {
      lab = await Lab.start(1);
      const { leader } = lab;
      const disk = lab.diskOf(leader);
      disk.fault = (operation, path) => (operation !== 'close' && path.endsWith(name) ? 'EIO' : undefined);
      const written = leader.kv.put(put('a', '1'), ANYONE).then(
        () => 'written',
        (error: Error) => error.message,
      );
      const reason = await lab.wait(leader.whenEnded);
      expect(reason.message).toContain('input/output error');
      disk.fault = () => undefined;
      await lab.wait(leader.kill());
      expect(await written).toBe(name === 'db' ? 'written' : 'etcdserver: server stopped');
      lab.members.length = 0;
    },
  );
});

describe('a life', () => {
  it('a test cluster behaves identically with the same seed, and differently with another seed', async () => {
    const live = async (seed: number): Promise<string[]> => {
      lab = await Lab.start(3, {}, seed);
      for (let i = 0; i < 5; i++) await lab.wait(lab.members[i % 3]!.kv.put(put('a', String(i)), ANYONE));
      lab.network.cut(lab.leader.id);
      await lab.pass(4000);
      lab.network.heal();
      await lab.pass(2000);
      const sent = lab.network.sent.map((m) => describeMessage(m));
      await lab.stop();
      lab.members.length = 0;
      return sent;
    };
    const [first, again, other] = [await live(1), await live(1), await live(2)];
    expect(again).toEqual(first);
    expect(other).not.toEqual(first);
  });
});

describe('a change of members', () => {
  it('the survivor of two members serves after a power failure that directly follows the removal', async () => {
    lab = await Lab.start(2, { strictReconfigCheck: false });
    const { leader, followers } = lab;
    const disk = lab.diskOf(leader);
    const files = await lab.wait(leader.cluster.remove({ ID: followers[0]!.id }, ANYONE).then(() => disk.crash()));
    lab.network.cut(followers[0]!.id);
    const survivor = await lab.restart(leader, files);
    expect(survivor.voterIds).toEqual([leader.id]);
    await lab.write(survivor, 'a');
  });

  it('a member stores a change of members at once, although the request went to another member', async () => {
    lab = await Lab.start(3, { strictReconfigCheck: false });
    const [kept, removed] = lab.followers as [Member, Member];
    await lab.wait(lab.leader.cluster.remove({ ID: removed.id }, ANYONE));
    await lab.until(() => !kept.knows(removed.id));
    await settle();
    lab.network.cut(kept.id);
    expect((await lab.restart(kept)).knows(removed.id)).toBe(false);
  });

  it('a change of members that cannot be stored is not acknowledged', async () => {
    lab = await Lab.start(2, { strictReconfigCheck: false });
    const { leader, followers } = lab;
    lab.diskOf(leader).fault = (operation, path) => (operation === 'sync' && path.endsWith('db') ? 'EIO' : undefined);
    await expect(lab.wait(leader.cluster.remove({ ID: followers[0]!.id }, ANYONE))).rejects.toThrow('timed out');
  });
});

it('a member that cannot list its files for a purge ends with that error', async () => {
  lab = await Lab.start(1, { snapshotCount: 5 });
  const { leader } = lab;
  lab.diskOf(leader).fault = (operation) => (operation === 'list' ? 'EIO' : undefined);
  for (let i = 0; i < 6; i++) await lab.write(leader, 'a');
  expect((await lab.wait(leader.whenEnded)).message).toContain('input/output error');
});
