// @also mutation
/** `snapshot restore --replace` says where the old data is and how to compare it, and gives no verdict on that data. */
import { mkdirSync, renameSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { runOffline } from '../../../../support/cli.ts';
import { printedArguments, printedCommands } from '../../../../support/printed-commands.ts';
import { dataDirectory, databaseOf, someHistory, useScratch, withDigest } from '../../../../support/offline/scratch.ts';

const scratch = useScratch();

async function restoreOver(name: string, ...flags: string[]) {
  const later = someHistory();
  later.commit([['later', 'v']]);
  const dataDir = await dataDirectory(scratch, name, databaseOf(later));
  const file = scratch.put('back up.db', withDigest(databaseOf(someHistory())));
  const argv = ['snapshot', 'restore', file, '--as=m', `--data-dir=${dataDir}`, '--replace', ...flags];
  return { file, dataDir, run: () => runOffline('etcdutl', argv) };
}

it('a restore names the old data, and prints a salvage with all entries before the comparison', async () => {
  const { file, run } = await restoreOver('plain');
  const { code, out, err } = await run();
  expect({ code, err }).toEqual({ code: 0, err: '' });
  const kept = /the old data is in (.*)\nthe restored member has only what the snapshot holds/.exec(out)?.[1] ?? '';
  const salvaged = `salvaged-${basename(kept)}.db`;
  expect(printedCommands(out).slice(0, 2).map(printedArguments)).toEqual([
    ['salvage', kept, '--all-entries', `--output=${salvaged}`],
    ['snapshot', 'diff', file, salvaged],
  ]);
});

it('a restore with -w json prints the lines about the old data on stderr', async () => {
  const { out, err } = await (await restoreOver('json', '-w', 'json')).run();
  expect(err).toContain(`the old data is in ${JSON.parse(out).moved_aside}\nthe restored member has only`);
  expect(printedCommands(err)).toHaveLength(2);
});

it.each([true, false])('the printed salvage names the old --wal-dir only if it had a log: %s', async (hasLog) => {
  const walDir = scratch.path(`log-${hasLog}`);
  const { dataDir, run } = await restoreOver(`separate-${hasLog}`, `--wal-dir=${walDir}`);
  if (hasLog) renameSync(join(dataDir, 'member/wal'), walDir);
  else mkdirSync(walDir);
  const [salvage = ''] = printedCommands((await run()).out);
  expect(salvage).toContain('salvage');
  expect(salvage.includes(`--wal-dir=${walDir}.old-`)).toBe(hasLog);
});

it.each([false, true])(
  'the salvage of the old data leads back to the directory that etcd uses, with --wal-dir: %s',
  async (isApart) => {
    const walDir = scratch.path('log-back');
    const flags = isApart ? [`--wal-dir=${walDir}`] : [];
    const { dataDir, run } = await restoreOver(`back-${isApart}`, ...flags);
    if (isApart) renameSync(join(dataDir, 'member/wal'), walDir);
    const salvage = printedArguments(printedCommands((await run()).out)[0] ?? '').slice(0, -1);
    const { out } = await runOffline('etcdutl', [...salvage, `--output=${dataDir}.db`]);
    const restore = printedArguments(printedCommands(out).at(-1) ?? '');
    expect(restore.slice(3)).toEqual(['--as=m', `--data-dir=${dataDir}`, ...flags, '--replace']);
    expect(await runOffline('etcdutl', restore)).toMatchObject({ code: 0 });
    expect((await runOffline('etcdutl', ['snapshot', 'get', `${dataDir}/member/snap/db`, 'later'])).out).toBe(
      'later\nv\n',
    );
  },
);

it.each([
  ['member', true],
  ['lost+found', true],
  ['documents', false],
])('the salvage of member.old-TIME beside %s leads back to the folder around it: %s', async (other, isDataDir) => {
  const dataDir = await dataDirectory(scratch, `beside-${other}`, databaseOf(someHistory()));
  const old = join(dataDir, 'member.old-20261217T193000Z');
  renameSync(join(dataDir, 'member'), old);
  mkdirSync(join(dataDir, other));
  const { out } = await runOffline('etcdutl', ['salvage', old, `--output=${dataDir}.db`]);
  const restore = printedArguments(printedCommands(out).at(-1) ?? '');
  expect(restore).toContain(`--data-dir=${isDataDir ? dataDir : 'restored.etcd'}`);
});
