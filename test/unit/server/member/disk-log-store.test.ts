// @also mutation
import { describe, expect, it, vi } from 'vitest';
import { DiskLogStore, fromDisk } from '../../../../src/server/member/consensus/disk-log-store.ts';
import { LogStorage } from '../../../../src/server/member/consensus/log-store.ts';
import { EMPTY_CONF_STATE, type Entry, NO_BYTES } from '../../../../src/server/raft/index.ts';
import { encodeMemberIds, LogWriter, readLog, readSnapshotMarks } from '../../../../src/storage/wal/index.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';

const WAL = '/wal';
const SNAP = '/snap';

function begin(): { files: MemoryFiles; store: DiskLogStore } {
  const files = new MemoryFiles();
  files.makeDirectories(SNAP);
  const metadata = encodeMemberIds({ memberId: 1n, clusterId: 2n });
  const writer = LogWriter.create(files, WAL, metadata, { segmentBytes: 100_000 });
  return { files, store: new DiskLogStore(files, SNAP, writer, new LogStorage()) };
}

const entry = (index: bigint, term = 1n): Entry => ({
  type: 'EntryNormal',
  term,
  index,
  data: Buffer.from(`e${index}`),
});
const snapshotAt = (index: bigint, term = 1n) => ({
  index,
  term,
  confState: { ...EMPTY_CONF_STATE, voters: [1n] },
  data: NO_BYTES,
});

describe('a log on disk', () => {
  it('the disk log store exposes entries once they are written, and reads them back after reopening', async () => {
    const { files, store } = begin();
    const written = store.append({
      snapshot: undefined,
      entries: [entry(1n), entry(2n)],
      hardState: { term: 1n, vote: 1n, commit: 1n },
    });
    expect(store.storage.lastIndex()).toBe(0n);
    await written;
    expect(store.storage.lastIndex()).toBe(2n);
    await store.append({ snapshot: undefined, entries: [entry(2n, 2n)], hardState: undefined });
    await store.close();
    const read: Entry[] = [];
    const { hardState } = readLog(files, WAL, { index: 0n, term: 0n }, (e) => void read.push(fromDisk(e)));
    expect(read.map(({ index, term }) => [index, term])).toEqual([
      [1n, 1n],
      [2n, 1n],
      [2n, 2n],
    ]);
    expect(hardState).toEqual({ term: 1n, vote: 1n, commit: 1n });
  });

  it('the disk log store waits for the disk when it saves a vote, but not when only the commit index changes', async () => {
    const { files, store } = begin();
    const append = (term: bigint, vote: bigint, commit: bigint) =>
      store.append({ snapshot: undefined, entries: [], hardState: { term, vote, commit } });
    expect(append(1n, 1n, 0n)).toBeInstanceOf(Promise);
    // The writer is busy, so this append has to wait.
    await expect(append(1n, 1n, 1n)).resolves.toBeUndefined();
    expect(append(1n, 1n, 2n)).toBeUndefined();
    expect(store.storage.initialState().hardState.commit).toBe(2n);
    await append(2n, 3n, 2n);
    await store.close();
    const { hardState } = readLog(files, WAL, { index: 0n, term: 0n }, () => undefined);
    expect(hardState).toEqual({ term: 2n, vote: 3n, commit: 2n });
  });

  it("a snapshot from another member replaces the log's entries, and is durably recorded in the WAL before it is used", async () => {
    const { files, store } = begin();
    await store.append({ snapshot: undefined, entries: [entry(1n)], hardState: { term: 1n, vote: 0n, commit: 1n } });
    await store.append({ snapshot: snapshotAt(50n, 2n), entries: [], hardState: { term: 2n, vote: 0n, commit: 50n } });
    expect([store.storage.firstIndex(), store.storage.lastIndex()]).toEqual([51n, 50n]);
    // The snapshot must survive an immediate power failure.
    expect(readSnapshotMarks(files.crash(), WAL).at(-1)?.index).toBe(50n);
  });

  it('the hard state that is saved with a snapshot commits no entry that is written after it', async () => {
    const { store } = begin();
    using saveSnapshot = vi.spyOn(LogWriter.prototype, 'saveSnapshot');
    const hardState = { term: 2n, vote: 0n, commit: 51n };
    await store.append({ snapshot: snapshotAt(50n, 2n), entries: [entry(51n, 2n)], hardState });
    expect(saveSnapshot.mock.calls.map(([, state]) => state)).toEqual([{ ...hardState, commit: 50n }]);
  });

  it('saving a snapshot replaces a torn snap file that a crash left behind', async () => {
    const { files, store } = begin();
    files.put(`${SNAP}/0000000000000001-0000000000000001.snap`, Buffer.from('torn'));
    await store.append({ snapshot: undefined, entries: [entry(1n)], hardState: { term: 1n, vote: 0n, commit: 1n } });
    let first = 0;
    await store.saveSnapshot(snapshotAt(1n), () => {
      first += 1;
      return undefined;
    });
    expect(first).toBe(1);
    expect(files.bytes(`${SNAP}/0000000000000001-0000000000000001.snap`).length).toBeGreaterThan(10);
  });
});
