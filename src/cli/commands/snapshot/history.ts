import { readSnapshotHistory } from '../../../operations/history/index.ts';
import { defineCommand } from '../../program/command.ts';
import { badArgs } from '../../errors/errors.ts';
import { historyFlags, type HistoryRequest, historyRequest, printHistory } from '../history/output.ts';
import { watchMethod } from '../../shared/values/printer.ts';
import { withKeys } from './key-space.ts';
import { lockFlags } from './lock-flags.ts';
import type { SourceOptions } from './source.ts';

type Options = HistoryRequest & SourceOptions;

export const command = defineCommand({
  usage: '[options] <filename|data-dir> <key>',
  long: 'Show the versions and deletions of a key or a prefix in a snapshot, the newest first.',
  examples: ['etcdutl snapshot history backup.db /app/config --diff'],
  flags: { ...historyFlags, ...lockFlags },
  offline: true,
  prints: ({ values }: Options) => [watchMethod(values)],
  options: (flags, { args: [path, key, ...more], given }): Options => {
    if (path === undefined || key === undefined || more.length > 0)
      throw badArgs('snapshot history needs a filename and a key');
    return { ...historyRequest(key, flags, given), path, timeout: flags.timeout };
  },
  run: (context, options) =>
    printHistory(context, options, () =>
      withKeys(context, options, (database, signal) =>
        readSnapshotHistory({ database, signal }, options.range, options),
      ),
    ),
});
