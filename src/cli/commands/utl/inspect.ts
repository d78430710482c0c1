import { inspectDataDirs } from '../../../offline/rescue/index.ts';
import { defineCommand } from '../../program/command.ts';
import { badArgs } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import { stringSlice } from '../../flags/index.ts';
import { inspectionReport } from './reports.ts';
import { lockFlags, lockTimeoutMs } from '../../command-parts/lock-flags.ts';
import { hasPassed } from '../../../ecosystem/upgrade/index.ts';
import { withUpgrade } from '../../command-parts/upgrade/report.ts';
import { upgradeTarget, upgradeToFlag } from '../../command-parts/upgrade/target.ts';
import { withProgress } from './rescue.ts';

export const command = defineCommand({
  usage: '<data-dir>...',
  flags: {
    walDir: stringSlice([], 'directory of the write-ahead log, if it is elsewhere; one for each data directory', {
      completes: 'files',
      empty: 'ignored',
    }),
    upgradeTo: upgradeToFlag,
    definition: stringSlice(
      [],
      "with --upgrade-to: the member's manifest, unit, environment or configuration file; one for each data directory",
      { completes: 'files', empty: 'ignored' },
    ),
    ...lockFlags,
  },
  offline: true,
  prints: () => ['report'],
  options({ walDir, upgradeTo, definition, timeout }, { args, given }) {
    if (args.length === 0) throw badArgs('inspect requires a data directory');
    if (walDir.length > 0 && walDir.length !== args.length)
      throw badArgs('--wal-dir must be given once for each data directory');
    const target = upgradeTarget(upgradeTo, given.has('upgradeTo'));
    if (definition.length > 0 && target === undefined) throw badArgs('--definition requires --upgrade-to');
    if (definition.length > 0 && definition.length !== args.length)
      throw badArgs('--definition must be given once for each data directory');
    const targets = args.map((dataDir, i) => ({ dataDir, walDir: walDir[i] || undefined }));
    return { targets, target, definitionFiles: definition, timeout };
  },
  async run(context, { targets, target, definitionFiles, timeout }) {
    const { adviser, print } = context;
    const result = await withProgress(context, (dependencies) =>
      inspectDataDirs(dependencies, targets, lockTimeoutMs(timeout)),
    );
    if (target === undefined) {
      print.report(inspectionReport(result, false, adviser.text));
      return result.members.every(({ starts }) => starts === 'yes') ? ExitCode.Success : ExitCode.Error;
    }
    const { assessInspected } = await import('../../command-parts/upgrade/facts.ts');
    const upgrade = assessInspected(result.members, definitionFiles, target);
    // `nextRelease` is dropped, because the upgrade report lists the same obstacles together with their fixes.
    const members = result.members.map((member) => ({ ...member, nextRelease: undefined }));
    print.report(
      withUpgrade(
        inspectionReport({ ...result, members }, definitionFiles.length > 0, adviser.text),
        upgrade,
        adviser.text,
      ),
    );
    return hasPassed(upgrade) ? ExitCode.Success : ExitCode.Error;
  },
});
