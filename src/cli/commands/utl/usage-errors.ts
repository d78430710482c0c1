import type { Arguments } from '../../program/command.ts';
import { CliError } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import { flagName } from '../../flags/index.ts';

/**
 * Checks required flags like cobra.
 * @throws {CliError} exit code 1 with the usage: `required flag(s) "data-dir" not set`
 */
export function requireFlags({ given }: Arguments, names: readonly string[]): void {
  const missing = names.filter((name) => !given.has(name)).map((name) => `"${flagName(name)}"`);
  if (missing.length > 0) throw usageError(`required flag(s) ${missing.join(', ')} not set`);
}

/**
 * Requires exactly one argument. It fails with cobra's exit code, which differs from the code of etcd's own argument
 * checks.
 */
export function oneArgument({ args }: Arguments): string {
  const [only] = args;
  if (only === undefined || args.length > 1) throw usageError(`accepts 1 arg(s), received ${args.length}`);
  return only;
}

const usageError = (message: string): CliError => new CliError(ExitCode.Error, message, { showUsage: true });
