/** A script writes `--force=$FORCE`, so the value of a switch has to decide, and not its presence. */
import { expect, it } from 'vitest';
import { etcdctlTree } from '../../../../src/cli/etcdctl-tree.ts';
import { etcdutlTree } from '../../../../src/cli/etcdutl-tree.ts';
import { flagName } from '../../../../src/cli/flags/index.ts';
import { runOn } from '../../../../src/cli/io/run.ts';
import type { CommandNode } from '../../../../src/cli/program/command-node.ts';
import { parse } from '../../../../src/cli/program/parse.ts';
import { allCommands, examplesOf } from '../../../support/command-tree.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { wordsOf } from '../../../support/words.ts';

/** Without one of these switches, something else decides, so that both values differ from its absence. */
const THREE_STATES: Readonly<Record<string, string>> = {
  decode: 'a terminal gets decoded values',
  'defrag moveLeader': '--cluster moves the leader',
  'context add protected': 'a context that is replaced keeps its protection',
  'snapshot save encrypt': '--identity is refused unless the line says whether to encrypt',
  'sandbox auth': 'the data decides',
};

/** What the command would run with, or undefined if the line is refused. Nothing is contacted. */
async function optionsOf(tool: CommandNode, argv: readonly string[], key: string, usual: boolean) {
  const openClient = () => Promise.reject(new Error('unexpected connection'));
  const invocation = await parse({ ...runOn(fakeIo()), tool, argv, openClient });
  if (typeof invocation === 'number') return undefined;
  const { options, mutation } = invocation;
  const plain = (name: string, value: unknown): unknown => {
    // Some commands keep the typed flags, to store them or to repeat them in a hint.
    if (name === key && value === usual) return undefined;
    return typeof value === 'bigint' ? String(value) : value;
  };
  return JSON.stringify({ options, mutation }, plain, 1);
}

const switches = await Promise.all(
  [etcdctlTree, etcdutlTree].map(async (tool) =>
    (await allCommands(tool)).flatMap(([name, { flags }]) => {
      const lines = examplesOf(`${tool.name} ${name}`)
        .map((example) => /\betcd[cu]tl ([^|<>;&$]*)/.exec(example)?.[1]?.trim() ?? '')
        .filter((line) => `${line} `.startsWith(`${name} `));
      return Object.entries(flags)
        .filter(
          ([key, { typeName }]) => typeName === 'bool' && !(key in THREE_STATES || `${name} ${key}` in THREE_STATES),
        )
        .map(([key, spec]) => ({ tool, name, lines, key, flag: `--${flagName(key)}`, usual: spec.default === true }));
    }),
  ),
);

const cases = switches.flat().map((each) => [`${each.tool.name} ${each.name} ${each.flag}`, each] as const);

/** For each example that accepts these words, the options with the words and without the flag. */
async function compare({ tool, name, lines, key, flag, usual }: (typeof cases)[number][1], added: readonly string[]) {
  const path = name.split(' ');
  const pairs = [];
  for (const line of lines) {
    const rest = wordsOf(line).filter((word, at) => at >= path.length && word.split('=')[0] !== flag);
    const options = await optionsOf(tool, [...path, ...added, ...rest], key, usual);
    if (options !== undefined)
      pairs.push({ line, options, without: await optionsOf(tool, [...path, ...rest], key, usual) });
  }
  return pairs;
}

it.each(cases)('`%s` with its default value does the same as no flag, or is refused', async (_, each) => {
  const { flag, usual } = each;
  const pairs = [
    ...(await compare(each, [`${flag}=${usual}`])),
    ...(await compare(each, [`${flag}=${!usual}`, `${flag}=${usual}`])),
  ];
  expect(pairs, 'no example of the command accepts the flag').not.toEqual([]);
  for (const { line, options, without } of pairs) expect(options, line).toBe(without);
});

// A command accepts --prefix by convention, even if its argument is always a prefix. --interactive ends up inside a
// function, which cannot be compared.
it.each(cases.filter(([, { key, usual }]) => usual && key !== 'prefix' && key !== 'interactive'))(
  '`%s=false` is not ignored',
  async (_, each) => {
    const pairs = await compare(each, [`${each.flag}=false`]);
    expect(pairs.filter(({ options, without }) => options !== without)).not.toEqual([]);
  },
);
