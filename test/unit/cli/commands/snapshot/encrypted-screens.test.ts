/** What a person sees of encrypted backups. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { encrypted, newKey } from '../../../../support/age.ts';
import { runCli, runOffline } from '../../../../support/cli.ts';
import { fakeClient, stream } from '../../../../support/fakes/fake-client.ts';
import { printedCommands } from '../../../../support/printed-commands.ts';
import { temporaryFolder } from '../../../../support/temporary-folder.ts';
import { flipped, snapshotAfter } from '../../../operations/backup/bench.ts';

const key = join(temporaryFolder('key-'), 'backup.key');
const { secret } = await newKey();
writeFileSync(key, secret);
const AT_SHELL = { tty: true, columns: 80, env: { NO_COLOR: '1' } };

let directory: string;
beforeEach(() => void (directory = temporaryFolder('backups-')));

function save(changes: string, words: readonly string[], options = {}) {
  const header = { cluster_id: 0x3f8e_e657_3622_5239n };
  const client = fakeClient({
    kv: { range: { header } },
    cluster: { memberList: {} },
    maintenance: {
      status: { header, leader: 1n, version: '3.6.0' },
      alarm: {},
      snapshot: () => stream([{ blob: snapshotAfter(changes) }]),
    },
  });
  return runCli(['snapshot', 'save', ...words], client, options);
}

const rotated = (): string[] => [`--dir=${directory}`, '--encrypt', `--identity=${key}`, '--keep-last=1'];

it('a save names the files that it has removed, but only at a shell', async () => {
  await save('a=1', rotated());
  const second = await save('a=1 a=2', rotated());
  expect(second).toMatchObject({ code: 0, err: '' });
  expect((await save('a=1 a=2 a=3', rotated(), AT_SHELL)).err).toContain(`Removed ${second.out}`);
});

it('the flags that the refusal of a plain backup suggests continue the series of encrypted backups', async () => {
  await save('a=1', rotated());
  const plain = [`--dir=${directory}`, '--keep-last=1'];
  const advice = (await save('a=1 a=2', plain)).err.split('beside it')[1] ?? '';
  const flags = Array.from(advice.matchAll(/--\S+/g), ([flag]) => flag.replace('FILE', key));
  expect(await save('a=1 a=2', [...plain, ...flags])).toMatchObject({ code: 0, err: '' });
});

it.each(['list', 'list --keep-daily=7', 'verify'])('the rows of snapshot %s fit 80 columns', async (line) => {
  await save('a=1', rotated());
  const { code, out } = await runOffline(
    'etcdutl',
    ['snapshot', ...line.split(' '), directory, `--identity=${key}`],
    AT_SHELL,
  );
  const [heading, ...rows] = out.trimEnd().split('\n');
  expect([code, heading?.startsWith(directory), rows.length >= 2]).toEqual([0, true, true]);
  expect(rows.filter(({ length }) => length > 80)).toEqual([]);
});

it.each([
  ['x.db.gz', '--compress'],
  ['x.age', '--encrypt'],
])('a plain save to %s gets a hint at %s, but only at a shell', async (name, flag) => {
  const path = join(directory, name);
  expect((await save('a=1', [path], AT_SHELL)).err).toContain(`add ${flag}`);
  expect((await save('a=1', [path], { tty: true, isBehindExec: true })).err).not.toContain(flag);
});

it('a printed command that reads the snapshot repeats --identity', async () => {
  const path = join(directory, 'x.age');
  writeFileSync(path, await encrypted(flipped(snapshotAfter('a=1')), secret));
  const { err } = await runOffline('etcdutl', ['snapshot', 'ls', path, `--identity=${key}`]);
  const readers = printedCommands(err).filter((command) => / (snapshot|salvage) /.test(command));
  expect(readers).not.toEqual([]);
  for (const command of readers) expect(command).toContain('--identity=');
});

it('help backup points to snapshot save', async () => {
  expect((await runOffline('etcdctl', ['help', 'backup'])).out).toContain('help snapshot save');
});
