import type { AnyCommand } from '../../src/cli/program/command.ts';
import type { CommandNode } from '../../src/cli/program/command-node.ts';

/** Loads all commands of a tool, by their names such as `member add`. */
export async function allCommands(node: CommandNode, name = ''): Promise<(readonly [string, AnyCommand])[]> {
  if (node.load !== undefined) return [[name, await node.load()]];
  const children = (node.children ?? []).map((child) => allCommands(child, `${name} ${child.name}`.trim()));
  return (await Promise.all(children)).flat();
}
