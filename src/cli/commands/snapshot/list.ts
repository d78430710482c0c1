import { formatSize, nodeFiles, systemClock } from '../../../base/index.ts';
import { listBackups } from '../../../operations/backup/index.ts';
import { defineCommand } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { CliError } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import { progressBar } from '../../io/progress.ts';
import { only } from '../../shared/arguments.ts';
import { orInterrupted } from './source.ts';

async function run(context: Context, directory: string): Promise<void> {
  const signal = context.io.interrupts();
  const bar = progressBar(context.io, 'verifying', formatSize);
  const list = await orInterrupted(signal, () =>
    listBackups(
      {
        files: nodeFiles,
        clock: systemClock,
        signal,
        onProgress: ({ doneBytes, totalBytes }) => bar.update(doneBytes, totalBytes),
      },
      directory,
    ),
  ).finally(() => bar.clear());
  if (list.length === 0)
    context.note(`Warning: nothing was verified: ${directory} has no files of snapshot save --dir`);
  context.print.snapshotFiles(list);
  const damaged = list.filter(({ problem }) => problem !== '').length;
  if (damaged > 0) throw new CliError(ExitCode.Error, `${damaged} of ${list.length} snapshots damaged`);
}

export const command = defineCommand({
  usage: '<directory>',
  long: `List the snapshots that snapshot save --dir has saved in a directory, the newest first, and verify each.
The exit code is 1 if one is damaged. snapshot ls lists the keys of one.`,
  examples: ['etcdutl snapshot list /backup -w table'],
  flags: {},
  offline: true,
  prints: () => ['snapshotFiles'],
  options: (_flags, invocation) => only(invocation, 'snapshot list requires exactly one directory'),
  run,
});
