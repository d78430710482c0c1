/** Benchmarks reading a store in which large values follow small values, as Secrets follow roles in Kubernetes. */
import { forEachParallel } from '../../src/operations/keys/index.ts';
import type { EtcdRelease } from '../support/servers/binaries.ts';
import { startCluster } from '../support/servers/etcd-server.ts';
import { at } from './bulk.ts';
import { allTools } from './contenders.ts';
import type { Report } from './report.ts';
import { type Cost, costOf, reportCosts, withClient } from './server-cost.ts';

const KINDS = [
  { name: 'events', keys: 20_000, valueBytes: 700 },
  { name: 'pods', keys: 3000, valueBytes: 7000 },
  { name: 'roles', keys: 3000, valueBytes: 600 },
  { name: 'secrets', keys: 900, valueBytes: 220_000 },
] as const;
const NAMESPACES = 40;
const WRITERS = 50;
const TURNS = 3;

export const UNEVEN_COMMANDS = ['get --prefix', 'du', 'ls', 'ls --tree'] as const;

export const unevenSection = (command: string): string => `etcdctl ${command} of uneven values`;

export async function unevenBench(report: Report, release: EtcdRelease): Promise<void> {
  const cluster = await startCluster({ release, flags: ['--snapshot-count=100'] });
  try {
    await withClient(cluster, async ({ kv }) => {
      // The large values are written first, so that a restarted member does not have them in its log.
      for (const { name, keys, valueBytes } of KINDS.toReversed()) {
        const value = Buffer.alloc(valueBytes, 'v');
        await forEachParallel(Array(keys).keys(), WRITERS, async (index) => {
          await kv.put({ key: Buffer.from(`/registry/${name}/team-${index % NAMESPACES}/${index}`), value });
        });
      }
    });
    const wordsOf = (command: string) => at(cluster.endpoints.join(), ...command.split(' '), '/registry/');
    const peer = allTools(release)(wordsOf('get --prefix'))[0]!;
    const commands = UNEVEN_COMMANDS.map((command) => ({ command, contenders: allTools([], false)(wordsOf(command)) }));
    const costs = new Map(
      [peer, ...commands.flatMap(({ contenders }) => contenders)].map((each) => [each, [] as Cost[]]),
    );
    for (let turn = 0; turn < TURNS; turn++)
      for (const [contender, own] of costs) own.push(await costOf(cluster, contender));
    for (const { command, contenders } of commands) {
      report.section(unevenSection(command), {
        goal: "at most 1.2 of etcd's allocations for Go's `get`, and no higher peak",
      });
      reportCosts(
        report,
        [peer, ...contenders].map((each) => [each.name, costs.get(each) ?? []]),
      );
    }
  } finally {
    await cluster.stop();
  }
}
