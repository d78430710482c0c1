/** Commands that read or write keys. */
import { writeFileSync } from 'node:fs';
import { expect } from 'vitest';
import type { Job, Row, Rows } from '../row.ts';
import { type Keys, keysOf, under } from '../store.ts';
import { numberedKeys } from '../world.ts';

const reading = (goal: Job['goal']): Row => ({
  needs: ['quorum', 'endpoints', 'solitude', 'disk'],
  prepare: () => ({ goal }),
});

const countOf = (keys: Keys): number => Object.keys(under('/app/', keys)).length;

/** Returns the keys under `/app/a/` and `/app/c/`, all by their names under `/app/a/`. */
const unmoved = (keys: Keys): string[] =>
  Object.entries({ ...under('/app/a/', keys), ...under('/app/c/', keys) })
    .map(([key, value]) => `${key.replace('/app/c/', '/app/a/')}=${value}`)
    .toSorted();

const writing = (writes: string, job: Job): Row => ({
  needs: ['quorum', 'endpoints', 'space', 'history'],
  changes: 'keys',
  writes,
  prepare: () => job,
});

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
  'etcdctl top /app/ --limit=1': reading(({ out, before }) =>
    expect(out.includes('/app/large')).toBe('/app/large' in before),
  ),
  'etcdctl watch /app/late --until=delete --timeout=TIMEOUT': {
    ...reading(({ before }) => expect(before).not.toHaveProperty(['/app/late'])),
    succeedsIn: 'healthy',
  },
  'etcdctl lock /app/lock --ttl=5 -- echo held': {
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
  'etcdctl rollback /app/ --prefix --yes': {
    needs: ['quorum', 'endpoints', 'space', 'history'],
    changes: 'keys',
    writes: '/app/',
    prepare: ({ past }) => ({
      args: `--to-rev=${past.revision}`,
      goal: ({ after }) => expect(under('/app/', after)).toEqual(under('/app/', past.keys)),
      safety: ({ before, after }) =>
        expect(
          Object.keys(before).filter((key) => after[key] !== before[key] && after[key] !== past.keys[key]),
        ).toEqual([]),
    }),
  },
  'etcdctl ls /app/?/*1 --glob': reading(({ out, before }) =>
    expect(out.split('\n').slice(0, -1)).toEqual(Object.keys(before).filter((key) => /^\/app\/.\/.*1$/.test(key))),
  ),
  'etcdctl mv /app/a/ /app/c/ --prefix': writing('/app/', {
    goal: ({ after }) => expect(under('/app/a/', after)).toEqual({}),
    safety: ({ before, after }) => expect(unmoved(after)).toEqual(unmoved(before)),
  }),
  'etcdctl cp /app/a/ /app/c/ --prefix --if-exists=skip': writing('/app/c/', {
    goal: ({ before, after }) => expect(unmoved(under('/app/c/', after))).toEqual(unmoved(before)),
  }),
  'etcdctl del /app/a/* --glob': writing('/app/a/', {
    goal: ({ after }) => expect(under('/app/a/', after)).toEqual({}),
  }),
  'etcdctl put /app/new v --if-absent': {
    ...writing('/app/new', { goal: ({ after }) => expect(after['/app/new']).toBe('v') }),
    needs: ['quorum', 'endpoints', 'space', 'solitude'],
  },
  'etcdctl import --if-exists=replace': {
    needs: ['quorum', 'endpoints', 'space'],
    changes: 'keys',
    writes: '/app/b/',
    prepare(world) {
      const keys = numberedKeys('/app/b/', world.keyCount, 'imported');
      const lines = [
        { etcdctl: 1 },
        ...Object.entries(keys).map(([key, value]) => ({ key, value })),
        { end: world.keyCount },
      ];
      writeFileSync(world.path('keys.jsonl'), lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
      return {
        args: world.path('keys.jsonl'),
        goal: ({ after }) => expect(under('/app/b/', after)).toEqual(keys),
        safety: ({ before, after }) => expect(Object.keys(before).filter((key) => !(key in after))).toEqual([]),
      };
    },
  },
};
