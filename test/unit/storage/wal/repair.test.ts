import { expect, it } from 'vitest';
import {
  EMPTY_SNAPSHOT,
  LogWriter,
  readLog,
  RecordScanner,
  RecordType,
  repairLog,
} from '../../../../src/storage/wal/index.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import {
  DIRECTORY,
  entriesOf,
  entry,
  hardState,
  METADATA,
  outcome,
  segmentPaths,
  writeSample,
} from '../../../support/wal/sample-log.ts';

const open = (files: MemoryFiles): LogWriter =>
  LogWriter.open(files, DIRECTORY, EMPTY_SNAPSHOT, () => undefined).writer;

/** Appends an entry, of which only the first sectors reach the disk. Returns the bytes of the torn segment. */
async function tear(files: MemoryFiles, index: bigint, filler: number): Promise<Uint8Array> {
  const { path, offset } = readLog(files, DIRECTORY, EMPTY_SNAPSHOT).end;
  await open(files).save(hardState(0n), [{ ...entry(index), data: new Uint8Array(3000).fill(filler) }]);
  files.put(path, files.bytes(path).fill(0, 512 * Math.ceil(offset / 512 + 1)));
  return files.bytes(path);
}

it('[inv 47] nothing is appended to a torn log, and each repair keeps its own copy of the original', async () => {
  const files = new MemoryFiles();
  await LogWriter.create(files, DIRECTORY, METADATA, { segmentBytes: 20_000 }).save(hardState(0n), [entry(1n)]);
  expect(repairLog(files, DIRECTORY)).toBeUndefined();
  const copies = new Map<string, Uint8Array>();
  for (const filler of [65, 66, 67]) {
    const original = await tear(files, 2n, filler);
    expect(outcome(() => open(files))?.fault).toBe('torn');
    copies.set(repairLog(files, DIRECTORY)!.brokenPath, original);
    await open(files).close();
  }
  expect([...copies.keys()].map((path) => path.replace(/.*\.wal/, ''))).toEqual(['.broken', '.broken-2', '.broken-3']);
  for (const [path, original] of copies) expect(Buffer.compare(files.bytes(path), original)).toBe(0);
  expect(entriesOf(files)).toHaveLength(1);
});

it('[inv 46] an empty last segment gets the records that every segment begins with, and no other segment gets them twice', async () => {
  const files = new MemoryFiles();
  await writeSample(files, 8);
  const endOf = (): number => readLog(files, DIRECTORY, EMPTY_SNAPSHOT).end.offset;
  const before = endOf();
  await open(files).close();
  expect(endOf()).toBe(before);

  const path = segmentPaths(files).at(-1)!;
  files.put(path, new Uint8Array(0));
  await open(files).close();
  const types = Array.from(new RecordScanner().scan(files.open(path, 'read')), (each) => each.damage ?? each.type);
  expect(types).toEqual([RecordType.CRC, RecordType.METADATA, RecordType.STATE]);
});

it('a scan reports a record with a changed byte as damage, and goes on after it', async () => {
  const files = new MemoryFiles();
  await writeSample(files, 1);
  const [path] = segmentPaths(files) as [string];
  const scan = () => [...new RecordScanner().scan(files.open(path, 'read'))].map((each) => each.damage ?? each.type);
  const sound = scan();
  const bytes = files.bytes(path);
  const at = Buffer.from(bytes).indexOf(entry(2n).data) + 50;
  bytes[at]! ^= 1;
  files.put(path, bytes);
  expect(scan()).toEqual(sound.with(4, 'crc mismatch'));
});
