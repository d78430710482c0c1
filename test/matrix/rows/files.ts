/** Commands that work on snapshots and data directories. */
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { eventually } from '../../support/until.ts';
import type { Job, Row, Rows } from '../row.ts';
import { type Keys, keysOf } from '../store.ts';
import type { World } from '../world.ts';

interface Input {
  readonly world: World;
  readonly keys: Keys;
  readonly snapshot: string;
  /** A data directory with the same keys, in a folder that only this row uses. */
  readonly dataDir: string;
  readonly folder: string;
}

const shared = new WeakMap<World, Pick<Input, 'keys' | 'snapshot'>>();
let folders = 0;

async function inputOf(world: World): Promise<Input> {
  if (!shared.has(world)) {
    shared.set(world, { keys: await world.store.keys(), snapshot: await world.save('input.db') });
    await world.must(`etcdutl snapshot restore ${world.path('input.db')} --data-dir=${world.path('input.etcd')}`);
  }
  const folder = world.path(`row-${folders++}`);
  mkdirSync(folder);
  return {
    ...shared.get(world)!,
    world,
    folder,
    get dataDir() {
      if (!existsSync(join(folder, 'data')))
        cpSync(world.path('input.etcd'), join(folder, 'data'), { recursive: true });
      return join(folder, 'data');
    },
  };
}

const onFiles = (prepare: (input: Input) => Job | Promise<Job>): Row => ({
  needs: ['disk'],
  isOffline: true,
  readsDataDirs: true,
  async prepare(world) {
    const input = await inputOf(world);
    const original = readFileSync(input.snapshot);
    const job = await prepare(input);
    return {
      ...job,
      safety(outcome) {
        expect(readFileSync(input.snapshot).equals(original), 'the snapshot is unchanged').toBe(true);
        return job.safety?.(outcome);
      },
    };
  },
});

const storing = (prepare: (input: Input) => Job | Promise<Job>): Row => ({ ...onFiles(prepare), stores: true });

const printing = (check: (out: string, keys: Keys) => void, moreArgs = ''): Row =>
  onFiles(({ snapshot, keys }) => ({ args: `${snapshot} ${moreArgs}`, goal: ({ out }) => check(out, keys) }));

const sizeOf = (keys: Keys): number => Object.keys(keys).length;

/** Adds a context named `kept`, and then checks that the command does not lose it. */
const onContexts = (name: string, goal: (list: string) => void): Row =>
  storing(async ({ world }) => {
    // `context use` refuses a context for another cluster than that of the variables.
    await world.must(`etcdctl context add kept --endpoints=${world.env['ETCDCTL_ENDPOINTS']} --yes`);
    await world.must('etcdctl context add removed --endpoints=127.0.0.1:1 --yes');
    const list = async () => (await world.must('etcdctl context ls')).out;
    return {
      args: name,
      goal: async () => goal(await list()),
      safety: async () => expect(await list()).toContain('kept'),
    };
  });

export const fileRows: Rows = {
  'etcdutl snapshot verify': printing((out) => expect(out).toContain('0 problems')),
  'etcdutl snapshot status -w json': printing((out, keys) => expect(JSON.parse(out).totalKey).toBe(sizeOf(keys))),
  'etcdutl snapshot get --prefix -w json': printing(
    (out, keys) => expect(keysOf(JSON.parse(out).kvs)).toEqual(keys),
    '/',
  ),
  'etcdutl snapshot history': printing(
    (out) => expect(out).toMatch(/^revision \d+: DELETE \/app\/gone\n/),
    '/app/gone',
  ),
  'etcdutl snapshot ls --recursive': printing((out, keys) =>
    expect(out.trimEnd().split('\n')).toEqual(Object.keys(keys)),
  ),
  'etcdutl snapshot grep -L': printing(
    (out, keys) => expect(out.trimEnd().split('\n')).toEqual(Object.keys(keys)),
    'no-such-text',
  ),
  'etcdutl snapshot du': printing((out, keys) => expect(out).toContain(`B, ${sizeOf(keys)}, `)),
  'etcdutl snapshot diff': onFiles(async ({ world, snapshot }) => {
    await world.store.put({ '/other/added': 'x' });
    return {
      args: `${snapshot} ${await world.save('later.db')}`,
      goal: ({ out }) => expect(out).toBe('+ /other/added\n'),
    };
  }),
  'etcdutl snapshot list': onFiles(async ({ world, folder }) => {
    const saved = await eventually(() => world.must(`etcdctl snapshot save --dir=${folder}`));
    return { args: folder, goal: ({ out }) => expect(out).toContain(saved.out) };
  }),
  'etcdutl snapshot verify --max-age=1h': onFiles(async ({ world, folder }) => {
    const saved = await eventually(() => world.must(`etcdctl snapshot save --dir=${folder}`));
    return { args: folder, goal: ({ out }) => expect(out).toContain(`sound, ${saved.out}`) };
  }),
  'etcdutl snapshot restore --as=m1 --replace': storing(async ({ world, keys, dataDir, folder }) => {
    await world.store.put({ '/other/restored': 'x' });
    const restored = await world.store.keys();
    const databases = () =>
      readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('/db'));
    return {
      args: `${await world.save('restored.db')} --data-dir=${dataDir}`,
      goal: async () => expect(await world.keysIn(dataDir)).toEqual(restored),
      async safety() {
        const kept = await Promise.all(databases().map((name) => world.keysIn(join(folder, name)).catch(() => ({}))));
        expect(kept, 'the old data').toContainEqual(keys);
      },
    };
  }),
  'etcdutl defrag': storing(({ world, keys, dataDir }) => ({
    args: `--data-dir=${dataDir}`,
    goal: () => world.must(`etcdutl snapshot verify ${dataDir}`),
    safety: async () => expect(await world.keysIn(dataDir)).toEqual(keys),
  })),
  'etcdutl compact': storing(({ world, keys, dataDir }) => ({
    args: dataDir,
    async goal() {
      const { out } = await world.must(`etcdutl compact ${dataDir} --dry-run -w json`);
      expect(JSON.parse(out)).toMatchObject({ removedRecords: 0, appliedEntries: 0 });
    },
    safety: async () => expect(await world.keysIn(dataDir)).toEqual(keys),
  })),
  'etcdutl inspect': onFiles(({ world, keys, dataDir }) => ({
    args: dataDir,
    goal: ({ out }) => expect(out).toContain('will start'),
    safety: async () => expect(await world.keysIn(dataDir)).toEqual(keys),
  })),
  'etcdutl check v2store --data-dir': onFiles(({ dataDir }) => ({
    args: dataDir,
    goal: ({ out }) => expect(out).toContain('No custom content'),
  })),
  'etcdutl wal --key=/app/key': onFiles(({ world }) => ({
    args: world.members[0]!.dataDir,
    goal: ({ out }) => expect(out).toMatch(/first[^]*second/),
  })),
  'etcdutl salvage': {
    // The input is a write-ahead log without its database.
    ...storing(async ({ world, folder }) => {
      const keys = await world.store.keys();
      const revision = await world.store.sync();
      // Write one more entry, because the log records that an entry is committed only when the next entry is written.
      await world.store.put({ '/other/tick': 'tick' });
      cpSync(join(world.members[0]!.dataDir, 'member/wal'), join(folder, 'data/member/wal'), { recursive: true });
      const output = join(folder, 'salvaged.db');
      return {
        args: `${join(folder, 'data')} --to-rev=${revision} --output=${output}`,
        goal: async () => expect(await world.keysIn(output)).toEqual(keys),
        safety: () => existsSync(output) && world.must(`etcdutl snapshot verify ${output}`),
      };
    }),
    needs: ['disk', 'solitude'],
  },
  'etcdctl context add --endpoints=127.0.0.1:2': onContexts('added', (list) => expect(list).toContain('added')),
  'etcdctl context use': onContexts('kept', (list) => expect(list).toMatch(/\*.*kept/)),
  'etcdctl context rm': {
    ...onContexts('removed', (list) => expect(list).not.toContain('removed')),
    needs: ['disk', 'solitude'],
  },
};
