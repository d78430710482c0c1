import { describe, expect, it } from 'vitest';
import { globalFlags } from '../../../../src/cli/connection/index.ts';
import { etcdctlTree } from '../../../../src/cli/etcdctl-tree.ts';
import { flagName } from '../../../../src/cli/flags/index.ts';
import { findCommand } from '../../../../src/cli/program/program.ts';
import { v2Hints } from '../../../../src/cli/program/help/v2-hints.ts';
import { v2Commands } from '../../../../src/cli/v2/commands/index.ts';
import { v2Globals } from '../../../../src/cli/v2/globals.ts';
import { textOf } from '../../../support/advice.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';

const run = (line: string, env = {}) => runCli(line.split(' '), fakeClient(), { env });

describe('a command line of the v2 tool', () => {
  it.each([
    ['set a b --ttl 5', 'etcdctl put KEY VALUE', 'put has the same flag'],
    ['rm -r a', 'etcdctl del KEY', '--prefix, with / at the end of the key'],
    ['mk a b', 'put KEY VALUE --if-absent'],
    ['update a b', 'put KEY VALUE --if-mod-rev=REVISION'],
    ['rmdir a', 'no directories'],
    ['mkdir a', 'no directories'],
    ['setdir a', 'no directories'],
    ['updatedir a', 'no directories'],
    ['exec-watch a -- true', 'etcdctl watch KEY -- COMMAND'],
    ['--ca-file c --cert-file=c --key-file k member list', 'v3: --cacert', 'v3: --cert\n', 'v3: --key\n'],
    ['-C a:1 -o json get a', 'v3: --endpoints', 'v3: --write-out'],
    ['--no-sync set a b', 'put KEY VALUE', '--no-sync is a flag'],
    ['--no-sync ls /', '--no-sync is a flag'],
    ['--total-timeout 5s get a -q', '--command-timeout', 'linearizable'],
    ['watch a --recursive --after-index 5', '--prefix', '--rev'],
    ['user remove a', 'etcdctl user delete NAME'],
    ['user grant a --roles r', 'user grant-role USER ROLE'],
    ['role grant r --path /a --read', 'role grant-permission', 'the argument read'],
    ['-v', 'in v3: --version'],
  ])('the v2 command line %s fails, and the error shows the equivalent v3 command', async (line, ...forms) => {
    const { code, out, err } = await run(line, { ETCDCTL_API: '3' });
    expect({ code, out }).toEqual({ code: 1, out: '' });
    for (const form of forms) expect(err).toContain(form);
  });

  it('the error for a v2 command suggests no similarly named command, and does not repeat the password', async () => {
    expect(
      (await run('-u root:secret set a b', { ETCDCTL_API: '3' })).err,
    ).toBe(`Error: unknown command "set" for "etcdctl"
  set is a command of the v2 API; in v3: etcdctl put KEY VALUE
  -u is a flag of the v2 API; in v3: --user
  the two APIs have separate keys. For v2, set ETCDCTL_API=2, and give no command or flag of v3
  to make v2 the default, as in etcdctl 3.3, set ETCDCTL_REPLACES=3.3, or write 3.3 into /etc/etcdctl-replaces
`);
  });

  it.each(['rmdir a', 'rm a --dir', 'del a --dir'])(
    '%s removes only an empty directory, so no hint suggests --prefix',
    async (line) => {
      const { err } = await run(line, { ETCDCTL_API: '3' });
      expect(err).toContain('no directories');
      expect(err.split('Usage:')[0]).not.toContain('--prefix');
    },
  );

  it('a bare set is not run, and its hint names the setting', async () => {
    expect(await run('set a b')).toMatchObject({ code: 1, err: expect.stringContaining('ETCDCTL_REPLACES=3.3') });
  });

  it.each(Object.entries(v2Commands))('each flag that the hints for %s name exists in v3', async (name, command) => {
    const typed = Object.entries({ ...v2Globals, ...command.flags }).flatMap(([key, { short }]) => [
      `--${flagName(key)}`,
      `-${short}`,
    ]);
    const forms = v2Hints(name, typed, () => false).map((hint) => textOf(hint).replace(/.*?in v3: /, ''));
    const equivalent = /^etcdctl (\w+)/.exec(forms[0]!)?.[1] ?? name.split(' ')[0]!;
    for (const form of forms) {
      const { flags } = (await findCommand(etcdctlTree, [/\b(get) --/.exec(form)?.[1] ?? equivalent])) ?? {
        flags: globalFlags,
      };
      const known = Object.keys(flags).map((key) => `--${flagName(key)}`);
      expect(known, form).toEqual(expect.arrayContaining(form.match(/--[a-z][\w-]*/g) ?? []));
    }
  });

  it.each(['ls --timeout=1s -r --bogus', 'constructor', 'get a --bogus -- --ca-file'])(
    'the command line %s is not mistaken for a v2 command',
    async (line) => {
      expect((await run(line)).err).not.toContain('v2');
    },
  );

  it('the hint for a v2 environment variable names the v3 variable that replaces it', async () => {
    expect((await run('get a', { ETCDCTL_CA_FILE: 'ca.crt' })).err).toContain('in v3: ETCDCTL_CACERT');
  });

  it('member update with a v2-style URL argument suggests --peer-urls', async () => {
    expect((await run('member update a1 https://127.0.0.1:1')).err).toContain('--peer-urls=https://127.0.0.1:1');
  });
});
