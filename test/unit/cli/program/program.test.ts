import { Command as Commander } from 'commander';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { bool, string, stringSlice } from '../../../../src/cli/flags/index.ts';
import { main } from '../../../../src/cli/main.ts';
import { defineCommand } from '../../../../src/cli/program/command.ts';
import type { CommandNode } from '../../../../src/cli/program/command-node.ts';
import { findCommand } from '../../../../src/cli/program/program.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { recorded } from '../flags/recorded.ts';

const leaves = (...names: readonly string[]): CommandNode[] =>
  names.map((name) => ({
    name,
    summary: `about ${name}`,
    load: async () =>
      defineCommand({
        usage: '',
        flags: {},
        offline: true,
        options: (_flags, { args }) => args,
        run: async ({ io }, args) => io.stdout.write(`ran ${[name, ...args].join(' ')}`),
      }),
  }));

/** The command tree for which cobra's results were recorded. */
const root: CommandNode = {
  name: 'etcdctl',
  summary: '',
  persistentFlags: {
    writeOut: string('', '', { short: 'w' }),
    hex: bool(false, ''),
    verbose: bool(false, '', { short: 'v' }),
    endpoints: stringSlice([], ''),
  },
  children: [
    ...leaves('get', 'put', 'del'),
    { name: 'lease', summary: '', children: leaves('grant', 'keep-alive', 'list', 'revoke', 'timetolive') },
    {
      name: 'endpoint',
      summary: '',
      children: leaves('hashkv', 'health', 'status'),
      persistentFlags: { cluster: bool(false, '') },
    },
    ...leaves('elect', 'lock', 'compaction'),
    ...leaves('secret', 'completion', 'help'),
  ],
};

async function run(...argv: string[]): Promise<{ code: number; out: string; err: string }> {
  const io = fakeIo();
  return { code: await main(root, argv, io), out: io.out(), err: io.err() };
}

interface SplitCase {
  readonly argv: string[];
  readonly path?: string;
  readonly args?: readonly string[];
  readonly error?: string;
}

describe('a command line selects what it does in cobra', () => {
  it.each(recorded<SplitCase>('split'))(
    'the arguments $argv select the same command as in cobra',
    async ({ argv, path, args = [], error }) => {
      const found = await findCommand(root, argv);
      if (error === undefined) {
        expect({ path: found?.path.map(({ name }) => name).join(' '), args: found?.words }).toEqual({ path, args });
        return;
      }
      expect(found).toBeUndefined();
      // cobra has no suggestion for a subcommand without its parent.
      const { err } = await run(...argv);
      expect(err.replace('\n\nDid you mean this?\n\tendpoint health\n', '')).toBe(
        `Error: ${error}\nRun 'etcdctl --help' for usage.\n`,
      );
    },
  );
});

describe('the tree in commander', () => {
  afterEach(() => void vi.restoreAllMocks());

  it("looking up a command loads only that command's definition, not those of the other commands", async () => {
    const lease = (await findCommand(root, ['lease', 'grant']))?.parent;
    const sizes = lease?.parent?.commands.filter(({ commands }) => commands.length > 0).map((each) => each.name());
    expect(sizes).toEqual(['lease']);
    expect(lease?.commands.map((each) => 'definition' in each && each.definition !== undefined)).toEqual([
      true,
      false,
      false,
      false,
      false,
    ]);
  });

  it('a word after -- is never treated as a subcommand', async () => {
    expect(await run('--', 'del', 'k')).toMatchObject({ code: 1, out: '' });
    expect(await run('lease', '--', 'revoke', '1')).toMatchObject({ code: 1, out: '' });
    expect(await run('del', '--', '--hex', 'get')).toMatchObject({ code: 0, out: 'ran del --hex get' });
  });

  it('an unknown subcommand gets a suggestion with a similar name', async () => {
    expect((await run('lease', 'keepalive')).err).toBe(
      'Error: unknown command "keepalive" for "etcdctl lease"\n\nDid you mean this?\n\tkeep-alive\n\n' +
        "Run 'etcdctl lease --help' for usage.\n",
    );
  });

  it('a command that is missing from the command tree can neither be run nor be seen in the help', async () => {
    expect((await run('put', 'k')).out).toBe('ran put k');
    expect((await run('--help')).out).toContain('about put');
    vi.spyOn(Commander.prototype, 'addCommand').mockReturnThis();
    expect(await run('put', 'k')).toMatchObject({ code: 1, out: '' });
    expect((await run('--help')).out).not.toContain('about put');
  });
});
