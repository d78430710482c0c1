import type { AnyCommand } from './command.ts';
import type { CommandNode } from './command-node.ts';

/** A command whose module is loaded when the command is used. */
export const leaf = (
  name: string,
  summary: string,
  load: () => Promise<{ readonly command: AnyCommand }>,
): CommandNode => ({
  name,
  summary,
  load: async () => (await load()).command,
});

/** A command that only has subcommands. */
export const parent = (name: string, summary: string, children: readonly CommandNode[]): CommandNode => ({
  name,
  summary,
  children,
});
