/** Work on the whole database must not block the event loop, or the leader sends no heartbeats and is deposed. */
import { afterEach, expect, it } from 'vitest';
import type { Clock, File, OpenMode } from '../../../../src/base/index.ts';
import type { Member } from '../../../../src/server/member/index.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { ANYONE, Lab, settle } from './support.ts';

let lab: Lab;
afterEach(() => lab.stop());

const VALUE_BYTES = 100_000;

/** Records how many bytes each synchronous sync has to flush. */
class WatchedFiles extends MemoryFiles {
  readonly blockingBytes = [0];

  override open(path: string, mode: OpenMode): File {
    const file = super.open(path, mode);
    const [write, sync] = [file.writeAt.bind(file), file.fsync.bind(file)];
    let dirtyBytes = 0;
    const flush = (): void => {
      dirtyBytes = 0;
      sync();
    };
    file.writeAt = (bytes, position) => {
      dirtyBytes += bytes.length;
      return write(bytes, position);
    };
    file.fdatasyncAsync = async () => flush();
    file.fsync = file.fdatasync = () => {
      this.blockingBytes.push(dirtyBytes);
      flush();
    };
    return file;
  }
}

// A leader makes the same image for a follower that needs a snapshot.
it.each<[string, (member: Member) => Promise<unknown>]>([
  ['a snapshot', ({ maintenance }) => maintenance.snapshot(ANYONE)],
  ['a defragmentation', ({ maintenance }) => maintenance.defragment(ANYONE)],
  ['a hash of the database', ({ maintenance }) => maintenance.hash(ANYONE)],
  ['a hash of the keys', ({ maintenance }) => maintenance.hashKv({ revision: 0n }, ANYONE)],
])('%s lets the event loop run, and syncs no database on it', async (_, work) => {
  const files = new WatchedFiles();
  // During the work, every look at the clock finds that 30 ms have passed.
  let [stepMs, extraMs] = [0, 0];
  const slowMachine = (clock: Clock): Clock => ({
    nowMs: () => clock.nowMs() + (extraMs += stepMs),
    wallMs: () => clock.wallMs(),
    after: (delayMs, callback) => clock.after(delayMs, callback),
  });
  lab = await Lab.start(1, ({ clock }) => ({ clock: slowMachine(clock), storage: { dataDir: '/data', files } }));
  for (let i = 0; i < 10; i++) await lab.write(lab.leader, `k${i}`, 'x'.repeat(VALUE_BYTES));
  stepMs = 30;
  const state = { isDone: false, turns: 0 };
  const done = work(lab.leader).finally(() => (state.isDone = true));
  for (; !state.isDone; state.turns += 1) await settle(1);
  await done;
  expect(state.turns).toBeGreaterThan(3);
  expect(Math.max(...files.blockingBytes)).toBeLessThan(VALUE_BYTES);
});

it('[inv 46] a defragmented database is durable before it replaces the old database', async () => {
  lab = await Lab.start(1, { snapshotCount: 2 });
  const member = lab.leader;
  for (const key of ['a', 'b', 'c']) await lab.write(member, key);
  await lab.wait(member.maintenance.defragment(ANYONE));
  const lines = lab.diskOf(member).calls.filter((call) => /^(sync|rename) \S*db\.tmp/.test(call));
  expect(lines.slice(-2).map((call) => call.split(' ')[0])).toEqual(['sync', 'rename']);
  expect(await lab.read(await lab.restart(member), 'a')).toBe('x');
});

it('a leader stays the leader if its snapshot becomes due during a long defragmentation', async () => {
  lab = await Lab.start(3, { snapshotCount: 5 });
  const { leader, followers } = lab;
  const release = lab.stall(leader, /db\.tmp/);
  const defragmented = leader.maintenance.defragment(ANYONE);
  await lab.pass(200, 100);
  for (let i = 0; i < 10; i++) await lab.write(followers[0]!, `key${i}`);
  await lab.pass(5000, 100);
  expect(lab.leader).toBe(leader);
  expect(await lab.read(leader, 'key9')).toBe('x');
  release();
  await lab.wait(defragmented);
});

it("a follower goes on if the leader's snapshot arrives while its own snapshot waits for a defragmentation", async () => {
  lab = await Lab.start(3, { snapshotCount: 5, snapshotCatchUpEntries: 1, maxWalFiles: 1, maxSnapFiles: 1 });
  const { leader, followers } = lab;
  const [follower] = followers as [Member];
  let failure: Error | undefined;
  void follower.whenEnded.then((reason) => (failure = reason));
  const release = lab.stall(follower, /db\.tmp/);
  follower.maintenance.defragment(ANYONE).catch(() => undefined);
  for (let i = 0; i < 10; i++) await lab.write(follower, `early${i}`);
  lab.network.cut(follower.id);
  for (let i = 0; i < 20; i++) await lab.write(leader, `late${i}`);
  lab.network.heal();
  await lab.until(() => follower.appliedIndex === leader.appliedIndex);
  release();
  await lab.pass(200, 100);
  expect(failure).toBeUndefined();
  expect(await lab.read(await lab.restart(follower), 'late19')).toBe('x');
});

/** Records the syncs that block, and the removals and replacements that free a file's blocks at once. */
class BlockingFiles extends MemoryFiles {
  readonly blocking: string[] = [];
  readonly #retained = new Set<string>();

  retain(path: string): () => void {
    this.#retained.add(path);
    return () => void this.#retained.delete(path);
  }

  override open(path: string, mode: OpenMode): File {
    const file = super.open(path, mode);
    const sync = file.fsync.bind(file);
    file.fdatasyncAsync = async () => sync();
    file.fsync = file.fdatasync = () => (this.blocking.push(`sync ${path}`), sync());
    return file;
  }

  override syncDirectory(path: string): void {
    this.blocking.push(`sync ${path}`);
    super.syncDirectory(path);
  }

  override async syncDirectoryAsync(path: string): Promise<void> {
    super.syncDirectory(path);
  }

  override step(operation: string, paths: string): boolean {
    const path = paths.split(' ').at(-1)!;
    const frees = operation === 'remove' || (operation === 'rename' && this.stat(path) !== undefined);
    if (frees && !this.#retained.has(path)) this.blocking.push(`${operation} ${path}`);
    return super.step(operation, paths);
  }
}

it('a running member neither syncs nor frees a file on the event loop', async () => {
  const files = new BlockingFiles();
  const storage = { dataDir: '/data', files, segmentBytes: 2000 };
  lab = await Lab.start(1, { storage, snapshotCount: 3, maxWalFiles: 1, maxSnapFiles: 1 });
  const { maintenance } = lab.leader;
  files.blocking.length = 0;
  for (let i = 0; i < 10; i++) await lab.write(lab.leader, 'a', 'x'.repeat(1000));
  await lab.wait(maintenance.defragment(ANYONE));
  for await (const chunk of (await lab.wait(maintenance.snapshot(ANYONE))).chunks) expect(chunk).not.toHaveLength(0);
  for (const removed of [/^remove .*\.wal$/, /^remove .*\.snap$/, /^remove .*tmp\w+$/])
    expect(files.calls).toContainEqual(expect.stringMatching(removed));
  expect(files.blocking).toEqual([]);
});
