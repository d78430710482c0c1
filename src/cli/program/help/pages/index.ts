/** The help pages of both tools. They stand apart from the commands, so that a command which runs does not load them. */
import { exampleText } from '../../../io/adviser.ts';
import type { FlagSpecs } from '../../../flags/index.ts';
import type { CommandNode } from '../../command-node.ts';
import { clusterPages } from './cluster.ts';
import { filePages } from './files.ts';
import { COMMON, type HelpPage, type HelpPages } from './page.ts';
import { readingPages } from './reading.ts';
import { toolPages } from './tools.ts';
import { writingPages } from './writing.ts';

export const helpPages: HelpPages = { ...readingPages, ...writingPages, ...clusterPages, ...filePages, ...toolPages };

export interface Page extends HelpPage {
  readonly purpose: string;
  readonly examples: readonly (readonly [caption: string, command: string])[];
}

/**
 * Returns the page of a command. If both tools have the command, its examples use the tool of `path`.
 * @param path the nodes from the tool to the command
 */
export function pageOf(path: readonly Pick<CommandNode, 'name' | 'summary'>[]): Page {
  const [tool = '', ...words] = path.map(({ name }) => name);
  const name = words.join(' ');
  const page = helpPages[`${tool} ${name}`.trim()] ?? helpPages[name] ?? { examples: [] };
  const own = new RegExp(`\\betcd[cu]tl(?= (--)?${name}\\b)`, 'g');
  return {
    ...page,
    purpose: page.purpose ?? (path.at(-1)?.summary ?? '').replace(/\.?$/, '.'),
    examples: page.examples.map(([caption, command]) => [caption, exampleText(command).replace(own, tool)]),
  };
}

/** Sorts flags into the groups of a page. The flags that no group lists, such as `--help`, join the first group. */
export function flagGroups({ groups = {} }: HelpPage, flags: FlagSpecs): Map<string, FlagSpecs> {
  const listed = Object.entries(groups).map(([heading, keys]) => [heading, keys.split(' ')] as const);
  const others = Object.keys(flags).filter((key) => !listed.some(([, keys]) => keys.includes(key)));
  const [[firstHeading, firstKeys] = [COMMON, []], ...rest] = listed;
  const specsOf = (keys: readonly string[]): FlagSpecs =>
    Object.fromEntries(keys.flatMap((key) => (flags[key] === undefined ? [] : [[key, flags[key]]])));
  const all = [[firstHeading, [...firstKeys, ...others]] as const, ...rest];
  return new Map(
    all
      .map(([heading, keys]) => [heading, specsOf(keys)] as const)
      .filter(([, specs]) => Object.keys(specs).length > 0),
  );
}
