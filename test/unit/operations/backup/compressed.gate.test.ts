import { createHash } from 'node:crypto';
import { gunzipSync, gzipSync } from 'node:zlib';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { listBackups } from '../../../../src/operations/backup/index.ts';
import { warningOf } from '../../../support/advice.ts';
import { MIB, withRoom } from '../../../support/fakes/temporary-space.ts';
import { Random } from '../../../support/random.ts';
import { BackupBench, diskWith, flipped, snapshotAfter } from './bench.ts';

let bench: BackupBench;
beforeEach(() => {
  bench = Object.assign(new BackupBench(), { compress: true });
});

const withoutRoom = () => Object.assign(withRoom(0), { memory: { limitBytes: MIB, freeBytes: 0 } });

it('a compressed backup is a gzip file of the snapshot, and its size and hash are those of that file', async () => {
  const bytes = snapshotAfter('a=1 b=2');
  const saved = await bench.save(bytes);
  const file = bench.files.crash().bytes(saved.path);
  expect(gunzipSync(file).equals(bytes)).toBe(true);
  expect(saved).toMatchObject({
    path: '/b/etcd-abc-20270101T000100Z-r3.managed.db.gz',
    size: file.length,
    sha256: createHash('sha256').update(file).digest('hex'),
    keys: 2,
  });
  expect(bench.machine.open.size).toBe(0);
});

it('a compressed backup that does not read back as written is not kept, and replaces no backup', async () => {
  await bench.save('a=1');
  const { files } = bench;
  files.fault = (operation, path) => {
    if (operation !== 'open' || !path.endsWith('.part') || !files.stat(path)?.size) return undefined;
    files.fault = () => undefined;
    files.put(path, flipped(files.bytes(path), 40));
    return undefined;
  };
  await expect(bench.save('a=1 a=2', 1)).rejects.toMatchObject({ reason: 'corrupt' });
  expect(bench.names()).toEqual(['r2']);
});

it('the rotation removes compressed and plain backups alike, but no backup that the user has compressed', async () => {
  const plain = await bench.save('a=1', 0, { compress: false });
  bench.files.put(`${plain.path}.gz`, gzipSync(bench.files.bytes(plain.path)));
  const compressed = await bench.save('a=1 a=2', 1);
  expect(compressed.removed).toEqual([plain.path]);
  expect((await bench.save('a=1 a=2 a=3', 1, { compress: false })).removed).toEqual([compressed.path]);
  expect(bench.names()).toEqual(['r2.db.gz', 'r4']);
});

it.each([
  ['is cut short', (file: Uint8Array) => file.subarray(0, -9)],
  ['holds a snapshot with a wrong digest', (file: Uint8Array) => gzipSync(flipped(gunzipSync(file)))],
])('a compressed backup that %s is listed as damaged, and is neither counted nor removed', async (_, damage) => {
  const first = await bench.save('a=1');
  const { path } = await bench.save('a=1 a=2');
  bench.files.put(path, damage(bench.files.bytes(path)));
  const list = await listBackups({ files: bench.files, clock: { wallMs: () => 0 } }, '/b');
  expect(list.map(({ problem }) => problem)).toEqual([expect.stringMatching(/^damaged/), '']);
  expect(await bench.save('a=1 a=2 a=3', 1)).toMatchObject({
    removed: [first.path],
    warnings: [warningOf(expect.stringContaining(`${path} is damaged`))],
  });
});

it.each([true, false])(
  'without room to unpack, a run (compressed: %s) keeps its backup, removes none and fails, and the next run rotates',
  async (compress) => {
    await bench.save('a=1');
    const { machine } = bench;
    Object.assign(bench, { machine: withoutRoom(), revision: 3n });
    await expect(bench.save('a=1 a=2', 1, { compress })).rejects.toMatchObject({
      reason: 'not-rotated',
      details: [{ text: expect.stringContaining('set TMPDIR') }],
      saved: { path: expect.stringContaining('Z-r3.') },
    });
    expect(bench.names()).toEqual(['r2', 'r3']);
    bench.machine = machine;
    expect((await bench.save('a=1 a=2 a=3', 1)).removed).toHaveLength(2);
  },
);

it('a backup that was named without room to unpack does not let the next run remove the backups from before a wipe', async () => {
  await bench.save('a=1');
  const temporarySpace = withoutRoom().space;
  bench.revision = 3n;
  await expect(bench.save('z=1 z=2', 1, { temporarySpace })).rejects.toMatchObject({ reason: 'not-rotated' });
  expect((await bench.save('z=1 z=2 z=3', 1)).removed).toEqual([]);
});

it('the reserve and --min-free count the compressed size', async () => {
  const { size } = await bench.save('a=1');
  const save = (room: number) => bench.save('a=1', 0, { minFree: 2, disk: diskWith(256 * MIB + room) });
  await expect(save(2 * size - 1)).rejects.toMatchObject({ reason: 'no-space' });
  await save(3 * size);
  expect(bench.names()).toEqual(['r2', 'r2']);
});

it.each([1, 2, 3])(
  'a compressed folder is rotated like a plain folder, with three unpacked backups held at most (seed %i)',
  async (seed) => {
    const random = new Random(seed);
    const plain = new BackupBench();
    let mostHeld = 0;
    bench.files.fault = () => {
      mostHeld = Math.max(mostHeld, bench.machine.open.size);
      return undefined;
    };
    let changes = ['a=1'];
    for (let round = 0; round < 12; round++) {
      const step = random.pick(['write', 'write', 'idle', 'idle', 'restore']);
      if (step === 'write') changes.push(`k${round}=1`);
      if (step === 'restore') changes = changes.slice(0, 1 + random.below(changes.length));
      const snapshot = snapshotAfter(changes.join(' '), { otherEntries: 10 - random.below(2) });
      const appliedIndex = random.pick([0n, 0n, 99n]);
      for (const each of [plain, bench]) await Object.assign(each, { appliedIndex }).save(snapshot, 6);
      expect(bench.names()).toEqual(plain.names());
    }
    expect([mostHeld <= 3, mostHeld >= 2, bench.machine.open.size]).toEqual([true, true, 0]);
  },
);

/** Saves a snapshot, and returns how many snapshots that run has unpacked into temporary files. */
async function unpackedBy(changes: string, last: number): Promise<number> {
  const spooled = vi.spyOn(bench.machine.files, 'open');
  await bench.save(changes, last);
  const count = spooled.mock.calls.filter(([path]) => path.startsWith('/tmp/')).length;
  spooled.mockRestore();
  return count;
}

const HIDDEN = '/b/.etcd-abc-h1.compared';
const writes = (count: number): string => Array.from({ length: count }, (_, at) => `k${at}=1`).join(' ');

describe('the hidden file of comparisons', () => {
  beforeEach(async () => {
    for (let count = 1; count <= 6; count++) await bench.save(writes(count));
  });

  it('lets a run unpack only its own snapshot and the previous backup', async () => {
    expect(await unpackedBy(writes(7), 5)).toBe(2);
    expect(bench.names()).toEqual(['r4', 'r5', 'r6', 'r7', 'r8']);
  });

  it.each([
    ['is missing', () => bench.files.remove(HIDDEN)],
    ['has a changed byte', () => bench.files.put(HIDDEN, flipped(bench.files.bytes(HIDDEN), 100))],
    ['is cut short', () => bench.files.put(HIDDEN, bench.files.bytes(HIDDEN).subarray(0, -70))],
  ])('is made anew if it %s', async (_, damage) => {
    damage();
    expect(await unpackedBy(writes(7), 0)).toBe(7);
    expect(await unpackedBy(writes(8), 0)).toBe(2);
  });

  it('remembers the backups that a rotation has found intact, as in a folder of 5.0', async () => {
    bench.files.remove(HIDDEN);
    await bench.save(writes(7), 6);
    const open = vi.spyOn(bench.files, 'open');
    await bench.save(writes(8), 6);
    // The run reads the file's end and hashes the file. Unpacking it would open it a third time.
    expect(open.mock.calls.filter(([path]) => path.includes('-r5.'))).toHaveLength(2);
  });

  it('does not vouch for another snapshot that was put under a known name', async () => {
    const path = `/b/${bench.files.list('/b').find((name) => name.includes('-r4.'))}`;
    bench.files.put(path, gzipSync(snapshotAfter('x=1 y=1 z=1')));
    expect((await bench.save(writes(7), 1)).removed).toEqual([]);
  });

  it('does not vouch for a backup that was damaged after its comparison', async () => {
    const path = `/b/${bench.files.list('/b').find((name) => name.includes('-r6.'))}`;
    bench.files.put(path, flipped(bench.files.bytes(path), 60));
    expect((await bench.save(writes(7), 3)).warnings).toEqual([
      expect.objectContaining({ text: expect.stringContaining(`${path} is damaged`) }),
    ]);
    expect(bench.names()).toEqual(['r5', 'r6', 'r7', 'r8']);
  });

  it('stops no run if it cannot be written', async () => {
    bench.files.fault = (_, path) => (path.includes('.compared') ? 'EACCES' : undefined);
    expect((await bench.save(writes(7), 1)).removed).toHaveLength(6);
  });
});

it('the hidden file does not vouch for a backup that was damaged before a comparison was repeated', async () => {
  const large = `large=${createHash('shake256', { outputLength: 10_000 }).digest('hex')}`;
  const save = (count: number, last?: number) => bench.save(`${large} ${writes(count)}`, last);
  const oldest = await save(1);
  await save(2);
  const { path } = await save(3);
  await save(4);
  const hidden = bench.files.bytes(HIDDEN);
  const damaged = flipped(bench.files.bytes(path), 60);
  bench.files.remove(HIDDEN);
  let copies = 0;
  // A concurrent run removes the oldest backup, and writes the hidden file.
  bench.machine.disk.fault = (operation, opened) => {
    if (operation === 'open' && opened.startsWith('/tmp/') && ++copies === 2) bench.files.remove(oldest.path);
    return undefined;
  };
  bench.files.fault = (operation) => {
    if (operation !== 'list' || copies < 2) return undefined;
    bench.files.put(path, damaged);
    bench.files.put(HIDDEN, hidden);
    bench.files.fault = () => undefined;
    return undefined;
  };
  await save(5, 3);
  expect((await save(6, 3)).warnings).toContainEqual(
    expect.objectContaining({ text: expect.stringContaining(`${path} is damaged`) }),
  );
});

it('the hidden file does not vouch for a backup that was damaged during the run that compared it', async () => {
  // The damage has to lie before the file's last 4096 bytes, by which a backup is known.
  const large = `large=${createHash('shake256', { outputLength: 10_000 }).digest('hex')}`;
  const save = (count: number, last?: number) => bench.save(`${large} ${writes(count)}`, last);
  await save(1);
  await save(2);
  const { path } = await save(3);
  await save(4);
  const damaged = flipped(bench.files.bytes(path), 60);
  bench.files.remove(HIDDEN);
  let copies = 0;
  // The fifth copy is that of the oldest backup, so all others have been unpacked by then.
  bench.machine.disk.fault = (operation, opened) => {
    if (operation === 'open' && opened.startsWith('/tmp/') && ++copies === 5) bench.files.put(path, damaged);
    return undefined;
  };
  await save(5, 4);
  expect((await save(6, 4)).warnings).toEqual([
    expect.objectContaining({ text: expect.stringContaining(`${path} is damaged`) }),
  ]);
});
