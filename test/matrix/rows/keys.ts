/** Commands that read keys, or hold a lock. */
import { expect } from 'vitest';
import type { Job, Row, Rows } from '../row.ts';
import { type Keys, keysOf, under } from '../store.ts';

const reading = (goal: Job['goal'], ...more: Row['needs']): Row => ({
  needs: ['quorum', 'endpoints', 'solitude', 'disk', ...more],
  prepare: () => ({ goal }),
});

const countOf = (keys: Keys): number => Object.keys(under('/app/', keys)).length;

export const keyRows: Rows = {
  'etcdctl get /app/ --prefix -w json': reading(({ out, before }) =>
    expect(keysOf(JSON.parse(out).kvs)).toEqual(under('/app/', before)),
  ),
  'etcdctl del /app/ --prefix --dry-run': reading(({ out, before }) => expect(out).toBe(`${countOf(before)}\n`)),
  'etcdctl du /app/': reading(({ out, before }) =>
    expect(out).toMatch(new RegExp(`B, ${countOf(before)}, (total|/app/)\n$`)),
  ),
  'etcdctl ls /app/ --recursive': reading(({ out, before }) =>
    expect(out.split('\n').slice(0, -1)).toEqual(Object.keys(under('/app/', before))),
  ),
  'etcdctl grep -L no-such-text /app/': reading(
    ({ out, before }) => expect(out.split('\n').slice(0, -1)).toEqual(Object.keys(under('/app/', before))),
    'keys',
  ),
  'etcdctl top /app/ --limit=1': reading(({ out, before }) =>
    expect(out.includes('/app/large')).toBe('/app/large' in before),
  ),
  'etcdctl watch /app/late --until=delete --timeout=TIMEOUT': {
    ...reading(({ before }) => expect(before).not.toHaveProperty(['/app/late'])),
    succeedsIn: 'healthy',
  },
  'etcdctl watch /app/ --prefix --initial --until=exists --timeout=TIMEOUT': {
    ...reading(({ out, before }) => {
      for (const key of Object.keys(before)) expect(out.includes(`PUT\n${key}\n`)).toBe(key.startsWith('/app/'));
    }),
    succeedsIn: 'healthy',
  },
  'etcdctl lock /app/lock --ttl=5 --timeout=60s -- echo held': {
    needs: ['quorum', 'endpoints', 'space', 'solitude'],
    changes: 'state',
    writes: '/app/lock/',
    waits: true,
    prepare: () => ({ goal: ({ out }) => expect(out).toBe('held\n') }),
  },
  'etcdctl history /app/ --prefix -w json': {
    ...reading(({ out, before }) => {
      const events: { type?: number; kv: { key: string; value: string } }[] = JSON.parse(out).Events ?? [];
      const latest = [...new Map(events.toReversed().map((event) => [event.kv.key, event])).values()];
      expect(keysOf(latest.filter(({ type }) => !type).map(({ kv }) => kv))).toEqual(under('/app/', before));
    }),
    needs: ['quorum', 'disk'],
    choosesMember: true,
  },
  'etcdctl ls /app/?/*1 --glob': reading(({ out, before }) =>
    expect(out.split('\n').slice(0, -1)).toEqual(Object.keys(before).filter((key) => /^\/app\/.\/.*1$/.test(key))),
  ),
  'etcdctl get /app/?/*1 --glob -w json': {
    ...reading(({ out, before }) =>
      expect(Object.entries(keysOf(JSON.parse(out).kvs))).toEqual(
        Object.entries(before).filter(([key]) => /^\/app\/.\/.*1$/.test(key)),
      ),
    ),
    isVariant: true,
  },
  'etcdctl get /app/late --must-exist': {
    ...reading(({ before }) => expect(before).toHaveProperty(['/app/late'])),
    succeedsIn: 'member down',
    isVariant: true,
  },
};
