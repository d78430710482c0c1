import type { EtcdRelease } from '../support/binaries.ts';
import { at, fill, onServer } from './bulk.ts';
import { allTools } from './contenders.ts';
import { inTurn } from './measure.ts';
import type { Report } from './report.ts';

const KEYS = 2_000_000;
const FOLDER_KEYS = 50_000;
const SMALL_RANGE_KEYS = 200_000;
const VALUE_BYTES = 100;
const folders =
  `apiservices clusterroles configmaps cronjobs daemonsets deployments endpoints events ingress jobs leases
  minions namespaces pods replicasets roles secrets serviceaccounts services statefulsets`.split(/\s+/);

/** Half of the keys are in the folders of /data/a/, the others directly in /data/b/. */
function keyOf(index: number): string {
  const number = String(index).padStart(7, '0');
  const folder = folders[Math.floor(index / FOLDER_KEYS)];
  if (folder !== undefined) return `/data/a/${folder}/${number}`;
  return `/data/b/${Math.floor((index - KEYS / 2) / SMALL_RANGE_KEYS)}-${number}`;
}

/** The commands that read a whole prefix, beside `get` of the same build. */
export async function keySpaceBench(report: Report, release: EtcdRelease): Promise<void> {
  const value = Buffer.alloc(VALUE_BYTES, 'v');
  await onServer(release, async (endpoint, client) => {
    await fill(client, KEYS, (index) => ({ key: Buffer.from(keyOf(index)), value }));
    for (const { name: build, argv } of allTools([])(at(endpoint))) {
      const compare = async (title: string, goal: string, prefix: string, lines: readonly string[]): Promise<void> => {
        report.section(`${title}${build.slice('ours'.length)}`, { goal: `${goal}, under 150 MB`, summary: 'page' });
        const contenders = lines.map((name) => ({ name, argv: [...argv, ...name.split(' '), prefix] as const }));
        report.compare(await inTurn(contenders, 3));
      };
      for (const [keys, prefix] of [
        [SMALL_RANGE_KEYS, '/data/b/0'],
        [KEYS, '/data/'],
      ] as const) {
        await compare(`export and du of ${keys} keys`, 'at most 1.5 of get', prefix, ['get --prefix', 'export', 'du']);
      }
      const listings = ['get --prefix --keys-only', 'ls', 'ls --tree --depth=1'];
      await compare(`ls of ${KEYS / 2} keys in ${folders.length} folders`, 'at most 0.25 of get', '/data/a/', listings);
    }
  });
}
