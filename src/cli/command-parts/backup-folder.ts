/** Checks folders of backups, and chooses the backup that a command reads if it is given such a folder. */
import { dirname } from 'node:path';
import { nodeFiles } from '../../base/files/node-files.ts';
import { etcdutl, formatSize, hint, printable, statIfPermitted, systemClock } from '../../base/index.ts';
import { findMember } from '../../offline/rescue/open-keys.ts';
import type { BackupCheck, CheckedBackup } from '../../operations/backup/check/index.ts';
import { commandError } from '../errors/errors.ts';
import { withLongWork } from '../io/long-work.ts';
import type { Context } from '../program/context.ts';
import { orInterrupted } from './interruptible.ts';
import { temporarySpace } from '../io/spooled-output.ts';
import { lockTimeoutMs } from './lock-flags.ts';

export interface BackupCheckOptions {
  readonly paths: readonly string[];
  readonly maxAgeMs?: number | undefined;
  readonly acceptEncrypted?: boolean;
  readonly strict?: boolean;
  /** `--timeout` in milliseconds. */
  readonly timeout: number;
}

export async function runBackupCheck(
  context: Context,
  { paths, timeout, ...options }: BackupCheckOptions,
): Promise<BackupCheck> {
  const { io } = context;
  const { checkBackups } = await import('../../operations/backup/check/index.ts');
  const signal = io.interrupts('until-output');
  return withLongWork(context, 'checking the backups', (progress) => {
    const bar = progress.bar('verifying', formatSize);
    return orInterrupted(signal, () =>
      checkBackups(paths, {
        ...options,
        files: nodeFiles,
        identity: context.identity,
        clock: systemClock,
        temporarySpace: temporarySpace(io),
        lockTimeoutMs: lockTimeoutMs(timeout),
        signal,
        onProgress: ({ doneBytes, totalBytes }) => bar.update(doneBytes, totalBytes),
      }),
    );
  });
}

/**
 * For a folder of backups, returns its newest sound backup, and names it on stderr.
 * Returns any other path unchanged, and also a folder without backups.
 * @throws {CliError} exit code 1 if no backup can be chosen, or if the user may need another backup of the folder
 */
export async function chooseBackup(context: Context, path: string): Promise<string> {
  if (!(await isBackupFolder(path))) return path;
  const check = await runBackupCheck(context, { paths: [path], timeout: 1 });
  if (check.backups.length === 0) return path;
  const { choiceOf } = await import('../../operations/backup/check/index.ts');
  const { chosen, doubts } = choiceOf(check);
  if (chosen === undefined || doubts.length > 0) {
    const lacksKey = context.identity === undefined && check.backups.some(takesIdentity);
    throw commandError(`cannot choose a backup in ${printable(path)}: ${printable(doubts.join('; '))}`, [
      ...(lacksKey ? [hint`to open the encrypted backups, give their key with --identity=FILE`] : []),
      hint`give the path of one backup; to list them: ${etcdutl`snapshot verify ${path}`}`,
    ]);
  }
  const kind = chosen === check.newest ? 'sound backup' : 'backup without a CORRUPT alarm';
  context.report(`Using ${printable(chosen.path)}, the newest ${kind} in ${printable(path)}`);
  // The database of a copied data directory has to be read with its log.
  const { isMemberDatabase } = await import('../../offline/snapshot/index.ts');
  return isMemberDatabase(chosen.path) ? dirname(dirname(chosen.path)) : chosen.path;
}

const takesIdentity = (backup: CheckedBackup): boolean => backup.state === 'unchecked' && backup.takesIdentity === true;

/** Whether a path is a directory, but holds no member's files. */
export async function isBackupFolder(path: string): Promise<boolean> {
  if (path === '-' || statIfPermitted(nodeFiles, path)?.kind !== 'directory') return false;
  return (await findMember(nodeFiles, path)) === undefined;
}
