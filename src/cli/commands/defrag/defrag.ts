import {
  clusterQueue,
  defragment,
  type DefragOptions,
  endpointQueue,
  findScope,
  requestBounds,
} from '../../../operations/defrag/index.ts';
import { defineCommand } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { badArgs } from '../../errors/errors.ts';
import { bool, duration, filePath } from '../../flags/index.ts';
import { minFreeFlag, percentFlag } from './flags.ts';
import { clusterMembers, endpointsToVisit } from '../../command-parts/endpoint-targets.ts';
import { lockFlags } from '../../command-parts/lock-flags.ts';
import { quietFlag } from '../../command-parts/quiet-flag.ts';
import { defragDependencies, explainFailure } from './output.ts';
import { defragReport } from './report.ts';

const flags = {
  cluster: bool(false, 'defragment every voting member, one after the other, the leader last'),
  dataDir: filePath('defragment this data directory of a stopped member, instead of running members', {
    empty: 'meaningful',
  }),
  dryRun: bool(false, 'print what would be done'),
  minFree: minFreeFlag,
  maxUsage: percentFlag(
    undefined,
    'ignore --min-free for members whose file uses at least this percentage of the quota, such as 80%',
  ),
  moveLeader: bool(
    false,
    'move leadership away before the leader is defragmented (with --cluster the default is true)',
  ),
  waitBetween: duration('0s', 'wait this long before defragmenting the next member'),
  ...quietFlag,
} as const;

interface Options extends DefragOptions {
  readonly cluster: boolean;
  /** Empty to defragment running members over the network. */
  readonly dataDir: string;
}

async function run(context: Context, options: Options): Promise<void> {
  const { dataDir } = options;
  if (dataDir === '') return defragMembers(context, options);
  const { defragDataDir } = await import('../utl/defrag-data-dir.ts');
  await defragDataDir(context, { dataDir, timeout: lockFlags.timeout.default });
}

async function defragMembers(context: Context, options: Options): Promise<void> {
  const deps = defragDependencies(context, (line) => context.print.line(line));
  const queue = options.cluster
    ? clusterQueue(deps, await findScope(deps, await clusterMembers(deps.access, () => requestBounds(deps))))
    : endpointQueue(deps, endpointsToVisit(context));
  const result = await defragment(deps, queue, options).finally(() => deps.clear());
  context.print.report(defragReport(result.report));
  if (!result.report.ok) throw explainFailure(context, result, deps.signal);
}

/** The flags that have no meaning for a data directory. */
const onlineFlags = {
  cluster: '--cluster',
  dryRun: '--dry-run',
  minFree: '--min-free',
  maxUsage: '--max-usage',
  moveLeader: '--move-leader',
  waitBetween: '--wait-between',
};

export const command = defineCommand({
  usage: '',
  flags,
  prints: () => ['line', 'report'],
  options: ({ minFree, maxUsage, moveLeader, waitBetween, dryRun, ...rest }, { given }): Options => {
    const online = Object.entries(onlineFlags).find(([name]) => given.has(name));
    if (rest.dataDir !== '' && online !== undefined) throw badArgs(`${online[1]} cannot be used with --data-dir`);
    return {
      ...rest,
      thresholds: { minFree, maxUsage },
      movesLeader: given.has('moveLeader') ? moveLeader : rest.cluster,
      waitBetweenMs: waitBetween,
      isDryRun: dryRun,
    };
  },
  surveysMembers: true,
  mutatesCluster: ({ dataDir, isDryRun }) => dataDir === '' && !isDryRun,
  onlyReports: ({ isDryRun }) => !isDryRun,
  runsLong: true,
  run,
});
