import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { openClient } from '../../../../src/client/index.ts';
import { runPatiently } from '../../../support/cli.ts';
import { setUp } from '../../../support/library.ts';
import { Random } from '../../../support/random.ts';
import { itWith } from '../../../support/skipped.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

itWith("GNU's grep")("grep selects the same keys as GNU's grep selects files, with each flag", async () => {
  const random = new Random(205);
  const textOf = (parts: readonly string[], most: number) =>
    Array.from({ length: random.below(most) }, () => random.pick(parts)).join('');
  const pieces = ['db', 'DB', 'db1', '1', '10.0', '10x0', 'a', '_', ' ', '-', '.', '"', '{', '\n', '\n', '\r\n', '\t'];
  const values = Object.fromEntries(Array.from({ length: 40 }, (_, at) => [`k${at + 10}`, textOf(pieces, 7)]));
  const cwd = temporaryFolder('grep-');
  for (const [name, value] of Object.entries(values)) writeFileSync(join(cwd, name), value);
  const { cluster } = await setUp({ data: values });
  const grep = (...words: string[]) =>
    runPatiently([`--endpoints=${cluster.endpoints.join()}`, 'grep', ...words], openClient);
  const patterns = [
    '',
    '^$',
    'db',
    '^db',
    '1$',
    '10.0',
    '-',
    '.',
    'db|a',
    'db1?',
    '[^a]{3}',
    '(a|1)+ ',
    'db\n10',
    '\\.',
    '1[^x]*db',
  ];
  for (const pattern of patterns) {
    for (const flags of [[], ['-F'], ['-i'], ['--word-regexp'], ['-F', '-i', '--word-regexp']]) {
      const gnu = (mode: string) => {
        const words = [mode, ...(flags.includes('-F') ? [] : ['-E']), ...flags, '--', pattern, ...Object.keys(values)];
        return spawnSync('grep', words, { cwd, encoding: 'utf8', env: { ...process.env, LC_ALL: 'C' } }).stdout;
      };
      const ours = (...mode: string[]) => grep(...mode, ...flags, '--', pattern);
      const title = JSON.stringify([pattern, ...flags]);
      const [matching, others] = [gnu('-l'), gnu('-L')];
      expect(await ours('-l'), title).toMatchObject({ out: matching, code: matching ? 0 : 8 });
      expect(await ours('-L'), title).toMatchObject({ out: others, code: others ? 0 : 8 });
      expect((await ours('-c')).out, title).toBe(`${matching.split('\n').length - 1}\n`);
      expect((await ours()).out, title).toBe(
        gnu('-H')
          .replace(/^k\d+:/gm, '$& ')
          .replaceAll('\r', '\\r'),
      );
    }
  }
});
