import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { etcdctlTree } from '../../../src/cli/etcdctl-tree.ts';
import { flagName } from '../../../src/cli/flags/index.ts';
import { writeManPages } from '../../../tools/release/man-pages.ts';
import { allCommands, examplesOf } from '../../support/command-tree.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

it('groff renders a man page for each command without warnings, with examples that can be copied', async (context) => {
  const cwd = temporaryFolder('man-');
  const files = await writeManPages(cwd);
  const commands = await allCommands(etcdctlTree, 'etcdctl');
  const expected = ['etcdctl.1', 'etcdutl-snapshot.1', ...commands.map(([name]) => `${name.replaceAll(' ', '-')}.1`)];
  expect(files).toEqual(expect.arrayContaining(expected));

  const { error, stdout, stderr } = spawnSync('groff', ['-man', '-ww', '-Tutf8', '-P-cbou', ...files], {
    cwd,
    encoding: 'utf8',
  });
  context.skip(error?.message.includes('ENOENT') === true, 'groff is not installed');
  expect(stderr).toBe('');
  const texts = commands.flatMap(([name, { flags }]) => [
    ...examplesOf(name),
    ...Object.keys(flags).map((key) => `--${flagName(key)}`),
  ]);
  texts.push('# Back up once', 'Backups to keep, with --dir (default: all)');
  expect(texts.filter((text) => !stdout.includes(text))).toEqual([]);
});
