import { readdirSync, readFileSync } from 'node:fs';
import { beforeEach, describe, expect, it } from 'vitest';
import { warningOf } from '../../../support/advice.ts';
import { withDigest } from '../../offline/snapshot/sample-snapshot.ts';
import { BackupBench, flipped, snapshotAfter } from './bench.ts';

let bench: BackupBench;
beforeEach(() => {
  bench = new BackupBench();
});

it.each([
  ['no change', 'a=1', 'a=1'],
  ['a compaction of all shared records', 'a=1', 'a=1 a=2 compact'],
  ['a compacted deletion', 'a=1 b=1 b=2', 'a=1 b=1 b=2 -b compact'],
  ['a compaction that is still running', 'a=1 a=2 compact', 'a=1 a=2 compact=0'],
  ['a write, from a member that stores no term', 'a=1', snapshotAfter('a=1 a=2', { term: 0 })],
  ['its first key', '', 'a=1'],
  ['the expiry of all keys', 'a=1=7', 'a=1=7 -a compact'],
])('backup rotation removes the old backup after %s', async (_what, before, after) => {
  const old = await bench.save(before);
  const saved = await bench.save(after, 1);
  expect(saved).toMatchObject({ removed: [old.path], warnings: [] });
  expect(saved.revision).toBeGreaterThanOrEqual(old.revision);
});

it.each([
  ['a lower revision', 'a=1 b=1', snapshotAfter('a=1')],
  ['a new log', 'a=1', snapshotAfter('a=1 b=1 c=1', { otherEntries: 9 })],
  ['a new log and no term', 'a=1', snapshotAfter('a=1 b=1 c=1', { otherEntries: 9, term: 0 })],
  ['a lower term', 'a=1', snapshotAfter('a=1', { term: 1 })],
  ['an earlier compaction', 'a=1 compact', snapshotAfter('a=1')],
  ['another record at the same revision', 'a=1 b=1', snapshotAfter('a=1 b=2 c=1')],
  ['a record that the backup lacks', 'a=1 b=1 b=2 compact', snapshotAfter('a=1 b=1 c=1 -c compact')],
  ['a key that the backup lacks', 'a=1 b=1', snapshotAfter('a=1 c=1 c=2 compact')],
  ['no keys after a wipe', 'a=1', snapshotAfter('')],
  ['all keys deleted', 'a=1', snapshotAfter('a=1 -a')],
  ['only new keys', 'a=1', snapshotAfter('x=1 -x a=1 compact')],
])('backup rotation keeps the old backups if the cluster has %s', async (_what, before, after) => {
  const old = await bench.save(before);
  const first = await bench.save(after, 1);
  expect(first).toMatchObject({ path: expect.stringContaining('Z-h2-r'), removed: [] });
  expect(first.warnings).toEqual([
    warningOf(
      `backups from a different cluster history are kept (${old.path}): the cluster was restored or emptied, or shares its ID with another cluster. Move or delete them when you no longer need them`,
    ),
  ]);
  expect((await bench.save(after, 1)).removed).toEqual([first.path]);
});

it('backup rotation works in an idle cluster whose snapshots come alternately from etcd 3.4 and 3.5', async () => {
  const of34 = snapshotAfter('a=1', { otherEntries: 5, term: 0, version: '3.4.0' });
  const of35 = snapshotAfter('a=1', { version: '3.4.0' });
  for (const snapshot of [of35, of34, of35, of34]) expect((await bench.save(snapshot, 2)).warnings).toEqual([]);
  expect(bench.names()).toEqual(['r2', 'r2']);
});

it('backup rotation keeps the only backup with a later permission, if etcd 3.3 is restored to the same revision', async () => {
  const cluster = { version: '3.3.0', users: ['alice'] };
  await bench.save(snapshotAfter('a=1', { ...cluster, term: 5, authRevision: 3 }));
  const restored = snapshotAfter('a=1', { ...cluster, otherEntries: -1, term: 1, authRevision: 2 });
  expect((await bench.save(restored, 1)).removed).toEqual([]);
});

it.each([
  ['is restored to the same index', { authRevision: 1 }, false],
  ['is restored, and gets another user', { users: ['bob'], authRevision: 2 }, false],
  ['has deleted the user', { authRevision: 3 }, true],
  ['is restored, and has the user with an older password', { users: ['alice'], authRevision: 1 }, false],
])('backup rotation decides by the users whether to remove a backup if etcd 3.3 %s', async (_, after, isRemoved) => {
  const restored = { otherEntries: -1, term: 1, version: '3.3.0' };
  const old = await bench.save(snapshotAfter('a=1', { ...restored, users: ['alice'], authRevision: 2 }));
  const { removed } = await bench.save(snapshotAfter('a=1', { ...restored, ...after }), 1);
  expect(removed).toEqual(isRemoved ? [old.path] : []);
});

it.each([
  ['was restored', 3, ['r2', 'r2-unconfirmed', 'h2-r2']],
  ['was only behind', 11, ['r2']],
])('after an unproved snapshot, the next rotation finds out that its cluster %s', async (_, otherEntries, names) => {
  await bench.save('a=1');
  bench.isCurrent = false;
  await expect(bench.save(snapshotAfter('a=1', { otherEntries: 2 }), 1)).rejects.toThrow('was kept');
  bench.isCurrent = true;
  await bench.save(snapshotAfter('a=1', { otherEntries }), 1);
  expect(bench.names()).toEqual(names);
});

it('backup rotation keeps a backup from before a restore, even if later backups are compacted and no longer reveal the restore', async () => {
  for (const changes of ['a=1 a=2 a=3', 'a=1 a=x', 'a=1 a=x a=y a=z compact']) await bench.save(changes, 1);
  expect(bench.names()).toEqual(['r4', 'h2-r5']);
});

it('backup rotation keeps separate series of backups for different clusters that have the same cluster ID', async () => {
  for (const changes of ['a=1', 'b=1', '', 'a=1 a=2', 'b=1 b=2', '']) await bench.save(changes, 1);
  expect(bench.names()).toEqual(['r3', 'h2-r3', 'h3-r0']);
});

it('backup rotation ignores the backups of another cluster ID', async () => {
  await bench.save('a=1');
  bench.clusterId = 0xdefn;
  expect(await bench.save('a=1 a=2', 1)).toMatchObject({ removed: [], warnings: [] });
});

it('after one cluster is restored, the backups of another cluster in the same folder still get ordinary file names', async () => {
  for (const changes of ['a=1', 'b=1']) await bench.save(changes);
  bench.clusterId = 0xdefn;
  expect(await bench.save('c=1', 1)).toMatchObject({ path: expect.stringContaining('Z-r2'), warnings: [] });
});

it('backup rotation keeps an intact backup that it cannot compare', async () => {
  bench.files.put('/b/etcd-abc-20200101T000000Z-r1.db', withDigest(new Uint8Array(4096)));
  await bench.save('a=1', 1);
  expect(bench.names()).toEqual(['r1', 'h2-r2']);
});

it.each([
  ['r2', 'a=1 a=2 a=3'],
  ['r3', 'a=1 b=1'],
])('backup rotation keeps a file named %s that contains %s', async (name, changes) => {
  await bench.save('a=1 a=2');
  bench.files.put(`/b/etcd-abc-20200101T000000Z-${name}.db`, snapshotAfter(changes));
  expect((await bench.save('a=1 a=2', 1)).removed).toEqual([]);
});

it('backup rotation keeps the newest backups if the clock goes back', async () => {
  for (const changes of ['a=1', 'a=1 a=2', 'a=1 a=2 a=3']) {
    bench.nowMs -= 3_600_000;
    await bench.save(changes, 2);
  }
  expect(bench.names()).toEqual(['r4', 'r3']);
  bench.nowMs -= 3_600_000;
  await bench.save(snapshotAfter('a=1 a=2 a=3', { otherEntries: 11 }));
  bench.nowMs -= 3_600_000;
  const { path } = await bench.save(snapshotAfter('a=1 a=2 a=3', { otherEntries: 12 }), 1);
  expect(bench.files.list('/b')).toEqual([path.slice(3)]);
});

it.each([
  ['a changed bit', flipped],
  ['no content', () => new Uint8Array(0)],
])('backup rotation does not count a backup with %s toward the number of backups to keep', async (_what, damage) => {
  await bench.save('a=1');
  await bench.save('a=1 a=2');
  const { path } = await bench.save('a=1 a=2 a=3');
  bench.files.put(path, damage(bench.files.bytes(path)));
  const { warnings } = await bench.save('a=1 a=2 a=3 a=4', 2);
  expect(warnings).toEqual([
    warningOf(`${path} is damaged or unreadable: it was not removed, and does not count as a backup`),
  ]);
  expect(bench.names()).toEqual(['r3', 'r4', 'r5']);
  await bench.save('a=1 a=2 a=3 a=4 a=5', 2);
  expect(bench.names()).toEqual(['r4', 'r5', 'r6']);
});

it('if the only backup is damaged, each later save says so, and none blames a restore', async () => {
  const { path } = await bench.save('a=1');
  bench.files.put(path, flipped(bench.files.bytes(path)));
  for (const changes of ['a=1 a=2', 'a=1 a=2 a=3'])
    expect((await bench.save(changes, 2)).warnings).toEqual([
      warningOf(`${path} is damaged or unreadable: it was not removed, and does not count as a backup`),
    ]);
});

it('backup rotation keeps backups that it has no permission to read', async () => {
  const old = await bench.save('a=1');
  await bench.save('a=1 a=2');
  bench.files.fault = (operation, path) => (operation === 'open' && path === old.path ? 'EACCES' : undefined);
  await bench.save('a=1 a=2 a=3', 1);
  expect(bench.names()).toEqual(['r2', 'r4']);
});

it('backup rotation removes nothing during a CORRUPT alarm', async () => {
  await bench.save('a=1');
  bench.statusErrors = ['memberID:9 alarm:CORRUPT'];
  await expect(bench.save('a=1 a=2', 1)).rejects.toMatchObject({
    reason: 'outdated',
    saved: { removed: [], warnings: [warningOf(expect.stringContaining('CORRUPT alarm'))] },
  });
  expect(bench.names()).toEqual(['r2', 'r3-unconfirmed']);
});

it('a backup of a member that may lack recent writes is kept, removes nothing, and fails', async () => {
  await bench.save('a=1 a=2');
  bench.isCurrent = false;
  await expect(bench.save('a=1', 1)).rejects.toMatchObject({
    reason: 'outdated',
    saved: { isCurrent: false, removed: [], warnings: [warningOf(expect.stringContaining('may lack recent writes'))] },
  });
  expect(bench.names()).toEqual(['r3', 'r2-unconfirmed']);
});

it.each(['a=1 a=2 a=3', 'a=1'])(
  'backup rotation keeps the backup that a concurrent run saves (changes in that backup: %s)',
  async (changes) => {
    await bench.save('a=1');
    bench.midway = () => bench.save(changes, 1);
    expect(await bench.save('a=1 a=2', 1)).toMatchObject({ removed: [], warnings: [] });
    expect(bench.names()).toEqual(['r3', changes === 'a=1' ? 'r2' : 'r4']);
  },
);

it('backup rotation keeps a backup whose data conflicts with newer backups, even if its file name does not show that', async () => {
  await bench.save('a=1 a=2 a=3');
  bench.files.put('/b/etcd-abc-20200101T000000Z-r3.db', snapshotAfter('a=1 b=1'));
  await bench.save('a=1 a=2 a=3 a=4', 1);
  expect(bench.names()).toEqual(['r3', 'r4', 'h2-r5']);
});

it.each([
  [
    'the latest backup',
    [
      [2, 'a=x'],
      [4, 'a=1 a=2 a=3'],
    ],
  ],
  [
    'a backup in the middle',
    [
      [2, 'a=x'],
      [3, 'a=1 a=2'],
      [4, 'a=1 a=2 a=3 compact'],
    ],
  ],
  [
    'the backups of its revision and the next revision',
    [
      [2, 'a=x'],
      [2, 'a=1'],
      [3, 'a=1 a=2'],
    ],
  ],
] as const)(
  'backup rotation removes nothing if the snapshot is compacted, and the oldest backup conflicts only with %s',
  async (_, backups) => {
    for (const [at, [revision, changes]] of backups.entries())
      bench.files.put(`/b/etcd-abc-2020010${at + 1}T000000Z-r${revision}.db`, snapshotAfter(changes));
    expect(await bench.save('a=1 a=2 a=3 a=4 compact', 1)).toMatchObject({
      path: expect.stringContaining('-h2-'),
      removed: [],
    });
  },
);

describe('a directory of format 1, from etcd 3.5', () => {
  const read = (path: string) => readFileSync(new URL(`testdata/${path}`, import.meta.url));
  beforeEach(() => {
    for (const name of readdirSync(new URL('testdata/format-1', import.meta.url))) {
      bench.files.put(`/b/${name}`, read(`format-1/${name}`));
      bench.clusterId = BigInt(`0x${name.split('-')[1]}`);
    }
  });

  it('backups with file names in the old format are rotated normally as long as the cluster was not restored', async () => {
    await bench.save(read('continued.db'), 2);
    expect(bench.names()).toEqual(['r7', 'r8']);
  });

  it('backups with file names in the old format are kept after a restore, even once their revisions are compacted', async () => {
    const { warnings } = await bench.save(read('restored.db'), 2);
    expect(warnings).toEqual([warningOf(expect.stringContaining('-r7.db and 2 older)'))]);
    expect(bench.names()).toEqual(['r3', 'r5', 'r7', 'h2-r10']);
  });
});
