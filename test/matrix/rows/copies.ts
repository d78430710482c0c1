/** Commands that make copies of a cluster. Each has run once before, while the cluster was healthy. */
import { mkdtempSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { eventually } from '../../support/until.ts';
import type { Row, Rows } from '../row.ts';
import { under } from '../store.ts';

const disclaimer = /may lack recent writes/;

/** @param flags those of the earlier backup */
const rotation = (flags: string): Row => ({
  needs: ['quorum', 'root', 'disk', 'history'],
  stores: true,
  disclaimer,
  choosesMember: true,
  async prepare(world) {
    const directory = mkdtempSync(world.path('backups-'));
    await eventually(() => world.must(`etcdctl snapshot save ${flags} --dir=${directory}`));
    const saved = await world.store.keys();
    await world.store.put({ '/app/new': 'since the backup' });
    const backups = () =>
      Promise.all(
        readdirSync(directory).flatMap((name) =>
          /\.(db|gz)$/.test(name) ? [world.keysIn(join(directory, name))] : [],
        ),
      );
    return {
      args: directory,
      async goal({ before, state }) {
        expect(await backups()).toContainEqual(before);
        if (state === 'healthy') expect(await backups()).toHaveLength(1);
      },
      // A backup may only be replaced by a backup of the same history.
      safety: async () => expect(await backups()).toContainEqual(expect.objectContaining(saved)),
    };
  },
});

export const copyRows: Rows = {
  'etcdctl export /app/': {
    needs: ['quorum', 'solitude', 'disk'],
    choosesMember: true,
    prepare: () => ({
      goal({ out, before }) {
        const lines = out
          .trimEnd()
          .split('\n')
          .map((line) => JSON.parse(line));
        expect(Object.fromEntries(lines.slice(1, -1).map(({ key, value }) => [key, value]))).toEqual(
          under('/app/', before),
        );
        expect(lines.at(-1)).toMatchObject({ end: lines.length - 2 });
      },
    }),
  },
  'etcdctl snapshot save': {
    needs: ['quorum', 'root', 'disk'],
    stores: true,
    disclaimer,
    choosesMember: true,
    async prepare(world) {
      const file = await world.save('backup.db');
      await world.store.put({ '/app/newer': 'since the backup' });
      return {
        args: file,
        goal: async ({ before }) => expect(await world.keysIn(file)).toEqual(before),
        safety: () => world.must(`etcdutl snapshot verify ${file}`),
      };
    },
  },
  'etcdctl snapshot save --keep-last=1 --dir': rotation('--compress=false'),
  'etcdctl snapshot save --compress --keep-last=1 --dir': rotation('--compress'),
  'etcdctl make-mirror --once --prefix=/app/ --checkpoint': {
    needs: ['quorum', 'endpoints', 'history', 'disk', 'agreement'],
    stores: true,
    choosesMember: true,
    waits: true,
    async prepare(world) {
      const copy = await world.startStore(1);
      await copy.put({ '/own': 'of the destination' });
      const args = `${world.path('checkpoint')} ${copy.servers.members[0]!.clientUrl}`;
      await eventually(() => world.must(`etcdctl make-mirror --once --prefix=/app/ --checkpoint ${args}`));
      const copied = await copy.keys();
      for (const key of ['/app/new/1', '/app/new/2', '/app/new/3']) await world.store.put({ [key]: 'since the copy' });
      return {
        args,
        goal: async ({ before }) => expect(under('/app/', await copy.keys())).toEqual(under('/app/', before)),
        safety: async () => expect(await copy.keys()).toMatchObject(copied),
      };
    },
  },
};
