import { assert, property, nat, tuple, array, constantFrom } from 'fast-check';
import { beforeAll, describe, expect, it } from 'vitest';
import { equalBytes, type File } from '../../../../src/base/index.ts';
import { EMPTY_SNAPSHOT, type Entry, LogWriter, readLog, repairLog } from '../../../../src/storage/wal/index.ts';
import { SegmentReader } from '../../../../src/storage/wal/segment-reader.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import {
  DIRECTORY,
  entriesOf,
  entry,
  hardState,
  METADATA,
  outcome,
  segmentPaths,
  summary,
  writeSample,
} from '../../../support/wal/sample-log.ts';

/** A log with several segments, shared by the tests, because reading never changes it. */
const sample = new MemoryFiles();
let paths: string[];
let entries: Entry[];
let last: string;
let first: string;
beforeAll(async () => {
  await writeSample(sample, 20);
  paths = segmentPaths(sample);
  entries = entriesOf(sample);
  first = paths[0]!;
  last = paths.at(-1)!;
});

/** The sample with one segment replaced. */
function withSegment(path: string, bytes: Uint8Array): MemoryFiles {
  const files = new MemoryFiles();
  for (const each of paths) files.put(each, each === path ? bytes : sample.bytes(each));
  return files;
}

/** Returns the offset at which the zeros after a segment's last record begin. */
function contentEnd(path: string): number {
  const files = new MemoryFiles();
  files.put(path, sample.bytes(path));
  const file = files.open(path, 'read');
  const reader = new SegmentReader(file);
  while (reader.next().kind === 'record');
  return reader.offset;
}

/** Returns the number of entries read. Fails the test unless they are a prefix of the sample's entries. */
function prefixRead(files: MemoryFiles): number {
  const found = entriesOf(files);
  expect(summary(found)).toEqual(summary(entries.slice(0, found.length)));
  return found.length;
}

const read = (files: MemoryFiles) => readLog(files, DIRECTORY, EMPTY_SNAPSHOT);

describe('the last segment cut off anywhere', () => {
  it('a truncated last WAL segment is readable up to its end, and is repaired if it ends in the middle of a record', () => {
    const whole = sample.bytes(last);
    const end = contentEnd(last);
    let torn = 0;
    for (let size = 0; size <= end + 16; size++) {
      const files = withSegment(last, whole.subarray(0, size));
      const before = prefixRead(files);
      const { tornTail } = read(files);
      const repair = repairLog(files, DIRECTORY);
      expect(repair?.torn).toEqual(tornTail);
      if (!tornTail) continue;
      torn++;
      expect(repair?.brokenPath).toBe(`${last}.broken`);
      expect(equalBytes(files.bytes(`${last}.broken`), whole.subarray(0, size))).toBe(true);
      expect(equalBytes(files.bytes(last), whole.subarray(0, tornTail.offset))).toBe(true);
      expect(read(files).tornTail).toBeUndefined();
      expect(prefixRead(files)).toBe(before);
    }
    // Record boundaries are at least 8 bytes apart, so most cuts split a record.
    expect(torn).toBeGreaterThan(end * 0.8);
  });

  it('a WAL repair keeps the .broken copies of earlier repairs', () => {
    const files = withSegment(last, sample.bytes(last).subarray(0, contentEnd(last) - 3));
    files.put(`${last}.broken`, Uint8Array.of(7));
    expect(repairLog(files, DIRECTORY)?.brokenPath).toBe(`${last}.broken-2`);
    expect(files.bytes(`${last}.broken`)).toEqual(Uint8Array.of(7));
  });

  it('a repaired WAL accepts new entries', async () => {
    await assert(
      property(nat(contentEnd(last)), async (size) => {
        const files = withSegment(last, sample.bytes(last).subarray(0, size));
        repairLog(files, DIRECTORY);
        const count = prefixRead(files);
        const { writer, content } = LogWriter.open(files, DIRECTORY, EMPTY_SNAPSHOT, () => {}, { segmentBytes: 4000 });
        const next = { ...entry(content.lastIndex + 1n), term: 2n };
        await writer.save(hardState(1n, 2n), [next]);
        await writer.close();
        expect(summary(entriesOf(files))).toEqual(summary([...entries.slice(0, count), next]));
      }),
      { numRuns: 60 },
    );
  });

  it('a WAL with a torn last record cannot be opened for writing until it is repaired', () => {
    const files = withSegment(last, sample.bytes(last).subarray(0, contentEnd(last) - 3));
    const error = outcome(() => LogWriter.open(files, DIRECTORY, EMPTY_SNAPSHOT, () => {}));
    expect(error?.fault).toBe('torn');
    expect(error?.message).toMatch(/^wal: record of \d+ bytes where \d+ are left: in file '.*\.wal' at position: \d+$/);
  });
});

describe('an earlier segment cut off anywhere', () => {
  it('a WAL is rejected and left unchanged if a segment other than the last is truncated', () => {
    const whole = sample.bytes(first);
    for (let size = 0; size < whole.length; size += 3) {
      const files = withSegment(first, whole.subarray(0, size));
      const error = outcome(() => read(files));
      expect(error?.fault, `cut at ${size}`).toMatch(/corrupt|snapshot-missing/);
      expect(repairLog(files, DIRECTORY)).toBeUndefined();
      expect(equalBytes(files.bytes(first), whole.subarray(0, size))).toBe(true);
    }
  });

  it('the error for a truncated segment in the middle of a WAL names the file and the offset', () => {
    const files = withSegment(first, sample.bytes(first).subarray(0, 1000));
    expect(outcome(() => read(files))?.message).toMatch(
      new RegExp(
        `^wal: record of \\d+ bytes where \\d+ are left, and more segments follow: in file '${first}' at position: \\d+$`,
      ),
    );
  });
});

describe('a sector of zeros', () => {
  it('a sector of zeros in the last WAL segment counts as a torn write', async () => {
    for (const blanked of [512, 1024, 2048, 4096]) {
      const files = new MemoryFiles();
      const writer = LogWriter.create(files, DIRECTORY, METADATA, { segmentBytes: 20_000 });
      await writer.save(hardState(1n), [entry(1n), entry(2n)]);
      await writer.save(hardState(1n), [{ ...entry(3n), data: new Uint8Array(6000).fill(1) }, entry(4n)]);
      await writer.close();
      const path = segmentPaths(files)[0]!;
      files.put(path, files.bytes(path).fill(0, blanked, blanked + 512));
      expect(read(files).tornTail?.reason).toBe('record written in part');
      const found = entriesOf(files);
      expect(summary(found)).toEqual(summary([entry(1n), entry(2n)].slice(0, found.length)));
      expect(repairLog(files, DIRECTORY)?.brokenPath).toBe(`${path}.broken`);
      expect(read(files).tornTail).toBeUndefined();
    }
  });

  it('a sector of zeros counts as corruption in any WAL segment but the last', () => {
    const files = withSegment(first, sample.bytes(first).fill(0, 1024, 2048));
    expect(outcome(() => read(files))?.fault).toBe('corrupt');
    expect(repairLog(files, DIRECTORY)).toBeUndefined();
  });
});

describe('bytes changed anywhere', () => {
  const change = tuple(nat(), nat(), constantFrom(0x00, 0x01, 0x08, 0x7f, 0x80, 0xff));

  it('reading a WAL with changed bytes may fail, but never returns an entry that was not written', async () => {
    let refused = 0;
    await assert(
      property(array(change, { minLength: 1, maxLength: 4 }), (changes) => {
        const files = new MemoryFiles();
        for (const path of paths) files.put(path, sample.bytes(path));
        for (const [which, at, value] of changes) {
          const path = paths[which % paths.length]!;
          const bytes = files.bytes(path);
          bytes[at % bytes.length] = value;
          files.put(path, bytes);
        }
        const error = outcome(() => prefixRead(files));
        if (error) refused++;
        else repairLog(files, DIRECTORY);
      }),
      { numRuns: 3000 },
    );
    expect(refused).toBeGreaterThan(1000);
  });

  it('the error for a damaged WAL record names the file and the offset', () => {
    const bytes = sample.bytes(first);
    bytes[300] = (bytes[300] ?? 0) ^ 1;
    expect(outcome(() => read(withSegment(first, bytes)))?.message).toMatch(
      new RegExp(
        `^walpb: crc mismatch: expected: [0-9a-f]+ computed: [0-9a-f]+: in file '${first}' at position: \\d+$`,
      ),
    );
  });
});

const word = (hex: string) => Buffer.from(hex, 'hex');
/** A fake file that reports the given size and starts with the given bytes. */
const claim = (size: number, bytes: Uint8Array): File => ({
  path: 'claim',
  size: () => size,
  readAt: (into, at) => {
    const piece = bytes.subarray(at, at + into.length);
    into.set(piece);
    return piece.length;
  },
  readAtAsync: () => Promise.reject(new Error('unused')),
  writeAt: () => 0,
  writeAtAsync: () => Promise.reject(new Error('unused')),
  truncate: () => undefined,
  fsync: () => undefined,
  fdatasync: () => undefined,
  fdatasyncAsync: () => Promise.reject(new Error('unused')),
  [Symbol.dispose]: () => undefined,
  close: () => undefined,
});

describe('a hostile length', () => {
  it.each([
    [
      'beyond the file',
      64_000_000,
      '00ffffffffff0000',
      'overrun',
      /^record of 281474976710400 bytes where 64000000 are left$/,
    ],
    [
      'beyond all bounds',
      2 ** 50,
      '0000000000000100',
      'invalid',
      /^record of 281474976710656 bytes is beyond all bounds$/,
    ],
    [
      'just beyond all bounds',
      2 ** 50,
      '0800002000000000',
      'invalid',
      /^record of 536870920 bytes is beyond all bounds$/,
    ],
    ['beyond the bytes that are there', 2 ** 20, '0800010000000000', 'overrun', /^file is shorter than its size$/],
  ])('the WAL reader allocates no memory for an invalid record length: %s', (_, size, hex, kind, reason) => {
    const found = new SegmentReader(claim(size, word(hex))).next();
    expect(found.kind).toBe(kind);
    expect('reason' in found ? found.reason : '').toMatch(reason);
  });
});
