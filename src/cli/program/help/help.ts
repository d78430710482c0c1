/**
 * Prints help in cobra's layout, like etcdctl 3.7. On a terminal, the text is fitted to the width. This file configures
 * commander, which writes the text.
 */
import type { Help, Option } from 'commander';
import type { Run } from '../../io/run.ts';
import { type Adviser, exampleText } from '../../io/adviser.ts';
import type { AnyCommand } from '../command.ts';
import type { CommandNode } from '../command-node.ts';
import type { FlagSpecs } from '../../flags/index.ts';
import { flagLines, flagUsages } from '../../flags/usage.ts';
import { fitCommand, reflow, twoColumns } from './layout.ts';
import type { Io } from '../../io/io.ts';
import { FlagOption, hasOptionsCommand, helpFlag, shownInheritedFlags, type TreeCommand } from '../program.ts';
import { recipeInHelp } from './recipes.ts';
import { wrappingWidth } from '../../io/audience.ts';

const smallestNameColumn = 11; // cobra pads command names to at least this width

const OWN_FLAGS = 'Flags:';
const INHERITED_FLAGS = 'Global Flags:';

/** The width of the terminal; undefined if the output is not one. */
type Width = number | undefined;

/** Fits the paragraphs of a help text to a terminal. */
export const helpProse = (text: string, width: Width): string => (width === undefined ? text : reflow(text, width));

const flagList = (specs: FlagSpecs, width: Width): string =>
  width === undefined ? flagUsages(specs) : twoColumns(flagLines(specs), width);

/** Prints the description, the usage with examples, and a reference to the global flags on stdout. */
export function printHelp({ io, adviser }: Run, command: TreeCommand): void {
  const { path, definition } = command;
  const width = wrappingWidth(io.stdout);
  configure(io, command, (helper) => {
    const examples = definition === undefined ? '' : examplesBlock(adviser, examplesOf(path, definition), width);
    const description = helpProse(helper.commandDescription(command), width);
    const usage = usageBlock(command, helper, examples + recipeBlock(adviser, path, width), width).trimEnd();
    return `${description}\n\n${usage}\n${helpProse(optionsLine(path), width)}${firstStepsBlock(adviser, command.node, width)}`;
  });
  command.outputHelp();
}

/**
 * Prints the usage block on stderr, after a flag error. A terminal gets only a pointer to the help, because the block
 * would scroll the error off the screen.
 */
export function printUsage({ io, reporter }: Run, command: TreeCommand): void {
  if (io.stderr.isTty) return reporter.report(`Run '${names(command.path)} --help' for usage.`);
  configure(io, command, (helper) => usageBlock(command, helper, '', undefined));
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
      // oxlint-disable-next-line messages/no-stderr-write -- Go's tools print the usage there
      writeErr: (text) => io.stderr.write(text),
      // Turn off commander's wrapping and colours. Its defaults would also open the process's stdout and stderr.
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

/**
 * Registers every flag for the help text, either under a heading or as hidden. The root command shows no flags, and a
 * parent command shows only its own flags.
 */
function registerFlags(command: TreeCommand): void {
  const { definition, node, path } = command;
  const inherited = definition === undefined ? {} : shownInheritedFlags(path);
  const own = path.length === 1 ? {} : { ...node.persistentFlags, ...definition?.flags, ...helpFlag(node.name) };
  for (const [key, spec] of Object.entries(command.flags)) {
    command
      .optionFor(key, spec)
      .helpGroup(key in inherited ? INHERITED_FLAGS : OWN_FLAGS)
      .hideHelp(!(key in inherited || key in own));
  }
}

function usageBlock(command: TreeCommand, helper: Help, examples: string, width: Width): string {
  const usage = `Usage:\n${helpProse(`  ${helper.commandUsage(command)}`, width)}\n${aliasesBlock(command)}${examples}`;
  const options = helper.visibleOptions(command);
  const flags = [OWN_FLAGS, INHERITED_FLAGS].map((heading) => flagsBlock(heading, options, width));
  const more =
    command.definition === undefined
      ? `Use "${names(command.path)} [command] --help" for more information about a command.\n`
      : '';
  return `${usage}${commandBlocks(command, helper, width)}${flags.join('')}\n${helpProse(more, width)}`;
}

function commandBlocks(command: TreeCommand, helper: Help, width: Width): string {
  const children = helper.visibleCommands(command);
  const blocks = helper.groupItems(children, children, (child) => child.helpGroup() || 'Available Commands:');
  return [...blocks]
    .map(([heading, group]) => {
      const column = Math.max(smallestNameColumn, ...group.map((child) => helper.subcommandTerm(child).length));
      const entries = group.map((child) => ({
        head: `  ${helper.subcommandTerm(child).padEnd(column)}`,
        text: helper.subcommandDescription(child),
      }));
      const list =
        width === undefined
          ? entries.map(({ head, text }) => `${head} ${text}\n`).join('')
          : twoColumns(entries, width);
      return `\n${heading}\n${list}`;
    })
    .join('');
}

function flagsBlock(heading: string, options: readonly Option[], width: Width): string {
  const flags = options.filter((option) => option instanceof FlagOption);
  const specs = flags.filter((flag) => flag.helpGroupHeading === heading).map(({ key, spec }) => [key, spec]);
  return specs.length === 0 ? '' : `\n${heading}\n${flagList(Object.fromEntries(specs), width)}`;
}

const aliasesBlock = (command: TreeCommand): string =>
  command.aliases().length === 0 ? '' : `\nAliases:\n  ${[command.name(), ...command.aliases()].join(', ')}\n`;

/**
 * Returns a command's examples. If both etcdctl and etcdutl have the command, the examples use the name of the running
 * tool.
 */
export function examplesOf(path: readonly CommandNode[], { examples }: AnyCommand): string[] {
  const own = new RegExp(`\\betcd[cu]tl ${names(path.slice(1))}\\b`, 'g');
  return [...new Set(examples.map((example) => exampleText(example).replace(own, names(path))))];
}

const indented = (text: string): string => text.replaceAll(/^/gm, '  ');

const MANUAL = `The guides begin at docs/README.md, in the source and in the npm package.
The archive of a release has a man page for each command.`;

function firstStepsBlock(adviser: Adviser, { firstSteps }: CommandNode, width: Width): string {
  if (firstSteps === undefined) return '';
  const { connecting, examples } = firstSteps;
  const howToConnect = connecting === undefined ? '' : `\nTo connect:\n${helpProse(indented(connecting), width)}\n`;
  return `${howToConnect}${examplesBlock(adviser, examples, width)}\nManual:\n${helpProse(indented(MANUAL), width)}\n`;
}

const forV3 = (adviser: Adviser, example: string): string =>
  example.replace(/\betcdctl(?= ([^|;&)\n]*))/g, (tool, rest: string) =>
    [tool, ...adviser.flagsForV3(rest.split(' '))].join(' '),
  );

function commandsBlock(heading: string, commands: readonly string[], width: Width): string {
  const lines = indented(commands.join('\n')).split('\n');
  return `\n${heading}:\n${lines.flatMap((line) => fitCommand(line, width ?? Infinity)).join('\n')}\n`;
}

const examplesBlock = (adviser: Adviser, examples: readonly string[], width: Width): string =>
  commandsBlock(
    'Examples',
    examples.map((example) => forV3(adviser, example)),
    width,
  );

function recipeBlock(adviser: Adviser, path: readonly CommandNode[], width: Width): string {
  const recipe = recipeInHelp(names(path.slice(1)));
  return recipe === undefined
    ? ''
    : commandsBlock(helpProse(recipe.heading, width), recipe.commands.map(adviser.text), width);
}

const optionsLine = ([root]: readonly CommandNode[]): string =>
  !hasOptionsCommand(root)
    ? ''
    : `Use "${root?.name} options" for a list of global command-line options (applies to all commands).\n`;

const names = (path: readonly CommandNode[]): string => path.map((node) => node.name).join(' ');

/** The output of `etcdctl options`. */
export function optionsText(tool: CommandNode, width: Width): string {
  return `The following options can be passed to any command:\n\n${flagList(tool.persistentFlags ?? {}, width)}`;
}
