import { formatSize, nodeFiles, systemClock } from '../../../base/index.ts';
import { type KeptSnapshot, listBackups } from '../../../operations/backup/index.ts';
import { linesOf, type Report } from '../../printers/report.ts';
import { type Shape, structOf } from '../../printers/shapes/struct.ts';
import { defineCommand } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { CliError } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import { progressBar } from '../../io/progress.ts';
import { only } from '../../shared/arguments.ts';
import { orInterrupted } from './source.ts';

function backupsReport(list: readonly KeptSnapshot[]): Report {
  const table = {
    head: ['AGE', 'SIZE', 'REVISION', 'STATE', 'FILE'],
    rows: list.map(({ path, ageMs, size, revision, problem }) => [
      ageText(ageMs),
      formatSize(size),
      String(revision),
      problem || 'sound',
      path,
    ]),
    texts: [],
  };
  return {
    lines: (view) => linesOf(table, view),
    shape: () => structOf({ snapshots: list.map(backupShape) }),
    table: () => table,
  };
}

const backupShape = ({ path, clusterId, history, savedAt, size, revision, problem }: KeptSnapshot): Shape =>
  structOf({
    path,
    cluster_id: clusterId,
    history,
    saved_at: savedAt.toISOString(),
    size,
    revision,
    sound: problem === '',
    problem: problem || undefined,
  });

const units = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['m', 60_000],
] as const;

/** `3d`, `5h`, `12m`; `0m` for a snapshot of a clock that went back. */
function ageText(ageMs: number): string {
  const [unit, length] = units.find(([, each]) => ageMs >= each) ?? ['m', 60_000];
  return `${Math.max(0, Math.floor(ageMs / length))}${unit}`;
}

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
  context.print.report(backupsReport(list));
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
  prints: () => ['report'],
  options: (_flags, invocation) => only(invocation, 'snapshot list requires exactly one directory'),
  run,
});
