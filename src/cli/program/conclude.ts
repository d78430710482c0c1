import { workError } from '../../base/index.ts';
import { ExitCode } from '../errors/exit-codes.ts';
import type { Adviser } from '../io/adviser.ts';
import { withAdviser } from '../io/run.ts';
import type { CommandLine } from './invocation.ts';

/** Runs the last steps of a command line, and returns the exit code. Only a failure shows what was held back. */
export async function conclude(
  line: CommandLine,
  adviser: Adviser,
  steps: () => Promise<number | void>,
): Promise<number> {
  let exitCode: number;
  try {
    exitCode = (await steps()) ?? ExitCode.Success;
  } catch (error) {
    const { failCommand } = await import('./failure.ts');
    return failCommand(withAdviser(line, adviser), workError(error), true);
  }
  line.metrics?.end(exitCode);
  if (exitCode !== ExitCode.Success) line.reporter.withAdviser(adviser).showAll();
  return exitCode;
}
