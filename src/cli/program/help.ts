import type { AnyCommand } from './command.ts';
import { type CommandNode, groups } from './command-node.ts';
import { type FlagSpecs, flagUsages } from '../flags/index.ts';
import { hasOptionsCommand, helpFlag, shownInheritedFlags } from './program.ts';

const smallestNameColumn = 11; // cobra pads command names to at least this width

/**
 * Formats help in cobra's layout, as etcdctl 3.7 does: description, usage, subcommands or flags,
 * and a reference to the global flags.
 * @param path from the root to the command
 * @param command the leaf command at the end of the path, if it is one
 */
export function helpText(path: readonly CommandNode[], command?: AnyCommand): string {
  const about = command?.long ?? path.at(-1)?.summary ?? '';
  const usage = command === undefined ? parentUsage(path) : leafUsage(path, command, examplesBlock(path, command));
  return `${about}\n\n${usage.trimEnd()}\n${optionsLine(path)}`;
}

/** Formats only the usage block, which also follows a flag error. */
export function usageText(path: readonly CommandNode[], command?: AnyCommand): string {
  return command === undefined ? parentUsage(path) : leafUsage(path, command);
}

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

function parentUsage(path: readonly CommandNode[]): string {
  const node = path.at(-1);
  const children = node?.children ?? [];
  const isGrouped = children.some((child) => child.group !== undefined) && path.length === 1;
  const lists = isGrouped ? groupedLists(children) : `\nAvailable Commands:\n${list(children)}`;
  const flags =
    path.length === 1 ? '' : flagsBlock('Flags', { ...node?.persistentFlags, ...helpFlag(node?.name ?? '') });
  const more = `\nUse "${names(path)} [command] --help" for more information about a command.\n`;
  return `Usage:\n  ${names(path)} [command]\n${lists}${flags}${more}`;
}

function leafUsage(path: readonly CommandNode[], { usage, flags }: AnyCommand, examples = ''): string {
  const words = [names(path), usage, '[flags]'].filter((word) => word !== '').join(' ');
  const inherited = shownInheritedFlags(path);
  const own = Object.fromEntries(Object.entries(flags).filter(([name]) => !(name in inherited)));
  const blocks =
    flagsBlock('Flags', { ...own, ...helpFlag(path.at(-1)?.name ?? '') }) + flagsBlock('Global Flags', inherited);
  return `Usage:\n  ${words}\n${examples}${blocks}\n`;
}

function groupedLists(children: readonly CommandNode[]): string {
  return Object.entries(groups)
    .map(([group, title]) => `\n${title}\n${list(children.filter((node) => node.group === group))}`)
    .join('');
}

function list(children: readonly CommandNode[]): string {
  const width = Math.max(smallestNameColumn, ...children.map((node) => node.name.length));
  return children.map((node) => `  ${node.name.padEnd(width)} ${node.summary}\n`).join('');
}

const flagsBlock = (title: string, flags: FlagSpecs): string =>
  Object.keys(flags).length === 0 ? '' : `\n${title}:\n${flagUsages(flags)}`;

/** The output of `etcdctl options`. */
export function optionsText(tool: CommandNode): string {
  return `The following options can be passed to any command:\n\n${flagUsages(tool.persistentFlags ?? {})}`;
}
