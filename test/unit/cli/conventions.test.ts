/** The conventions of CONTRIBUTING.md, checked for every command of both tools. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { etcdctlTree } from '../../../src/cli/etcdctl-tree.ts';
import { etcdutlTree } from '../../../src/cli/etcdutl-tree.ts';
import { flagName } from '../../../src/cli/flags/index.ts';
import type { CommandNode } from '../../../src/cli/program/command-node.ts';
import { findCommand, FlagOption } from '../../../src/cli/program/program.ts';
import { flagsInGo } from '../../../src/cli/program/go-commands.ts';
import { allCommands } from '../../support/command-tree.ts';

const tools = [etcdctlTree, etcdutlTree];
const commands = new Map((await Promise.all(tools.map((tool) => allCommands(tool, tool.name)))).flat());
const ownCommands = [...commands].filter(([name]) => flagsInGo(name) === undefined);

async function selectedBy(line: string): Promise<string | undefined> {
  const [name, ...words] = line.split(' ');
  const found = await findCommand(name === 'etcdctl' ? etcdctlTree : etcdutlTree, words);
  return found?.path.map((node) => node.name).join(' ');
}

describe('names', () => {
  const OTHER: Readonly<Record<string, string>> = { list: 'ls', ls: 'list', remove: 'rm', rm: 'remove' };
  const respelled = (name: string): string => name.replace(/[\w-]+$/, (verb) => OTHER[verb] ?? verb);

  it.each([...commands.keys()].filter((name) => respelled(name) !== name))(
    'the command %s can be spelled with ls or list (rm or remove), unless the other spelling is a separate command',
    async (name) => {
      expect(await selectedBy(respelled(name))).toBe(commands.has(respelled(name)) ? respelled(name) : name);
    },
  );

  it.each([
    ['etcdctl member l', 'etcdctl member list'],
    ['etcdctl context l', 'etcdctl context ls'],
    ['etcdctl context r', 'etcdctl context rm'],
    ['etcdctl context rem', 'etcdctl context rm'],
  ])('the abbreviation %s is not made ambiguous by the ls and rm aliases', async (line, name) => {
    expect(await selectedBy(line)).toBe(name);
  });

  it("each flag's key in the code equals the attribute name that the commander library gives it", () => {
    const flags = [...commands.values()].flatMap((command) => Object.entries(command.flags));
    const all = [...flags, ...tools.flatMap((tool) => Object.entries(tool.persistentFlags ?? {}))];
    expect(all.filter(([key, spec]) => new FlagOption(key, spec).attributeName() !== key)).toEqual([]);
  });
});

it("a command's summary is one line that begins with a capital and has no full stop", () => {
  const below = ({ children = [] }: CommandNode): CommandNode[] => children.flatMap((node) => [node, ...below(node)]);
  const summaries = tools.flatMap(below).map(({ summary }) => summary);
  expect(summaries.filter((summary) => !/^[A-Z].{1,78}[^.]$/.test(summary))).toEqual([]);
});

it('a command that takes a prefix or a range of keys accepts --prefix', () => {
  const ranged = [...commands].filter(([, { usage }]) => /prefix|range_end|endkey|\[key\]/.test(usage));
  expect(ranged.length).toBeGreaterThan(10);
  expect(ranged.filter(([, { flags }]) => flags['prefix']?.typeName !== 'bool').map(([name]) => name)).toEqual([]);
});

it('every flag with a value declares its completion, with `values` or `completes`', () => {
  const tables = [...commands].map(([name, { flags }]) => ({ name, flags }));
  const undeclared = [...tables, ...tools.map(({ name, persistentFlags = {} }) => ({ name, flags: persistentFlags }))]
    .flatMap(({ name, flags }) =>
      Object.entries(flags).map(([key, spec]) => ({ ...spec, name: `${name} --${flagName(key)}` })),
    )
    .filter(
      ({ typeName, values, completes }) => typeName !== 'bool' && values === undefined && completes === undefined,
    );
  expect(undeclared.map(({ name }) => name)).toEqual([]);
});

describe('a live command and its snapshot twin', () => {
  /** The flags that only the cluster command or only its snapshot twin has, by the reason for the difference. */
  const ONE_SIDED = {
    'a file has no members that could lag': /^\w+ --consistency$/,
    'only a file has a lock to wait for': /^snapshot \w+ --timeout$/,
    'only a file has a digest': /^snapshot \w+ --skip-hash-check$/,
    'only a file is encrypted': /^snapshot \w+ --identity$/,
    'it chooses the RPC': /^get --stream$/,
  };
  const twins = [...commands.keys()]
    .flatMap((name) => /^etcdctl snapshot (.*)/.exec(name)?.[1] ?? [])
    .filter((name) => commands.has(`etcdctl ${name}`));

  const flagsOf = (name: string): string[] =>
    Object.entries(commands.get(`etcdctl ${name}`)?.flags ?? {}).map(
      ([key, { short }]) => `--${flagName(key)}${short === undefined ? '' : ` -${short}`}`,
    );
  const onlyIn = (name: string, other: string): string[] =>
    flagsOf(name).flatMap((flag) => (flagsOf(other).includes(flag) ? [] : `${name} ${flag}`));
  const oneSided = twins.flatMap((name) => [...onlyIn(name, `snapshot ${name}`), ...onlyIn(`snapshot ${name}`, name)]);

  it('a command such as get has the same flags as its snapshot variant, apart from listed exceptions', () => {
    expect(twins).toEqual(expect.arrayContaining(['browse', 'du', 'get', 'history', 'ls']));
    expect(oneSided.filter((flag) => !Object.values(ONE_SIDED).some((reason) => reason.test(flag)))).toEqual([]);
  });

  it.each(Object.entries(ONE_SIDED))(
    'the flags of a command and of its snapshot variant still differ for this listed reason: %s',
    (_reason, pattern) => {
      expect(oneSided).toContainEqual(expect.stringMatching(pattern));
    },
  );
});

it('docs/reference/json.md describes each of our commands that prints JSON', () => {
  const page = readFileSync('docs/reference/json.md', 'utf8');
  // `outcome` is a plain line of text, as Go prints for commands without a response.
  const withJson = ownCommands.filter(
    ([, { prints }]) => prints !== undefined && !/\[["']outcome["']\]$/.test(String(prints)),
  );
  const names = withJson.map(([name]) => name.replace(/^\w+ /, ''));
  expect(names).toEqual(expect.arrayContaining(['du', 'doctor', 'salvage', 'context ls']));
  const isDescribed = (name: string): boolean => new RegExp(`(^#+ |\`)(etcd[cu]tl )?${name}( -|\`|$)`, 'm').test(page);
  expect(names.filter((name) => !isDescribed(name))).toEqual([]);
});
