/** Gives the failures of `snapshot restore` the exit codes and the words of the release that we imitate. */
import { withCauses } from '../../../base/bugs.ts';
import { detailsOf, FileError, messageOf } from '../../../base/index.ts';
import { SnapshotError } from '../../../offline/snapshot/index.ts';
import { CliError } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import type { Run } from '../../io/run.ts';
import { imitates } from '../../io/release-traits.ts';

const EXIT_CODES: Partial<Record<SnapshotError['fault'], number>> = {
  argument: ExitCode.BadArgs,
  'digest-missing': ExitCode.BadArgs,
  'digest-wrong': ExitCode.InvalidInput,
  exists: ExitCode.InvalidInput,
};

function exitCodeOfStep(error: unknown, snapshotPath: string): number | undefined {
  for (const at of withCauses(error)) {
    if (at instanceof SnapshotError) return EXIT_CODES[at.fault];
    if (at instanceof FileError) return at.path === snapshotPath ? ExitCode.InvalidInput : ExitCode.Io;
  }
  return undefined;
}

export function asOldRestoreFailure(run: Run, error: unknown, snapshotPath: string): unknown {
  const exitCode = imitates(run, 'snapshotExitsByStep') ? exitCodeOfStep(error, snapshotPath) : undefined;
  const message = imitates(run, 'restoreSaysExists')
    ? messageOf(error).replace(/^(data-dir ".*") not empty or could not be read$/, '$1 exists')
    : messageOf(error);
  if (exitCode === undefined && message === messageOf(error)) return error;
  return new CliError(exitCode ?? ExitCode.Error, message, { details: detailsOf(error), cause: error });
}
