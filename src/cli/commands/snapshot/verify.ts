import { nodeFiles } from '../../../base/files/node-files.ts';
import { hint, warning } from '../../../base/advice/message.ts';
import { attempt, etcdutl, type FileSystem, formatSize, isError, printable } from '../../../base/index.ts';
import { counted } from '../../../base/text/plural.ts';
import { findMember } from '../../../offline/rescue/open-keys.ts';
import { BboltError } from '../../../offline/snapshot/errors.ts';
import type { Verification } from '../../../offline/snapshot/index.ts';
import { laterReleaseNote, newFormatText, verifySnapshot } from '../../../offline/snapshot/verify/verify.ts';
import { quietFlag } from '../../command-parts/quiet-flag.ts';
import { METRICS_FORMAT } from '../../printers/printer.ts';
import { factTable, fieldOf, type Report } from '../../printers/report.ts';
import { jsonObject } from '../../printers/shapes/struct.ts';
import { defineCommand } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { badArgs, type CliError, commandError } from '../../errors/errors.ts';
import { progressBar } from '../../io/progress.ts';
import { bool, duration, type FlagSpec } from '../../flags/index.ts';
import { pipeAt } from '../../process/pipes.ts';
import { backupCheckReport } from './backup-check.ts';
import { type BackupCheckOptions, isBackupFolder, runBackupCheck } from '../../command-parts/backup-folder.ts';
import { identityFlag, lockFlags } from '../../command-parts/lock-flags.ts';
import { hintsFor, isStored, type SourceOptions, withSource } from '../../command-parts/snapshot-source.ts';
import { type BackupFigures, verificationMetrics, verifyMetricsSpec } from './verify-metrics.ts';
import type { VerifyJson } from '../../printers/documents/snapshots.ts';

/** `figures` is set only for the metrics of a sound database. */
type Verified = Verification & { readonly figures?: BackupFigures | undefined };

async function run(context: Context, options: BackupCheckOptions): Promise<void> {
  const { paths, maxAgeMs, acceptEncrypted, strict, timeout } = options;
  const [path] = paths;
  const isAlone = path !== undefined && paths.length === 1 && maxAgeMs === undefined && !acceptEncrypted;
  // Only the check of backups reads checksum files and gives warnings, but it cannot read a stream.
  const result = isAlone && !(strict && isStored(path)) ? await verifyAlone(context, { path, timeout }) : undefined;
  if (path === undefined || result === undefined) return verifyBackups(context, options);
  // Only the check of backups can tell when a file was saved: the mtime of a copy would look recent.
  const check = result.figures && isStored(path) ? await runBackupCheck(context, options) : undefined;
  const metrics = () => verificationMetrics(result, check?.newest ?? result.figures);
  context.print.report({ ...verificationReport(result), metrics });
  if (result.isEmpty) {
    const { noKeysText } = await import('../../../operations/backup/check/index.ts');
    context.report(warning`${noKeysText('the snapshot')}`);
  }
  if (result.mayBeNewFormat) throw commandError(`${path} is not known to be sound: ${newFormatText(result)}`);
  if (result.laterRelease !== undefined) context.report(`The database was ${laterReleaseNote(result)}`);
  if (!result.isSound) throw await damaged(path, result);
}

/**
 * Verifies a single database. Returns undefined if the path is a folder of backups, or an archive with several
 * databases.
 */
async function verifyAlone(context: Context, options: SourceOptions): Promise<Verified | undefined> {
  if (await isBackupFolder(options.path)) return undefined;
  using bar = progressBar(context, 'verifying', formatSize);
  try {
    return await withSource(context, { ...options, exemption: 'verify' }, async (path, signal, files) => {
      const verification = await verifySnapshot(path, {
        files,
        signal,
        onProgress: ({ doneBytes, totalBytes }) => bar.update(doneBytes, totalBytes),
      });
      const needsFigures = verification.isSound && context.settings.format === METRICS_FORMAT;
      return needsFigures ? { ...verification, figures: await databaseFigures(files, path) } : verification;
    });
  } catch (error) {
    if (isError(error) && Reflect.get(error, 'fault') === 'choice' && isStored(options.path)) return undefined;
    throw error;
  }
}

async function databaseFigures(files: FileSystem, path: string): Promise<BackupFigures> {
  const { identityOf, withDatabase } = await import('../../../offline/snapshot/index.ts');
  return withDatabase(files, path, (database) => ({
    savedAtMs: undefined,
    size: database.file.size(),
    revision: identityOf(database).revision,
  }));
}

async function verifyBackups(context: Context, options: BackupCheckOptions): Promise<void> {
  const stream = options.paths.find((path) => path === '-' || isPipe(path));
  if (stream !== undefined) throw badArgs(`${stream} is a stream: verify it alone, and without --max-age`);
  const [path = '', ...others] = options.paths;
  // The check of backups takes a member's database for a copy, which needs no log. But a log that is there must be sound.
  const walDir = others.length === 0 ? (await findMember(nodeFiles, path))?.walDir : undefined;
  if (walDir !== undefined && nodeFiles.stat(walDir))
    await withSource(context, { path, timeout: options.timeout, exemption: 'verify' }, async () => undefined);
  const check = await runBackupCheck(context, options);
  context.print.report(backupCheckReport(check));
  for (const { message } of check.warnings) context.report(warning`${printable(message)}`);
  if (check.ok) return;
  if (check.problems.length === 0)
    throw commandError(`${counted(check.warnings.length, 'warning')}, and --strict fails on every warning`);
  const isUnchecked = check.problems.some(({ code }) => code === 'unchecked');
  const isEncrypted =
    !options.acceptEncrypted && check.backups.some((backup) => 'isEncrypted' in backup && backup.isEncrypted);
  const needsKey = check.backups.some((backup) => 'takesIdentity' in backup && backup.takesIdentity);
  const hints = [
    ...(needsKey ? [hint`for files of age, give their keys with --identity=FILE`] : []),
    hint`to check a backup that could not be opened, decrypt or unpack it, and pipe it into: ${etcdutl`snapshot verify -`}`,
    ...(isEncrypted ? [hint`to check only the age and size of encrypted backups, add --accept-encrypted`] : []),
  ];
  throw commandError(printable(check.problems.map(({ message }) => message).join('; ')), isUnchecked ? hints : []);
}

/** Errors are ignored here, because the backup check reports unreadable paths itself. */
const isPipe = (path: string): boolean => attempt(() => pipeAt(path)) !== undefined;

export function verificationReport(verification: Verification): Report {
  const { isSound: sound, digest, pages, records, leases, problemCount, problems } = verification;
  const facts = { sound, digest, pages, records, leases };
  const summary = [digestTexts[digest], counted(pages, 'page'), counted(records, 'record'), counted(leases, 'lease')];
  const left = problemCount - problems.length;
  return {
    lines: () => [
      `${sound ? 'sound' : verification.mayBeNewFormat ? 'unchecked' : 'damaged'}: ${[...summary, counted(problemCount, 'problem')].join(', ')}`,
      ...problems,
      ...(left > 0 ? [`and ${left} more`] : []),
    ],
    shape: () => jsonObject<VerifyJson>({ sound, digest, pages, records, leases, problemCount, problems }),
    table: () => [
      factTable({ ...facts, problems: problemCount }),
      ...(problems.length > 0 ? [{ head: ['PROBLEM'], rows: problems.map((problem) => [problem]), texts: [] }] : []),
    ],
    fields(page) {
      for (const [name, value] of Object.entries({ ...facts, problems: problemCount }))
        page.field(fieldOf({ name }), value);
      for (const problem of problems) page.quoted('Problem', problem);
    },
  };
}

const digestTexts = { matches: 'digest matches', differs: 'digest differs', absent: 'no digest' } as const;

async function damaged(path: string, { digest, problemCount }: Verification): Promise<CliError> {
  const what = [
    ...(digest === 'differs' ? ['its digest differs'] : []),
    ...(problemCount > 0 ? [`${counted(problemCount, 'problem')} found`] : []),
  ];
  return commandError(`${path} is damaged: ${what.join(', ')}`, await hintsFor(new BboltError('corrupt', path), path));
}

const inHours = (text: string): string => text.replace(/\d*\.?\d+d/g, (days) => `${Number.parseFloat(days) * 24}h`);

/** A duration flag that also accepts days. Go's largest unit is hours, but backup ages are usually given in days. */
function durationWithDays(usage: string): FlagSpec<number> {
  const spec = duration('0s', usage);
  return { ...spec, parse: (text) => spec.parse(inHours(text)) };
}

export const command = defineCommand({
  usage: '<filename|data-dir|directory>...',
  flags: {
    maxAge: durationWithDays('fail if the newest sound backup is older than this, such as 26h or 7d'),
    acceptEncrypted: bool(false, 'count encrypted files as backups, and check only their age and size'),
    strict: bool(false, 'check the paths as backups, and fail on warnings too'),
    ...lockFlags,
    ...identityFlag,
    ...quietFlag,
  },
  offline: true,
  prints: () => ['report', 'fields'],
  metrics: verifyMetricsSpec,
  options({ maxAge, acceptEncrypted, strict, timeout }, { args, given }) {
    if (args.length === 0) throw badArgs('snapshot verify requires a file or directory');
    if (given.has('maxAge') && maxAge <= 0) throw badArgs('invalid --max-age: must be more than 0');
    return { paths: args, maxAgeMs: given.has('maxAge') ? maxAge : undefined, acceptEncrypted, strict, timeout };
  },
  run,
});
