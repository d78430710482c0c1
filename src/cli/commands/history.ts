import { readHistory } from '../../operations/history/index.ts';
import { clusterAccess } from '../cluster-access.ts';
import { defineCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { progressBar } from '../progress.ts';
import { only } from './arguments.ts';
import { historyFlags, type HistoryRequest, historyRequest, printHistory } from './history/output.ts';
import { watchMethod } from './values/printer.ts';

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
