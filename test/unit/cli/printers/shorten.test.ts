import { expect, it } from 'vitest';
import { fitNames, shorten } from '../../../../src/cli/printers/shorten.ts';
import { displayWidth } from '../../../../src/cli/printers/table/width.ts';

const shortenAll = (names: readonly string[], width: number): string[] =>
  names.map((name) => shorten(name, width, names));

it('a name that fits is not shortened', () => {
  expect(shortenAll(['abcde', 'abcdf'], 5)).toEqual(['abcde', 'abcdf']);
});

it('a shortened name keeps its beginning and its end', () => {
  expect(shorten('sh.helm.release.v1.kube-prometheus-stack.v41', 21)).toBe('sh.helm.re…-stack.v41');
});

it('shortened names keep a difference in their middle', () => {
  const names = ['east', 'west'].map((zone) => `pods/monitoring-production-${zone}/prometheus-node-exporter-0`);
  expect(shortenAll(names, 30)).toEqual(['pods/mo…ction-east/pr…orter-0', 'pods/mo…ction-west/pr…orter-0']);
});

it.each(['x', '東', '😀'])('names of %s stay distinct and fit, wherever they differ', (letter) => {
  const nameWith = (...marks: number[]) =>
    Array.from({ length: 60 }, (_, at) => (marks.includes(at) ? `${at % 10}` : letter)).join('');
  for (let first = 0; first < 58; first += 3) {
    const last = Math.min(59, first + 22);
    const shown = shortenAll([nameWith(), nameWith(first), nameWith(last), nameWith(first, last)], 30);
    expect(new Set(shown).size).toBe(4);
    expect(Math.max(...shown.map((name) => displayWidth(name)))).toBeLessThanOrEqual(30);
    expect(shown.join()).not.toMatch(/\p{Surrogate}/u);
  }
});

it('a name fits a width that has no room for all its differences', () => {
  const names = Array.from({ length: 20 }, (_, at) => `${'x'.repeat(5 * at)}y`.padEnd(100, 'x'));
  for (const width of [1, 2, 5, 12])
    for (const name of shortenAll(names, width)) expect(name.length).toBeLessThanOrEqual(width);
});

it('each name of a column is shortened as if it were compared with all other names', () => {
  const names = Array.from({ length: 200 }, (_, at) =>
    `pods/team-${at % 7}/a-long-name-of-a-pod/${at * 37}`.repeat(1 + (at % 2)),
  );
  expect(fitNames([['NAME', ...names]], 30)).toEqual([['NAME', ...shortenAll(names, 30)]]);
});
