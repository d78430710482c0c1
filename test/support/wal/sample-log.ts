import { crc32c } from '../../../src/base/crc32c.ts';
import type { FileSystem } from '../../../src/base/index.ts';
import {
  EMPTY_SNAPSHOT,
  type Entry,
  encodeMemberIds,
  type HardState,
  LogWriter,
  readEntries,
  type SnapshotMark,
  WalError,
  type WriterOptions,
} from '../../../src/storage/wal/index.ts';

export const DIRECTORY = '/data/member/wal';
export const METADATA = encodeMemberIds({ memberId: 0x8e9e05c52164694dn, clusterId: 0xcdf818194e3a8c32n });

/** Creates an entry whose content identifies its index. Sizes vary, and some entries contain whole sectors of zeros. */
export function entry(index: bigint, term = 1n): Entry {
  const size = Number((index * 97n) % 700n);
  const data = new Uint8Array(size);
  if (index % 5n !== 0n) for (let i = 0; i < size; i++) data[i] = (i * 7 + Number(index)) & 0xff;
  return { type: 0, term, index, data };
}

export const hardState = (commit: bigint, term = 1n): HardState => ({ term, vote: 7n, commit });

export const mark = (index: bigint, term = 1n): SnapshotMark => ({
  index,
  term,
  confState: { voters: [7n], learners: [], voters_outgoing: [], learners_next: [] },
});

/** A log of `batches` saves of three entries each, over several segments of some kilobytes. */
export async function writeSample(files: FileSystem, batches: number, options: WriterOptions = {}): Promise<void> {
  const writer = LogWriter.create(files, DIRECTORY, METADATA, { segmentBytes: 4000, ...options });
  for (let batch = 0; batch < batches; batch++) {
    const first = BigInt(batch * 3 + 1);
    await writer.save(hardState(first), [entry(first), entry(first + 1n), entry(first + 2n)]);
    if (batch === 2) await writer.saveSnapshot(mark(5n));
  }
  await writer.close();
}

/** Reads the log and returns its final entries. */
export function entriesOf(files: FileSystem, start: SnapshotMark = EMPTY_SNAPSHOT): Entry[] {
  return readEntries(files, DIRECTORY, start, (each) => each).entries;
}

/** Formats entries so that they are quick to compare and readable in a diff. */
export const summary = (entries: readonly Entry[]): string[] =>
  entries.map(({ type, term, index, data }) => `${index}@${term} type ${type}, ${data.length} bytes ${crc32c(data)}`);

export function segmentPaths(files: FileSystem): string[] {
  return files
    .list(DIRECTORY)
    .filter((name) => name.endsWith('.wal'))
    .map((name) => `${DIRECTORY}/${name}`);
}

/** Returns the WalError that `run` throws, or undefined if it succeeds. */
export function outcome(run: () => unknown): WalError | undefined {
  try {
    run();
    return undefined;
  } catch (error) {
    if (error instanceof WalError) return error;
    throw error;
  }
}
