import { warning } from '../../../base/index.ts';
import { globalFlags, type GlobalValues, readEnvironment, variableName } from '../../connection/index.ts';
import type { Io } from '../../io/io.ts';
import { imitates } from '../../io/release-traits.ts';
import type { AnyCommand, Invocation, Mutation } from '../command.ts';
import type { CommandNode } from '../command-node.ts';
import { hasNoDeadlineInGo } from '../go-commands.ts';
import { inheritedFlags, type Parsed, typedFlags } from '../program.ts';

/** A valid command line of a command that contacts a cluster. */
export interface CommandLine {
  readonly command: AnyCommand;
  readonly options: unknown;
  readonly mutation: Mutation;
  readonly invocation: Invocation;
  /** The global flags, merged with their variables. */
  readonly flags: GlobalValues;
  /** The names of the flags that the command line or a variable has set. */
  readonly set: ReadonlySet<string>;
  /** The flags on the command line, with their values. */
  readonly typed: ReadonlyMap<string, unknown>;
}

/** Merges the flags with their variables, and lets the command validate them. */
export async function readCommandLine(
  io: Io,
  path: readonly CommandNode[],
  command: AnyCommand,
  parsed: Parsed,
): Promise<CommandLine> {
  const { values, invocation } = parsed;
  const typed = typedFlags(parsed);
  const only = values['onlyEndpoints'];
  const replaced = Array.isArray(only) && only.join() !== '' ? [variableName('endpoints')] : [];
  const reading = readEnvironment(io.env, inheritedFlags(path), typed, [...(command.variables ?? []), ...replaced]);
  const merged = { ...values, ...Object.fromEntries(reading.values) };
  const set = new Set([...invocation.given, ...reading.values.keys()]);
  if (Number(merged['commandTimeout']) <= 0 && ignoresZeroTimeout(io, path, invocation)) {
    merged['commandTimeout'] = globalFlags.commandTimeout.default;
    set.delete('commandTimeout');
  }
  const options = await command.options(merged, invocation);
  for (const text of reading.warnings) io.reporter.inform(warning`${text}`);
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the global flags are among what every command inherits
  const flags = merged as unknown as GlobalValues;
  const mutation =
    typeof command.mutatesCluster === 'function' ? command.mutatesCluster(options) : command.mutatesCluster === true;
  return { command, options, mutation, invocation, flags, typed, set };
}

/**
 * A timeout of 0 lets every request fail. A working script can have such a timeout only where Go's etcdctl ignores it.
 * Many of Go's commands also ignore the variable, because they read it too late.
 */
function ignoresZeroTimeout(io: Io, path: readonly CommandNode[], { given }: Invocation): boolean {
  if (!given.has('commandTimeout')) return true;
  const command = path.map(({ name }) => name).join(' ');
  return hasNoDeadlineInGo(command) || (command.endsWith(' snapshot save') && imitates(io, 'saveHasNoDeadline'));
}
