import type { AnyCommand } from '../command.ts';
import { defineCommand } from '../command.ts';
import type { CommandNode } from '../command-node.ts';
import { optionsText } from '../help.ts';

/** The `options` command of a tool, which lists the global flags. */
export const optionsCommand = (tool: CommandNode): AnyCommand =>
  defineCommand({
    usage: '',
    examples: ['etcdctl options'],
    flags: {},
    offline: true,
    options: () => undefined,
    run: async (context) => {
      context.io.stdout.write(optionsText(tool));
    },
  });
