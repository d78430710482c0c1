import { advice, hint } from '../../../base/index.ts';
import { salvage } from '../../../offline/rescue/index.ts';
import { withUnpacked } from '../../../offline/snapshot/index.ts';
import { defineCommand } from '../../program/command.ts';
import { badArgs } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import { bool, filePath, int64 } from '../../flags/index.ts';
import { callerFiles } from '../../process/sudo.ts';
import { salvageReport } from './reports.ts';
import { only } from '../../command-parts/arguments.ts';
import { identityFlag, lockFlags, lockTimeoutMs } from '../../command-parts/lock-flags.ts';
import { requirePlainName } from '../../command-parts/plain-name.ts';
import { temporarySpace } from '../../io/spooled-output.ts';
import { walDirFlag, withProgress } from './rescue.ts';

const flags = {
  output: filePath('snapshot file to create (required)', { empty: 'invalid' }),
  walDir: walDirFlag,
  base: filePath('older snapshot of the same cluster, to which the log is applied', { empty: 'ignored' }),
  toRev: int64(0n, 'stop at this revision'),
  allEntries: bool(false, 'also apply entries that follow a gap in the log, and entries that may be uncommitted'),
  disableAuth: bool(false, 'turn authentication off in the snapshot'),
  ...lockFlags,
  ...identityFlag,
} as const;

const EXIT_CODES = { exact: ExitCode.Success, unverified: ExitCode.Unverified, doubtful: ExitCode.Doubtful };

export const command = defineCommand({
  usage: '<data-dir|filename> --output <filename>',
  flags,
  offline: true,
  runsLong: true,
  prints: () => ['report'],
  options({ output, walDir, base, toRev, allEntries, disableAuth, timeout }, parsed) {
    const source = only(parsed, 'salvage requires exactly one data directory or file');
    if (output === '') throw badArgs('salvage requires --output');
    if ([source, output, base].includes('-')) throw badArgs('salvage needs files: it cannot use stdin or stdout');
    requirePlainName(output, hint`choose another --output, and encrypt that file with age afterwards`);
    if (parsed.given.has('toRev') && toRev < 2n)
      throw badArgs('--to-rev must be at least 2, the revision of the first write');
    return {
      source,
      output,
      walDir: walDir || undefined,
      base: base || undefined,
      toRevision: toRev || undefined,
      allEntries,
      disableAuth,
      lockTimeoutMs: lockTimeoutMs(timeout),
    };
  },
  async run(context, options) {
    const result = await withProgress(context, (dependencies) =>
      withUnpacked(
        [options.source, options.base ?? options.source],
        {
          ...dependencies,
          identity: context.identity,
          files: callerFiles(context.io),
          temporarySpace: temporarySpace(context.io),
        },
        (files, archiveDamage) => salvage({ ...dependencies, files }, { ...options, archiveDamage }),
      ),
    );
    // The warnings come first, so that the output ends with the next step.
    for (const each of result.warnings) context.report(each);
    context.print.report(salvageReport(result, context.adviser.text));
    if (context.settings.format === 'table') for (const step of result.nextSteps) context.report(advice`next: ${step}`);
    return EXIT_CODES[result.verdict];
  },
});
