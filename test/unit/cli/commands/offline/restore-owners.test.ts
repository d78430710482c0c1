// @also mutation
import { execSync } from 'node:child_process';
import { chmodSync, chownSync, mkdirSync, readdirSync, renameSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { runOffline } from '../../../../support/cli.ts';
import { databaseOf, someHistory, useScratch, withDigest } from '../../../../support/offline/scratch.ts';

const scratch = useScratch();

let file: string;
beforeEach(({ skip }) => {
  skip(process.getuid?.() !== 0, 'only root can give files to another user');
  file = scratch.put('backup.db', withDigest(databaseOf(someHistory())));
});

const restore = (dataDir: string, ...flags: string[]) =>
  runOffline('etcdutl', ['snapshot', 'restore', file, '--data-dir', dataDir, ...flags]);

const treeOf = (directory: string): string[] =>
  ['', ...readdirSync(directory, { recursive: true, encoding: 'utf8' })].toSorted();

const accessIn = (directory: string): string[] =>
  treeOf(directory).map((name) => {
    const { uid, gid, mode } = statSync(join(directory, name));
    return `${name} ${uid}:${gid} ${mode.toString(8)}`;
  });

describe('a restore by root', () => {
  it('a restore by root gives each new file the owner, group and mode of the old file, and leaves the old files unchanged', async () => {
    const dataDir = scratch.path('mixed');
    await restore(dataDir, '--as=m');
    // The data directory belongs to root, as that of a Kubernetes volume does.
    treeOf(dataDir).forEach((name, i) => {
      const path = join(dataDir, name);
      chownSync(path, 1000 * i, 2000 + i);
      chmodSync(path, statSync(path).isDirectory() ? 0o2770 : 0o660 + (i % 2) * 4);
    });
    const before = accessIn(dataDir);
    const { out } = await restore(dataDir, '--as=m', '--replace', '-w', 'json');
    expect(accessIn(dataDir)).toEqual(before);
    expect(accessIn(String(JSON.parse(out).moved_aside))).toEqual(before);
  });

  it("a restore by root does not follow another user's symbolic link to files that the user cannot write", async () => {
    const [dataDir, foreign] = [scratch.path('linked'), scratch.path('foreign')];
    await restore(dataDir, '--as=m');
    renameSync(join(dataDir, 'member/snap'), foreign);
    symlinkSync(foreign, join(dataDir, 'member/snap'));
    chownSync(join(dataDir, 'member'), 4242, 4243);
    const refused = await restore(dataDir, '--as=m', '--replace');
    expect([refused.code, refused.err]).toEqual([1, expect.stringContaining('user 4242 controls the link')]);
    chownSync(foreign, 4242, 4243);
    expect((await restore(dataDir, '--as=m', '--replace')).code).toBe(0);
  });

  it('a restore by root with --as gives the new files to the owner of the empty data directory', async () => {
    const [dataDir, walDir] = [scratch.path('empty'), scratch.path('empty-log')];
    mkdirSync(dataDir);
    chownSync(dataDir, 4242, 4243);
    expect(await restore(dataDir, '--as=m', '--wal-dir', walDir)).toMatchObject({ code: 0, err: '' });
    expect([...accessIn(dataDir), ...accessIn(walDir)].filter((line) => !line.includes(' 4242:4243 '))).toEqual([]);
  });

  it.each([
    ['data', ['--as=m']],
    ['data', []],
    ['new/parents/data', ['--as=m']],
  ])(
    "a restore by root into another user's folder (%s, flags %j) prints a chown command for the new files",
    async (name, flags) => {
      const home = scratch.path(`home-${name.length}-${flags.length}`);
      mkdirSync(home);
      chownSync(home, 4242, 4243);
      const { code, err } = await restore(join(home, name), ...flags);
      expect([code, err]).toEqual([0, expect.stringContaining(`, but owns ${home}. If etcd runs as that user`)]);
      execSync(/: (chown .*)/.exec(err)?.[1] ?? 'false');
      expect(accessIn(home).filter((line) => !line.includes(' 4242:4243 '))).toEqual([]);
    },
  );
});
