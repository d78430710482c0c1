import { forEachChild, parse, type SyntaxNode } from 'unbash';
import { describe, expect, it } from 'vitest';
import { etcdutlTree } from '../../../src/cli/etcdutl-tree.ts';
import { etcdctlTree } from '../../../src/cli/etcdctl-tree.ts';
import { createPrinter } from '../../../src/cli/printers/index.ts';
import { argumentsOf, TreeCommand } from '../../../src/cli/program/program.ts';
import { formatOf } from '../../../src/cli/connection/settings.ts';
import { runOffline } from '../../support/cli.ts';
import { allCommands } from '../../support/command-tree.ts';
import { fakeRun } from '../../support/fakes/fake-io.ts';

const tools = [etcdctlTree, etcdutlTree];

function commandLines(node: SyntaxNode, lines: string[][] = []): string[][] {
  if (node.type === 'Script') expect(node.errors ?? []).toEqual([]);
  if (node.type === 'Command')
    lines.push([node.name, ...node.args].flatMap((word) => (word?.type === 'Word' ? word.value : [])));
  forEachChild(node, (child) => commandLines(child, lines));
  return lines;
}

/** Checks flags, arguments and output format without running the command, and returns its name. */
async function validate(words: readonly string[]): Promise<string> {
  const [program, ...argv] = words[0] === 'command' ? words.slice(1) : words;
  const tool = tools.find(({ name }) => name === program);
  if (tool === undefined) return '';
  const root = TreeCommand.program(tool);
  const parsed = await root.select(argv);
  const command = root.selected.definition;
  if (command === undefined && parsed.flags['version'] !== true) throw new Error(`no such command: ${argv.join(' ')}`);
  if (command !== undefined) {
    const options = await command.options(parsed.flags, argumentsOf(parsed));
    const format = formatOf(String(parsed.flags['writeOut']), command.metrics !== undefined);
    if (format !== 'prometheus')
      await createPrinter(fakeRun(), { format, hex: false }, command.prints?.(options) ?? []);
  }
  return root.selected.path.map(({ name }) => name).join(' ');
}

describe.each([
  ['etcdctl', await allCommands(etcdctlTree)],
  ['etcdutl', await allCommands(etcdutlTree)],
] as const)('the help of %s', (tool, commands) => {
  it('the top-level help ends with three valid examples, and says where the manual is', async () => {
    const [, examples = '', manual] = (await runOffline(tool, ['--help'])).out.split(/\n(?:Examples|Manual):\n/);
    expect(manual).toContain('docs/README.md');
    const lines = commandLines(parse(examples)).map((words) => words.filter((word) => word !== 'sudo'));
    expect((await Promise.all(lines.map(validate))).filter((name) => name !== '')).toHaveLength(3);
  });

  it.each(commands.map(([name]) => name))('%s has valid examples', async (name) => {
    const { out } = await runOffline(tool, [...name.split(' '), '--help']);
    const examples = /^Examples:\n(.*?)\n\n/ms.exec(out)?.[1] ?? '';
    expect(await Promise.all(commandLines(parse(examples)).map(validate))).toContain(`${tool} ${name}`);
  });
});
