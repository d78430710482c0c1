import type { DefragOptions } from '../cluster/defragment/index.ts';
import { minFreeFlag, percentFlag } from '../cluster/defragment/thresholds.ts';
import { defineCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { bool, duration, string } from '../flags/index.ts';
import { clusterMembers, givenEndpoints } from './endpoint/targets.ts';
import { lockFlags } from './snapshot/lock-flags.ts';

const flags = {
  cluster: bool(false, 'defragment every voting member, one after the other, the leader last'),
  dataDir: string('', 'instead, defragment the data directory of a member that is not running'),
  dryRun: bool(false, 'print what would be done'),
  minFree: minFreeFlag,
  maxUsage: percentFlag(undefined, 'despite --min-free, include members whose file uses this share of the quota (80%)'),
  moveLeader: bool(
    false,
    'move leadership away before the leader is defragmented (with --cluster the default is true)',
  ),
  waitBetween: duration('0s', 'wait this long between two members'),
} as const;

interface Options extends DefragOptions {
  readonly cluster: boolean;
  /** Empty to defragment running members over the network. */
  readonly dataDir: string;
}

async function run(context: Context, options: Options): Promise<void> {
  const { dataDir } = options;
  if (dataDir === '') return defragMembers(context, options);
  const { defragDataDir } = await import('./utl/defrag-data-dir.ts');
  await defragDataDir(context, { dataDir, timeout: lockFlags.timeout.default });
}

async function defragMembers(context: Context, options: Options): Promise<void> {
  const { answerBounds, clusterQueue, defragment, endpointQueue } = await import('../cluster/defragment/index.ts');
  const queue = options.cluster
    ? clusterQueue(context, await clusterMembers(context, () => answerBounds(context)))
    : endpointQueue(context, givenEndpoints(context), options.movesLeader);
  const { report, failure } = await defragment(context, queue, options, (line) => context.print.line(line));
  context.print.defrag(report);
  if (failure !== undefined) throw failure;
}

export const command = defineCommand({
  usage: '',
  flags,
  prints: () => ['line', 'defrag'],
  options: ({ minFree, maxUsage, moveLeader, waitBetween, dryRun, ...rest }, { given }): Options => ({
    ...rest,
    thresholds: { minFree, maxUsage },
    movesLeader: given.has('moveLeader') ? moveLeader : rest.cluster,
    waitBetweenMs: waitBetween,
    isDryRun: dryRun,
  }),
  mutatesCluster: ({ dataDir, isDryRun }) => dataDir === '' && !isDryRun,
  run,
});
