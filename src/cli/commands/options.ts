import { type AnyCommand, defineCommand } from '../program/command.ts';
import type { CommandNode } from '../program/command-node.ts';
import { optionsText } from '../program/help/help.ts';
import { wrappingWidth } from '../io/audience.ts';

/** The `options` command of a tool, which lists the global flags. */
export const optionsCommand = (tool: CommandNode): AnyCommand =>
  defineCommand({
    usage: '',
    flags: {},
    offline: true,
    options: () => undefined,
    run: async (context) => {
      context.io.stdout.write(optionsText(tool, wrappingWidth(context.io.stdout)));
    },
  });
