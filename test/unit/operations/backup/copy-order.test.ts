/** `cp -r` and parallel downloads write files in any order, which must not change the verdict on dated backups. */
import { describe, expect, it } from 'vitest';
import { ClusterModel } from './cluster-model.ts';
import { type Folder, HOUR, MINUTE, useStrictCheck } from './job-model.ts';

const checkAt = useStrictCheck();

const cluster = new ClusterModel('3.3');
const first = cluster.write('first', 'value').snapshot();
const second = cluster.write('second', 'value').snapshot();
const third = cluster.write('third', 'value').snapshot();

/** At this time, it is still the day before in UTC. */
const COPIED_MS = Date.parse('2026-01-21T08:00+09:00');
const NOW_MS = COPIED_MS + 4 * HOUR;
const DAILY = ['etcd-20260119.db', 'etcd-20260120.db', 'etcd-20260121.db'];
const HOURLY = ['etcd-2026-01-21_0520.db', 'etcd-2026-01-21_0620.db', 'etcd-2026-01-21_0720.db'];

const copied = (names: string[], contents: Buffer[], gapMs: number, startMs = COPIED_MS): Folder =>
  Object.fromEntries(names.map((name, at) => [name, { bytes: contents[at]!, modifiedMs: startMs + at * gapMs }]));

const HEALTHY = { ok: true, problems: [], warnings: [] };
const repeats = (text: string) => ({
  ok: false,
  problems: [],
  warnings: [{ code: 'copy', message: expect.stringContaining(text) }],
});

const QUICK_GAPS = [100, 0, -100];

describe.each([
  ...[...QUICK_GAPS, 5 * MINUTE, -5 * MINUTE].map((gapMs) => ({ zone: 'Asia/Tokyo', gapMs, age: '36h' })),
  ...QUICK_GAPS.map((gapMs) => ({ zone: 'UTC', gapMs, age: '27h' })),
])('daily backups from Tokyo, copied $gapMs ms apart and checked in $zone', ({ zone, gapMs, age }) => {
  it('the strict check passes a healthy job', async () => {
    expect(await checkAt(NOW_MS, zone, copied(DAILY, [first, second, third], gapMs))).toMatchObject(HEALTHY);
  });

  it('the strict check fails a job that repeats an old file', async () => {
    expect(await checkAt(NOW_MS, zone, copied(DAILY, [first, second, second], gapMs))).toMatchObject(
      repeats(`${DAILY[1]}, which may be up to ${age}`),
    );
  });
});

it.each([
  ['2026-01-20T23:52Z', 5],
  ['2026-01-21T00:07Z', -5],
])('a copy across midnight UTC changes no verdict in Tokyo: from %s, %d minutes apart', async (start, minutes) => {
  const startMs = Date.parse(start);
  const checkWith = (last: Buffer) =>
    checkAt(NOW_MS, 'Asia/Tokyo', copied(DAILY, [first, second, last], minutes * MINUTE, startMs));
  expect(await checkWith(third)).toMatchObject(HEALTHY);
  expect(await checkWith(second)).toMatchObject(repeats(`${DAILY[1]}, which may be up to 36h`));
});

it.each(QUICK_GAPS)('the strict check in UTC passes hourly backups from Tokyo, copied %d ms apart', async (gapMs) => {
  expect(await checkAt(NOW_MS, 'UTC', copied(HOURLY, [first, second, third], gapMs))).toMatchObject(HEALTHY);
});

it('a job that names its files in UTC keeps the times of its mtimes in Tokyo', async () => {
  const names = ['etcd-20260120.db', 'etcd-20260119.db'];
  const { backups } = await checkAt(NOW_MS, 'Asia/Tokyo', copied(names, [second, first], -24 * HOUR));
  expect(backups.map(({ savedAtMs }) => savedAtMs)).toEqual([COPIED_MS, COPIED_MS - 24 * HOUR]);
});

it('an old backup that a wrong clock has named does not make later backups older', async () => {
  const names = ['etcd-20260121.db', 'etcd-20300101.db'];
  expect(await checkAt(NOW_MS, 'Asia/Tokyo', copied(names, [second, first], -48 * HOUR))).toMatchObject(HEALTHY);
});

it('a repeated backup is as old as its mtime if its name comes from a zone further east', async () => {
  const check = await checkAt(Date.UTC(2026, 0, 21, 10), 'UTC', {
    'etcd-2026-01-19_090000.db': { bytes: first, modifiedMs: Date.UTC(2026, 0, 19, 7) },
    'etcd-2026-01-20_090000.db': { bytes: second, modifiedMs: Date.UTC(2026, 0, 20, 7) },
    // Two runs in quick succession look like a copied folder.
    'etcd-2026-01-21_090000.db': { bytes: second, modifiedMs: Date.UTC(2026, 0, 21, 7) },
    'etcd-2026-01-21_090020.db': { bytes: second, modifiedMs: Date.UTC(2026, 0, 21, 7, 0, 20) },
  });
  expect(check).toMatchObject(repeats('etcd-2026-01-20_090000.db, which is 27h'));
});
