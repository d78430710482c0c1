import type { EtcdRelease } from '../support/servers/binaries.ts';
import { Screen } from '../support/processes/screen.ts';
import { at, fill, onServer } from './bulk.ts';
import { allTools, type Command } from './contenders.ts';
import { inTurn, residentBytesOf } from './measure.ts';
import type { Point, Report } from './report.ts';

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

/** Benchmarks the commands that read a whole prefix, compared with `get` of the same build. */
export async function keySpaceBench(report: Report, release: EtcdRelease): Promise<void> {
  const value = Buffer.alloc(VALUE_BYTES, 'v');
  await onServer(release, async (endpoint, client) => {
    await fill(client, KEYS, (index) => ({ key: Buffer.from(keyOf(index)), value }));
    for (const { name: build, argv } of allTools([], false)(at(endpoint))) {
      const compare = async (title: string, goal: string, prefix: string, lines: readonly string[]): Promise<void> => {
        report.section(`${title}${build.slice('ours'.length)}`, { goal: `${goal}, under 150 MB` });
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
      await firstScreen(report, argv);
    }
  });
}

/** The time until the browser shows all folders with their counts. */
async function firstScreen(report: Report, argv: Command): Promise<void> {
  const get = {
    name: 'get --prefix --keys-only',
    argv: [...argv, 'get', '--prefix', '--keys-only', '/data/a/'] as const,
  };
  const [gets, screens]: [Point[], Point[]] = [[], []];
  for (let turn = 0; turn < 3; turn++) {
    gets.push({ value: (await inTurn([get], 1, { warmUps: 0 })).get(get.name)![0]!.wallMs });
    const startMs = performance.now();
    const screen = new Screen([...argv, 'browse', '/data/a/']);
    await screen.shows(`NAME (${folders.length})`);
    screens.push({ value: performance.now() - startMs, peakBytes: residentBytesOf(screen.pid) });
    await screen.close();
  }
  report.figure(
    'first screen',
    'ms',
    new Map([
      [get.name, gets],
      ['browse', screens],
    ]),
  );
}
