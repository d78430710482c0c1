import { gunzipSync } from 'node:zlib';
import { beforeAll, beforeEach, expect, it } from 'vitest';
import { KeyFile } from '../../../../src/offline/snapshot/index.ts';
import { listBackups } from '../../../../src/operations/backup/index.ts';
import { decrypted, encrypted, newKey } from '../../../support/age.ts';
import { useScratch } from '../../../support/offline/scratch.ts';
import { BackupBench, flipped, snapshotAfter } from './bench.ts';

const scratch = useScratch();
const keys = { old: await newKey(), new: await newKey() };
const files = {} as Record<'old' | 'new' | 'both', KeyFile>;
beforeAll(() => {
  const texts = { old: keys.old.text, new: keys.new.text, both: keys.new.text + keys.old.text };
  for (const name of ['old', 'new', 'both'] as const) files[name] = new KeyFile(scratch.put(name, texts[name]));
});

let bench: BackupBench;
beforeEach(() => void (bench = new BackupBench()));

const save = (changes: string, key: keyof typeof files, last = 1) =>
  bench.save(changes, last, { encrypt: true, identity: files[key] });
const textsOf = ({ warnings }: Awaited<ReturnType<typeof save>>): string => warnings.map(({ text }) => text).join('\n');

it('an encrypted backup is age around gzip, for the first key of the file', async () => {
  const { path } = await save('a=1', 'both');
  expect(path).toBe('/b/etcd-abc-20270101T000100Z-r2.sealed.db.gz.age');
  const file = bench.files.crash().bytes(path);
  expect(gunzipSync(await decrypted(file, keys.new.secret)).equals(snapshotAfter('a=1'))).toBe(true);
  await expect(decrypted(file, keys.old.secret)).rejects.toThrow('no identity matched');
});

it('no file with a name has a value, or a gzip stream, at any step of an encrypted save', async () => {
  await save('a=topsecret', 'old');
  const leaks = new Set<string>();
  let steps = 0;
  const look = (): undefined => {
    bench.files.fault = () => undefined;
    for (const [disk, folder] of [
      [bench.files, '/b'],
      [bench.machine.disk, '/tmp'],
    ] as const)
      for (const name of disk.list(folder)) {
        const bytes = Buffer.from(disk.bytes(`${folder}/${name}`));
        if (bytes.includes('topsecret') || bytes.subarray(0, 2).toString('hex') === '1f8b') leaks.add(name);
      }
    steps++;
    bench.files.fault = look;
  };
  look();
  await save('a=topsecret b=2', 'old');
  expect([[...leaks], steps > 20]).toEqual([[], true]);
  await bench.save('a=topsecret b=2', 0, { encrypt: false, identity: files.old });
  expect(leaks.size).toBeGreaterThan(0);
});

it('an encrypted backup that does not read back is not kept, and replaces no backup', async () => {
  await save('a=1', 'old');
  bench.files.fault = (operation, path) => {
    if (operation !== 'open' || !path.endsWith('.part') || !bench.files.stat(path)?.size) return undefined;
    bench.files.fault = () => undefined;
    bench.files.put(path, flipped(bench.files.bytes(path)));
    return undefined;
  };
  await expect(save('a=1 a=2', 'old')).rejects.toMatchObject({ reason: 'corrupt' });
  expect(bench.names()).toEqual(['r2']);
});

it('plain, compressed and encrypted backups form one series, also across a change of the key', async () => {
  await bench.save('a=1');
  await bench.save('a=1 a=2', 0, { compress: true });
  await save('a=1 a=2 a=3', 'old', 0);
  expect(await save('a=1 a=2 a=3 a=4', 'both')).toMatchObject({ warnings: [], removed: { length: 3 } });
});

it('without the old key, no older backup is removed or called damaged, and the later backups are rotated', async () => {
  await bench.save('a=1');
  const { path } = await save('a=1 a=2', 'old', 0);
  const first = await save('a=1 a=2 a=3', 'new');
  expect(first.removed).toEqual([]);
  expect(textsOf(first)).toContain(`(${path}): no key in ${files.new.path} opens`);
  expect(textsOf(first)).not.toContain('damaged');
  expect((await save('a=1 a=2 a=3 a=4', 'new')).removed).toEqual([first.path]);
  expect(bench.names()).toEqual(['r2', 'r3', 'h2-r5']);
});

it.each([true, false])(
  'a restore while the old key is missing costs no backup after that key returns (hidden files kept: %s)',
  async (keepsHidden) => {
    await save('a=1', 'old', 0);
    await save('a=1 b=lost', 'old', 0);
    await save('a=1 c=1 c=2', 'new');
    for (const name of keepsHidden ? [] : bench.files.list('/b'))
      if (name.startsWith('.')) bench.files.remove(`/b/${name}`);
    await save('a=1 c=1 c=2 c=3', 'both');
    expect(bench.names()).toEqual(['r2', 'r3', 'h2-r5']);
  },
);

it('a backup that cannot be opened protects the backups before it, although a run has compared them all', async () => {
  await save('a=1', 'new', 0);
  await bench.save('a=1 a=2', 0, {
    encrypt: true,
    identity: new KeyFile(scratch.put('old-first', keys.old.text + keys.new.text)),
  });
  await save('a=1 a=2 a=3', 'both', 0);
  await save('a=1 a=2 a=3 a=4', 'new');
  expect(bench.names()).toEqual(['r2', 'r3', 'r5']);
});

it('a plain backup after an encrypted backup needs encrypt: false', async () => {
  await save('a=1', 'old');
  await expect(bench.save('a=1 a=2', 1)).rejects.toMatchObject({ reason: 'unencrypted' });
  expect(bench.files.list('/b').filter((name) => !name.startsWith('.'))).toHaveLength(1);
  expect((await bench.save('a=1 a=2', 1, { encrypt: false })).removed).toEqual([]);
  await expect(bench.save('a=1 a=2 a=3', 1)).resolves.toMatchObject({ removed: { length: 1 } });
});

it.each([false, true])(
  'a backup that the user has encrypted stops no plain save, and is never removed (compressed: %s)',
  async (compress) => {
    const { path } = await bench.save('a=1', 0, { compress });
    bench.files.put(`${path}.age`, await encrypted(bench.files.bytes(path), keys.old.secret));
    bench.files.remove(path);
    await bench.save('a=1 a=2', 1, { compress });
    await save('a=1 a=2 a=3', 'old');
    expect(bench.names()).toEqual([compress ? 'r2.managed.db.gz.age' : 'r2.db.age', 'r4']);
  },
);

it('the list calls a backup without its key unchecked, and a changed backup damaged', async () => {
  await save('a=1', 'old', 0);
  const { path } = await save('a=1 a=2', 'both', 0);
  await save('a=1 a=2 a=3', 'both', 0);
  bench.files.put(path, flipped(bench.files.bytes(path)));
  const list = await listBackups({ files: bench.files, clock: { wallMs: () => 0 }, identity: files.new }, '/b');
  expect(list.map(({ problem }) => problem.split(':')[0])).toEqual(['', 'damaged', 'unchecked']);
});
