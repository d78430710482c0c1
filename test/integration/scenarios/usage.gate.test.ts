/** Compares the output of `du` and `top` for a running cluster with the contents of its snapshot. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { type Client, openClient } from '../../../src/client/index.ts';
import { runPatiently } from '../../support/cli.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import type { Kit } from './harness/kit.ts';
import { describeTogether } from './harness/scenario.ts';

const directory = temporaryFolder('usage-');

const name = (n: number): string => String(n).padStart(4, '0');

/** Puts objects of two kinds, one of them large, in two namespaces each, and changes and deletes some. */
async function fill(client: Kit): Promise<void> {
  const puts = Array.from({ length: 600 }, (_, n) =>
    client.put(`/registry/events/ns${n % 2}/${name(n)}`, 'x'.repeat(n)),
  );
  await Promise.all(puts);
  for (let n = 0; n < 30; n++) await client.put(`/registry/secrets/ns${n % 2}/${name(n)}`, 'x'.repeat(200_000));
  for (let n = 0; n < 9; n++) await client.put('/registry/leases/ns0/busy', 'x'.repeat(100 + n));
  await client.del('/registry/events/ns0/0002');
}

describeTogether('du and top', {}, (scene) => {
  const etcdctl = async (argv: readonly string[], open: typeof openClient = openClient): Promise<string> => {
    const { code, out, err } = await runPatiently([...argv, `--endpoints=${scene.cluster.endpoints.join()}`], open);
    expect({ code, err }).toEqual({ code: 0, err: '' });
    return out;
  };

  it('du and top report the same for a cluster as for its snapshot, by prefix, namespace and kind', async () => {
    await fill(await scene.client());
    const file = join(directory, `${scene.backend.series}.db`);
    await etcdctl(['snapshot', 'save', file]);
    for (const flags of [
      ['--by=kind'],
      ['--by=namespace'],
      ['--history'],
      ['--depth=2', '--history'],
      ['--by=kind', '--history'],
    ]) {
      const live = await etcdctl(['du', '/registry/', ...flags]);
      expect(live).toBe(await etcdctl(['snapshot', 'du', file, '/registry/', ...flags]));
      expect(live.split('\n').length).toBeGreaterThan(3);
    }
    const sorted = (text: string): string[] => text.split('\n').toSorted();
    expect(sorted(await etcdctl(['du', '/registry/']))).toEqual(
      sorted(await etcdctl(['snapshot', 'du', file, '/registry/'])),
    );
    expect(await etcdctl(['top', '--by=versions', '--limit=1'])).toBe('9, /registry/leases/ns0/busy\n');
  });

  it('du reads a single revision despite concurrent writes, and starts over if that revision is compacted', async () => {
    const writer = await scene.client();
    for (let n = 0; n < 100; n++) await writer.put(`busy/${name(n)}`, 'x');
    let pages = 0;
    const meddling: typeof openClient = async (config, deps) => {
      const client: Client = await openClient(config, deps);
      const packedRange: Client['kv']['packedRange'] = async (request, bounds) => {
        const page = await client.kv.packedRange(request, bounds);
        pages++;
        await writer.put(`busy/${name(9000 + pages)}`, 'a later key');
        // Between the first two pages, the revision of the first is compacted.
        if (pages === 1) await writer.compact(await writer.revision());
        return page;
      };
      return { ...client, kv: { ...client.kv, packedRange } };
    };
    // The second attempt sees the one or two keys written before it starts, but no later keys.
    const [, keys] = (await etcdctl(['du', 'busy/', '--depth=0'], meddling)).split(', ');
    expect(pages).toBeGreaterThan(2);
    expect(['101', '102']).toContain(keys);
  });
});
