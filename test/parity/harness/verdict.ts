/** The assertions of a parity case. */
import { expect } from 'vitest';
import type { Series } from '../../support/servers/binaries.ts';
import { claimants, type DeliberateDifference } from '../differences/index.ts';
import { nameOf, type Case } from './case.ts';
import { compare, compareExpected, staleVersions, type Mismatch } from './compare.ts';
import type { Verdict } from './record.ts';
import type { View } from './view.ts';

/** Fails unless every difference between the views is a known one. */
export function checkViews(parityCase: Case, series: Series, theirs: View | undefined, ours: View): Verdict {
  const found = theirs ? compare(parityCase, series, theirs, ours) : compareExpected(parityCase.expected ?? {}, ours);
  if (parityCase.effectOnly) {
    expectNone(found.filter(({ aspect }) => aspect === 'exitCode' || aspect === 'after'));
    expect(ours.exitCode, 'a command that fails may not reach its question').toBe(0);
    return 'equal';
  }
  const difference = claimants(nameOf(parityCase), series)[0];
  if (difference) {
    expectDeliberate(difference, found, ours);
    return 'deliberate';
  }
  expectNone(found);
  if (!theirs) return 'expected';
  expect(staleVersions(parityCase, series, theirs, ours), 'known differences that no longer show').toEqual([]);
  return 'equal';
}

function expectNone(found: readonly Mismatch[]): void {
  const side = (name: 'theirs' | 'ours'): object => Object.fromEntries(found.map((one) => [one.aspect, one[name]]));
  expect(side('ours'), 'ours (received) differs from theirs (expected)').toEqual(side('theirs'));
}

function expectDeliberate(
  { id, aspects, ours: wanted }: DeliberateDifference,
  found: readonly Mismatch[],
  ours: View,
): void {
  expectNone(found.filter(({ aspect }) => !aspects.includes(aspect)));
  const shown = new Set(found.map(({ aspect }) => aspect));
  expect(shown, `where ${id} shows (received), and where it is said to (expected)`).toEqual(new Set(aspects));
  if (wanted.exitCode !== undefined) expect(ours.exitCode).toBe(wanted.exitCode);
  if (wanted.stdout !== undefined) expect(ours.stdout).toMatch(exactly(wanted.stdout));
  if (wanted.messages !== undefined) expect(ours.messages.join('\n')).toMatch(wanted.messages);
  if (wanted.after !== undefined) expect(ours.after).toMatch(exactly(wanted.after));
}

function exactly(text: string | RegExp): RegExp {
  return text instanceof RegExp ? text : new RegExp(`^${text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')}$`);
}
