import { expect, it } from 'vitest';
import { bool, duration, filePath, int64, string } from '../../../../src/cli/flags/index.ts';
import { flagLines } from '../../../../src/cli/flags/usage.ts';

it('flags keep the order of their table, and show their shorthand, a placeholder and their default', () => {
  const specs = {
    prefix: bool(false, 'match a prefix', { short: 'p' }),
    output: filePath('the new file'),
    dataDir: filePath('the data'),
    limit: int64(10n, 'most results'),
    toRev: int64(0n, 'the last revision'),
    wait: duration('5s', 'how long'),
    order: string('', 'the order', { values: ['up', 'down'] }),
  };
  expect(flagLines(specs).map(({ head, text }) => `${head.trim()}: ${text}`)).toEqual([
    '-p, --prefix: match a prefix',
    '--output FILE: the new file',
    '--data-dir DIR: the data',
    '--limit N: most results (default 10)',
    '--to-rev REV: the last revision',
    '--wait DURATION: how long (default 5s)',
    '--order WORD: the order',
  ]);
});
