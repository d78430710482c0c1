import { type AnyCommand, defineCommand } from '../../program/command.ts';
import type { CommandNode } from '../../program/command-node.ts';
import { helpProse, printHelp } from '../../program/help/help.ts';
import { findCommand, type TreeCommand } from '../../program/program.ts';
import { unknownTopic } from '../../program/help/usage-hint.ts';
import type { Topic } from './topics.ts';

/** Creates a tool's `help` command. The tool is a parameter, because its command tree contains this command. */
export const helpCommand = (tool: CommandNode): AnyCommand =>
  defineCommand({
    usage: '[command]',
    flags: {},
    offline: true,
    completions: { words: ['recovery'] },
    options: (_flags, { args }) => args,
    run: async (context, words) => {
      const topic = words.length === 1 ? await findTopic(words[0]) : undefined;
      if (topic !== undefined) context.io.stdout.write(helpProse(topic(tool.name, context), context.io.stdout.columns));
      else printHelp(context, await commandNamed(tool, words));
    },
  });

async function commandNamed(tool: CommandNode, words: readonly string[]): Promise<TreeCommand> {
  const command = await findCommand(tool, words);
  if (command?.words.length === 0) return command;
  throw unknownTopic(words.join(' '), command?.path ?? [tool], (command?.words ?? words)[0] ?? '');
}

async function findTopic(word = ''): Promise<Topic | undefined> {
  const { helpTopics } = await import('./topics.ts');
  return Object.hasOwn(helpTopics, word) ? helpTopics[word] : undefined;
}
