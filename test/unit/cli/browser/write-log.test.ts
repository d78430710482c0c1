import { expect, it } from 'vitest';
import { utf8Decode, utf8Encode } from '../../../../src/base/index.ts';
import { rankingLines } from '../../../../src/cli/browser/ranking-lines.ts';
import { WriteLog } from '../../../../src/cli/browser/write-log.ts';
import type { Write } from '../../../../src/operations/write-counts/index.ts';

const BY_KEY = { groupBy: ['key'], depth: 0 } as const;

const put = (key: string, manager?: string): Write => ({
  key,
  manager,
  isDeletion: false,
  isUnchanged: false,
  bytes: 10,
  content: manager === undefined ? 'other' : 'object',
});

const newLog = (maxBytes?: number) => new WriteLog(new Uint8Array(0), utf8Encode('/'), 0, maxBytes);

it('a full log of writes forgets its older half, and counts exactly the writes since the time that it names', () => {
  const log = newLog(10_000);
  for (let atMs = 1; atMs <= 1000; atMs++) {
    log.add(put(`/events/${atMs}`), atMs);
    const { groups, total } = log.ranking(BY_KEY);
    expect(groups).toBeLessThan(100);
    expect(total.puts).toBe(atMs - log.sinceMs);
  }
});

it('a log of writes finds the first level at which the written keys differ', () => {
  const log = newLog();
  for (const key of ['/app/jobs/1/state', 'lonely', '/app/jobs/2/state', '/app/users/1']) log.add(put(key), 1);
  const { rows } = log.ranking({ groupBy: ['prefix'], depth: log.firstDepth });
  expect(rows.map(({ names, puts }) => [utf8Decode(names[0]!), puts])).toEqual([
    ['/app/jobs/', 2],
    ['', 1],
    ['/app/users/', 1],
  ]);
});

it('a ranking fits its part of the screen, keeps long names distinct, and counts the groups that it leaves out', () => {
  const log = newLog();
  for (let at = 0; at < 30; at++)
    log.add(
      put(`/registry/example.test/widgets/team-${at}-production/a`, `widget-controller-${at}-of-example.test`),
      1,
    );
  const ranking = log.ranking({ groupBy: ['manager', 'prefix'], depth: 0 });
  const lines = rankingLines(ranking, 2, { width: 79, height: 6 }).map((line) => line.map(({ text }) => text).join(''));
  expect(lines).toHaveLength(6);
  expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(79);
  expect(lines[2]).toMatch(/^ +1 +0 +0\.5 {2}w\S*-1-\S*st +…\/ex\S*-1-\S*\/ *$/);
  expect(lines[5]).toBe('  and 26 more groups');
});
