/** Finds the commands that messages suggest in the source code, and checks them against the command tree. */
import { readFileSync } from 'node:fs';
import * as ts from 'typescript/ast';
import { describe, expect, it } from 'vitest';
import { etcdctlAt } from '../../../src/base/index.ts';
import { etcdutlTree } from '../../../src/cli/etcdutl-tree.ts';
import { etcdctlTree } from '../../../src/cli/etcdctl-tree.ts';
import { flagName, scanFlags } from '../../../src/cli/flags/index.ts';
import { findCommand } from '../../../src/cli/program/program.ts';
import { COMMAND_KINDS_FILE, commandKindsText } from '../../../tools/generate/command-kinds.ts';
import { textOf } from '../../support/advice.ts';
import { allCommands } from '../../support/command-tree.ts';
import { isBuilt, parse, pathOf, placeOf, sourceNodes } from '../../support/source-nodes.ts';

const nodes = sourceNodes(/etcd[cu]tl|--[a-z]/);

/** Returns the words of a template. Each interpolated value becomes `1`, and an object becomes its flags. */
function wordsOf({ template }: ts.TaggedTemplateExpression): string[] {
  const valueText = (value: ts.Expression): string =>
    ts.isObjectLiteralExpression(value)
      ? value.properties
          .map((field) => (ts.isSpreadAssignment(field) ? '' : `--${flagName(field.name.getText())}=1`))
          .join(' ')
      : '1';
  const text = ts.isTemplateExpression(template)
    ? template.head.text + template.templateSpans.map((span) => valueText(span.expression) + span.literal.text).join('')
    : template.text;
  return text.trim().split(/\s+/);
}

async function problemOf(node: ts.TaggedTemplateExpression): Promise<string | undefined> {
  const tool = node.tag.getText() === 'etcdutl' ? etcdutlTree : etcdctlTree;
  const found = await findCommand(tool, wordsOf(node));
  const command = found?.definition;
  if (found === undefined || command === undefined) return 'no such command';
  const { stop } = scanFlags(found.flags, found.words);
  return stop instanceof Error ? stop.message : undefined;
}

async function problems(among: readonly ts.Node[]): Promise<string[]> {
  const built = among.filter(isBuilt);
  const found = await Promise.all(built.map((node) => problemOf(node).catch(String)));
  return built.flatMap((node, at) => (found[at] === undefined ? [] : `${placeOf(node)}: ${found[at]}`));
}

/** Help texts are exempt because they refer to no particular cluster, and so is the command builder itself. */
const isExempt = (node: ts.Node): boolean =>
  /^src\/(base\/advice\/(printed-command|printed-chain|render)|cli\/(connection\/globals|program\/(go-commands|help\/pages\/.*)|commands\/help\/topics)\.ts)/.test(
    pathOf(node),
  );

const commandNames = [etcdctlTree, etcdutlTree].flatMap(({ children = [] }) => children.map(({ name }) => name));
/** Matches a tool's name that is followed by a command, a flag or a value. */
const commandText = new RegExp(`(?<!this )\\betcd[cu]tl ($|--|(${commandNames.join('|')})\\b)`);

/** Finds strings and word arrays that spell out a command without using the command builder. */
const spelledOut = (among: readonly ts.Node[]): string[] =>
  among
    .filter((node) =>
      ts.isArrayLiteralExpression(node)
        ? /^\[\s*'etcd[cu]tl',(?! 'etcdutl')/.test(node.getText())
        : (ts.isStringLiteral(node) || ts.isTemplateLiteralToken(node)) && commandText.test(node.text),
    )
    .filter((node) => !isExempt(node))
    .map(placeOf);

const tools = [etcdctlTree, etcdutlTree];
const definitions = (await Promise.all(tools.map((tool) => allCommands(tool)))).flat().map(([, command]) => command);
const flagSpecs = [
  ...definitions.map(({ flags }) => flags),
  ...tools.map((tool) => tool.persistentFlags ?? {}),
].flatMap((flags) => Object.entries(flags));
const flagsThat = (needValue: boolean): string[] =>
  flagSpecs.filter(([, spec]) => (spec.noValueText === undefined) === needValue).map(([key]) => `--${flagName(key)}`);
/** The flags that need a value in every command that has them. */
const valueFlags = new Set(flagsThat(true).filter((flag) => !flagsThat(false).includes(flag)));

/** Matches the words that tell the user to add flags, and captures the list of those flags. */
const ADVICE =
  /\b(?:[Aa]dd|[Uu]se|[Pp]ass|[Gg]ive|[Ss]et|[Tt]ry|[Rr]aise|(?:[Cc]hoose|[Gg]ive|[Nn]ame|[Rr]estore|[Ss]elect|[Ss]tart|wait longer)\b[^.:;(]*? (?:with|as)) (?:an? |the )?((?:--[\w-]+(?:=[^\s,]*| [A-Z]{2,})?(?:,? and |,? or |, )?)+)/g;

/** Finds messages that tell the user to add a flag which needs a value, but show neither a value nor a placeholder. */
const flagsWithoutValue = (among: readonly ts.Node[]): string[] =>
  among.flatMap((node) => {
    if (!(ts.isStringLiteral(node) || ts.isTemplateLiteralToken(node)) || !node.text.includes('--') || isExempt(node))
      return [];
    // An interpolated value follows the text, unless the text is the end of its template.
    const text = node.text + (ts.isTemplateHead(node) || ts.isTemplateMiddle(node) ? 'VALUE' : '');
    return [...text.matchAll(ADVICE)]
      .flatMap(([, list = '']) => list.match(/--[\w-]+(?![\w=-]| [A-Z]{2})/g) ?? [])
      .filter((flag) => valueFlags.has(flag))
      .map((flag) => `${flag} in ${placeOf(node)}`);
  });

describe('printed commands', () => {
  it('a hint that tells the user to add a flag shows the value of the flag, or a placeholder', () => {
    expect(flagsWithoutValue(nodes)).toEqual([]);
  });

  it.each([
    ["'if it was deleted, use --rev'", 1],
    ["'give the connection with --endpoints=URLS, --cert and --key'", 2],
    ['`${why}, give --name`', 1],
    ['`use --data-dir ${path}, or add --rev=REVISION and --keys-only`', 0],
    ["'--rev cannot be combined with --limit'", 0],
  ])('in %s, the search for hints finds %i flags without a value', (source, count) =>
    expect(flagsWithoutValue(parse('x.ts', source))).toHaveLength(count),
  );

  it('all suggested commands in the source are made by the command builder', () => {
    expect(spelledOut(nodes)).toEqual([]);
  });

  it.each(["'hint: etcdctl doctor'", '`run etcdutl ${verb}`', "['etcdctl', 'get', key].join(' ')"])(
    'the search for hand-written commands finds %s',
    (source) => expect(spelledOut(parse('x.ts', source))).toHaveLength(1),
  );

  it('suggested commands name only commands and flags that exist', async () => {
    expect(nodes.filter(isBuilt).length).toBeGreaterThan(0);
    expect(await problems(nodes)).toEqual([]);
  });

  it.each([
    '() => etcdctl`member evict ${id}`',
    '() => etcdctl`salvage ${path}`',
    '() => etcdctl`defrag --all`',
    '() => etcdutl`salvage ${path} ${{ walFolder }}`',
  ])('the check of suggested commands rejects %s', async (source) => {
    expect(await problems(parse('x.ts', source))).toHaveLength(1);
  });

  it('the generated kinds of commands match their declarations (npm run generate:reference)', async () => {
    expect(readFileSync(COMMAND_KINDS_FILE, 'utf8')).toBe(await commandKindsText());
  });

  it('a suggested command includes the connection flags only if it contacts a cluster', async () => {
    for (const [name, { offline }] of await allCommands(etcdctlTree)) {
      const printed = textOf(etcdctlAt({ context: 'prod' })(Object.assign([name], { raw: [name] })));
      expect(printed).toBe(`etcdctl ${name}${offline ? '' : ' --context=prod'}`);
    }
  });
});
