/** Compares the parity cases with the checklist. This needs no etcd. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { allCases, type SuiteName, suites } from './cases/index.ts';
import { checklist, ERROR_ROWS } from './checklist/index.ts';
import { claimants, differences } from './differences/index.ts';
import { CHANGES } from './differences/release-33.ts';
import { nameOf } from './harness/case.ts';
import { Recording } from './harness/recording.ts';
import { ruleNames } from './harness/rules.ts';
import { versionDifference, versionDifferences } from './harness/versions.ts';
import { uncovered } from './uncovered.ts';

const covered = new Set(allCases.flatMap((parityCase) => parityCase.covers));
const excused = uncovered.flatMap(({ bullets }) => bullets);
const names = allCases.map(nameOf);

describe('the cases', () => {
  it('there are at least 250 parity cases', () => {
    expect(allCases.length).toBeGreaterThanOrEqual(250);
  });

  it('every parity case has a unique name', () => {
    expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
  });

  it('parity cases refer only to items that are in the checklist', () => {
    const known = new Set([...checklist.keys(), ...ERROR_ROWS, 'runbook']);
    expect([...covered].filter((item) => !known.has(item))).toEqual([]);
  });

  it('every row of the table of invalid inputs has a parity case', () => {
    expect(ERROR_ROWS.filter((row) => !covered.has(row))).toEqual([]);
  });

  it('every normalisation rule and every known difference between releases is used by a case', () => {
    const rules = new Set(allCases.flatMap(({ rules = [] }) => rules));
    const versions = new Set(allCases.flatMap(({ versions = [] }) => versions));
    expect(ruleNames.filter((name) => !rules.has(name))).toEqual([]);
    expect(versionDifferences.filter((name) => !versions.has(name))).toEqual([]);
  });
});

it.each(Object.keys(suites) as SuiteName[])('the recording of 3.7 has exactly the cases of the suite "%s"', (suite) => {
  expect(new Recording(suite).names).toEqual(suites[suite].flat().map(nameOf));
});

describe('the checklist', () => {
  it('the parity checklist has all 445 items', () => {
    expect(checklist.size).toBe(445);
  });

  it('every checklist item is covered by a case, or is listed as uncovered with a reason', () => {
    const missing = [...checklist].filter(([id]) => !covered.has(id) && !excused.includes(id));
    expect(missing).toEqual([]);
  });

  it('no checklist item is both covered and listed as uncovered', () => {
    expect(excused.filter((id) => covered.has(id) || !checklist.has(id))).toEqual([]);
  });
});

describe('the deliberate differences', () => {
  it('every deliberate difference from Go has a unique ID and a reason', () => {
    const ids = differences.map(({ id }) => id);
    expect(new Set(ids).size).toBe(ids.length);
    expect(differences.filter(({ reason }) => reason === '')).toEqual([]);
  });

  const claims = (['3.4', '3.5', '3.7'] as const).flatMap((series) => names.map((name) => claimants(name, series)));

  it('every case pattern of a deliberate difference matches at least one case', () => {
    const means = (pattern: string | RegExp, name: string): boolean =>
      typeof pattern === 'string' ? pattern === name : pattern.test(name);
    const patterns = differences.flatMap(({ cases }) => cases);
    expect(patterns.filter((pattern) => !names.some((name) => means(pattern, name)))).toEqual([]);
    expect(differences.filter((difference) => !claims.flat().includes(difference))).toEqual([]);
  });

  it('every deliberate difference from Go is documented in docs/reference/differences.md', () => {
    const page = readFileSync('docs/reference/differences.md', 'utf8');
    const rows = new Set([...page.matchAll(/^\| (.*?) \| .* \| .* \|$/gm)].map(([, what]) => what));
    expect(rows.size).toBeGreaterThan(30);
    expect(differences.filter(({ row }) => !rows.has(row)).map(({ id, row }) => `${id}: ${row}`)).toEqual([]);
  });

  it('every difference from a replaced release is listed in docs/start/switching.md', () => {
    const page = readFileSync('docs/start/switching.md', 'utf8');
    const section = /## What does not carry over(.*?)\n## /s.exec(page)![1]!.replace(/\s+/g, ' ');
    const excuses = [...versionDifferences.map(versionDifference), ...CHANGES.filter(({ aspects }) => aspects)];
    expect(excuses.filter(({ listed }) => !listed || !section.includes(listed))).toEqual([]);
  });

  it('no parity case belongs to two deliberate differences', () => {
    expect(claims.filter((claimed) => claimed.length > 1)).toEqual([]);
  });
});
