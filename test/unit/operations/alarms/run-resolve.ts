import { type ResolveEvent, resolveAlarms } from '../../../../src/operations/alarms/index.ts';
import { alarmNames, usageText } from '../../../../src/operations/alarms/report.ts';
import { errorLines, finish, type SimulatedCluster } from '../cluster/simulated-cluster.ts';

export function start(
  cluster: SimulatedCluster,
  options: object = {},
  lines: string[] = [],
): ReturnType<typeof resolveAlarms> {
  const onProgress = (event: ResolveEvent): void => {
    if (event.kind === 'compacted') lines.push(`revision ${event.revision}`);
    if ('space' in event)
      lines.push(
        `${event.kind} ${alarmNames(event.alarms)}: ${usageText(event.space.usage)}${event.space.isGuessed ? ' (guessed)' : ''}`,
      );
  };
  return resolveAlarms({ ...cluster.dependencies(), timeoutMs: undefined, onProgress }, cluster.directory(), {
    keep: 5n,
    maxUsage: 80,
    isDryRun: false,
    ...options,
  });
}

/** Returns the changes to the cluster, the outcome, the progress and the error as lines. */
export async function resolve(cluster: SimulatedCluster, options?: object): Promise<string[]> {
  const lines: string[] = [];
  const { report, failure } = await finish(start(cluster, options, lines));
  return [
    cluster.changes.join(', ') || 'no change',
    `${report.ok ? 'ok' : 'not ok'}, found [${alarmNames(report.alarms)}], ${cluster.alarms.length} left`,
    ...lines,
    ...errorLines(failure),
  ];
}
