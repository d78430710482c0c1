import { Command as Commander, Option } from 'commander';
import type { AnyCommand, Invocation } from './command.ts';
import type { CommandNode } from './command-node.ts';
import {
  bool,
  flagName,
  type FlagSpec,
  type FlagSpecs,
  flagValue,
  type FlagValues,
  scanFlags,
} from '../flags/index.ts';

/** A parsed command line. */
export interface Parsed {
  readonly values: FlagValues<FlagSpecs>;
  readonly invocation: Invocation;
}

/** The flags that the command at the end of `path` inherits from its parents and the root. */
export const inheritedFlags = (path: readonly CommandNode[]): FlagSpecs =>
  path.reduce<FlagSpecs>((flags, node) => ({ ...flags, ...node.persistentFlags }), {});

/**
 * The inherited flags in help and completion. Global flags are left out if the tool has an
 * `options` command that lists them.
 */
export const shownInheritedFlags = (path: readonly CommandNode[]): FlagSpecs =>
  inheritedFlags(hasOptionsCommand(path[0]) ? path.slice(1) : path);

export const hasOptionsCommand = (tool: CommandNode | undefined): boolean =>
  tool?.children?.some(({ name }) => name === 'options') === true;

/** The `--help` flag, which every command has. */
export const helpFlag = (name: string): { readonly help: FlagSpec<boolean> } => ({
  help: bool(false, `help for ${name}`, { short: 'h' }),
});

/**
 * Registers the selected command and its options with commander, which parses the command line and calls `action`.
 * Other commands are not registered, so that they need not be loaded. Scripts use spellings of pflag that commander
 * reads differently (`-w=json`, `--prefix=false`), so each flag is passed to it as `--name=value`.
 * @param path from the root to the command
 * @param argv the command line without the names in `path`
 * @returns the exit code from `action`
 * @throws {FlagError}
 */
export async function runProgram(
  path: readonly CommandNode[],
  command: AnyCommand,
  argv: readonly string[],
  action: (parsed: Parsed) => Promise<number>,
): Promise<number> {
  const [tool, ...names] = path.map(({ name }) => name);
  // Subcommands inherit these settings. Help is printed in cobra's layout by help.ts.
  const program = new Commander(tool).helpOption(false).helpCommand(false).enablePositionalOptions().exitOverride();
  const leaf = names.reduce((parent, name) => parent.command(name), program);
  const specs = { ...inheritedFlags(path), ...command.flags, ...helpFlag(leaf.name()) };
  const { assignments, args: operands, argsBeforeDash, stop } = scanFlags(specs, argv);
  const given = new Set(assignments.map(({ flag }) => flag.key));
  // Registering all global flags would slow down every start, so those that are not given only get their defaults.
  const defaults: Record<string, unknown> = {};
  for (const [key, spec] of Object.entries(specs)) {
    if (given.has(key) || command.flags?.[key] !== undefined) addOption(leaf, key, spec);
    else defaults[key] = spec.default;
  }

  let exitCode = 0;
  leaf.argument('[args...]').action(async (args: string[], values: FlagValues<FlagSpecs>) => {
    if (stop instanceof Error) throw stop;
    exitCode = await action({ values: { ...defaults, ...values }, invocation: { args, argsBeforeDash, given } });
  });
  const flags = assignments.map(({ flag, text }) => `--${flag.name}=${text}`);
  await program.parseAsync([...names, ...flags, '--', ...operands], { from: 'user' });
  return exitCode;
}

function addOption(command: Commander, key: string, spec: FlagSpec<unknown>): void {
  const name = flagName(key);
  const option = new Option(`--${name} <${spec.typeName}>`, spec.usage).default(spec.default);
  option.negate = false; // In pflag, --no-password is a flag of its own and not the opposite of --password.
  option.argParser((text, earlier: unknown) =>
    flagValue({ key, name, spec }, text, command.getOptionValueSource(key) === 'cli' ? earlier : undefined),
  );
  command.addOption(option);
}
