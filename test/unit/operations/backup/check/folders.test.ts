/** Which files of a folder the check counts as backups. */
import { mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { expect, it } from 'vitest';
import { nodeFiles } from '../../../../../src/base/files/node-files.ts';
import { findFiles } from '../../../../../src/operations/backup/check/find.ts';
import { checkBackups } from '../../../../../src/operations/backup/check/index.ts';
import { useScratch } from '../../../../support/offline/scratch.ts';
import { ClusterModel } from '../cluster-model.ts';
import { options } from './evidence.ts';

const scratch = useScratch();
const snapshot = new ClusterModel('3.3').write('a', '1').snapshot();

function folderOf(files: Record<string, string | Buffer>): string {
  const root = join(mkdtempSync(join(scratch.directory, 'folder')), 'b');
  mkdirSync(root);
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), content);
  }
  return root;
}

/** The clock is an hour ahead, so that the check does not wait for damaged files to grow. */
const check = (...paths: string[]) =>
  checkBackups(paths, {
    ...options,
    clock: { wallMs: () => Date.now() + 3_600_000 },
  });

it.each([
  ['a/.x.db', ['a/.x.db: hidden']],
  ['lost+found/1', ['lost+found: hidden']],
  ['x.db.part', ['x.db.part: an incomplete download']],
  ['m/snap/db m/snap/1.snap m/wal/1.wal', ['m/snap/db']],
  ['m/snap/1.snap m/wal/1.wal', []],
  ['snap/x.db y.db', ['snap/x.db', 'y.db']],
  ['snap wal', ['snap', 'wal']],
])('the search of a folder with %s finds %j', (names, found) => {
  const root = folderOf(Object.fromEntries(names.split(' ').map((name) => [name, ''])));
  const lines = findFiles(nodeFiles, root).map(
    ({ path, ignored }) => relative(root, path) + (ignored ? `: ${ignored}` : ''),
  );
  expect(lines.toSorted()).toEqual(found);
});

it('the search ignores a broken link, reports a missing path, and stops above its limit', () => {
  const root = folderOf({ '.named.db': '' });
  symlinkSync('missing', join(root, 'link'));
  expect(findFiles(nodeFiles, root, 3)).toContainEqual({ path: join(root, 'link'), ignored: 'not a regular file' });
  expect(() => findFiles(nodeFiles, root, 2)).toThrow(`${root} has more than 2 files`);
  expect(findFiles(nodeFiles, join(root, '.named.db'))).toEqual([{ path: join(root, '.named.db') }]);
  expect(findFiles(nodeFiles, join(root, 'x'))).toMatchObject([{ error: { code: 'ENOENT' } }]);
});

it.each([
  [{}, '', ''],
  [{ 'a.txt': 'text' }, '', ' (a.txt: not a snapshot)'],
  [{ 'a.txt': '' }, 'a.txt', ' (empty)'],
  [{ 'a.txt': 'text', 'b.txt': 'text' }, '', ''],
  [{ 'k3s.db': 'SQLite format 3\0' }, 'k3s.db', ' (another kind of database)'],
])('the check says why %j holds no backup', async (files, name, why) => {
  const path = join(folderOf(files), name);
  expect(await check(path)).toMatchObject({
    ok: false,
    problems: [{ code: 'none', message: `no backup in ${path}${why}` }],
  });
});

it('a folder that has only a checksum file fails, even if another path has a backup', async () => {
  const { problems } = await check(folderOf({ 'a.db': snapshot }), folderOf({ 'a.db.sha256': '' }));
  expect(problems.map(({ code }) => code)).toEqual(['none']);
});

it.each<[string, Record<string, string | Buffer>, string[]]>([
  ['a companion of the same run', { 'etcd-members-20260120': 'text' }, []],
  ['a companion whose other runs have no backup', { 'etcd-members-20260120': 'text', 'etcd-members-20260119': '' }, []],
  ['a dated file of another run', { 'etcd-members-20260119': 'text' }, ['etcd-members-20260119']],
  ['a dated file in another folder', { 'x/etcd-members-20260120': 'text' }, ['x/etcd-members-20260120']],
  ['a file of the same run that is named like a snapshot', { 'other-20260120.db': 'text' }, ['other-20260120.db']],
  ['a file that is named like another backup', { x1: snapshot, x2: 'text' }, ['x2']],
  ['an unrelated file', { x2: 'text' }, []],
])('beside a sound backup, the check judges %s', async (_, files, damaged) => {
  const root = folderOf({ 'etcd-20260120.db': snapshot, ...files });
  const { backups } = await check(root);
  expect(backups.filter(({ state }) => state !== 'sound').map(({ path }) => relative(root, path))).toEqual(damaged);
});
