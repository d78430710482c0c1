import { type AnyCommand, defineCommand } from '../../program/command.ts';
import type { CommandNode } from '../../program/command-node.ts';
import { CliError } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import { helpText } from '../../program/help.ts';

/** Creates a tool's `help` command. The tool is a parameter, because its command tree contains this command. */
export const helpCommand = (tool: CommandNode): AnyCommand =>
  defineCommand({
    usage: '[command]',
    examples: ['etcdctl help snapshot restore'],
    long: `Show help for a command, or with "${tool.name} help recovery" how to recover a cluster that has lost its quorum.`,
    flags: {},
    offline: true,
    options: (_flags, { args }) => args,
    run: async (context, words) => {
      const topic = words.length === 1 ? await findTopic(words[0]) : undefined;
      context.io.stdout.write(topic?.(tool.name) ?? (await commandHelp(tool, words)));
    },
  });

async function commandHelp(tool: CommandNode, words: readonly string[]): Promise<string> {
  const path = findPath(tool, words);
  if (path === undefined) {
    const advice = `Run '${tool.name} --help' for usage.`;
    throw new CliError(ExitCode.Error, `unknown help topic: ${words.join(' ')}\n${advice}`);
  }
  return helpText(path, await path.at(-1)?.load?.());
}

async function findTopic(word = ''): Promise<((tool: string) => string) | undefined> {
  const { helpTopics } = await import('./topics.ts');
  return Object.hasOwn(helpTopics, word) ? helpTopics[word] : undefined;
}

/**
 * Returns the path to the command with these names. Accepts unambiguous prefixes. Returns undefined
 * if there is no such command.
 */
export function findPath(root: CommandNode, words: readonly string[]): readonly CommandNode[] | undefined {
  const path = [root];
  for (const word of words) {
    const children = path.at(-1)?.children ?? [];
    const candidates = children.filter((node) => node.name.startsWith(word));
    const next = children.find((node) => node.name === word) ?? (candidates.length === 1 ? candidates[0] : undefined);
    if (next === undefined) return undefined;
    path.push(next);
  }
  return path;
}
