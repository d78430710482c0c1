import { forEachChild, parse, type SyntaxNode } from 'unbash';
import { describe, expect, it } from 'vitest';
import { etcdutlTree } from '../../../src/cli/etcdutl-tree.ts';
import { etcdctlTree } from '../../../src/cli/etcdctl-tree.ts';
import { splitCommand } from '../../../src/cli/flags/index.ts';
import { createPrinter } from '../../../src/cli/printers/index.ts';
import { runProgram } from '../../../src/cli/program/program.ts';
import { formatOf } from '../../../src/cli/settings/settings.ts';
import { runOffline } from '../../support/cli.ts';
import { allCommands } from '../../support/command-tree.ts';
import { fakeIo } from '../../support/fake-io.ts';

const tools = [etcdctlTree, etcdutlTree];

function commandLines(node: SyntaxNode, lines: string[][] = []): string[][] {
  if (node.type === 'Script') expect(node.errors ?? []).toEqual([]);
  if (node.type === 'Command')
    lines.push([node.name, ...node.args].flatMap((word) => (word?.type === 'Word' ? word.value : [])));
  forEachChild(node, (child) => commandLines(child, lines));
  return lines;
}

/** Checks flags, arguments and output format without running the command, and returns its name. */
async function validate([program, ...argv]: readonly string[]): Promise<string> {
  const tool = tools.find(({ name }) => name === program);
  if (tool === undefined) return '';
  const found = splitCommand(tool, argv, (node) => ({ ...tool.persistentFlags, ...node.persistentFlags }));
  const command = await found.command.load!();
  await runProgram(found.path, command, found.args, async ({ values, invocation }) => {
    // Commander derives these keys from the names of the flags.
    const keys = Object.entries(command.flags).flatMap(([key, spec]) => (spec.default === undefined ? [] : key));
    expect(Object.keys(values)).toEqual(expect.arrayContaining(keys));
    const options = await command.options(values, invocation);
    await createPrinter(
      fakeIo(),
      { format: formatOf(String(values['writeOut'])), hex: false },
      command.prints?.(options) ?? [],
    );
    return 0;
  });
  return found.path.map(({ name }) => name).join(' ');
}

describe.each([
  ['etcdctl', await allCommands(etcdctlTree)],
  ['etcdutl', await allCommands(etcdutlTree)],
] as const)('the help of %s', (tool, commands) => {
  it.each(commands.map(([name]) => name))('%s has valid examples', async (name) => {
    const { out } = await runOffline(tool, [...name.split(' '), '--help']);
    const examples = /^Examples:\n(.*?)\n\n/ms.exec(out)?.[1] ?? '';
    expect(await Promise.all(commandLines(parse(examples)).map(validate))).toContain(`${tool} ${name}`);
  });
});
