// @also mutation
/** A member is killed or loses power at the moments at which its log, its snapshots and its database disagree. */
import { afterEach, describe, expect, it } from 'vitest';
import { TxnRequest } from '../../../../src/protocol/wire/gen/rpc/kv.ts';
import type { Member } from '../../../../src/server/member/index.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { ANYONE, Lab, put, settle, type SomeOptions } from './support.ts';

let lab: Lab;
afterEach(() => lab.stop());

const smallSegments = (): SomeOptions => ({
  storage: { dataDir: '/data', files: new MemoryFiles(), segmentBytes: 10_000 },
  maxWalFiles: 1,
});
const LARGE = 'x'.repeat(2000);

describe("[inv 46] a member's own snapshot", () => {
  it('[inv 48] a member restarts after it has purged segments for a snapshot that overtook a write', async () => {
    const lines: string[] = [];
    lab = await Lab.start(1, { ...smallSegments(), snapshotCount: 30, log: ({ message }) => void lines.push(message) });
    const member = lab.leader;
    await lab.pass(500);
    while (member.appliedIndex < 30n) await lab.write(member, 'big', LARGE);
    // The second put arrives while the first put, which triggers the snapshot, is being written.
    const release = lab.stall(member);
    const first = member.kv.put(put('first', 'x'), ANYONE);
    await lab.pass(100);
    const second = member.kv.put(put('second', 'x'), ANYONE);
    await settle();
    release();
    await lab.wait(Promise.all([first, second]));
    await lab.until(() => lines.includes('purged'));
    lab.diskOf(member).syncDirectory('/data/member/wal');
    expect(await lab.read(await lab.restart(member), 'second')).toBe('x');
  });

  it('[inv 45] a power failure during a slow commit of the database loses nothing', async () => {
    lab = await Lab.start(1, { ...smallSegments(), snapshotCount: 10 });
    const member = lab.leader;
    await lab.pass(300);
    lab.stall(member, /\/db$/);
    let acknowledged = '';
    for (let i = 0; i < 40; i++) {
      member.kv.put(put(`k${i}`, LARGE), ANYONE).then(
        () => (acknowledged = `k${i}`),
        () => undefined,
      );
      await settle(3);
    }
    expect(await lab.read(await lab.restart(member), acknowledged)).toBe(LARGE);
  });

  it('[inv 44] a commit that many changes have forced records only the entries that it contains', async () => {
    lab = await Lab.start(1, { maxTxnOps: 20_000 });
    const member = lab.leader;
    const success = Array.from({ length: 10_000 }, (_, i) => ({ request_put: put(`k${i}`, '') }));
    await member.kv.txn(TxnRequest.fromPartial({ success }), ANYONE);
    await member.kv.put(put('a', 'x'), ANYONE);
    await settle(100);
    expect(await lab.read(await lab.restart(member), 'a')).toBe('x');
  });
});

describe("[inv 46] a leader's snapshot", () => {
  const FEW_ENTRIES = { snapshotCount: 5, snapshotCatchUpEntries: 2 };

  async function leaveBehind(): Promise<Member> {
    const [late] = lab.followers as [Member];
    lab.network.cut(late.id);
    for (let i = 0; i < 20; i++) await lab.write(lab.leader, `k${i}`);
    return late;
  }

  it.each(['applying snapshot', 'applied snapshot'])('a follower survives a power failure at "%s"', async (moment) => {
    let crashed: MemoryFiles | undefined;
    lab = await Lab.start(3, (_, i) => ({
      ...FEW_ENTRIES,
      log: ({ message }) => {
        if (message === moment) crashed ??= lab.diskOf(lab.members[i]!).crash();
      },
    }));
    const late = await leaveBehind();
    lab.network.heal();
    await lab.until(() => crashed !== undefined);
    expect(await lab.read(await lab.restart(late, crashed), 'k19')).toBe('x');
  });

  it('a member that is stopped while it records a snapshot installs the snapshot only at its next start', async () => {
    const lines: string[] = [];
    lab = await Lab.start(3, { ...FEW_ENTRIES, log: ({ message }) => void lines.push(message) });
    const late = await leaveBehind();
    const release = lab.stall(late);
    lab.network.heal();
    await lab.until(() => lines.includes('received and saved database snapshot'));
    await settle();
    const stopped = late.stop();
    await settle();
    release();
    await lab.wait(stopped);
    expect(lines).not.toContain('applying snapshot');
    lab.network.cut(late.id);
    expect((await lab.restart(late)).appliedIndex).toBe(lab.leader.appliedIndex);
  });
});

it('[inv 7] a restarted member syncs its log and its database, which a killed member may have left unsynced', async () => {
  lab = await Lab.start(1);
  const files = lab.diskOf(lab.leader).remount();
  await lab.restart(lab.leader, files);
  const firstWrite = files.calls.findIndex((call) => call.startsWith('write '));
  const synced = files.calls
    .slice(0, firstWrite < 0 ? undefined : firstWrite)
    .filter((call) => call.startsWith('sync '));
  expect(synced.map((call) => call.replace(/[\d-]+\.wal$/, 'SEGMENT')).toSorted()).toEqual([
    'sync /data/member/snap',
    'sync /data/member/snap/db',
    'sync /data/member/wal',
    'sync /data/member/wal/SEGMENT',
  ]);
});
