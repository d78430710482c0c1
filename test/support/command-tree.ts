import type { AnyCommand } from '../../src/cli/program/command.ts';
import type { CommandNode } from '../../src/cli/program/command-node.ts';
import { pageOf } from '../../src/cli/program/help/pages/index.ts';

/** Loads all commands of a tool, by their names such as `member add`. */
export async function allCommands(node: CommandNode, name = ''): Promise<(readonly [string, AnyCommand])[]> {
  if (node.load !== undefined) return [[name, await node.load()]];
  const children = (node.children ?? []).map((child) => allCommands(child, `${name} ${child.name}`.trim()));
  return (await Promise.all(children)).flat();
}

/** The commands of the examples in the help of a command, such as `etcdctl member add`. */
export const examplesOf = (fullName: string): string[] =>
  pageOf(fullName.split(' ').map((name) => ({ name, summary: '' }))).examples.map(([, command]) => command);

/**
 * Matches examples that a test cannot run: those with shell syntax, or with an address or system folder outside the
 * test.
 */
const NOT_PLAIN = /[^\w ./=,-]|\d\.\d+\.\d|localhost|\w\.(?:com|org|net)\b|[ =]\/(?:backup|etc|var)\b|--local/;

/**
 * The arguments of the first example that any test can run. Tests provide the key `/app/config` and the snapshot
 * `backup.db`.
 */
function plainExample(tool: string, name: string): string | undefined {
  return examplesOf(`${tool} ${name}`)
    .map((example) => example.replace(/^etcd[cu]tl /, ''))
    .find((line) => `${line} `.startsWith(`${name} `) && !NOT_PLAIN.test(line));
}

/**
 * Returns a runnable example for each command that a test does not list, so that new commands are covered
 * automatically.
 */
export async function unlistedExamples(
  tool: CommandNode,
  isListed: (name: string, command: AnyCommand) => boolean,
): Promise<{ name: string; line: string; command: AnyCommand }[]> {
  return (await allCommands(tool))
    .filter(([name, command]) => !isListed(name, command))
    .map(([name, command]) => {
      const line = plainExample(tool.name, name);
      if (line === undefined) throw new Error(`${tool.name} ${name} needs a plain example: see CONTRIBUTING.md`);
      return { name, line, command };
    });
}
