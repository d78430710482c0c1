import { quote } from '../../base/index.ts';
import type { CommandNode } from './command-node.ts';
import { CliError } from '../errors/errors.ts';
import { ExitCode } from '../errors/exit-codes.ts';
import { apiTwo } from '../settings/environment.ts';
import { FlagError, flagName, nearestFlag, UnknownCommandError } from '../flags/index.ts';
import type { Io } from '../io/io.ts';
import { inheritedFlags } from './program.ts';

/**
 * Adds a hint such as "did you mean --prefix?" to an unknown-flag error, and the v3 form to a command or flag of the v2
 * API. Returns other errors unchanged.
 */
export async function withUsageHint(
  error: unknown,
  path: readonly CommandNode[],
  argv: readonly string[],
  env: Io['env'],
): Promise<unknown> {
  const isUnknownCommand = error instanceof UnknownCommandError;
  if (!isUnknownCommand && !(error instanceof FlagError && error.fault.startsWith('unknown'))) return error;
  const specs = { ...inheritedFlags(path), ...(await path.at(-1)?.load?.())?.flags };
  const names = Object.keys(specs).map(flagName);
  if (path[0]?.readsVariables === true) {
    const known = [...names.map((name) => `--${name}`), ...Object.values(specs).map(({ short }) => `-${short}`)];
    const command = [...path.slice(1).map(({ name }) => name), ...(isUnknownCommand ? [error.typed] : [])].join(' ');
    const details = (await import('./v2-hints.ts')).v2Hints(command, argv, (flag) => known.includes(flag));
    if (isUnknownCommand && env['ETCDCTL_API'] === '2')
      return new CliError(ExitCode.Error, apiTwo, { details, cause: error });
    if (details.length > 0) {
      // Without the names that look similar: `set` is not a mistyped `get`.
      const text = isUnknownCommand
        ? `unknown command ${quote(error.typed)} for ${quote(error.parent)}`
        : error.message;
      return new CliError(ExitCode.Error, text, { details, showUsage: !isUnknownCommand, cause: error });
    }
  }
  const nearest = !isUnknownCommand && error.fault === 'unknown-flag' ? nearestFlag(error.flag, names) : undefined;
  if (nearest === undefined) return error;
  return new CliError(ExitCode.Error, error.message, {
    details: [`did you mean --${nearest}?`],
    showUsage: true,
    cause: error,
  });
}
