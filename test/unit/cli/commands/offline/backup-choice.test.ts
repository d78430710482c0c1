// @also mutation
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runOffline } from '../../../../support/cli.ts';
import { snapshotAfter } from '../../../operations/backup/bench.ts';
import { named, useBackupChecks } from './backup-checks.ts';
import { databaseOf, someHistory, v2Database, withDigest } from '../../../../support/offline/scratch.ts';

const { scratch, folderOf } = useBackupChecks();
const snapshot = withDigest(databaseOf(someHistory()));
const utl = (...argv: string[]) => runOffline('etcdutl', ['snapshot', ...argv]);

it.each([['status'], ['ls'], ['du'], ['get', 'a/1'], ['history', 'a/1']])(
  "snapshot %s reads the snapshot in Kubespray's backup folder, as snapshot verify does",
  async (command, ...words) => {
    const folder = folderOf({ 'snapshot.db': snapshot, 'member/snap/db': v2Database });
    const file = join(folder, 'snapshot.db');
    expect(await utl(command, folder, ...words)).toMatchObject({
      out: (await utl(command, file, ...words)).out,
      code: 0,
      err: `Using ${file}, the newest sound backup in ${folder}\n`,
    });
  },
);

it('snapshot restore takes the snapshot in a folder, and repeats its path for the other hosts', async () => {
  const folder = folderOf({ 'snapshot.db': snapshot, 'member/snap/db': v2Database });
  const flags = ['--as=m', '--peer=n=http://127.0.0.1:1', `--data-dir=${scratch.path('from-folder')}`];
  expect(await utl('restore', folder, ...flags)).toMatchObject({
    code: 0,
    out: expect.stringContaining('snapshot.db'),
  });
  expect((await utl('get', scratch.path('from-folder'), 'a/1')).out).toBe('a/1\nuno\n');
});

it('if the newest backup in a folder is damaged, snapshot get and snapshot restore refuse the folder', async () => {
  const [cut, sound] = [named(1), named(25)];
  const folder = folderOf({ [cut]: snapshot.subarray(0, 3000), [sound]: snapshot });
  expect(await utl('get', folder, 'a/1')).toMatchObject({
    code: 1,
    out: '',
    err: expect.stringMatching(`cannot choose a backup.*${cut}, cannot be used`),
  });
  expect(await utl('get', join(folder, sound), 'a/1')).toMatchObject({ code: 0, out: 'a/1\nuno\n' });
  const { code, err } = await utl('restore', folder, `--data-dir=${scratch.path('refused')}`);
  expect([code, err]).toEqual([1, expect.stringContaining('cannot choose a backup')]);
  expect(scratch.names()).not.toContain('refused');
});

const after = (changes: string) => Buffer.from(snapshotAfter(changes));
const corrupt = (changes: string) => Buffer.from(snapshotAfter(changes, { isCorrupt: true, otherEntries: 11 }));

it('a folder yields the backup before a CORRUPT alarm if that backup has the same revision', async () => {
  const [alarmed, before] = [named(1), named(25)];
  const folder = folderOf({ [alarmed]: corrupt('a=1'), [before]: after('a=1') });
  expect(await utl('get', folder, 'a')).toMatchObject({
    code: 0,
    err: expect.stringContaining(`${before}, the newest backup without`),
  });
});

it.each(['.db', '-unconfirmed.db'])(
  'a folder is refused if a snapshot %s with a CORRUPT alarm is ahead, but its name works',
  async (ending) => {
    const [alarmed, before] = [named(1).replace(/\.db$/, ending), named(25)];
    const folder = folderOf({ [alarmed]: corrupt('a=1 a=2'), [before]: after('a=1') });
    expect(await utl('get', folder, 'a')).toMatchObject({
      code: 1,
      out: '',
      err: expect.stringMatching(`${alarmed} has a CORRUPT.*${before}`),
    });
    expect(await utl('get', join(folder, alarmed), 'a')).toMatchObject({ code: 0, out: 'a\n2\n' });
  },
);

it('a folder yields its only snapshot in spite of a CORRUPT alarm', async () => {
  expect(await utl('get', folderOf({ [named(1)]: corrupt('a=1') }), 'a')).toMatchObject({ code: 0, out: 'a\n1\n' });
});

it('a folder yields an unconfirmed snapshot from a lost quorum if that snapshot is ahead', async () => {
  const files = {
    [named(1).replace(/\.db$/, '-unconfirmed.db')]: after('a=1 a=2'),
    [named(25)]: after('a=1'),
  };
  expect(await utl('get', folderOf(files), 'a')).toMatchObject({ code: 0, out: 'a\n2\n' });
});
