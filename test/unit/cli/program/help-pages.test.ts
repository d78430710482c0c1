/** The shape of the help pages, which the man pages and the reference share. */
import { describe, expect, it } from 'vitest';
import { flagName } from '../../../../src/cli/flags/index.ts';
import { helpPages, pageOf } from '../../../../src/cli/program/help/pages/index.ts';
import { toolDocs, withDescendants } from '../../../../tools/command-docs.ts';
import { runCli, runOffline } from '../../../support/cli.ts';

const docs = (await toolDocs()).flatMap(withDescendants).map((doc) => ({
  ...doc,
  name: doc.names.join(' '),
  keys: [...doc.groups.values()].flatMap((specs) => Object.keys(specs)),
  page: pageOf(doc.names.map((name) => ({ name, summary: doc.node.summary }))),
}));
const commands = docs.filter(({ children }) => children.length === 0);

describe.each(commands)('$name', ({ name, names: [tool, ...words], keys, page }) => {
  it(`the help of ${name} begins with one sentence, and has each flag, and a caption for each example`, async () => {
    const { out } = await runOffline(tool as 'etcdctl', [...words, '--help']);
    expect(out).toMatch(/^[A-Z](?:(?!\. |\n\n)[^])*\.\n\nUsage:\n/);
    expect(out).toMatch(/\nExamples:\n(?: {2}# [A-Z].*[^.\n]\n {2}[^#].*\n)+\n/);
    expect(keys.filter((key) => !new RegExp(`^ +(-\\w, )?--${flagName(key)} `, 'm').test(out))).toEqual([]);
    expect(out).not.toMatch(/\[options\]|--[\w-]+ (strings?|u?int|duration) {2}/);
  });

  it(`if ${name} has more than ten flags, its page puts each of them into one group`, () => {
    const listed = Object.values(page.groups ?? {}).flatMap((group) => group.split(' ').filter(Boolean));
    const needed = keys.length > 10 || listed.length > 0 ? keys.filter((key) => key !== 'writeOut') : [];
    expect(needed.filter((key) => listed.filter((each) => each === key).length !== 1)).toEqual([]);
  });
});

it('each page belongs to a command, and each flag of its groups is a flag of that command', () => {
  const unknown = Object.entries(helpPages).flatMap(([name, { groups = {} }]) => {
    const owners = docs.filter(({ names }) => [names.join(' '), names.slice(1).join(' ')].includes(name));
    const listed = Object.values(groups).flatMap((group) => group.split(' ').filter(Boolean));
    return owners.length === 0 ? [name] : listed.filter((key) => !owners.some(({ keys }) => keys.includes(key)));
  });
  expect(unknown).toEqual([]);
});

it('the help of import has the common flags first, and the flags that lift a guard last', async () => {
  const { out } = await runOffline('etcdctl', ['import', '--help']);
  expect(out).toMatch(/\nFlags:\n +--if-exists WORD [^]*\nRarely needed:\n[^]*--allow-partial-names [^]*needs --yes/);
});

it.each(['--help', 'set --help', 'user --help'])('the v2 help for "%s" fits a terminal of 80 columns', async (line) => {
  const io = { tty: true, columns: 80, env: { ETCDCTL_API: '2' } };
  const { out } = await runCli(line.split(' '), undefined, io);
  expect(out).toContain('USAGE:');
  expect(out.split('\n').filter(({ length }) => length > 80)).toEqual([]);
});
