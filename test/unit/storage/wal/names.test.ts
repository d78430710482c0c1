import { describe, expect, it } from 'vitest';
import { listSegments, logExists, parseSegment, selectSegments } from '../../../../src/storage/wal/names.ts';
import { segmentFileName } from '../../../../src/storage/schema/index.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';

const name = (sequence: number, index: number) => segmentFileName(BigInt(sequence), BigInt(index));

function directoryOf(...names: string[]): MemoryFiles {
  const files = new MemoryFiles();
  files.makeDirectories('/wal');
  for (const each of names) files.put(`/wal/${each}`, new Uint8Array(0));
  return files;
}

const sequences = (segments: readonly { sequence: bigint }[]) => segments.map(({ sequence }) => Number(sequence));

describe('a segment name', () => {
  it("a WAL segment's name is its sequence number and first index in hexadecimal", () => {
    expect(segmentFileName(0n, 0n)).toBe('0000000000000000-0000000000000000.wal');
    expect(segmentFileName(17n, 2n ** 64n - 1n)).toBe('0000000000000011-ffffffffffffffff.wal');
  });

  it("a WAL segment's name is parsed into its sequence number and first index", () => {
    expect(parseSegment('/wal', '0000000000000011-ffffffffffffffff.wal')).toEqual({
      path: '/wal/0000000000000011-ffffffffffffffff.wal',
      sequence: 17n,
      firstIndex: 2n ** 64n - 1n,
    });
  });

  it.each(['0.tmp', '0000000000000001-0000000000000001.wal.broken', 'x.wal', '1-1.wal', `${name(1, 1)}x`])(
    '%s is not a WAL segment name',
    (other) => {
      expect(parseSegment('/wal', other)).toBeUndefined();
    },
  );
});

describe('segments', () => {
  it('WAL segments are listed in order, without other files', () => {
    const files = directoryOf(name(2, 30), name(1, 9), '0.tmp', `${name(2, 30)}.broken`);
    expect(sequences(listSegments(files, '/wal'))).toEqual([1, 2]);
  });

  it.each([
    [0, [0, 1, 2]],
    [8, [0, 1, 2]],
    [9, [1, 2]],
    [29, [1, 2]],
    [30, [2]],
    [99, [2]],
  ])('the WAL segments for the entries after index %d are %j', (index, expected) => {
    const files = directoryOf(name(0, 0), name(1, 9), name(2, 30));
    expect(sequences(selectSegments(files, '/wal', BigInt(index)))).toEqual(expected);
  });

  it('selecting WAL segments fails if they all begin after the requested index', () => {
    expect(() => selectSegments(directoryOf(name(4, 9)), '/wal', 8n)).toThrow(
      "wal: file not found which matches the snapshot index '8' in '/wal'",
    );
  });

  it('a gap between WAL segments is rejected, and the error names the segment after the gap', () => {
    const files = directoryOf(name(1, 1), name(2, 5), name(4, 30));
    const message = `wal: the segment before '/wal/${name(4, 30)}' is missing`;
    expect(() => listSegments(files, '/wal')).toThrow(message);
    expect(() => selectSegments(files, '/wal', 6n)).toThrow(message);
    expect(sequences(selectSegments(files, '/wal', 30n))).toEqual([4]);
  });

  it('listing WAL segments fails in a directory without segments', () => {
    expect(() => listSegments(directoryOf('0.tmp'), '/wal')).toThrow("wal: file not found: no segment in '/wal'");
  });
});

describe('a log', () => {
  it('a WAL exists if its directory contains a segment', () => {
    expect(logExists(directoryOf(name(0, 0)), '/wal')).toBe(true);
    expect(logExists(directoryOf('0.tmp'), '/wal')).toBe(false);
    expect(logExists(new MemoryFiles(), '/wal')).toBe(false);
    expect(logExists(directoryOf('file'), '/wal/file')).toBe(false);
  });

  it('a WAL whose directory cannot be read is not treated as missing', () => {
    const files = directoryOf(name(0, 0));
    files.fault = (operation) => (operation === 'list' ? 'EACCES' : undefined);
    expect(() => logExists(files, '/wal')).toThrow('list /wal: permission denied');
  });
});
