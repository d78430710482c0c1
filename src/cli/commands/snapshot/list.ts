import { basename } from 'node:path';
import { nodeFiles } from '../../../base/files/node-files.ts';
import { etcdutl, formatSize, printable, type ShellCommand, systemClock, warning } from '../../../base/index.ts';
import { BackupError, type KeptSnapshot, listBackups, type Retention } from '../../../operations/backup/index.ts';
import type { Report, View } from '../../printers/report.ts';
import type { Listing } from '../../printers/table/draw.ts';
import { jsonObject, type Struct } from '../../printers/shapes/struct.ts';
import { temporarySpace } from '../../io/spooled-output.ts';
import { defineCommand } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { commandError } from '../../errors/errors.ts';
import { progressBar } from '../../io/progress.ts';
import { only } from '../../command-parts/arguments.ts';
import { namesSnapshot } from '../../../operations/backup/check/index.ts';
import { shortAge, fileText } from './backup-check.ts';
import { runBackupCheck } from '../../command-parts/backup-folder.ts';
import { orInterrupted } from '../../command-parts/interruptible.ts';
import type { ListedSnapshot, SnapshotListJson } from '../../printers/documents/snapshots.ts';
import { identityFlag } from '../../command-parts/lock-flags.ts';
import { fileLines, markedState } from './file-rows.ts';
import { keepFlags, retentionOf } from './keep-flags.ts';

function backupsReport(list: readonly KeptSnapshot[]): Report {
  const table = (view: View): Listing => ({
    head: ['AGE', 'SIZE', 'REVISION', 'STATE', ...(list[0]?.keptBy ? ['KEPT BY'] : []), 'FILE'],
    rows: list.map(({ path, ageMs, size, revision, problem, keptBy }) => [
      shortAge(ageMs),
      formatSize(size),
      String(revision),
      markedState(problem || 'sound', { path }, view),
      ...(keptBy ? [keptBy.join('+') || 'would be removed'] : []),
      path,
    ]),
    texts: [],
  });
  return {
    lines: (view) => fileLines(table(view), view),
    shape: () => jsonObject<SnapshotListJson>({ snapshots: list.map(backupShape) }),
    table,
  };
}

const backupShape = ({
  path,
  clusterId,
  history,
  savedAt,
  size,
  revision,
  problem,
  keptBy,
}: KeptSnapshot): Struct<ListedSnapshot> =>
  jsonObject({
    path,
    cluster_id: clusterId,
    history,
    saved_at: savedAt.toISOString(),
    size,
    revision,
    sound: problem === '',
    problem: problem || undefined,
    kept_by: keptBy,
  });

async function run(context: Context, { directory, keep }: { directory: string; keep: Retention }): Promise<void> {
  const signal = context.io.interrupts('until-output');
  const bar = progressBar(context, 'verifying', formatSize);
  const list = await orInterrupted(signal, () =>
    listBackups(
      {
        files: nodeFiles,
        clock: systemClock,
        temporarySpace: temporarySpace(context.io),
        identity: context.identity,
        signal,
        onProgress: ({ doneBytes, totalBytes }) => bar.update(doneBytes, totalBytes),
      },
      directory,
      keep,
    ),
  ).finally(() => bar.clear());
  context.print.report(backupsReport(list));
  if (list.length === 0) return checkOthers(context, directory);
  if (hasOtherSnapshots(directory, list))
    context.inform(warning`snapshots with other names were not verified; to check all: ${verifyCommand(directory)}`);
  const unsound = list.filter(({ problem }) => problem !== '').length;
  const hasUnchecked = list.some(({ isUnchecked }) => isUnchecked);
  if (unsound > 0) throw commandError(verdict(unsound, list.length, hasUnchecked));
}

function hasOtherSnapshots(directory: string, list: readonly KeptSnapshot[]): boolean {
  const listed = new Set(list.map(({ path }) => basename(path)));
  return nodeFiles.list(directory).some((name) => !listed.has(name) && namesSnapshot(name));
}

/** @param hasUnchecked whether the check of a snapshot stopped without a result */
function verdict(unsound: number, total: number, hasUnchecked: boolean): string {
  const state = hasUnchecked ? 'not known to be sound' : 'damaged';
  return `${unsound} of ${total} snapshots ${state}`;
}

const verifyCommand = (directory: string): ShellCommand => etcdutl`snapshot verify ${directory}`;

/**
 * Checks the backups in the folder that other tools made. They are not listed, but the command must not exit with 0 if
 * one of them is damaged, or if a bug of ours stops its check.
 */
async function checkOthers(context: Context, directory: string): Promise<void> {
  const backups = await runBackupCheck(context, { paths: [directory], timeout: 1 }).then(
    (check) => check.backups,
    (error: unknown) => {
      if (error instanceof BackupError) return [];
      throw error;
    },
  );
  const noFiles = `${directory} has no files written by snapshot save --dir`;
  if (backups.length === 0) return context.report(warning`nothing was verified: ${noFiles}`);
  context.report(warning`${noFiles}; to list its other backups and check their age: ${verifyCommand(directory)}`);
  const damaged = backups.filter(({ state }) => state === 'damaged');
  const stopped = backups.filter((backup) => backup.state === 'unreadable' && backup.isBug);
  const details = [
    ...damaged.map(fileText),
    ...stopped.map((backup) => `${fileText(backup)}: ${printable(backup.detail)}`),
  ];
  if (details.length === 0) return;
  throw commandError(verdict(details.length, backups.length, stopped.length > 0), details);
}

export const command = defineCommand({
  usage: '<directory>',
  flags: { ...keepFlags, ...identityFlag },
  offline: true,
  prints: () => ['report'],
  options: (flags, parsed) => ({
    directory: only(parsed, 'snapshot list requires exactly one directory'),
    keep: retentionOf(flags),
  }),
  run,
});
