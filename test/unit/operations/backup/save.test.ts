import { createHash } from 'node:crypto';
import { statSync } from 'node:fs';
import { beforeEach, expect, it, vi } from 'vitest';
import { Deadline } from '../../../../src/base/index.ts';
import { localDisk } from '../../../../src/operations/backup/disk.ts';
import { listBackups } from '../../../../src/operations/backup/index.ts';
import { databaseBytes, withDigest } from '../../offline/snapshot/sample-snapshot.ts';
import { BackupBench, diskWith, flipped, snapshotAfter } from './bench.ts';
import { printedAs, warningOf } from '../../../support/advice.ts';

let bench: BackupBench;
beforeEach(() => {
  bench = new BackupBench();
});
const bytes = snapshotAfter('a=1 b=2');

it('snapshot save --dir saves a snapshot that survives a power failure', async () => {
  const onProgress = vi.fn();
  const { signal } = new AbortController();
  const saved = await bench.save(bytes, 0, { onProgress, signal, timeoutMs: 9000 });
  expect(saved).toEqual({
    path: '/b/etcd-abc-20270101T000100Z-r3.db',
    size: bytes.length,
    sha256: createHash('sha256').update(bytes).digest('hex'),
    revision: 3n,
    keys: 2,
    endpoint: '127.0.0.1:1',
    isCurrent: true,
    removed: [],
    warnings: [],
  });
  expect(Buffer.compare(bench.files.crash().bytes(saved.path), bytes)).toBe(0);
  expect(onProgress.mock.calls).toEqual(
    [100, bytes.length].map((doneBytes) => [{ doneBytes, totalBytes: bytes.length }]),
  );
  expect(bench.client.requests('maintenance.snapshot')).toEqual([
    { signal: expect.any(AbortSignal), deadline: expect.any(Deadline) },
  ]);
});

it('snapshot save --dir removes old backups only after the new backup is durable', async () => {
  const first = await bench.save('a=1');
  const durable: string[][] = [];
  bench.files.fault = (operation) => void (operation === 'remove' && durable.push(bench.names(bench.files.crash())));
  expect(await bench.save(bytes, 1)).toMatchObject({ removed: [first.path], warnings: [] });
  expect(durable).toEqual([['r2', 'r3']]);
  expect(bench.names()).toEqual(['r3']);
  expect(bench.client.requests('maintenance.snapshot')).toEqual([{ signal: expect.any(AbortSignal) }]);
});

it.each([
  ['a wrong digest', flipped(bytes), 'its digest differs'],
  ['no key bucket', withDigest(databaseBytes({ meta: {} })), 'not a database of etcd: it has no bucket "key"'],
  ['no database', withDigest(new Uint8Array(4096)), expect.stringContaining('invalid database')],
])('snapshot save --dir refuses a snapshot with %s', async (_what, damaged, problem) => {
  await bench.save('a=1');
  await expect(bench.save(damaged, 1)).rejects.toMatchObject({
    reason: 'corrupt',
    message: 'the snapshot is damaged, and replaces no older snapshot',
    details: [{ text: problem }],
  });
  expect(bench.names()).toEqual(['r2']);
});

it('snapshot save --dir refuses a snapshot without a digest', async () => {
  await expect(bench.save(bytes.subarray(0, -32))).rejects.toThrow(
    `sha256 checksum not found [bytes: ${bytes.length - 32}]`,
  );
  expect(bench.names()).toEqual([]);
});

it.each([
  ['open', 'could not open /b/'],
  ['write', 'could not write snapshot: '],
  ['sync', 'sync /b/'],
  ['read', 'read /b/'],
  ['rename', 'could not rename /b/'],
])('snapshot save --dir changes nothing if %s fails', async (failing, message) => {
  await bench.save('a=1');
  bench.files.fault = (operation) => (operation === failing ? 'ENOSPC' : undefined);
  await expect(bench.save(bytes, 1)).rejects.toThrow(message);
  expect(bench.names()).toEqual(['r2']);
});

it.each(['.part', '-r2.db'])(
  'snapshot save --dir changes nothing if it is interrupted while it reads %s',
  async (suffix) => {
    await bench.save('a=1');
    const controller = new AbortController();
    bench.files.fault = (operation, path) =>
      void (operation === 'read' && path.endsWith(suffix) && controller.abort(new Error('stop')));
    await expect(bench.save(bytes, 1, { signal: controller.signal })).rejects.toThrow('stop');
    expect(bench.names()).toEqual(['r2']);
  },
);

it('snapshot save --dir reports an old backup that cannot be removed, unless it is already gone', async () => {
  const { path } = await bench.save('a=1');
  bench.files.fault = (operation) => (operation === 'remove' ? 'EACCES' : undefined);
  await expect(bench.save(bytes, 1)).rejects.toMatchObject({
    reason: 'not-rotated',
    message: `/b/etcd-abc-20270101T000200Z-r3.db was saved, but ${path} cannot be removed`,
    details: printedAs([`remove ${path}: permission denied`]),
  });
  bench.files.fault = (operation) => (operation === 'remove' ? 'ENOENT' : undefined);
  expect((await bench.save(bytes, 1)).removed).toHaveLength(2);
});

it.each(['/missing', '/file'])('snapshot save --dir refuses the directory %s', async (directory) => {
  bench.files.put('/file', bytes);
  await expect(bench.save(bytes, 0, { directory })).rejects.toMatchObject({
    reason: 'no-directory',
    message: `there is no directory ${directory}: nothing was saved`,
    details: printedAs(['hint: check that its disk is mounted, or create it']),
  });
  expect(bench.client.calls).toEqual([]);
});

const MIB = 1024 * 1024;

it.each([
  ['the reserve for etcd', undefined, 256 * MIB],
  ['the reserve and the room that --min-free asks for', 2, 256 * MIB + 2000],
])('snapshot save --dir saves a snapshot only if it leaves %s', async (_, minFree, needed) => {
  const save = (left: number) => bench.save(bytes, 0, { minFree, disk: diskWith(left + 1000) });
  await expect(save(needed - 1)).rejects.toMatchObject({
    reason: 'no-space',
    message: '/b has too little space: nothing was saved',
    details: printedAs([expect.stringContaining('268 MB must stay free'), expect.stringContaining('--min-free=0x')]),
  });
  await save(needed);
  expect(bench.names()).toEqual(['r3']);
});

it('snapshot save --dir --min-free=0x keeps no reserve', async () => {
  await bench.save(bytes, 0, { minFree: 0, disk: diskWith(1000) });
  expect(bench.names()).toEqual(['r3']);
});

it('snapshot save --dir keeps no reserve on a small volume that has only backups', async () => {
  await expect(bench.save(bytes, 0, { disk: diskWith(20 * MIB, 100 * MIB) })).rejects.toThrow('too little space');
  await bench.save(bytes, 0, { disk: diskWith(20 * MIB, 50 * MIB) });
  expect(bench.names()).toEqual(['r3']);
});

it('snapshot save --dir names its compressed backups, and does not remove them', async () => {
  const packed = 'etcd-abc-20260101T000000Z-r1.db.gz';
  for (const name of [packed, 'etcd-def-20260101T000000Z-r1.db.gz', 'other.gz']) bench.files.put(`/b/${name}`, bytes);
  expect(await bench.save(bytes, 1)).toMatchObject({
    removed: [],
    warnings: [
      warningOf(
        `backups that another program has compressed or encrypted are neither counted nor removed: 1, such as ${packed}`,
      ),
    ],
  });
});

it('snapshot save --dir removes its abandoned partial files, even if the disk is full', async () => {
  const dayMs = 86_400_000;
  const ages: Record<string, number> = {
    'etcd-abc-11.db.part': dayMs + 1,
    'etcd-abc-2.db.part': dayMs,
    'etcd-abc-3.db.part.x': 2 * dayMs,
    'etcd-def-4.db.part': 2 * dayMs,
  };
  for (const name of Object.keys(ages)) bench.files.put(`/b/${name}`, bytes);
  const disk = { ...diskWith(0), modifiedMs: (path: string) => bench.nowMs - ages[path.slice(3)]! };
  await expect(bench.save(bytes, 0, { disk, minFree: 1 })).rejects.toThrow('too little space');
  expect(bench.names()).toEqual(Object.keys(ages).slice(1));
});

it('localDisk reads mtimes and free space from the real disk', () => {
  expect(localDisk.modifiedMs('package.json')).toBe(statSync('package.json').mtimeMs);
  expect(localDisk.modifiedMs('no-such-file')).toBeUndefined();
  expect(localDisk.volumeOf('.').freeBytes % 512).toBe(0);
});

it('snapshot save --dir does not overwrite a backup that has the same timestamp and revision', async () => {
  await bench.save(bytes);
  bench.nowMs -= 60_000;
  expect((await bench.save(bytes)).path).toBe('/b/etcd-abc-20270101T000101Z-r3.db');
});

it('listBackups sorts the backups by time, and reports their problems', async () => {
  const { files } = bench;
  const contents = [bytes, flipped(bytes), bytes.subarray(0, -32), new Uint8Array(0), bytes, bytes];
  contents.forEach((content, i) => files.put(`/b/etcd-abc-19700101T00000${9 - i}Z-h12-r${i}.db`, content));
  for (const other of [
    'etcd-abc-20261318T000000Z-r1.db',
    'etcd-abc-20261218T000000Z-r1.db.gz',
    'my-etcd-abc-20261218T000000Z-r1.db',
  ])
    files.put(`/b/${other}`, bytes);
  files.fault = (operation, path) => {
    if (operation === 'open' && path.endsWith('r5.db')) files.remove(path);
    return operation === 'open' && path.endsWith('r4.db') ? 'EACCES' : undefined;
  };
  const clock = { wallMs: () => 10_000 };
  const list = await listBackups({ files, clock }, '/b');
  expect(list[0]).toMatchObject({ clusterId: 'abc', history: 12, revision: 0n, ageMs: 1000, size: bytes.length });
  expect(list.map(({ problem }) => problem)).toEqual([
    '',
    'damaged',
    'damaged: it has no digest',
    'damaged: invalid database: the file is empty',
    expect.stringMatching(/^unreadable: .*permission denied$/),
  ]);
  await expect(listBackups({ files, clock, signal: AbortSignal.abort(new Error('stop')) }, '/b')).rejects.toThrow(
    'stop',
  );
});

it('snapshot save --dir never replaces a backup of the same second and revision, even if the clock was set back', async () => {
  const at = (seconds: number) => ({ clock: { wallMs: () => Date.UTC(2027, 0, 1, 0, 0, seconds) } });
  const first = await bench.save(bytes, 0, at(0));
  bench.files.put(first.path.replace('T000000Z', 'T000001Z'), Buffer.from('not a backup'));
  const paths = [await bench.save(bytes, 0, at(0)), await bench.save(bytes, 0, at(1))].map(({ path }) => path);
  expect(paths).toEqual(['02', '03'].map((second) => `/b/etcd-abc-20270101T0000${second}Z-r3.db`));
  const late = await bench.save(bytes, 0, at(86_400));
  const [again, second] = [await bench.save(bytes, 0, at(2)), await bench.save(bytes, 0, at(86_400))];
  expect(new Set([late.path, again.path, second.path, ...paths]).size).toBe(5);
  expect(again.path).toBe('/b/etcd-abc-20270101T000004Z-r3.db');
  expect((await bench.save('a=1 b=2 c=3', 0, at(1))).path).toBe('/b/etcd-abc-20270101T000001Z-r4.db');
});

it.each([false, true])(
  'a save reports a damaged previous backup although none is due for removal (compressed: %s)',
  async (compress) => {
    const { path } = await bench.save('a=1', 7, { compress });
    bench.files.put(path, flipped(bench.files.bytes(path), 100));
    const { warnings } = await bench.save('a=1 a=2', 7, { compress });
    expect(warnings.map(({ text }) => text)).toContainEqual(expect.stringContaining(`${path} is damaged`));
    const second = await bench.save('a=1 a=2 a=3', 7, { compress });
    bench.files.put(second.path, flipped(bench.files.bytes(second.path), 100));
    const later = await bench.save('a=1 a=2 a=3 a=4', 7, { compress });
    expect(later.warnings.map(({ text }) => text)).toContainEqual(expect.stringContaining(`${second.path} is damaged`));
  },
);

it('after an encrypted backup of another cluster, only the first plain backup of a cluster needs encrypt: false', async () => {
  bench.files.put('/b/etcd-def-20270102T000000Z-r2.sealed.db.gz.age', Buffer.from('encrypted'));
  await expect(bench.save('a=1')).rejects.toMatchObject({ reason: 'unencrypted' });
  await bench.save('a=1', 0, { encrypt: false });
  await expect(bench.save('a=1 a=2')).resolves.toMatchObject({ revision: 3n });
});

it('a save does not open a hidden file that is no plain file, and removes what a killed run has left of it', async () => {
  const hidden = '/b/.etcd-abc-h1.compared';
  await bench.save('a=1', 0, { compress: true });
  bench.files.put(`${hidden}.${crypto.randomUUID()}`, Buffer.from('partial'));
  bench.files.put(`${hidden}.mine`, Buffer.from('a copy by the user'));
  const stat = bench.files.stat.bind(bench.files);
  bench.files.stat = (path) => (path === hidden ? { kind: 'other', size: 0, mode: 0o600 } : stat(path));
  const open = vi.spyOn(bench.files, 'open');
  await bench.save('a=1 a=2', 0, { compress: true });
  expect(open.mock.calls.map(([path]) => path)).not.toContain(hidden);
  expect(
    bench.files
      .list('/b')
      .filter((name) => name.startsWith('.'))
      .toSorted(),
  ).toEqual(['.etcd-abc-h1.compared', '.etcd-abc-h1.compared.mine']);
});
