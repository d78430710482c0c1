import { describe, expect, it } from 'vitest';
import { etcdctlTree } from '../../../../src/cli/etcdctl-tree.ts';
import { flagName, type FlagSpecs } from '../../../../src/cli/flags/index.ts';
import { chooseApi, type Surroundings } from '../../../../src/cli/program/choose-api.ts';
import { findCommand } from '../../../../src/cli/program/program.ts';
import { v2Commands } from '../../../../src/cli/v2/commands/index.ts';
import { v2Globals } from '../../../../src/cli/v2/globals.ts';

const choose = (line: string, given: Partial<Surroundings> = {}) =>
  chooseApi(line.split(' '), { api: undefined, replaces: undefined, hasContext: () => false, ...given });

const OLD = { replaces: '3.3' };
const CONTEXT = { ...OLD, hasContext: () => true };

/** Each spelling of each flag, with a value that looks like a flag. */
const spellings = (specs: FlagSpecs): string[] =>
  Object.entries(specs).flatMap(([key, { short, noValueText }]) =>
    [`--${flagName(key)}`, ...(short ? [`-${short}`] : [])].map((flag) => (noValueText ? flag : `${flag} -x`)),
  );

describe('the choice of the API', () => {
  it.each<[string, Partial<Surroundings>, number]>([
    ['--cacert c --key=k --local cluster-health', { api: '3' }, 2],
    ['backup --data-dir d', {}, 2],
    ['help backup', {}, 2],
    ['--user backup get k', {}, 3],
    ['--prefix backup make-mirror', {}, 3],
    ['-wjson get backup', {}, 3],
    ['put k v', { api: '2' }, 3],
    ['get k --prefix', { api: '2' }, 3],
    ['--cacert=c get k', { api: '2' }, 3],
    ['member promote 1', OLD, 3],
    ['help doctor', OLD, 3],
    ['constructor', OLD, 3],
    ['get -- --prefix', OLD, 2],
    ['get k --endpoints=e', { api: '2' }, 2],
    ['user add u --yes', { api: '2' }, 2],
    ['get k', { ...CONTEXT, api: '2' }, 2],
    ['-C e get k', { ...OLD, api: '3' }, 3],
    ['--ca-file c get k', CONTEXT, 2],
    ['-C e ls', {}, 2],
    ['get k', CONTEXT, 3],
    ['--endpoints e get k', CONTEXT, 2],
    ['get k', OLD, 2],
    ['--version', OLD, 2],
    ['--version', { api: '2' }, 3],
    ['get k', { replaces: '3.4' }, 3],
    ['set k v', {}, 3],
  ])('%s with %j gets v%i', (line, given, api) => expect(choose(line, given)).toBe(api));

  it.each(Object.entries(v2Commands))(
    'on a host that replaces 3.3, %s gets v2 with each of its flags',
    (name, { flags }) => {
      const lines = [
        ...spellings(flags).map((flag) => `${name} ${flag}`),
        ...spellings(v2Globals).map((flag) => `${flag} ${name}`),
      ];
      expect(lines.filter((line) => choose(line, OLD) !== 2)).toEqual([]);
    },
  );

  it('without a setting, no flag of a v3 command selects v2', async () => {
    const lines: string[] = [];
    for (const name of Object.keys(v2Commands)) {
      const { flags = {} } = (await findCommand(etcdctlTree, name.split(' '))) ?? {};
      lines.push(...spellings(flags).flatMap((flag) => [`${flag} ${name}`, `${name} ${flag}`]));
    }
    expect(lines).toContain('--timeout -x watch');
    expect(lines.filter((line) => choose(line) !== 3)).toEqual([]);
  });
});
