/** What `--flag=$UNSET` does, for every flag of both tools. */
import { expect, it } from 'vitest';
import { etcdctlTree } from '../../../../src/cli/etcdctl-tree.ts';
import { etcdutlTree } from '../../../../src/cli/etcdutl-tree.ts';
import { flagName, type FlagSpec } from '../../../../src/cli/flags/index.ts';
import type { CommandNode } from '../../../../src/cli/program/command-node.ts';
import { flagsInGo } from '../../../../src/cli/program/go-commands.ts';
import { runCli, runOffline } from '../../../support/cli.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';

interface Flag {
  readonly command: string;
  readonly name: string;
  readonly spec: FlagSpec<unknown>;
}

async function flagsBelow(node: CommandNode, command = node.name): Promise<Flag[]> {
  const own = Object.entries({ ...node.persistentFlags, ...(await node.load?.())?.flags });
  const below = await Promise.all((node.children ?? []).map((child) => flagsBelow(child, `${command} ${child.name}`)));
  return [...own.map(([key, spec]) => ({ command, name: flagName(key), spec })), ...below.flat()];
}

function parsesEmptyText({ spec }: Flag): boolean {
  try {
    spec.parse('');
    return true;
  } catch {
    return false;
  }
}

const flags = [...(await flagsBelow(etcdctlTree)), ...(await flagsBelow(etcdutlTree))].filter(parsesEmptyText);
const declaring = (empty: Flag['spec']['empty']): Flag[] => flags.filter(({ spec }) => spec.empty === empty);
const titleOf = ({ command, name }: Flag): string => `${command} --${name}=`;

/** Completes each command line that needs arguments. A tool's own entry is the command for its global flags. */
const ARGUMENTS: readonly (readonly [RegExp, string])[] = [
  [/^etcdctl$/, 'get k'],
  [/^etcdutl$/, 'snapshot status missing.db'],
  [/ (cp|mv|put|snapshot get|snapshot history)$/, 'a b'],
  [/ rollback$/, 'a --to-rev=1'],
  [/ migrate$/, '--data-dir=missing'],
  [/ (get|history|import|inspect|salvage|snapshot (du|ls)|member (add|replace|update))$/, 'a'],
];

function runEmpty({ command, name }: Flag) {
  const [tool, ...words] = command.split(' ');
  const args = ARGUMENTS.find(([pattern]) => pattern.test(command))?.[1].split(' ') ?? [];
  return runOffline(tool === 'etcdctl' ? tool : 'etcdutl', [...words, ...args, `--${name}=`]);
}

it('every flag that can parse an empty text declares what that text means', () => {
  expect(flags.length).toBeGreaterThan(100);
  expect(declaring(undefined).map(titleOf)).toEqual([]);
});

it("none of Go's flags warns of an empty value", () => {
  const ofGo = declaring('ignored').filter(({ command, name }) => flagsInGo(command)?.includes(name));
  expect(ofGo.map(titleOf)).toEqual([]);
});

it.each(declaring('refused'))('$command refuses an empty $name with exit code 128', async (flag) => {
  expect(await runEmpty(flag)).toMatchObject({ code: 128, err: expect.stringContaining(`--${flag.name} `) });
});

it.each(declaring('invalid'))('$command rejects an empty $name like any wrong value', async (flag) => {
  const { code, err } = await runEmpty(flag);
  expect(code).not.toBe(0);
  expect(err.split('\n')[0]).toMatch(flag.name === 'write-out' ? /format/ : new RegExp(flag.name.replace('-', '.')));
});

const run = (line: string) => runCli(line.split(' '), fakeClient({ kv: { range: {} } }));

it.each([
  ['get k --encryption-config=', 'encryption-config'],
  ['get k --local-member=', 'local-member'],
  ['get k --metrics-urls= --metrics-urls=http://127.0.0.1:1', 'metrics-urls'],
])('%s succeeds, and warns even a script', async (line, name) => {
  const err = `Warning: --${name} is empty, so the command runs without it. A variable may be unset\n`;
  expect(await run(line)).toMatchObject({ code: 0, err });
});

it.each(['get k --context= --user= --order=', 'get k --cacert= --cacert=ca.crt', 'version --cert='])(
  '%s succeeds in silence',
  async (line) => {
    expect(await run(line)).toMatchObject({ code: 0, err: '' });
  },
);
