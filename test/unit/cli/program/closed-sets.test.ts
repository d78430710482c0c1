/** Whenever a value comes from a closed set, its error lists that set. */
import { expect, it } from 'vitest';
import { etcdctlTree } from '../../../../src/cli/etcdctl-tree.ts';
import { etcdutlTree } from '../../../../src/cli/etcdutl-tree.ts';
import { flagName } from '../../../../src/cli/flags/index.ts';
import { runCli, runOffline } from '../../../support/cli.ts';
import { allCommands } from '../../../support/command-tree.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { serveHttp } from '../../../support/servers/http-server.ts';

/** The words that a command needs before it looks at its flags. */
const ARGUMENTS: Record<string, string> = { rollback: 'a --to-rev=2', 'context add': 'a', cp: 'a b', mv: 'a b' };

const flagsWithSets = await Promise.all(
  [etcdctlTree, etcdutlTree].map(async (tree) =>
    (await allCommands(tree)).flatMap(([name, { flags, usage }]) =>
      Object.entries(flags).flatMap(([flag, { values }]) => {
        const words = ARGUMENTS[name] ?? (usage.match(/<.*?>/g) ?? []).map(() => 'a').join(' ');
        const line = [name, words, `--${flagName(flag)}=bogus`].filter(Boolean).join(' ');
        return values ? [[tree === etcdctlTree ? 'etcdctl' : 'etcdutl', line, values] as const] : [];
      }),
    ),
  ),
);

it.each(flagsWithSets.flat())('the error of `%s %s` lists the valid values', async (tool, line, values) => {
  const { code, err } = await runOffline(tool, line.split(' '));
  const words = new Set(err.match(/[\w.-]*\w/g));
  expect(code).not.toBe(0);
  expect(
    values.filter((value) => !words.has(value)),
    err,
  ).toEqual([]);
});

it.each([
  ['role grant-permission r all a', '', 'Error: invalid permission type: all', 'read, write, readwrite'],
  ['completion csh', '', 'Error: invalid argument "csh" for "etcdctl completion"', 'bash, zsh, fish, powershell'],
  ['get a -w yml', '', 'Error: unsupported output format', 'the formats are'],
  ['export -w table', '', 'Error: table not supported as output format', 'json, simple'],
  ['endpoint health -w protobuf', '', 'Error: protobuf not supported as output format', 'json, simple'],
  [
    'txn',
    'size("a") = "1"\n',
    'Error: malformed comparison: size("a") = "1" (unknown target size)',
    'create, mod, value',
  ],
  ['txn', '\nset a 1\n', 'Error: invalid txn request: set a 1', 'get, put, del'],
  [
    'txn',
    'version("a") = 0\n',
    'Error: malformed comparison: version("a") = 0; got version("a") = ""',
    'double quotes',
  ],
  ['txn', 'put a 1\n', 'Error: malformed comparison: put a 1', 'comparisons come first, and end with an empty line'],
])("`%s` with the input %j keeps Go's first line, and names the cure", async (line, stdin, firstLine, cure) => {
  const { err } = await runCli(line.split(' '), fakeClient(), { stdin });
  expect(err.split('\n')[0]).toBe(firstLine);
  expect(err).toContain(cure);
});

it("the v2 command line lists its formats after Go's line", async () => {
  const { url } = await serveHttp(() => ({ status: 200, body: '{"action":"get","node":{"key":"/k","value":"v"}}' }));
  const words = [`--endpoints=${url}`, '--no-sync', '-o', 'yaml', 'get', 'k'];
  const { err } = await runCli(words, undefined, { env: { ETCDCTL_API: '2' } });
  expect(err).toBe('Unsupported output format: yaml\nhint: the formats are simple, extended, json\n');
});
