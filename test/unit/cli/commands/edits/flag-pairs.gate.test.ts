/** Which keys a command deletes with each pair of its switches. The pairs come from the command tree. */
import { describe, expect, it } from 'vitest';
import { etcdctlTree } from '../../../../../src/cli/etcdctl-tree.ts';
import { flagName } from '../../../../../src/cli/flags/index.ts';
import { allCommands } from '../../../../support/command-tree.ts';
import { Cluster } from './cluster.ts';

const commands = new Map(await allCommands(etcdctlTree));

/** The first key has the revision 2, and each further key the next revision. */
const STORED = { '/a': '1', '/app/': '2', '/app/*': '3', '/app/x': '4', '/app/y': '5', '/app2': '6', '/z': '7' };
const APP = ['/app/', '/app/*', '/app/x', '/app/y'];
const FROM_APP = [...APP, '/app2', '/z'];

/** For each line, the keys that it deletes without a switch, and with each switch that selects other keys. */
const LINES: Readonly<Record<string, { readonly plain: string[] } & Readonly<Record<string, string[]>>>> = {
  'del /app/': { plain: ['/app/'], prefix: APP, fromKey: FROM_APP },
  'del /app/*': { plain: ['/app/*'], glob: APP, fromKey: FROM_APP.slice(1) },
  'del /app/ --prefix': { plain: APP },
  'del /app/* --glob': { plain: APP },
  'del /app/ /app/y': { plain: APP.slice(0, -1) },
  'del /app/ --if-value=2': { plain: ['/app/'] },
  'del /app/ --if-value=other': { plain: [] },
  'mv /app/ /new/': { plain: ['/app/'], prefix: APP },
  'mv /app/ /new/ --prefix': { plain: APP },
  'mv /app/x /app/y --if-exists=skip': { plain: [] },
  'mv /app/x /app/y --if-exists=replace': { plain: ['/app/x'] },
  'cp /app/ /new/': { plain: [] },
  'put /app/x other': { plain: [] },
  'import --if-exists=replace': { plain: [] },
  'import --if-exists=replace --prune=/app/': { plain: ['/app/', '/app/*', '/app/y'] },
  'import --if-exists=skip --prune=/app/': { plain: ['/app/', '/app/*', '/app/y'] },
  'rollback /app/ --to-rev=2': { plain: ['/app/'], prefix: APP, fromKey: FROM_APP },
  'rollback /app/ --to-rev=2 --prefix': { plain: APP },
  'rollback /app/ /app/y --to-rev=2': { plain: APP.slice(0, -1) },
};

const WITHOUT_LINE: Readonly<Record<string, string>> = {
  edit: 'it needs an editor, and deletes no key',
  'alarm resolve': 'it deletes no key',
  defrag: 'it deletes no key',
  'member replace': 'it deletes no key',
};

it('each command with --dry-run has a line, or a reason why it needs none', () => {
  const hasLine = (name: string): boolean => Object.keys(LINES).some((line) => line.startsWith(`${name} `));
  const names = [...commands].filter(([, { flags }]) => 'dryRun' in flags).map(([name]) => name);
  expect(names.filter((name) => hasLine(name) === name in WITHOUT_LINE)).toEqual([]);
});

describe.each(Object.entries(LINES))('%s', (line, deletes) => {
  const { flags } = commands.get(line.split(' ')[0]!)!;
  const switches = Object.keys(flags).filter(
    (key) => flags[key]?.typeName === 'bool' && !line.includes(`--${flagName(key)}`),
  );

  async function run(values: Readonly<Record<string, boolean>>) {
    const cluster = new Cluster(STORED);
    const { revision } = cluster;
    const words = Object.entries(values).map(([key, value]) => `--${flagName(key)}=${value}`);
    const { code, err } = await cluster.run([...line.split(' '), ...words, '--yes'], { stdin: '{"/app/x":"new"}' });
    const deleted = Object.keys(STORED).filter((key) => !(key in cluster.keys()));
    return { code, deleted, hasChanged: cluster.revision !== revision, message: `${words.join(' ')}\n${err}` };
  }

  it.each(Object.entries(deletes))('the line with the selection %s deletes %j', async (key, keys) => {
    const { deleted, message } = await run(key === 'plain' ? {} : { [key]: true });
    expect(deleted, message).toEqual(keys);
  });

  it.each(switches)('with %s and any other switch, the line deletes only its keys, or changes nothing', async (one) => {
    for (const other of switches.filter((key) => key !== one))
      for (const value of [true, false]) {
        const values = { [one]: true, [other]: value };
        const { code, deleted, hasChanged, message } = await run(values);
        const [selection = 'plain', second] = Object.keys(values).filter((key) => values[key] && key in deletes);
        if (values['dryRun'] || code !== 0 || second !== undefined) expect(hasChanged, message).toBe(false);
        else expect(deleted, message).toEqual(deletes[selection]);
      }
  });
});
