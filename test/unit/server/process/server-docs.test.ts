import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { Flag } from '../../../../src/server/process/flags/flag.ts';
import { GATES } from '../../../../src/server/process/flags/gates.ts';
import { FLAGS } from '../../../../src/server/process/flags/table.ts';

const page = readFileSync('docs/server.md', 'utf8');

/** What stands in backquotes in the first column of the table under a heading. */
function namesUnder(heading: string): string[] {
  const section = page.split(`\n### ${heading}\n`)[1]?.split('\n#')[0] ?? '';
  const cells = [...section.matchAll(/^\| (.*?) \|/gm)].map(([, cell]) => cell ?? '');
  return cells.flatMap((cell) => [...cell.matchAll(/`([^`]+)`/g)].map(([, name]) => name ?? ''));
}

/** The flags that `--a-*` stands for. */
const matching = (pattern: string): string[] => {
  const form = new RegExp(`^${pattern.replaceAll('*', '.+')}$`);
  return FLAGS.map(({ name }) => `--${name}`).filter((flag) => form.test(flag));
};

const flagsThat = (are: (support: Flag['support']) => boolean): string[] =>
  FLAGS.filter(({ support }) => are(support)).map(({ name }) => `--${name}`);

describe('docs/server.md', () => {
  it.each([
    ['Refused flags', flagsThat((support) => typeof support !== 'string' && 'refused' in support)],
    ['Flags without effect', flagsThat((support) => typeof support !== 'string' && 'ignored' in support)],
  ])('has all such flags and no others: %s', (heading, flags) => {
    expect(flags.length).toBeGreaterThan(4);
    const named = namesUnder(heading);
    expect(named.filter((pattern) => matching(pattern).length === 0)).toEqual([]);
    expect(named.flatMap(matching).sort()).toEqual(flags.sort());
  });

  it('has all gates without effect and no others', () => {
    const idle = Object.entries(GATES).filter(([, gate]) => 'noEffect' in gate);
    expect(idle.length).toBeGreaterThan(0);
    expect(namesUnder('Feature gates without effect').sort()).toEqual(idle.map(([name]) => name).sort());
  });
});
