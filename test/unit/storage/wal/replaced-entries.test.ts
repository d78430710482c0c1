import { describe, expect, it } from 'vitest';
import {
  EMPTY_HARD_STATE,
  EMPTY_SNAPSHOT,
  LogWriter,
  readEntries,
  readLog,
  readSnapshotMarks,
} from '../../../../src/storage/wal/index.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { DIRECTORY, entry, hardState, mark, METADATA } from '../../../support/wal/sample-log.ts';

const newLog = (files: MemoryFiles, segmentBytes = 100_000): LogWriter =>
  LogWriter.create(files, DIRECTORY, METADATA, { segmentBytes });

/** Writes records such as `1-8@2` (entries of term 2), `snapshot 5@3` and `commit 5`. */
async function logOf(records: string): Promise<MemoryFiles> {
  const files = new MemoryFiles();
  const writer = newLog(files);
  for (const record of records.split(', ')) {
    const [a = 0n, b = 0n, c = 0n] = record.match(/\d+/g)!.map(BigInt);
    if (record.startsWith('snapshot')) await writer.saveSnapshot(mark(a, b));
    else if (record.startsWith('commit')) await writer.save(hardState(a, 9n), []);
    else for (let index = a; index <= b; index++) await writer.save(EMPTY_HARD_STATE, [entry(index, c)]);
  }
  await writer.close();
  return files;
}

describe('[inv 46] later records replace earlier entries', () => {
  // Each log is read after the snapshot 5@3.
  it.each([
    ['an own snapshot keeps uncommitted entries', '1-8@3, commit 5, snapshot 5@3', '6@3 7@3 8@3', 8n],
    ['an own snapshot before its commit index', '1-7@3, snapshot 5@3, commit 5', '6@3 7@3', 7n],
    ['an own snapshot before its entry, as etcd may write it', '1-4@3, snapshot 5@3, 5-6@3, commit 5', '6@3', 6n],
    ['an overwrite after the snapshot', '1-8@3, commit 5, snapshot 5@3, 7-7@4', '6@3 7@4', 7n],
    ['an overwrite that ends at the snapshot', '1-8@2, 3-5@3, commit 5, snapshot 5@3', '', 5n],
    ['an overwrite of only the entry of the snapshot', '1-8@2, 5-5@3, commit 5, snapshot 5@3', '', 5n],
    ['an overwrite that passes the snapshot', '1-8@2, 3-6@3, commit 5, snapshot 5@3', '6@3', 6n],
    ["a leader's snapshot", '1-8@2, snapshot 5@3, commit 5', '', 5n],
    ["a leader's snapshot over entries of a higher term", '1-2@2, 3-8@4, snapshot 5@3, commit 5', '', 5n],
    ["a leader's snapshot after an overwrite below it", '1-8@1, 2-3@2, snapshot 5@3, commit 5', '', 5n],
    ["entries after a leader's snapshot", '1-8@2, snapshot 5@3, commit 5, 6-6@3', '6@3', 6n],
    ['a snapshot that is recorded again', '1-8@2, snapshot 5@3, commit 5, 6-6@3, snapshot 5@3', '6@3', 6n],
    [
      'a snapshot beyond the log that is recorded twice',
      '1-2@2, snapshot 5@3, 6-6@3, snapshot 5@3, commit 5',
      '6@3',
      6n,
    ],
    ['a snapshot that a crash interrupted', '1-8@2, snapshot 5@3, 9-9@2, 4-6@3, commit 6', '6@3', 6n],
    ['a snapshot that was sent again after a crash', '1-5@2, snapshot 5@3, 6-7@2, snapshot 5@3, commit 5', '', 5n],
    ['a later snapshot that is not committed', '1-8@3, commit 5, snapshot 5@3, snapshot 7@4', '6@3 7@3 8@3', 8n],
    ['returned entries that were committed', '1-7@2, snapshot 5@3, commit 5, commit 7', '6@2 7@2', 7n],
    ['returned entries that were continued', '1-6@2, snapshot 5@3, commit 5, 7-7@4', '6@2 7@4', 7n],
  ])('a log keeps exactly the entries that no record has replaced: %s', async (_, records, expected, lastIndex) => {
    const log = readEntries(await logOf(records), DIRECTORY, mark(5n, 3n), ({ index, term }) => `${index}@${term}`);
    expect([log.entries.join(' '), log.lastIndex]).toEqual([expected, lastIndex]);
  });

  it('a snapshot counts only when a hard state commits it', async () => {
    const marksOf = async (records: string) =>
      readSnapshotMarks(await logOf(records), DIRECTORY).map(({ index }) => index);
    expect(await marksOf('1-8@2, commit 4, snapshot 5@3, 9-9@2')).toEqual([0n]);
    expect(await marksOf('1-8@2, snapshot 5@3, commit 5')).toEqual([0n, 5n]);
  });

  it('an entry replaces earlier entries even if the reader keeps nothing of it', async () => {
    const files = await logOf('1-4@2, 3-3@3');
    const { entries } = readEntries(files, DIRECTORY, EMPTY_SNAPSHOT, ({ index, term }) =>
      term === 2n ? index : undefined,
    );
    expect(entries).toEqual([1n, 2n]);
  });
});

describe('[inv 7] a power failure after a write', () => {
  it('a vote in the current term survives a power failure', async () => {
    const files = new MemoryFiles();
    const writer = newLog(files);
    for (const vote of [0n, 7n]) await writer.save({ term: 2n, vote, commit: 0n }, []);
    expect(readLog(files.crash(), DIRECTORY, EMPTY_SNAPSHOT).hardState.vote).toBe(7n);
  });

  it('the write that fills a segment survives a power failure', async () => {
    const files = new MemoryFiles();
    await newLog(files, 500).save(hardState(0n), [entry(1n), entry(2n), entry(3n)]);
    expect(readLog(files.crash(), DIRECTORY, EMPTY_SNAPSHOT).lastIndex).toBe(3n);
  });

  it('records that a killed writer has not synced survive a power failure once the log was opened again', async () => {
    const files = new MemoryFiles();
    const writer = newLog(files);
    files.stall();
    void writer.save(hardState(0n), [entry(1n)]);
    const { content } = LogWriter.open(files.remount(), DIRECTORY, EMPTY_SNAPSHOT, () => undefined);
    expect([content.lastIndex, readLog(files.crash(), DIRECTORY, EMPTY_SNAPSHOT).lastIndex]).toEqual([1n, 1n]);
  });

  it('the sectors of an interrupted write do not come back after later writes', async () => {
    const files = new MemoryFiles();
    const large = (index: bigint, term: bigint) => ({ ...entry(index, term), data: new Uint8Array(600).fill(65) });
    const writer = newLog(files);
    await writer.save(hardState(0n), [entry(1n)]);
    const { path, offset } = readLog(files, DIRECTORY, EMPTY_SNAPSHOT).end;
    await writer.save(EMPTY_HARD_STATE, [large(2n, 1n), large(3n, 1n)]);
    // The first sector of that write was lost, and the later sectors were kept.
    files.put(path, Uint8Array.from(files.bytes(path)).fill(0, offset, 512));
    const again = LogWriter.open(files, DIRECTORY, EMPTY_SNAPSHOT, () => undefined).writer;
    await again.save(EMPTY_HARD_STATE, [large(2n, 2n)]);
    expect(readLog(files.crash(), DIRECTORY, EMPTY_SNAPSHOT).lastIndex).toBe(2n);
  });
});
