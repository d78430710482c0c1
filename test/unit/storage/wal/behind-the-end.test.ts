import { describe, expect, it } from 'vitest';
import { EMPTY_SNAPSHOT, LogWriter, readLog, repairLog } from '../../../../src/storage/wal/index.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import {
  DIRECTORY,
  entriesOf,
  entry,
  hardState,
  segmentPaths,
  summary,
  writeSample,
} from '../../../support/wal/sample-log.ts';

describe('a length without a record behind the last one', () => {
  it.each([
    ['of a few bytes, its padding left out', '0900000000000000'],
    ['of a few bytes, with another padding', '0900000000000085'],
    ['of nothing, with padding', '0000000000000084'],
    ['of many bytes', '00100000000000c1'],
    ['beyond the file', 'ffffffffffffff7f'],
    ['of all ones', 'ffffffffffffffff'],
  ])('garbage after the last WAL record counts as a torn write, as in etcd (a length field %s)', async (_, length) => {
    const files = new MemoryFiles();
    await writeSample(files, 20);
    const last = segmentPaths(files).at(-1) ?? '';
    const entries = entriesOf(files);
    const { offset: end } = readLog(files, DIRECTORY, EMPTY_SNAPSHOT).end;
    const bytes = new Uint8Array(end + 8192);
    bytes.set(files.bytes(last).subarray(0, end));
    bytes.set(Buffer.from(length, 'hex'), end);
    files.put(last, bytes);
    expect(readLog(files, DIRECTORY, EMPTY_SNAPSHOT).tornTail?.offset).toBe(end);
    expect(repairLog(files, DIRECTORY)?.torn.offset).toBe(end);
    const { writer, content } = LogWriter.open(files, DIRECTORY, EMPTY_SNAPSHOT, () => {}, { segmentBytes: 4000 });
    const next = entry(content.lastIndex + 1n);
    await writer.save(hardState(1n), [next]);
    await writer.close();
    expect(summary(entriesOf(files))).toEqual(summary([...entries, next]));
  });
});
