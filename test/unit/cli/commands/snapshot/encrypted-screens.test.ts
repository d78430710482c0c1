/** What a person sees of encrypted backups. */
import { renameSync, writeFileSync } from 'node:fs';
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

it.each(['list', 'list --keep-daily=7', 'verify'])(
  'snapshot %s shows whole paths, beside rows that fit 80 columns',
  async (line) => {
    const path = (await save('a=1', rotated())).out.trim();
    const { code, out } = await runOffline(
      'etcdutl',
      ['snapshot', ...line.split(' '), directory, `--identity=${key}`],
      AT_SHELL,
    );
    const [heading, row, file] = out.split('\n');
    expect([code, row, file]).toEqual([0, expect.stringContaining('sound'), `  ${path}`]);
    expect(Math.max(heading!.length, row!.length)).toBeLessThanOrEqual(80);
  },
);

it.each(['list', 'verify'])(
  'snapshot %s marks an unconfirmed backup in its state, but only on a terminal',
  async (name) => {
    const path = (await save('a=1', [`--dir=${directory}`])).out.trim();
    renameSync(path, path.replace('.db', '-unconfirmed.db'));
    const words = ['snapshot', name, directory];
    expect((await runOffline('etcdutl', words, AT_SHELL)).out).toContain('sound, unconfirmed');
    expect((await runOffline('etcdutl', words)).out).toContain(`sound, ${directory}`);
  },
);

it('a key file that has lost its line breaks is refused with that cause', async () => {
  const flat = join(directory, 'flat.key');
  writeFileSync(flat, `# created: 2027-01-01 ${secret}`);
  const { err } = await save('a=1', [join(directory, 'x.age'), '--encrypt', `--identity=${flat}`]);
  expect(err).toContain('its line breaks may be lost');
  expect(err).not.toContain(secret.trim());
});

it('a public key for --encrypt gets the cause and the line with age -r, wherever it is given', async () => {
  const publicKey = `age1${'q'.repeat(58)}`;
  const file = join(directory, 'public.key');
  writeFileSync(file, publicKey);
  for (const [code, ...flags] of [
    [5, '--encrypt', `--identity=${file}`],
    [5, '--encrypt', `--identity=${publicKey}`],
    [128, '--encrypt', publicKey],
    [1, `--encrypt=${publicKey}`],
  ] as const) {
    const err = expect.stringMatching(/secret key[^]*snapshot save - .*\| age -r /);
    expect(await save('a=1', [join(directory, 'x.age'), ...flags])).toMatchObject({ code, err });
  }
});

it.each(['verify', 'status'])('snapshot %s does not ask for a key that cannot open an armored file', async (name) => {
  const armored = `-----BEGIN AGE ENCRYPTED FILE-----\n${'QUFB'.repeat(1000)}\n-----END AGE ENCRYPTED FILE-----\n`;
  writeFileSync(join(directory, 'etcd.db.age'), armored);
  const { out, err } = await runOffline('etcdutl', ['snapshot', name, directory]);
  expect(out + err).toContain('age -a, which --identity cannot open');
  expect(err).not.toContain('--identity=FILE');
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
