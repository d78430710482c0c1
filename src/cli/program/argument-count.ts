/** Tells a person about surplus and missing arguments. The numbers come from the usage line, so that no command is left out. */
import { advice, explained, hint, warning } from '../../base/index.ts';
import { badArgs, CliError } from '../errors/errors.ts';
import { ExitCode } from '../errors/exit-codes.ts';
import { isPersonAtShell } from '../io/audience.ts';
import type { Io } from '../io/io.ts';
import type { AnyCommand } from './command.ts';

/** The parts of a usage line that are no arguments: placeholders for flags, a flag with its value, and a remark. */
const NO_ARGUMENT = /\[(options|connection flags|--)\]|--[\w-]+[ =][<{].*?[>}]|\(.*\)/g;

export function argumentCount(usage: string): { readonly least: number; readonly most: number } {
  const names = usage.replace(NO_ARGUMENT, '').match(/\[.*?\]|<.*?>/g) ?? [];
  return {
    least: names.filter((name) => name.startsWith('<')).length,
    most: /\.\.\.|\[(command|arguments)\]/.test(usage) ? Infinity : names.length,
  };
}

const QUOTES_HINT = hint`a value with spaces needs quotes, as in "two words"`;

/**
 * The arguments are not repeated, because they may be words of a password or of a secret value.
 * @throws {CliError} exit code 128 if a person would store a part of a value
 */
export function warnOfSurplus(io: Io, name: string, usage: string, given: number): void {
  const used = argumentCount(usage).most;
  if (given <= used) return;
  if (name === 'put' && isPersonAtShell(io))
    throw badArgs('put takes one value, and would store only its first word: nothing was written', [QUOTES_HINT]);
  const ignored = given - used === 1 ? 'last argument' : `last ${given - used} arguments`;
  const surplus = warning`${name} ignores its ${ignored}. Usage: ${`${name} ${usage}`.trim()}`;
  io.reporter.report(explained(surplus, name === 'put' ? [QUOTES_HINT] : []));
}

/** Runs a command. A surplus is named only after the command has accepted its arguments. */
export async function withArgumentHints(
  io: Io,
  name: string,
  command: AnyCommand,
  given: number,
  run: (command: AnyCommand) => Promise<number>,
): Promise<number> {
  let isAccepted = false;
  const options: AnyCommand['options'] = async (flags, invocation) => {
    const accepted = await command.options(flags, invocation);
    isAccepted = true;
    if (!command.namesSurplus && !command.checksHealth?.(accepted).usesArguments)
      warnOfSurplus(io, name, command.usage, given);
    return accepted;
  };
  try {
    return await run({ ...command, options });
  } catch (error) {
    if (!(error instanceof CliError) || (isAccepted && error.details.length > 0)) throw error;
    if (error.exitCode !== ExitCode.BadArgs && !error.showUsage) throw error;
    const isMissing = given < argumentCount(command.usage).least || (given === 0 && error.message.includes('argument'));
    const [example] = command.examples;
    if (!isMissing || example === undefined) throw error;
    throw new CliError(error.exitCode, error.message, {
      details: [...error.details, advice`for example: ${example}`],
      showUsage: error.showUsage,
      cause: error,
    });
  }
}
