/** A command that uses a cluster and has no row of its own gets a row from an example in its help. */
import { expect } from 'vitest';
import { etcdctlTree } from '../../../src/cli/etcdctl-tree.ts';
import { unlistedExamples } from '../../support/command-tree.ts';
import type { Row, Rows } from '../row.ts';

const below = (parent: string, names: string): string[] => names.split(' ').map((name) => `${parent} ${name}`);

export const WITHOUT_ROW = {
  'sends the requests that Go sends, as test/parity shows': [
    'txn',
    ...below('alarm', 'disarm list'),
    ...below('auth', 'disable enable status'),
    ...below('check', 'datascale perf'),
    ...below('downgrade', 'cancel enable validate'),
    ...below('lease', 'grant keep-alive revoke timetolive'),
    ...below('member', 'add list'),
    ...below('role', 'add delete get grant-permission list revoke-permission'),
    ...below('user', 'add delete get grant-role list passwd revoke-role'),
  ],
  'is interactive and gives no verdict; test/integration/cli/browser has its faults': ['browse'],
  'writes one key as put with a condition does, but needs an editor; test/slow/cli/edit-judge.gate.test.ts has its faults':
    ['edit'],
  'holds a key as lock does, until it is interrupted': ['elect'],
};

export const hasRow = (rows: Rows, name: string): boolean =>
  Object.keys(rows).some((line) => `${line} `.startsWith(`etcdctl ${name} `));

/** The command has to end in every state, to succeed in a healthy cluster, and to change only what it declares. */
export async function defaultRows(written: Rows): Promise<Rows> {
  const excused = Object.values(WITHOUT_ROW).flat();
  const examples = await unlistedExamples(
    etcdctlTree,
    (name, { offline = false }) => offline || excused.includes(name) || hasRow(written, name),
  );
  return Object.fromEntries(
    examples.map(({ line, command }): [string, Row] => [
      `etcdctl ${line}`,
      {
        needs: [],
        succeedsIn: 'healthy',
        ...(command.mutatesCluster !== false && { changes: 'keys', writes: '/' }),
        async prepare(world) {
          if (line.includes('/app/config')) await world.store.put({ '/app/config': 'on' });
          return { goal: ({ err }) => expect(err).not.toContain('Error: ') };
        },
      },
    ]),
  );
}
