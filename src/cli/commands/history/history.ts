import { readHistory } from '../../../operations/history/index.ts';
import { clusterAccess } from '../../shared/cluster-access.ts';
import { defineCommand } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { progressBar } from '../../io/progress.ts';
import { only } from '../../shared/arguments.ts';
import { historyFlags, type HistoryRequest, historyRequest, printHistory } from './output.ts';
import { watchMethod } from '../../shared/values/printer.ts';

function run(context: Context, request: HistoryRequest): Promise<void> {
  const bar = progressBar(context.io, 'revisions');
  return printHistory(context, request, () =>
    readHistory(
      { access: clusterAccess(context), onProgress: ({ done, total }) => bar.update(Number(done), Number(total)) },
      request.range,
      request,
    ).finally(() => bar.clear()),
  );
}

export const command = defineCommand({
  usage: '[options] <key>',
  long: `Show the versions and deletions of a key or a prefix, the newest first, back to the last compaction.
etcdctl rollback brings an earlier state back.`,
  examples: ['etcdctl history /app/config --diff', 'etcdctl history /app/ --prefix --limit 20'],
  flags: historyFlags,
  mutatesCluster: false,
  prints: ({ values }: HistoryRequest) => [watchMethod(values)],
  options: (flags, invocation) => historyRequest(only(invocation, 'history needs one key'), flags, invocation.given),
  run,
});
