import { DEFAULT_QUOTA_BYTES } from '../../../base/etcd/default-quota.ts';
import { lockFile } from '../../../base/files/file-lock.ts';
import { formatSize, parseSize, printable, warning } from '../../../base/index.ts';
import { compact, type Compacted } from '../../../offline/rescue/index.ts';
import { thisMachine } from '../../../offline/snapshot/index.ts';
import { defineCommand } from '../../program/command.ts';
import { badArgs } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import { bool, freeText } from '../../flags/index.ts';
import type { Report } from '../../printers/report.ts';
import { jsonObject } from '../../printers/shapes/struct.ts';
import { only } from '../../command-parts/arguments.ts';
import { lockFlags, lockTimeoutMs } from '../../command-parts/lock-flags.ts';
import { walDirFlag, withProgress } from './rescue.ts';
import type { CompactJson } from '../../printers/documents/rescue.ts';

const flags = {
  walDir: walDirFlag,
  dryRun: bool(false, 'print what would be done, and change nothing'),
  quotaBackendBytes: freeText('', "etcd's quota, such as 2GiB: exit with 1 if the current keys alone fill the quota", {
    empty: 'ignored',
  }),
  force: bool(false, 'continue even if the database cannot be locked, although a running etcd may then go unnoticed'),
  ...lockFlags,
} as const;

/** As in etcd, 0 means the default quota and a negative number means no limit. */
function quotaOf(text: string): number | undefined {
  if (text === '') return undefined;
  if (/^-\d+$/.test(text)) return Number.POSITIVE_INFINITY;
  const bytes = parseSize(text);
  if (bytes === undefined) throw badArgs(`invalid --quota-backend-bytes ${printable(text)}: want a size, such as 2GiB`);
  return Number(bytes) || DEFAULT_QUOTA_BYTES;
}

function report(result: Compacted): Report {
  const { dataDir, dryRun, revision, keys, disarmedAlarms, isAboveQuota } = result;
  const [before, after] = [formatSize(result.sizeBefore), formatSize(result.sizeAfter)];
  const toBe = dryRun ? 'to be ' : '';
  const alarm = disarmedAlarms === 0 ? 'none' : `${toBe}disarmed`;
  const condition = isAboveQuota === false ? '' : `, with --quota-backend-bytes=BYTES above ${after}`;
  return {
    lines: () => [
      `${printable(dataDir)}: ${dryRun ? 'can be compacted' : 'compacted'} at revision ${revision}, from ${before} to ${after}`,
      `keys: ${keys}, leases: ${result.leases}, users: ${result.users}`,
      `old versions of keys ${toBe}removed: ${result.removedRecords}`,
      `entries ${toBe}applied from the log: ${result.appliedEntries}`,
      `NOSPACE alarm: ${alarm}`,
      dryRun ? 'nothing was done (--dry-run)' : `next: start etcd${condition}`,
    ],
    shape: () =>
      jsonObject<CompactJson>({
        dataDir,
        dryRun,
        memberId: result.memberId.toString(16),
        revision,
        keys,
        leases: result.leases,
        users: result.users,
        appliedEntries: result.appliedEntries,
        removedRecords: result.removedRecords,
        disarmedAlarms,
        sizeBefore: result.sizeBefore,
        sizeAfter: result.sizeAfter,
        aboveQuota: isAboveQuota ?? null,
        warnings: result.warnings.map(({ text }) => text),
      }),
    table: () => ({
      head: ['DATA DIRECTORY', 'REVISION', 'KEYS', 'SIZE BEFORE', 'SIZE AFTER', 'NOSPACE ALARM', 'DRY RUN'],
      rows: [[printable(dataDir), `${revision}`, `${keys}`, before, after, alarm, `${dryRun}`]],
    }),
  };
}

export const command = defineCommand({
  usage: '<data-dir>',
  flags,
  offline: true,
  onlyReports: true,
  runsLong: true,
  prints: () => ['report'],
  options: ({ walDir, dryRun, quotaBackendBytes, force, timeout }, parsed) => ({
    dataDir: only(parsed, 'compact requires exactly one data directory'),
    walDir: walDir || undefined,
    dryRun,
    force,
    quotaBytes: quotaOf(quotaBackendBytes),
    lockTimeoutMs: lockTimeoutMs(timeout),
  }),
  async run(context, options) {
    const kind = options.dryRun ? 'shared' : 'exclusive';
    const result = await withProgress(context, (dependencies) =>
      compact(
        {
          ...dependencies,
          lock: (path, timeoutMs, signal) => lockFile(path, kind, timeoutMs, signal),
          freeBytes: (directory) => thisMachine.freeBytes(directory),
        },
        options,
      ),
    );
    for (const { text } of result.warnings) context.report(warning`${printable(text)}`);
    context.print.report(report(result));
    return result.isAboveQuota ? ExitCode.Error : ExitCode.Success;
  },
});
