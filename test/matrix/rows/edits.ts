/** Commands that change keys. After each change, the cell also runs the printed undo. */
import { writeFileSync } from 'node:fs';
import { expect } from 'vitest';
import { base64 } from '../../support/servers/gateway.ts';
import type { Job, Row, Rows } from '../row.ts';
import type { Condition } from '../states.ts';
import { type Keys, under } from '../store.ts';
import { numberedKeys, type World } from '../world.ts';

const DELETES: readonly Condition[] = ['quorum', 'endpoints'];
const PUTS: readonly Condition[] = [...DELETES, 'space'];
const SAVES: readonly Condition[] = ['root', 'disk', 'names', 'solitude'];

/** Returns the keys under `/app/a/` and `/app/c/`, all by their names under `/app/a/`. */
const unmoved = (keys: Keys): string[] =>
  Object.entries({ ...under('/app/a/', keys), ...under('/app/c/', keys) })
    .map(([key, value]) => `${key.replace('/app/c/', '/app/a/')}=${value}`)
    .toSorted();

const writing = (
  writes: string,
  job: Job | Row['prepare'],
  needs: readonly Condition[] = [...PUTS, 'history'],
): Row => ({
  needs,
  changes: 'keys',
  writes,
  prepare: typeof job === 'function' ? job : () => job,
});

const variant: typeof writing = (...args) => ({ ...writing(...args), isVariant: true });

/** The cell checks that no key has changed. */
const dryRun = (output: RegExp, argsOf: (world: World) => string = () => ''): Row => ({
  needs: [...PUTS, 'history', 'solitude', 'disk'],
  isVariant: true,
  prepare: (world) => ({ args: argsOf(world), goal: ({ out }) => expect(out).toMatch(output) }),
});

const emptying = (prefix: string): Job => ({ goal: ({ after }) => expect(under(prefix, after)).toEqual({}) });

const rollingBack = ({ past }: World): Job => ({
  args: past.revision,
  goal: ({ after }) => expect(under('/app/', after)).toEqual(under('/app/', past.keys)),
  safety: ({ before, after }) =>
    expect(Object.keys(before).filter((key) => after[key] !== before[key] && after[key] !== past.keys[key])).toEqual(
      [],
    ),
});

function exportFile(world: World, keys: Keys): string {
  const entries = Object.entries(keys).map(([key, value]) => ({ key, value }));
  const lines = [{ etcdctl: 1 }, ...entries, { end: entries.length }];
  writeFileSync(world.path('keys.jsonl'), lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  return world.path('keys.jsonl');
}

const importing = (world: World, keys: Keys, stored = keys): Job => ({
  args: exportFile(world, keys),
  goal: ({ before, after }) => expect(after).toEqual({ ...before, ...stored }),
  safety: ({ before, after }) => expect(Object.keys(before).filter((key) => !(key in after))).toEqual([]),
});

const movingToShop: Job = {
  ...emptying('/app/a/'),
  safety({ before, after }) {
    for (const [key, value] of Object.entries(under('/app/a/', before)))
      expect(after[key] ?? after[key.replace('/app/', '/shop/')]).toBe(value);
  },
};

/** The argument is the mod revision of `/app/owner`. */
const changingOwner =
  (value: string | undefined) =>
  async ({ store }: World): Promise<Job> => {
    await store.put({ '/app/owner': 'first' });
    return {
      args: await store.sync(),
      goal: ({ before, after }) => expect([before['/app/owner'], after['/app/owner']]).toEqual(['first', value]),
    };
  };

export const editRows: Rows = {
  'etcdctl rollback /app/ --prefix --yes --to-rev': writing('/app/', rollingBack),
  'etcdctl rollback /app/ --prefix --dry-run --to-rev': dryRun(/nothing was changed/, ({ past }) => past.revision),
  'etcdctl rollback /app/ --prefix --yes --save-first=HOME/saved.db --free-space --to-rev': variant(
    '/app/',
    rollingBack,
    [...PUTS, ...SAVES, 'history'],
  ),
  // This undo only deletes, so it has to work in a full database.
  'etcdctl rollback /app/junk/ --prefix --yes --skip-conflicts --undo-rev': variant(
    '/app/junk/',
    async ({ store, keyCount }) => {
      const first = BigInt(await store.sync()) + 1n;
      await store.put(numberedKeys('/app/junk/', keyCount, 'junk'));
      return { ...emptying('/app/junk/'), args: `${first}-${await store.sync()}` };
    },
    [...DELETES, 'history'],
  ),
  'etcdctl rollback /app/ --prefix --yes --from': variant(
    '/app/',
    async (world) => {
      const saved = under('/app/', await world.store.keys());
      const args = await world.save('backup.db');
      await world.store.put(numberedKeys('/app/a/', world.keyCount, 'wrong'));
      return { args, goal: ({ after }) => expect(under('/app/', after)).toEqual(saved) };
    },
    [...PUTS, 'names', 'solitude'],
  ),
  'etcdctl mv /app/a/ /app/c/ --prefix': writing('/app/', {
    goal: ({ after }) => expect(under('/app/a/', after)).toEqual({}),
    safety: ({ before, after }) => expect(unmoved(after)).toEqual(unmoved(before)),
  }),
  'etcdctl cp /app/a/ /app/c/ --prefix --if-exists=skip': writing('/app/c/', {
    goal: ({ before, after }) => expect(unmoved(under('/app/c/', after))).toEqual(unmoved(before)),
  }),
  'etcdctl mv /app/a/ /shop/a/ --prefix': variant('/', movingToShop, [...PUTS, 'history', 'second prefix']),
  'etcdctl mv /app/a/ /shop/a/ --prefix --if-exists=replace': variant(
    '/',
    async ({ store }) => {
      await store.put({ '/shop/a/1000': 'replaced', '/shop/a/own': 'stays' });
      return movingToShop;
    },
    [...PUTS, 'history', 'second prefix'],
  ),
  'etcdctl mv /app/a/ /app/d/ --prefix --dry-run': dryRun(/\d+ keys to move/),
  'etcdctl cp /app/a/ /app/d/ --prefix --dry-run': dryRun(/\d+ keys to copy/),
  'etcdctl del /app/a/* --glob': writing('/app/a/', emptying('/app/a/'), [...DELETES, 'history']),
  'etcdctl del /app/a/ --prefix --save-first=HOME/saved.db': variant(
    '/app/a/',
    (world) => ({
      ...emptying('/app/a/'),
      async safety({ before, after }) {
        const deleted = Object.entries(before).filter(([key]) => !(key in after));
        if (deleted.length > 0)
          expect(await world.keysIn(world.path('saved.db'))).toMatchObject(Object.fromEntries(deleted));
      },
    }),
    [...DELETES, ...SAVES],
  ),
  'etcdctl del /app/owner --if-value=first --if-mod-rev': variant(
    '/app/owner',
    async (world) => ({
      ...(await changingOwner(undefined)(world)),
      safety({ err }) {
        if (err.includes('space exceeded')) expect(err, 'the way out').toMatch(/etcdctl .*del \/app\/owner/);
      },
    }),
    [...DELETES, 'transactions', 'history', 'solitude'],
  ),
  'etcdctl put /app/owner next --if-value=first --if-mod-rev': variant('/app/owner', changingOwner('next'), [
    ...PUTS,
    'history',
    'solitude',
  ]),
  'etcdctl put /app/new v --if-absent': writing(
    '/app/new',
    { goal: ({ after }) => expect(after['/app/new']).toBe('v') },
    [...PUTS, 'solitude'],
  ),
  'etcdctl put /app/new v --ttl=900': {
    ...variant(
      '/app/new',
      ({ store }) => ({
        async goal({ after }) {
          expect(after['/app/new']).toBe('v');
          const { kvs } = await store.call<{ kvs: { lease?: string }[] }>('kv/range', {
            key: 'AA==',
            range_end: 'AA==',
          });
          expect(kvs.filter(({ lease }) => lease !== undefined)).toMatchObject([{ value: base64('v') }]);
        },
      }),
      PUTS,
    ),
    printsNoUndo: true,
  },
  'etcdctl put /app/key v --dry-run': dryRun(/OK/),
  'etcdctl import --if-exists=replace': writing(
    '/app/b/',
    (world) => importing(world, numberedKeys('/app/b/', world.keyCount, 'imported')),
    PUTS,
  ),
  'etcdctl import --resume --from-prefix=/old/ --to-prefix=/': variant(
    '/',
    (world) => {
      const below = (root: string) => ({
        ...numberedKeys(`${root}app/i/`, world.keyCount, 'imported'),
        [`${root}shop/i`]: 'imported',
      });
      return importing(world, below('/old/'), below('/'));
    },
    [...PUTS, 'second prefix'],
  ),
  'etcdctl import --prune=/app/b/ --if-exists=replace --yes': variant(
    '/app/b/',
    (world) => {
      const keys = { '/app/b/kept': 'imported' };
      return {
        args: exportFile(world, keys),
        goal: ({ after }) => expect(under('/app/b/', after)).toEqual(keys),
        safety({ before, after }) {
          const isAnyDeleted = Object.keys(before).some((key) => !(key in after));
          expect(isAnyDeleted && !('/app/b/kept' in after)).toBe(false);
        },
      };
    },
    PUTS,
  ),
  'etcdctl import --dry-run': dryRun(/^\+ \/app\/imported\n\+ 1 /, (world) =>
    exportFile(world, { '/app/imported': 'v' }),
  ),
};
