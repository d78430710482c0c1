// @also mutation
/** `snapshot restore --replace` on a member whose parts can be reached by several paths. */
import { mkdirSync, readdirSync, renameSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { runOffline } from '../../../../support/cli.ts';
import { databaseOf, someHistory, useScratch, withDigest } from '../../../../support/offline/scratch.ts';

const scratch = useScratch();
let count = 0;

/** Restores a member to `data`, and then moves some paths and leaves links in their place. */
async function memberWith(moves: Readonly<Record<string, string>>) {
  const root = scratch.path(`node-${count++}`);
  const file = scratch.put(`backup-${count}.db`, withDigest(databaseOf(someHistory())));
  const dataDir = join(root, 'data');
  const restore = (...flags: string[]) =>
    runOffline('etcdutl', ['snapshot', 'restore', file, '--as=m', `--data-dir=${dataDir}`, '--replace', ...flags]);
  await restore('--bump-revision=0');
  for (const [from, to] of Object.entries(moves)) {
    mkdirSync(dirname(join(root, to)), { recursive: true });
    renameSync(join(root, from), join(root, to));
    symlinkSync(join(root, to), join(root, from));
  }
  return {
    root,
    replace: (walDir: string) => restore(...(walDir === '' ? [] : [`--wal-dir=${join(root, walDir)}`])),
    inspect: async () => (await runOffline('etcdutl', ['inspect', dataDir])).out,
  };
}

it.each([
  ['the data directory', { data: 'disk/etcd' }, 'disk/etcd/member/wal'],
  ["the member's directory", { 'data/member': 'disk/member' }, 'disk/member/wal'],
  ["the log's directory", { 'data/member/wal': 'disk/wal' }, 'disk/wal'],
])('a restore replaces the member if %s is a link, and --wal-dir has the real path', async (_, moves, walDir) => {
  const { replace, inspect } = await memberWith(moves);
  expect(await replace(walDir)).toMatchObject({ code: 0 });
  expect(await inspect()).toMatch(/will start.*revision 1000000006,/s);
});

it.each([
  ['the log is a link into the same member', { 'data/member/wal': 'data/member/wal.real' }, ''],
  ['the folder snap is a link into the log', { 'data/member/wal': 'disk', 'data/member/snap': 'disk/snap' }, ''],
  ['the database is a link into the log', { 'data/member/snap/db': 'data/member/wal/db' }, ''],
  ['the database is a link into the same member', { 'data/member/snap/db': 'data/member/db' }, ''],
  ['--wal-dir names a new folder in the member by another path', { data: 'disk/etcd' }, 'disk/etcd/member/log'],
])('a restore changes nothing if %s', async (_, moves, walDir) => {
  const { root, replace, inspect } = await memberWith(moves);
  const before = readdirSync(root, { recursive: true });
  expect(await replace(walDir)).toMatchObject({ code: 1, err: expect.stringContaining('the restore would empty') });
  expect(readdirSync(root, { recursive: true })).toEqual(before);
  expect(await inspect()).toMatch(/will start.*revision 6,/s);
});
