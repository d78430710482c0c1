import {
  clusterQueue,
  type DefragDependencies,
  type DefragEvent,
  type DefragOptions,
  defragment,
  endpointQueue,
  findScope,
  noThresholds,
} from '../../../../src/operations/defrag/index.ts';
import { textOf } from '../../../support/advice.ts';
import { errorLines, finish, type SimulatedCluster } from '../cluster/simulated-cluster.ts';

type Options = Partial<DefragOptions> &
  Pick<DefragDependencies, 'findStaleCopy'> & { readonly endpoints?: string[]; readonly timeoutMs?: number };

/** Without `endpoints`, defragments the whole cluster. */
export async function start(
  cluster: SimulatedCluster,
  { endpoints, timeoutMs, findStaleCopy = async () => undefined, ...options }: Options = {},
  events: DefragEvent[] = [],
) {
  const deps = {
    ...cluster.dependencies(),
    timeoutMs,
    findStaleCopy,
    onProgress: (event: DefragEvent) => events.push(event),
  };
  const queue = endpoints
    ? endpointQueue(deps, endpoints)
    : clusterQueue(deps, await findScope(deps, cluster.directory()));
  return defragment(deps, queue, {
    thresholds: noThresholds,
    movesLeader: !endpoints,
    waitBetweenMs: 0,
    isDryRun: false,
    ...options,
  });
}

/** Returns the changes of the cluster, the results of the members that were reached, the messages and the failure. */
export async function defrag(cluster: SimulatedCluster, options?: Options): Promise<string[]> {
  const events: DefragEvent[] = [];
  const { report, failure } = await finish(start(cluster, options, events));
  const reached = report.members.filter(({ result }) => result !== 'not_started');
  return [
    cluster.changes.join(', ') || 'no change',
    [
      report.ok ? 'ok' : 'not ok',
      ...reached.map(({ name, endpoint, result }) => `${name || endpoint} ${result}`),
      `${report.members.length - reached.length} left`,
    ].join(', '),
    ...events.flatMap((event) => ('text' in event ? `${event.kind}: ${textOf(event.text)}` : [])),
    ...errorLines(failure),
  ];
}
