/** Temporary files leave a member on the same disk, or under the same memory limit, its room and its time. */
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { memoryGauge } from '../../../../src/base/process/free-memory.ts';
import { readFully } from '../../../../src/base/files/read-write.ts';
import { FileError } from '../../../../src/base/index.ts';
import { Spool } from '../../../../src/base/files/spool.ts';
import { TemporarySpace } from '../../../../src/base/files/temporary-space.ts';
import { temporaryCopies } from '../../../../src/offline/snapshot/index.ts';
import { TemporarySnapshots } from '../../../../src/operations/history/index.ts';
import { decodeMeta, encodeMeta } from '../../../../src/storage/bbolt/meta.ts';
import { fakeClient, stream } from '../../../support/fakes/fake-client.ts';
import { MadeUpMachine, MIB, RESERVE_BYTES, withRoom } from '../../../support/fakes/temporary-space.ts';
import { databaseOf, someHistory, withDigest } from '../../../support/offline/scratch.ts';

const GIB = 1024 * MIB;
const block = new Uint8Array(MIB);

describe.each(['append', 'appendAsync'] as const)('with %s', (method) => {
  it.each([
    [3, 0],
    [13, 3],
  ])('a temporary file of %i MiB is synced %i times while it grows', async (mebibytes, count) => {
    const machine = new MadeUpMachine();
    const file = machine.space.create()!;
    const syncs = (['fdatasync', 'fdatasyncAsync'] as const).map((sync) => vi.spyOn([...machine.open][0]!, sync));
    await file[method](new Uint8Array(mebibytes * MIB));
    expect([syncs.flatMap(({ mock }) => mock.calls).length, file.size]).toEqual([count, mebibytes * MIB]);
  });

  it.each([
    ['EIO', 'cannot read a temporary file in /tmp: input/output error'],
    ['EINVAL', undefined],
  ])('after the last sync has failed with %s, the error of a read is: %s', async (code, message) => {
    const machine = new MadeUpMachine();
    const file = machine.space.create()!;
    const failure = new FileError('sync', 'file', code, 'input/output error');
    vi.spyOn([...machine.open][0]!, 'fdatasyncAsync').mockRejectedValue(failure);
    await file[method](block);
    await file[method](new Uint8Array(4 * MIB));
    await new Promise(setImmediate);
    if (message) expect(() => file.read(block, 0)).toThrow(message);
    else expect([file.read(block, 0), file.size]).toEqual([undefined, 5 * MIB]);
  });

  it('several temporary files that grow at once stop together at the reserve of the disk', async () => {
    const machine = withRoom(5 * MIB);
    const files = [machine.space.create()!, machine.space.create()!];
    const results = await Promise.all(
      files.map(async (file) => [await file[method](block), await file[method](block)]),
    );
    expect(results.flat()).not.toContain(false);
    expect([await files[0]![method](block), await files[1]![method](block)]).toEqual([true, false]);
    expect(machine.volumeOf('/tmp')?.freeBytes).toBe(RESERVE_BYTES);
  });
});

it.each([
  ['has ended', () => Promise.resolve(), true, 0],
  ['is still under way', () => new Promise<void>(() => undefined), true, 1],
  ['has failed', () => Promise.reject(new FileError('sync', 'file', 'EIO', 'input/output error')), false, 0],
])(
  'a write blocks for a sync, or is refused, depending on whether the previous sync %s',
  async (_, sync, isTaken, waits) => {
    const machine = new MadeUpMachine();
    const file = machine.space.create()!;
    const inner = [...machine.open][0]!;
    const blocking = vi.spyOn(inner, 'fdatasync');
    vi.spyOn(inner, 'fdatasyncAsync').mockImplementation(sync);
    file.append(new Uint8Array(5 * MIB));
    await new Promise(setImmediate);
    expect([file.append(new Uint8Array(4 * MIB)), blocking.mock.calls.length]).toEqual([isTaken, waits]);
  },
);

it('a large write stops within a mebibyte if another process takes the room meanwhile', () => {
  const machine = withRoom(8 * MIB);
  const [own, other] = [machine.space.create()!, machine.space.create()!];
  const inner = [...machine.open][0]!;
  const writeAt = inner.writeAt.bind(inner);
  vi.spyOn(inner, 'writeAt').mockImplementationOnce(
    (...args) => (other.append(new Uint8Array(8 * MIB)), writeAt(...args)),
  );
  expect([own.append(new Uint8Array(8 * MIB)), own.size, machine.fileBytes()]).toEqual([false, 0, 9 * MIB]);
});

it.each([
  ["a small disk keeps room for two of etcd's log files", { totalBytes: 600 * MIB, freeBytes: 200 * MIB }, 72],
  ['a disk of 2 GB keeps a tenth', { totalBytes: 2000 * MIB, freeBytes: 300 * MIB }, 100],
  ['a large disk keeps 256 MiB', { totalBytes: 100 * GIB, freeBytes: 300 * MIB }, 44],
  ['a tmpfs keeps half of the memory limit', { freeBytes: 8 * GIB, isMemory: true }, 108],
  ['a directory that cannot be written has no room', undefined, 0],
])('%s', (_, volume, mebibytes) => {
  const machine = new MadeUpMachine({ '/tmp': volume });
  machine.memory = { limitBytes: 384 * MIB, freeBytes: 300 * MIB };
  expect(machine.space.roomBytes() / MIB).toBe(mebibytes);
});

it.each([
  ['the usual directory', {}, {}, '/tmp'],
  ['a disk instead of memory', { isMemory: true }, {}, '/var/tmp'],
  ['memory if no disk has room', { isMemory: true }, { freeBytes: MIB }, '/tmp'],
  ['the directory that can be written', undefined, {}, '/var/tmp'],
  ['the directory with more room if both are small', { freeBytes: 200 * MIB }, { freeBytes: 300 * MIB }, '/var/tmp'],
])('without TMPDIR, a temporary file goes to %s, and has no name there', (_, usual, large, chosen) => {
  for (const name of ['TMPDIR', 'TMP', 'TEMP']) vi.stubEnv(name, undefined);
  onTestFinished(() => void vi.unstubAllEnvs());
  const machine = new MadeUpMachine({ '/tmp': usual, '/var/tmp': large });
  new TemporarySpace(undefined, machine).create()?.append(Uint8Array.of(1));
  expect([machine.fileBytes(chosen), machine.disk.list(chosen)]).toEqual([1, []]);
});

it('no temporary file leaves the directory that TMPDIR names', () => {
  expect(new MadeUpMachine({ '/tmp': undefined, '/var/tmp': {} }).space.create()).toBeUndefined();
});

it('a missing TMPDIR is created, and a TMPDIR that cannot be created has no room', () => {
  const machine = new MadeUpMachine();
  new TemporarySpace('/new', machine).roomBytes();
  expect(machine.disk.stat('/new')?.kind).toBe('directory');
  expect(new TemporarySpace('/dev/null/missing').roomBytes()).toBe(0);
});

it('a large temporary file is freed in parts of 16 MiB when it is closed', () => {
  const machine = new MadeUpMachine();
  const file = machine.space.create()!;
  const inner = [...machine.open][0]!;
  inner.truncate(40 * MIB);
  const truncate = vi.spyOn(inner, 'truncate');
  file.close();
  expect([truncate.mock.calls.map(([size]) => size / MIB), machine.open.size]).toEqual([[24, 8], 0]);
});

it('a failed read of a temporary file names TMPDIR', () => {
  const machine = new MadeUpMachine();
  const spool = new Spool({ space: machine.space, memoryBytes: 0 });
  spool.push(Uint8Array.of(1));
  machine.disk.fault = (operation) => (operation === 'read' ? 'EIO' : undefined);
  expect(() => spool.shift()).toThrow(/^cannot read a temporary file in \/tmp: .*TMPDIR/);
});

describe('data that finds no room in a file', () => {
  function fill(options: { producerWaits?: boolean }) {
    const machine = withRoom(MIB);
    const spool = new Spool({ space: machine.space, memoryBytes: 0, ...options });
    const push = () => {
      machine.memory.freeBytes = (10 - spool.length) * MIB;
      spool.push(block);
    };
    while (spool.length < 6) push();
    return { spool, push };
  }

  it('a job is refused when its data has taken half of the free memory', () => {
    expect(fill({}).push).toThrow(/too little space is left there, and the data does not fit in memory; set TMPDIR/);
  });

  it('a producer that can wait is not refused, and goes on when the reader has taken data', () => {
    const { spool, push } = fill({ producerWaits: true });
    expect(spool.isFull).toBe(false);
    push();
    expect(spool.isFull).toBe(true);
    for (const _ of ['in the file', 'in memory']) spool.shift();
    expect(spool.isFull).toBe(false);
  });

  it('a copy of a database continues in memory, and any part of it can be read', async () => {
    const data = Buffer.alloc(2.5 * MIB, 'a text whose length is odd.');
    const sizes = fc.integer({ min: 300_000, max: data.length });
    const property = fc.property(fc.nat(3 * MIB), sizes, fc.nat(data.length), (room, chunkBytes, start) => {
      const machine = withRoom(room);
      const { path, files } = temporaryCopies(machine.disk, machine.space);
      const file = files.open(path, 'create');
      for (let at = 0; at < data.length; at += chunkBytes) file.writeAt(data.subarray(at, at + chunkBytes), at);
      const into = Buffer.alloc(data.length);
      expect(into.subarray(0, readFully(file, into, start)).equals(data.subarray(start))).toBe(true);
      expect(machine.fileBytes()).toBeLessThanOrEqual(room);
    });
    await fc.assert(property, { numRuns: 12 });
  });

  it.each([
    [Infinity, true],
    [100, false],
  ])('with %d bytes of free memory, it is %s that a snapshot is downloaded', async (freeBytes, isDownloaded) => {
    const machine = withRoom(0);
    machine.memory.freeBytes = freeBytes;
    const snapshots = new TemporarySnapshots({ space: machine.space });
    onTestFinished(() => snapshots.close());
    const blob = withDigest(databaseOf(someHistory()));
    const parts = [
      { blob: blob.subarray(0, 10), remaining_bytes: BigInt(blob.length - 10) },
      { blob: blob.subarray(10) },
    ];
    const download = snapshots.download({
      client: fakeClient({ maintenance: { snapshot: stream(parts) } }),
      stallMs: 60_000,
    });
    if (isDownloaded) expect((await download).bucket('key')).toBeDefined();
    else await expect(download).rejects.toMatchObject({ reason: 'no-room', directory: '/tmp' });
  });
});

describe('the free memory', () => {
  const machine = { limitBytes: 1_024_000, freeBytes: 614_400 };
  const limitsWith = (files: Record<string, string>) =>
    memoryGauge(
      (path) => ({ '/proc/meminfo': 'MemTotal: 1000 kB\nMemAvailable:  500 kB\nSwapFree: 100 kB\n', ...files })[path],
    )();

  it('with cgroup v2, the limit of an ancestor counts, and its page cache counts as free', () => {
    expect(
      limitsWith({
        '/proc/self/cgroup': '0::/pod/container\n',
        '/proc/self/mountinfo': '30 24 0:26 / /sys/fs/cgroup rw,nosuid shared:4 - cgroup2 cgroup2 rw,nsdelegate\n',
        '/sys/fs/cgroup/pod/container/memory.max': 'max\n',
        '/sys/fs/cgroup/pod/memory.max': '1000\n',
        '/sys/fs/cgroup/pod/memory.current': '900\n',
        '/sys/fs/cgroup/pod/memory.stat': 'file 700\nshmem 400\ninactive_file 200\nactive_file 100\n',
      }),
    ).toEqual([machine, { limitBytes: 1000, freeBytes: 400 }]);
  });

  it.each([
    ['1000\n', [{ limitBytes: 1000, freeBytes: 130 }]],
    ['9223372036854771712\n', []],
  ])('with cgroup v1, a container that mounts only its own cgroup finds the limit %j', (limit, found) => {
    expect(
      limitsWith({
        '/proc/self/cgroup': '5:cpu,cpuacct:/docker/1\n4:memory:/docker/1\n0::/\n',
        '/proc/self/mountinfo':
          '1 0 0:1 /docker/1 /sys/fs/cgroup/cpu ro - cgroup cgroup rw,cpu,cpuacct\n2 0 0:2 /docker/1 /sys/fs/cgroup/memory ro master:1 - cgroup cgroup rw,memory\n',
        '/sys/fs/cgroup/memory/memory.limit_in_bytes': limit,
        '/sys/fs/cgroup/memory/memory.usage_in_bytes': '900\n',
        '/sys/fs/cgroup/memory/memory.stat': 'active_file 1\ntotal_inactive_file 20\ntotal_active_file 10\n',
      }),
    ).toEqual([machine, ...found]);
  });

  it('a system without /proc has no limit', () => {
    expect(memoryGauge(() => undefined)()).toEqual([]);
  });
});

describe('with /tmp in memory and a small disk at /var/tmp', () => {
  function setUp(diskBytes: number, memoryBytes: number) {
    for (const name of ['TMPDIR', 'TMP', 'TEMP']) vi.stubEnv(name, undefined);
    onTestFinished(() => void vi.unstubAllEnvs());
    const machine = new MadeUpMachine({
      '/tmp': { isMemory: true, freeBytes: RESERVE_BYTES + memoryBytes },
      '/var/tmp': { freeBytes: RESERVE_BYTES + diskBytes },
    });
    return { machine, space: new TemporarySpace(undefined, machine) };
  }

  it.each([
    [1100, '/var/tmp'],
    [2300, '/tmp'],
  ])('the copy of a database that states a size of %i MiB goes to %s', (mebibytes, chosen) => {
    const { machine, space } = setUp(1200 * MIB, 4096 * MIB);
    const head = encodeMeta({ ...decodeMeta(databaseOf(someHistory())), pageSize: 4096, pageCount: mebibytes * 256 });
    const { path, files } = temporaryCopies(machine.disk, space);
    files.open(path, 'create').writeAt(head, 0);
    expect(machine.fileBytes(chosen)).toBe(head.length);
  });

  it('a spool continues in the other directory when its file is full, and keeps the order', () => {
    const { machine, space } = setUp(2.5 * MIB, 2.25 * MIB);
    const spool = new Spool({ space, memoryBytes: 0 });
    const isKept = [1, 2, 3, 4].map((byte) => spool.push(new Uint8Array(MIB).fill(byte)));
    expect(isKept).not.toContain(true);
    expect([machine.fileBytes('/var/tmp'), machine.fileBytes('/tmp')]).toEqual([2 * MIB, 2 * MIB]);
    expect(isKept.map(() => spool.shift()?.at(-1))).toEqual([1, 2, 3, 4]);
    spool.close();
    expect(machine.open.size).toBe(0);
  });

  it('the error of a copy without room names the directory that was used', () => {
    const { machine, space } = setUp(2 * MIB, MIB);
    const { path, files } = temporaryCopies(machine.disk, space);
    const file = files.open(path, 'create');
    file.writeAt(new Uint8Array(2 * MIB), 0);
    vi.spyOn(space, 'isMemoryShort').mockReturnValue(true);
    expect(() => file.writeAt(new Uint8Array(MIB), 2 * MIB)).toThrow('cannot write a temporary file in /var/tmp:');
  });
});
