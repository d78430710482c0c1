import { globalFlags, type GlobalValues, readEnvironment, variableName } from '../connection/index.ts';
import { imitates } from '../io/release-traits.ts';
import type { Run } from '../io/run.ts';
import type { Printer, PrinterMethod } from '../printers/printer.ts';
import { type AnyCommand, type Mutation, outputUseOf } from './command.ts';
import type { CommandNode } from './command-node.ts';
import { hasNoDeadlineInGo, isGoFormat } from './go-commands.ts';
import type { OpenClient } from './live-context.ts';
import { argumentsOf, inheritedFlags, type Parsed, type TreeCommand } from './program.ts';

/** A command line before it is parsed. */
export interface Start extends Run {
  readonly tool: CommandNode;
  /** The arguments after the tool's name. */
  readonly argv: readonly string[];
  readonly openClient: OpenClient;
}

export interface MetricsRun {
  /** Takes the place of the printer that the settings would select, and keeps the metrics of the command's report. */
  readonly print: Printer;
  /** Prints the metrics. The verdict is the exit code, so a failure before or after the report is never a success. */
  end(exitCode: number, error?: unknown): void;
}

/** A command line whose command is selected, but has not yet validated its flags and arguments. */
export interface CommandLine extends Start, Parsed {
  readonly selected: TreeCommand;
  readonly command: AnyCommand;

  /** Whether this is a script's line for Go's tool. Only such a line may have the mistakes that Go overlooks. */
  readonly isLenient: boolean;
  readonly isV2?: boolean;
  /** Only set with `-w prometheus`. */
  readonly metrics?: MetricsRun;
}

/** A valid command line. */
export interface Invocation extends CommandLine {
  readonly options: unknown;
  readonly mutation: Mutation;
  /** The responses that the command prints. */
  readonly responses: readonly PrinterMethod[];
  /** Unless the command is offline, the global flags are now merged with their variables. */
  readonly flags: GlobalValues & Parsed['flags'];
  /** The names of the flags that the command line or a variable has set. */
  readonly set: ReadonlySet<string>;

  /** Whether the arguments are further values of a flag. */
  readonly takesFurtherWords: boolean;
}

/** Merges the flags with their variables, and lets the command validate them. */
export async function validate(line: CommandLine): Promise<Invocation> {
  const { io, selected, command, flags: values, typed } = line;
  const only = values['onlyEndpoints'];
  const replaced = Array.isArray(only) && only.join() !== '' ? [variableName('endpoints')] : [];
  const silent = [...(command.variables ?? []), ...replaced];
  const reading = readEnvironment(command.offline ? {} : io.env, inheritedFlags(selected.path), typed, silent);
  const merged = { ...values, ...Object.fromEntries(reading.values) };
  const set = new Set([...typed.keys(), ...reading.values.keys()]);
  if (!command.offline && Number(merged['commandTimeout']) <= 0 && ignoresZeroTimeout(line)) {
    merged['commandTimeout'] = globalFlags.commandTimeout.default;
    set.delete('commandTimeout');
  }
  const options = await command.options(merged, argumentsOf(line));
  for (const each of reading.warnings) line.reporter.inform(each);
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the global flags are among what every command inherits
  const flags = merged as Invocation['flags'];
  const mutation =
    typeof command.mutatesCluster === 'function' ? command.mutatesCluster(options) : command.mutatesCluster === true;
  const responses = command.prints?.(options) ?? [];
  const isSaved = command.purpose === 'save' && writesFile(command, options);
  const hasGoOutput =
    command.offline === true || (!isSaved && (flags.writeOut === 'simple' || isGoFormat(flags.writeOut, responses)));
  const promptsOnStdout = line.promptsOnStdout && hasGoOutput;
  let takesFurtherWords = false;
  for (const key of typed.keys()) takesFurtherWords ||= command.flags[key]?.takesFurtherWords === true;
  return {
    ...line,
    takesFurtherWords,
    options,
    mutation,
    responses,
    flags,
    set,
    promptsOnStdout,
  };
}

export function askedFormat({ io, tool, flags, typed }: CommandLine): unknown {
  const isVariable = !typed.has('writeOut') && tool.readsVariables === true;
  return isVariable ? io.env[variableName('writeOut')] : flags['writeOut'];
}

/** Whether a command that saves data writes that data to stdout, as Go's etcdctl never does. */
export const writesFile = (command: AnyCommand, options: unknown): boolean => !outputUseOf(command, options).isReport;

/**
 * A timeout of 0 lets every request fail. A working script can have such a timeout only where Go's etcdctl ignores it.
 * Many of Go's commands also ignore the variable, because they read it too late.
 */
function ignoresZeroTimeout(line: CommandLine): boolean {
  if (!line.typed.has('commandTimeout')) return true;
  const name = line.selected.fullName;
  return (
    hasNoDeadlineInGo(`${line.tool.name} ${name}`) || (name === 'snapshot save' && imitates(line, 'saveHasNoDeadline'))
  );
}
