import { describe, expect, it } from 'vitest';
import { EMPTY_SNAPSHOT, LogWriter, readLog, repairLog } from '../../../../src/storage/wal/index.ts';
import { frame } from '../../../../src/storage/wal/frame.ts';
import { RecordEncoder, RecordType } from '../../../../src/storage/wal/records.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { DIRECTORY, entriesOf, METADATA, outcome } from '../../../support/wal/sample-log.ts';

const encode = (...records: readonly (readonly [number, Uint8Array])[]): MemoryFiles => {
  const encoder = new RecordEncoder();
  const parts = [encoder.encode(RecordType.CRC), encoder.encode(RecordType.METADATA, METADATA)];
  parts.push(encoder.encode(RecordType.SNAPSHOT, Buffer.from('08001000', 'hex')));
  for (const [type, data] of records) parts.push(encoder.encode(type, data));
  const files = new MemoryFiles();
  files.put(`${DIRECTORY}/0000000000000000-0000000000000000.wal`, Buffer.concat(parts));
  return files;
};
const hex = (text: string) => Buffer.from(text, 'hex');

describe('a log with right checksums and wrong content', () => {
  it.each([
    ['an unknown type', 9, '', 'corrupt', 'unexpected block type 9'],
    ['other metadata', RecordType.METADATA, '0801', 'metadata-conflict', 'wal: conflicting metadata found'],
    ['no entry', RecordType.ENTRY, '22ff', 'corrupt', 'wal: record holds no entry'],
    ['no hard state', RecordType.STATE, '08', 'corrupt', 'wal: record holds no hard state'],
    ['no snapshot', RecordType.SNAPSHOT, '1a05', 'corrupt', 'wal: record holds no snapshot'],
    ['a gap before an entry', RecordType.ENTRY, '080010011803', 'corrupt', 'wal: entry 3 follows entry 0'],
    [
      'another term for the snapshot',
      RecordType.SNAPSHOT,
      '08001004',
      'snapshot-mismatch',
      'wal: snapshot mismatch: term 4 where 0 was expected',
    ],
  ] as const)('a WAL with valid checksums but %s is rejected', (_, type, data, fault, reason) => {
    const error = outcome(() => readLog(encode([type, hex(data)]), DIRECTORY, EMPTY_SNAPSHOT));
    expect(error?.fault).toBe(fault);
    expect(error?.message).toMatch(new RegExp(`^${reason}: in file '/data/member/wal/.*' at position: 80$`));
  });

  it('a WAL without the requested snapshot is rejected', () => {
    const error = outcome(() => readLog(encode(), DIRECTORY, { index: 4n, term: 1n }));
    expect(error?.fault).toBe('snapshot-missing');
    expect(error?.message).toBe(`wal: snapshot not found: index 4, term 1 in '${DIRECTORY}'`);
  });

  it('a WAL record is readable whether its zero-valued fields are omitted or written out', () => {
    const files = encode(
      [RecordType.ENTRY, hex('080010011801')],
      [RecordType.ENTRY, hex('10011802')],
      [RecordType.STATE, hex('0801')],
      [RecordType.SNAPSHOT, hex('')],
    );
    expect(entriesOf(files)).toEqual([
      { type: 0, term: 1n, index: 1n, data: new Uint8Array(0) },
      { type: 0, term: 1n, index: 2n, data: new Uint8Array(0) },
    ]);
    expect(readLog(files, DIRECTORY, EMPTY_SNAPSHOT).hardState).toEqual({ term: 1n, vote: 0n, commit: 0n });
  });

  it.each([
    [0, 'unexpected block type 0'],
    [2, 'the first records of the log are damaged'],
  ])('a WAL whose first length has changed to %i is not cut off as if a crash had torn it', async (length, message) => {
    const files = new MemoryFiles();
    const path = `${DIRECTORY}/0000000000000000-0000000000000000.wal`;
    await LogWriter.create(files, DIRECTORY, Uint8Array.of(1), { segmentBytes: 4096 }).close();
    files.put(path, files.bytes(path).fill(length, 0, 1));
    expect(() => repairLog(files, DIRECTORY)).toThrow(message);
    expect(files.bytes(path)).toHaveLength(4096);
  });

  it('a WAL that contains only a torn record cannot be repaired', () => {
    const files = new MemoryFiles();
    const path = `${DIRECTORY}/0000000000000000-0000000000000000.wal`;
    files.put(path, frame(new Uint8Array(100).fill(1)).subarray(0, 50));
    const error = outcome(() => repairLog(files, DIRECTORY));
    expect(error?.message).toBe(`wal: no whole record in the log: in file '${path}' at position: 0`);
    expect(files.bytes(path)).toHaveLength(50);
  });
});
