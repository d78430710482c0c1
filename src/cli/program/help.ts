/** Help in cobra's layout, as etcdctl 3.7 prints it. commander writes it, with the configuration of this file. */
import type { Help, Option } from 'commander';
import type { AnyCommand } from './command.ts';
import type { CommandNode } from './command-node.ts';
import { flagUsages } from '../flags/usage.ts';
import type { Io } from '../io/io.ts';
import { FlagOption, hasOptionsCommand, helpFlag, shownInheritedFlags, type TreeCommand } from './program.ts';

const smallestNameColumn = 11; // cobra pads command names to at least this width

const OWN_FLAGS = 'Flags:';
const INHERITED_FLAGS = 'Global Flags:';

/** Prints the description, the usage with examples, and a reference to the global flags on stdout. */
export function printHelp(io: Io, command: TreeCommand): void {
  const { path, definition } = command;
  configure(io, command, (helper) => {
    const examples = definition === undefined ? '' : examplesBlock(path, definition);
    return `${helper.commandDescription(command)}\n\n${usageBlock(command, helper, examples).trimEnd()}\n${optionsLine(path)}`;
  });
  command.outputHelp();
}

/** Prints only the usage block, on stderr. It follows a flag error. */
export function printUsage(io: Io, command: TreeCommand): void {
  configure(io, command, (helper) => usageBlock(command, helper, ''));
  command.outputHelp({ error: true });
}

function configure(io: Io, command: TreeCommand, format: (helper: Help) => string): void {
  const { definition, node } = command;
  registerFlags(command);
  command
    .description(definition?.long ?? node.summary)
    .usage(definition === undefined ? '[command]' : `${definition.usage} [flags]`.trim())
    .configureOutput({
      writeOut: (text) => io.stdout.write(text),
      writeErr: (text) => io.stderr.write(text),
      // Like cobra's help, this is neither wrapped nor coloured. The defaults would open the streams of the process.
      getOutHelpWidth: () => Infinity,
      getErrHelpWidth: () => Infinity,
      getOutHasColors: () => false,
      getErrHasColors: () => false,
    })
    .configureHelp({
      commandUsage: () => `${names(command.path)} ${command.usage()}`,
      subcommandTerm: (child) => child.name(),
      formatHelp: (_command, helper) => format(helper),
    });
}

/** Registers every flag, under its heading or hidden. The root lists none, and a parent only its own. */
function registerFlags(command: TreeCommand): void {
  const { definition, node, path } = command;
  const inherited = definition === undefined ? {} : shownInheritedFlags(path);
  const own = path.length === 1 ? {} : { ...node.persistentFlags, ...definition?.flags, ...helpFlag(node.name) };
  for (const [key, spec] of Object.entries(command.flags)) {
    command
      .optionFor(key, spec)
      .helpGroup(key in inherited ? INHERITED_FLAGS : OWN_FLAGS)
      .hideHelp(spec.hidden === true || !(key in inherited || key in own));
  }
}

function usageBlock(command: TreeCommand, helper: Help, examples: string): string {
  const usage = `Usage:\n  ${helper.commandUsage(command)}\n${aliasesBlock(command)}${examples}`;
  const flags = [OWN_FLAGS, INHERITED_FLAGS].map((heading) => flagsBlock(heading, helper.visibleOptions(command)));
  const more =
    command.definition === undefined
      ? `Use "${names(command.path)} [command] --help" for more information about a command.\n`
      : '';
  return `${usage}${commandBlocks(command, helper)}${flags.join('')}\n${more}`;
}

function commandBlocks(command: TreeCommand, helper: Help): string {
  const children = helper.visibleCommands(command);
  const blocks = helper.groupItems(children, children, (child) => child.helpGroup() || 'Available Commands:');
  return [...blocks]
    .map(([heading, group]) => {
      const width = Math.max(smallestNameColumn, ...group.map((child) => helper.subcommandTerm(child).length));
      const lines = group.map(
        (child) => `  ${helper.subcommandTerm(child).padEnd(width)} ${helper.subcommandDescription(child)}\n`,
      );
      return `\n${heading}\n${lines.join('')}`;
    })
    .join('');
}

function flagsBlock(heading: string, options: readonly Option[]): string {
  const flags = options.filter((option) => option instanceof FlagOption);
  const specs = flags.filter((flag) => flag.helpGroupHeading === heading).map(({ key, spec }) => [key, spec]);
  return specs.length === 0 ? '' : `\n${heading}\n${flagUsages(Object.fromEntries(specs))}`;
}

const aliasesBlock = (command: TreeCommand): string =>
  command.aliases().length === 0 ? '' : `\nAliases:\n  ${[command.name(), ...command.aliases()].join(', ')}\n`;

/** A command that both tools have shows its examples with the name of the tool that was run. */
export function examplesOf(path: readonly CommandNode[], { examples }: AnyCommand): string[] {
  const own = new RegExp(`\\betcd[cu]tl ${names(path.slice(1))}\\b`, 'g');
  return [...new Set(examples.map((example) => example.replace(own, names(path))))];
}

const examplesBlock = (path: readonly CommandNode[], command: AnyCommand): string =>
  `\nExamples:\n${examplesOf(path, command).join('\n').replaceAll(/^/gm, '  ')}\n`;

const optionsLine = ([root]: readonly CommandNode[]): string =>
  !hasOptionsCommand(root)
    ? ''
    : `Use "${root?.name} options" for a list of global command-line options (applies to all commands).\n`;

const names = (path: readonly CommandNode[]): string => path.map((node) => node.name).join(' ');

/** The output of `etcdctl options`. */
export function optionsText(tool: CommandNode): string {
  return `The following options can be passed to any command:\n\n${flagUsages(tool.persistentFlags ?? {})}`;
}
