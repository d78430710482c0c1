import { describe, expect, it } from 'vitest';
import { runCli } from '../../../support/cli.ts';
import { fakeClient } from '../../../support/fake-client.ts';

const run = (line: string, env = {}) => runCli(line.split(' '), fakeClient(), { env });

describe('a command line of the v2 tool', () => {
  it.each([
    ['cluster-health', 'etcdctl endpoint health --cluster'],
    ['set a b --ttl 5', 'etcdctl put KEY VALUE', 'put has the same flag'],
    ['rm -r a', 'etcdctl del KEY', '--prefix'],
    ['mk a b', 'put KEY VALUE --if-absent'],
    ['update a b', 'put KEY VALUE --if-mod-rev=REVISION'],
    ['rmdir a', '--prefix'],
    ['mkdir a', 'no directories'],
    ['setdir a', 'no directories'],
    ['updatedir a', 'no directories'],
    ['backup --data-dir d', 'etcdctl snapshot save FILE'],
    ['exec-watch a -- true', 'etcdctl watch KEY -- COMMAND'],
    ['--ca-file c --cert-file=c --key-file k member list', 'v3: --cacert', 'v3: --cert\n', 'v3: --key\n'],
    ['-C a:1 -o json get a', 'v3: --endpoints', 'v3: --write-out'],
    ['--no-sync cluster-health', 'endpoint health', '--no-sync is a flag'],
    ['--no-sync ls /', '--no-sync is a flag'],
    ['--total-timeout 5s get a -q', '--command-timeout', 'linearizable'],
    ['watch a --recursive --after-index 5', '--prefix', '--rev'],
    ['user remove a', 'etcdctl user delete NAME'],
    ['user grant a --roles r', 'user grant-role USER ROLE'],
    ['role grant r --path /a --read', 'role grant-permission', 'the argument read'],
    ['-v', 'in v3: --version'],
  ])('the v2 command line %s fails, and the error shows the equivalent v3 command', async (line, ...forms) => {
    const { code, out, err } = await run(line);
    expect({ code, out }).toEqual({ code: 1, out: '' });
    for (const form of forms) expect(err).toContain(form);
  });

  it('the error for a v2 command suggests no similarly named command, and does not repeat the password', async () => {
    expect((await run('-u root:secret set a b')).err).toBe(`Error: unknown command "set" for "etcdctl"
  set is a command of the v2 API; in v3: etcdctl put KEY VALUE
  -u is a flag of the v2 API; in v3: --user
  keys of the v2 API are not visible in v3
`);
  });

  it('with ETCDCTL_API=2 set, the error for a v2 command still shows the equivalent v3 command', async () => {
    expect((await run('rm a', { ETCDCTL_API: '2' })).err).toMatch(/API=2 is not supported.*\n.*etcdctl del KEY/);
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
