/**
 * Prints help: the purpose, the usage, examples with captions, and the flags in groups. On a terminal, the text is fitted to
 * the width. This file configures commander, which writes the text.
 */
import type { Help } from 'commander';
import type { Run } from '../../io/run.ts';
import type { Adviser } from '../../io/adviser.ts';
import type { CommandNode } from '../command-node.ts';
import type { FlagSpecs } from '../../flags/index.ts';
import { flagLines } from '../../flags/usage.ts';
import { fitCommand, reflow, twoColumns } from './layout.ts';
import type { Io } from '../../io/io.ts';
import { hasOptionsCommand, helpFlag, shownInheritedFlags, type TreeCommand } from '../program.ts';
import { flagGroups, type Page, pageOf } from './pages/index.ts';
import { wrapWords } from '../../printers/wrap-advice.ts';
import { wrappingWidth } from '../../io/audience.ts';

/** The width of paragraphs in a pipe. There, the text of a flag or a command stays on one line, for `grep`. */
const PAGE_COLUMNS = 80;

/** The width of the terminal; undefined if the output is not one. */
type Width = number | undefined;

/** Fits the paragraphs of a help text to a terminal. */
export const helpProse = (text: string, width: Width): string => (width === undefined ? text : reflow(text, width));

const paragraph = (text: string | undefined, width: Width): string =>
  text === undefined ? '' : `${reflow(text, width ?? PAGE_COLUMNS)}\n`;

const section = (heading: string, body: string): string => (body === '' ? '' : `${heading}:\n${body}`);
const joinSections = (sections: readonly string[]): string => sections.filter(Boolean).join('\n');

export const flagList = (specs: FlagSpecs, width: Width): string => twoColumns(flagLines(specs), width ?? Infinity);

/** Prints the help of a command on stdout. */
export function printHelp({ io, adviser }: Run, command: TreeCommand): void {
  const { path, node } = command;
  const width = wrappingWidth(io.stdout);
  const page = pageOf(path);
  const examples = section('Examples', exampleLines(adviser, page, width));
  configure(io, command, (helper) => {
    const [usage, ...lists] = usageSections(command, helper, page, width);
    const pointers = paragraph(pointersOf(command), width);
    // The end of a tool's own page is what stays on a newcomer's screen.
    const body =
      path.length === 1
        ? [...lists, pointers, section('To connect', paragraph(CONNECTING[node.name], width)), examples, MANUAL]
        : [examples, ...lists, paragraph(page.caveat, width), pointers];
    return joinSections([paragraph(page.purpose, width), usage, ...body]);
  });
  command.outputHelp();
}

/**
 * Prints the usage block on stderr, after a flag error. A terminal gets only a pointer to the help, because the block
 * would scroll the error off the screen.
 */
export function printUsage({ io, reporter }: Run, command: TreeCommand): void {
  if (io.stderr.isTty) return reporter.report(`Run '${names(command.path)} --help' for usage.`);
  configure(io, command, (helper) => joinSections(usageSections(command, helper, pageOf(command.path), undefined)));
  command.outputHelp({ error: true });
}

function configure(io: Io, command: TreeCommand, format: (helper: Help) => string): void {
  const { definition } = command;
  command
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

/** Returns the usage, the aliases, the subcommands and the groups of flags. */
function usageSections(command: TreeCommand, helper: Help, page: Page, width: Width): [string, ...string[]] {
  const others = (page.otherUsages ?? []).map((usage) => `${names(command.path)} ${usage} [flags]`);
  const usages = [helper.commandUsage(command), ...others].map((line) => `${helpProse(`  ${line}`, width)}\n`);
  const aliases = command.aliases().length === 0 ? '' : `  ${[command.name(), ...command.aliases()].join(', ')}\n`;
  const groups = flagGroups(page, shownFlags(command));
  return [
    joinSections([section('Usage', usages.join('')), section('Aliases', aliases)]),
    ...commandSections(command, helper, width),
    ...flagSections(groups, width),
  ];
}

/** A tool's own page shows no flags, and a parent command shows only its own flags. */
function shownFlags({ definition, node, path }: TreeCommand): FlagSpecs {
  if (path.length === 1) return {};
  const inherited = definition === undefined ? node.persistentFlags : shownInheritedFlags(path);
  return { ...inherited, ...definition?.flags, ...helpFlag(node.name) };
}

const flagSections = (groups: ReadonlyMap<string, FlagSpecs>, width: Width): string[] =>
  Array.from(groups, ([heading, specs]) => section(heading, flagList(specs, width)));

function commandSections(command: TreeCommand, helper: Help, width: Width): string[] {
  const children = helper.visibleCommands(command);
  const blocks = helper.groupItems(children, children, (child) => child.helpGroup() || 'Available Commands:');
  return Array.from(blocks, ([heading, group]) => {
    const entries = group.map((child) => ({
      head: `  ${helper.subcommandTerm(child)}`,
      text: helper.subcommandDescription(child),
    }));
    return `${heading}\n${twoColumns(entries, width ?? Infinity)}`;
  });
}

const CONNECTING: Readonly<Record<string, string>> = {
  etcdctl: `  The default endpoint is 127.0.0.1:2379. For another cluster, give
  --endpoints, and for TLS also --cacert, --cert and --key. Variables such as
  ETCDCTL_ENDPOINTS work too, and "context add NAME" saves the settings. On a
  member's host, --local finds them. To try the commands, run "sandbox".
  For the v2 API of etcd 3.3 to 3.5, set ETCDCTL_API=2.`,
};

const MANUAL = `Manual:
  The guides begin at docs/README.md, in the source and in the npm package.
  The archive of a release has a man page for each command.
`;

const forV3 = (adviser: Adviser, example: string): string =>
  example.replace(/\betcdctl(?= ([^|;&)\n]*))/g, (tool, rest: string) =>
    [tool, ...adviser.flagsForV3(rest.split(' '))].join(' '),
  );

const exampleLines = (adviser: Adviser, { examples }: Page, width: Width): string =>
  examples
    .flatMap(([caption, command]) => [
      ...wrapWords(caption, (width ?? Infinity) - '  # '.length).map((line) => `  # ${line}`),
      ...fitCommand(`  ${forV3(adviser, command)}`, width ?? Infinity),
    ])
    .map((line) => `${line}\n`)
    .join('');

function pointersOf({ path, definition }: TreeCommand): string | undefined {
  const [tool] = path;
  const lines = [
    definition === undefined && `For the help of a command, run "${names(path)} COMMAND --help".`,
    hasOptionsCommand(tool) && `For the flags that all commands take, run "${tool?.name} options".`,
  ];
  return lines.filter(Boolean).join('\n') || undefined;
}

const names = (path: readonly CommandNode[]): string => path.map((node) => node.name).join(' ');

/** The output of `etcdctl options`. */
export function optionsText(tool: CommandNode, width: Width): string {
  const groups = flagGroups(pageOf([tool]), tool.persistentFlags ?? {});
  return joinSections(['The following options can be passed to any command:\n', ...flagSections(groups, width)]);
}
