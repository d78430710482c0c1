/** Tells a person about surplus and missing arguments. The numbers come from the usage line, so that no command is left out. */
import { advice, explained, hint, warning } from '../../base/index.ts';
import { badArgs, CliError } from '../errors/errors.ts';
import { ExitCode } from '../errors/exit-codes.ts';
import { dashTexts } from '../flags/typographic-dash.ts';
import { isPersonAtShell } from '../io/audience.ts';
import type { Run } from '../io/run.ts';
import type { CommandLine, Invocation } from './invocation.ts';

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
export function warnOfSurplus({ io, reporter }: Run, name: string, usage: string, given: number): void {
  const used = argumentCount(usage).most;
  if (given <= used) return;
  if (name === 'put' && isPersonAtShell(io))
    throw badArgs('put takes one value, and would store only its first word: nothing was written', [QUOTES_HINT]);
  const ignored = given - used === 1 ? 'last argument' : `last ${given - used} arguments`;
  const surplus = warning`${name} ignores its ${ignored}. Usage: ${`${name} ${usage}`.trim()}`;
  reporter.report(explained(surplus, name === 'put' ? [QUOTES_HINT] : []));
}

export function warnOfDashes({ reporter, selected, parsed }: CommandLine): void {
  const { args, argsBeforeDash } = parsed.invocation;
  for (const text of dashTexts(args.slice(0, argsBeforeDash), selected.flags)) reporter.report(warning`${text}`);
}

/** A surplus is named only after the command has accepted its arguments. `get` has its own hint. */
export function checkSurplus(invocation: Invocation): void {
  const { selected, command, args } = invocation;
  if (selected.fullName !== 'get' && !invocation.takesFurtherWords)
    warnOfSurplus(invocation, selected.fullName, command.usage, args.length);
}

/**
 * Adds the command's first example to the error for a missing argument.
 * @param hasOptions whether the command has accepted its arguments
 */
export function withExample({ command, parsed }: CommandLine, error: unknown, hasOptions: boolean): unknown {
  if (!(error instanceof CliError) || (hasOptions && error.details.length > 0)) return error;
  if (error.exitCode !== ExitCode.BadArgs && !error.showUsage) return error;
  const given = parsed.invocation.args.length;
  const isMissing = given < argumentCount(command.usage).least || (given === 0 && error.message.includes('argument'));
  const [example] = command.examples;
  if (!isMissing || example === undefined) return error;
  const details = [...error.details, advice`for example: ${example}`];
  return new CliError(error.exitCode, error.message, { details, showUsage: error.showUsage, cause: error });
}
