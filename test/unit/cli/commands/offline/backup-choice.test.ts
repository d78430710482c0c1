// @also mutation
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runOffline } from '../../../../support/cli.ts';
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
