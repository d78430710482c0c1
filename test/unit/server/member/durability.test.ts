import { afterEach, describe, expect, it } from 'vitest';
import type { File, FileSystem, OpenMode } from '../../../../src/base/index.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { describeMessage } from '../raft/interaction/describe.ts';
import { ANYONE, Lab, put, range, settle, valueOf } from './support.ts';

let lab: Lab;
afterEach(() => lab.stop());

/** A disk on which the test can block the log's fsync. */
class SlowFiles extends MemoryFiles implements FileSystem {
  #held: (() => void)[] | undefined;
  holdsCount = 0;

  hold(): void {
    this.#held = [];
  }

  release(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const go of held) go();
  }

  override open(path: string, mode: OpenMode): File {
    const file = super.open(path, mode);
    if (!path.endsWith('.wal')) return file;
    const sync = file.fdatasyncAsync.bind(file);
    file.fdatasyncAsync = async () => {
      const held = this.#held;
      if (held) {
        this.holdsCount += 1;
        await new Promise<void>((go) => held.push(go));
      }
      return sync();
    };
    return file;
  }
}

async function startAll(disks: readonly SlowFiles[]): Promise<void> {
  lab = new Lab();
  const initialCluster = new Map(disks.map((_, i) => [`m${i}`, lab.options(i).peerUrls]));
  for (const [i, files] of disks.entries()) {
    const storage = { dataDir: '/data', files, segmentBytes: 100_000 };
    await lab.add({ ...lab.options(i), initialCluster, storage });
  }
}

async function cluster(size: number): Promise<SlowFiles[]> {
  const disks = Array.from({ length: size }, () => new SlowFiles());
  await startAll(disks);
  await lab.until(() => lab.members.every((member) => member.hasLeader()));
  await lab.wait(Promise.all(lab.members.map(({ whenReady }) => whenReady)));
  return disks;
}

const isAnswered = async (call: Promise<unknown>): Promise<boolean> => {
  let answered = false;
  void call.then(() => (answered = true));
  await lab.pass(60);
  return answered;
};

describe('[inv 7] what is promised', () => {
  it('a single member acknowledges a write only after it is durable', async () => {
    const [disk] = await cluster(1);
    disk!.hold();
    const written = lab.leader.kv.put(put('a', '1'), ANYONE);
    expect(await isAnswered(written)).toBe(false);
    expect(disk!.holdsCount).toBe(1);
    const serializable = await lab.wait(lab.leader.kv.range(range('a', { serializable: true }), ANYONE));
    expect(valueOf(serializable)).toBeUndefined();
    disk!.release();
    expect(await isAnswered(written)).toBe(true);
  });

  it("a follower's acknowledgement counts only after the entry is durable on that follower", async () => {
    const disks = await cluster(3);
    await lab.pass(300);
    const leaderAt = lab.members.indexOf(lab.leader);
    const slow = disks.filter((_, i) => i !== leaderAt);
    for (const disk of slow) disk.hold();
    const before = lab.network.sent.length;
    const written = lab.leader.kv.put(put('a', '1'), ANYONE);
    expect(await isAnswered(written)).toBe(false);
    const answers = lab.network.sent.slice(before).filter(({ type }) => type === 'MsgAppResp');
    expect(answers.map((m) => describeMessage(m))).toEqual([]);
    slow[0]!.release();
    expect(await isAnswered(written)).toBe(true);
    for (const disk of slow) disk.release();
  });

  it('an entry commits once it is durable on a majority, even if it is not yet durable on the leader', async () => {
    const disks = await cluster(3);
    await lab.pass(300);
    const { leader } = lab;
    const own = disks[lab.members.indexOf(leader)]!;
    own.hold();
    void leader.kv.put(put('a', '1'), ANYONE).catch(() => undefined);
    await lab.pass(200);
    // The followers have the entry and know that it is committed. Only the leader still waits for its disk.
    const late = lab.followers[0]!;
    const seen = await lab.wait(late.kv.range(range('a', { serializable: true }), ANYONE));
    expect(valueOf(seen)).toBe('1');
    own.release();
    await lab.pass(100);
  });

  it('a vote is durable before it is sent', async () => {
    const disks = await cluster(3);
    const { leader } = lab;
    const others = lab.followers;
    for (const disk of disks) disk.hold();
    lab.network.cut(leader.id);
    const before = lab.network.sent.length;
    await lab.pass(5000);
    const votes = lab.network.sent.slice(before).filter(({ type, reject }) => type === 'MsgVoteResp' && !reject);
    // A candidate counts its own vote only when that vote is durable, so no leader is elected either.
    expect([votes.length, others.some((member) => member.leaderId === member.id)]).toEqual([0, false]);
    for (const disk of disks) disk.release();
    await lab.until(() => others.some((member) => member.leaderId === member.id));
  });
});

describe('the start of a cluster', () => {
  it("a new member loses no message that the leader sends while the member's first disk write is still pending", async () => {
    const disks = [new SlowFiles(), new SlowFiles(), new SlowFiles()];
    const slow = disks[2]!;
    slow.hold();
    await startAll(disks);
    await lab.until(() => lab.members.every((member) => member.hasLeader()));
    const late = lab.members[2]!;
    expect([late.voterIds.length, slow.holdsCount]).toEqual([0, 1]);
    slow.release();
    let isReady = false;
    void late.whenReady.then(() => (isReady = true));
    // The member sent its publish request to the leader earlier, and does not repeat it while the clock is stopped.
    await settle();
    expect([late.voterIds.length, isReady]).toEqual([3, true]);
  });
});

describe('a write in progress', () => {
  it('all entries that arrive during a log write are combined into the next write', async () => {
    const [disk] = await cluster(1);
    await lab.pass(300);
    disk!.hold();
    const calls = [lab.leader.kv.put(put('first', '1'), ANYONE)];
    await settle(3);
    for (let i = 0; i < 50; i++) {
      calls.push(lab.leader.kv.put(put(`k${i}`, '1'), ANYONE));
      await settle(1);
    }
    const syncs = (): number => disk!.calls.filter((call) => call.startsWith('sync') && call.endsWith('.wal')).length;
    const before = syncs();
    disk!.release();
    await lab.wait(Promise.all(calls));
    expect(syncs() - before).toBeLessThanOrEqual(3);
  });
});

describe('a disk that fails', () => {
  it.each(['.wal', 'db'])(
    'a disk failure stops the member, which reports the cause and acknowledges nothing more: %s',
    async (name) => {
      const [disk] = await cluster(1);
      const { leader } = lab;
      disk!.fault = (operation, path) => (operation !== 'close' && path.endsWith(name) ? 'EIO' : undefined);
      const written = leader.kv.put(put('a', '1'), ANYONE).then(
        () => 'written',
        (error: Error) => error.message,
      );
      const reason = await lab.wait(leader.whenEnded);
      expect(reason.message).toContain('input/output error');
      disk!.fault = () => undefined;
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
