// @also mutation
import { expect, it } from 'vitest';
import { makeDirectoriesDurably } from '../../../../src/base/files/directories.ts';
import type { LogStore } from '../../../../src/server/member/consensus/log-store.ts';
import { createLogStore, reopenLogStore } from '../../../../src/server/member/consensus/open-log-store.ts';
import { EMPTY_CONF_STATE, type Entry } from '../../../../src/server/raft/index.ts';
import { dataDirPaths } from '../../../../src/storage/schema/index.ts';
import { readSnapshotMarks } from '../../../../src/storage/wal/index.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';

const paths = dataDirPaths('/data', undefined);
const placeOf = (files: MemoryFiles) => ({
  files,
  paths,
  log: () => undefined,
  lock: undefined,
  writer: { segmentBytes: 100_000 },
});
const entries = (term: bigint, from: number, to: number): Entry[] =>
  Array.from({ length: to - from + 1 }, (_, i) => ({
    type: 'EntryNormal',
    term,
    index: BigInt(from + i),
    data: new Uint8Array(300).fill(65),
  }));
const snapshotAt = (index: bigint, term: bigint) => ({
  index,
  term,
  confState: { ...EMPTY_CONF_STATE, voters: [1n] },
  data: Uint8Array.of(1),
});
const reopen = (files: MemoryFiles): LogStore['storage'] =>
  reopenLogStore(placeOf(files), { position: { index: 5n, term: 2n }, hasImage: () => true }).logStore.storage;

async function logUpTo(last: number): Promise<{ files: MemoryFiles; log: LogStore }> {
  const files = new MemoryFiles();
  makeDirectoriesDurably(files, paths.snapDir);
  const log = createLogStore(placeOf(files), { memberId: 1n, clusterId: 1n });
  const hardState = { term: 2n, vote: 0n, commit: 5n };
  await log.append({ snapshot: undefined, entries: entries(2n, 1, last), hardState });
  return { files, log };
}

it.each([5, 30])(
  "[inv 46] a log of %i entries is the old log or the new log after any torn write of a leader's snapshot with later entries",
  async (last) => {
    const { files, log } = await logUpTo(last);
    const crashed: MemoryFiles[] = [];
    files.fault = (operation, path) => {
      if (operation !== 'sync' || !path.endsWith('.wal')) return undefined;
      for (let kept = 0; kept < 12; kept++) {
        let sectors = 0;
        crashed.push(files.crash(() => sectors++ < kept));
      }
      return undefined;
    };
    const hardState = { term: 3n, vote: 7n, commit: 25n };
    await log.append({ snapshot: snapshotAt(20n, 3n), entries: entries(3n, 21, 28), hardState });
    const found = [...crashed, files.crash()].map(reopen).map((storage) => {
      const { term, vote, commit } = storage.initialState().hardState;
      expect(commit).toBeLessThanOrEqual(storage.lastIndex());
      return `from ${storage.firstIndex()}, last term ${storage.term(storage.lastIndex())}, term ${term}, vote ${vote}`;
    });
    expect(new Set(found)).toEqual(
      new Set(['from 1, last term 2, term 2, vote 0', 'from 21, last term 3, term 3, vote 7']),
    );
  },
);

it("[inv 48] a member's own snapshot stays committed, although a queued append has an older commit index", async () => {
  const { files, log } = await logUpTo(30);
  const lastMark = (): bigint | undefined => readSnapshotMarks(files.crash(), paths.walDir).at(-1)?.index;
  await log.saveSnapshot(snapshotAt(20n, 2n), () => undefined);
  expect(lastMark()).toBe(20n);
  for (const later of [entries(2n, 31, 31), []]) {
    await log.append({ snapshot: undefined, entries: later, hardState: { term: 2n, vote: 0n, commit: 10n } });
    await log.append({ snapshot: undefined, entries: entries(2n, 32, 32), hardState: undefined });
    expect(lastMark()).toBe(20n);
  }
});

it("[inv 7] a member's own snapshot keeps the term, the vote and a later commit index of the log", async () => {
  const { files, log } = await logUpTo(30);
  const hardState = { term: 4n, vote: 7n, commit: 25n };
  await log.append({ snapshot: undefined, entries: [], hardState });
  await log.saveSnapshot(snapshotAt(20n, 2n), () => undefined);
  const storage = reopen(files.crash());
  expect([storage.initialState().hardState, storage.lastIndex()]).toEqual([hardState, 30n]);
});
