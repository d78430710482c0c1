import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { GATES } from '../../../../src/server/process/flags/gates.ts';
import { FLAGS } from '../../../../src/server/process/flags/table.ts';

const page = readFileSync('docs/reference/server.md', 'utf8');

/** Returns the backquoted names in the first column of the table under a heading. */
function namesUnder(heading: string): string[] {
  const section = page.split(`\n### ${heading}\n`)[1]?.split('\n#')[0] ?? '';
  const cells = [...section.matchAll(/^\| (.*?) \|/gm)].map(([, cell]) => cell ?? '');
  return cells.flatMap((cell) => [...cell.matchAll(/`([^`]+)`/g)].map(([, name]) => name ?? ''));
}

describe('docs/reference/server.md', () => {
  it('docs/reference/server.md lists exactly the unsupported flags', () => {
    const refused = FLAGS.filter(({ support }) => typeof support !== 'string' && 'refused' in support);
    expect(refused.length).toBeGreaterThan(0);
    expect(namesUnder('Refused flags').sort()).toEqual(refused.map(({ name }) => `--${name}`).sort());
  });

  it('docs/reference/server.md lists exactly the feature gates that have no effect', () => {
    const idle = Object.entries(GATES).filter(([, gate]) => 'noEffect' in gate);
    expect(idle.length).toBeGreaterThan(0);
    expect(Object.keys(GATES).filter((name) => page.includes(name))).toEqual(idle.map(([name]) => name));
  });
});
