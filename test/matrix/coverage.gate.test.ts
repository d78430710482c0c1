import { expect, it } from 'vitest';
import { etcdctlTree } from '../../src/cli/etcdctl-tree.ts';
import { etcdutlTree } from '../../src/cli/etcdutl-tree.ts';
import { flagName } from '../../src/cli/flags/index.ts';
import { flagsInGo } from '../../src/cli/program/go-commands.ts';
import { allCommands } from '../support/command-tree.ts';
import { hasRow, WITHOUT_ROW } from './rows/defaults.ts';
import { fileRows, onlineRows } from './rows/index.ts';
import { FLAGS_WITHOUT_ROW } from './rows/without-flags.ts';

it('every command that uses a cluster has a row in the matrix, or a reason to have none', async () => {
  const online = (await allCommands(etcdctlTree)).flatMap(([name, { offline }]) => (offline ? [] : name));
  const withoutRow = online.filter((name) => !hasRow(onlineRows, name));
  expect(withoutRow.sort()).toEqual(Object.values(WITHOUT_ROW).flat().sort());
});

it('every flag that Go lacks has a row in the matrix, or a reason in rows/without-flags.ts', async () => {
  const lines = Object.keys({ ...onlineRows, ...fileRows }).map((line) => line.replace(/^\w+ /, ''));
  const withoutRow = new Set<string>();
  for (const tree of [etcdctlTree, etcdutlTree]) {
    for (const [name, { flags = {} }] of [
      ['', { flags: tree.persistentFlags }] as const,
      ...(await allCommands(tree)),
    ]) {
      const inGo = flagsInGo(`${tree.name} ${name}`.trim()) ?? [];
      const inRows = lines
        .filter((line) => line.startsWith(`${name} `.trimStart()))
        .flatMap((line) => line.split(/[ =]/));
      for (const flag of Object.keys(flags).map(flagName))
        if (!inGo.includes(flag) && !inRows.includes(`--${flag}`)) withoutRow.add(`${name} --${flag}`.trim());
    }
  }
  expect([...withoutRow].sort()).toEqual(Object.values(FLAGS_WITHOUT_ROW).flat().sort());
});
