import { describe, expect, it } from 'vitest';
import { ClientError } from '../../../../src/client/index.ts';
import { etcdctlTree } from '../../../../src/cli/etcdctl-tree.ts';
import { etcdutlTree } from '../../../../src/cli/etcdutl-tree.ts';
import { runCli, runOffline } from '../../../support/cli.ts';
import { allCommands } from '../../../support/command-tree.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';

const terminal = { tty: true, columns: 80, env: { NO_COLOR: '1' } };
/** A single word is never broken, so that it can be copied. */
const tooWide = (text: string): string[] =>
  text.split('\n').filter((line) => line.length > 80 && line.trim().includes(' '));
const wordsOf = (text: string): string[] => text.split(/\s+/).filter((word) => word !== '\\' && word !== '#');

describe('help on a terminal of 80 columns', () => {
  it.each([
    ['etcdctl', etcdctlTree, ['options', 'help recovery']],
    ['etcdutl', etcdutlTree, ['help recovery']],
  ] as const)(
    'every help page of %s fits 80 columns, and has the same words as in a pipe',
    async (tool, tree, more) => {
      const parents = (tree.children ?? []).filter(({ children }) => children !== undefined).map(({ name }) => name);
      const commands = [...parents, ...(await allCommands(tree)).map(([name]) => name)];
      for (const line of ['--help', ...more, ...commands.map((name) => `${name} --help`)]) {
        const { out } = await runOffline(tool, line.split(' '), terminal);
        expect.soft(tooWide(out), line).toEqual([]);
        // `help recovery` puts the present time into the names of files.
        const timeless = (text: string) => wordsOf(text.replaceAll(/\d{8}T\d{6}Z/g, 'TIME'));
        expect.soft(timeless(out), line).toEqual(timeless((await runOffline(tool, line.split(' '))).out));
      }
    },
  );
});

describe('a usage error', () => {
  it('on a terminal, a usage error prints only the error, a hint and a pointer to --help', async () => {
    const { err } = await runCli(['get', '/app', '--prefx'], undefined, terminal);
    expect(err).toBe("Error: unknown flag: --prefx\n  did you mean --prefix?\nRun 'etcdctl get --help' for usage.\n");
  });

  it('in a pipe, a usage error is followed by the full usage', async () => {
    expect((await runCli(['get', '/app', '--prefx'], undefined)).err).toContain('Usage:\n  etcdctl get <key>');
  });

  it.each(['get k --quorum --sort', 'watch k --forever', 'mk k v --ttl=5'])(
    'the hints for the usage error in %s fit 80 columns',
    async (line) => {
      const { err } = await runCli(line.split(' '), undefined, terminal);
      expect(err).toContain('v2 API');
      expect(tooWide(err)).toEqual([]);
    },
  );
});

describe('endpoint status -w table on a terminal of 80 columns', () => {
  const endpoints = [1, 2, 3].map((n) => `https://192.168.100.10${n}:2379`);
  const healthy = (index: number) => ({
    header: { member_id: 0x8e9e05c52164694dn + BigInt(index) },
    leader: 0x8e9e05c52164694dn,
    version: '3.6.12',
    storageVersion: '3.6.0',
    dbSize: 120_000_000n,
    dbSizeInUse: 90_000_000n,
    dbSizeQuota: 2_147_483_648n,
    raftTerm: 112n,
    raftIndex: 123_456_789n,
    raftAppliedIndex: 123_456_788n,
  });
  const status = async (
    answer: (index: number) => ReturnType<typeof healthy> | ClientError,
    domain: string | ClientError = 'tj-test',
  ) => {
    const argv = ['endpoint', 'status', '-w', 'table', `--endpoints=${endpoints.join()}`];
    const members = endpoints.map((url, at) => ({
      ID: healthy(at).header.member_id,
      name: `master-${at + 1}.${String(domain)}`,
      clientURLs: [url],
    }));
    const cluster = { memberList: domain instanceof ClientError ? domain : { members } };
    const run = await runCli(
      argv,
      (config) => fakeClient({ cluster, maintenance: { status: answer(endpoints.indexOf(config.endpoints[0]!)) } }),
      terminal,
    );
    expect(tooWide(run.out)).toEqual([]);
    expect(run.out.match(/┌/g)).toHaveLength(1);
    return run;
  };

  it('endpoint status shows one table with names, roles and the share of the quota', async () => {
    const { out } = await status(healthy);
    expect(out.trimEnd().split('\n')).toHaveLength(7);
    expect(out).toMatch(/master-1.tj-test │ leader +│ 3.6.12 +│ 120 MB │ +90 MB │ +5% │ +│/);
    expect(out).toMatch(/master-3.tj-test │ follower │.* 5% │ +1 │/);
  });

  it('long names are wrapped, and endpoints stand for names that cannot be read', async () => {
    expect((await status(healthy, 'eu-west-1.compute.internal')).out).toContain('master-2.eu-west');
    const { out, code } = await status(healthy, new ClientError('rpc', 'etcdserver: permission denied'));
    expect({ out, code }).toEqual({ out: expect.stringContaining('https://192.168'), code: 0 });
  });

  it('an alarm and a failure stand once, below the table', async () => {
    const errors = ['memberID:1 alarm:NOSPACE ', 'memberID:2 alarm:NOSPACE '];
    const answers = [
      { ...healthy(0), errors },
      { ...healthy(1), errors, isLearner: true },
      new ClientError('rpc', 'context deadline exceeded', { obstacle: 'connection' }),
    ];
    const { out, err, code } = await status((index) => answers[index]!);
    expect(out).toMatch(/master-2.tj-test │ learner [^]*master-3.tj-test │ down /);
    expect(out.split('┘\n').at(-1)).toBe('alarm NOSPACE: writes are refused\n');
    expect({ code, errors: err.match(/deadline/g) }).toEqual({ code: 1, errors: ['deadline'] });
  });

  it('a member that refuses this client is not called down', async () => {
    const refusal = new ClientError('rpc', 'context deadline exceeded', { obstacle: 'certificate' });
    expect((await status((index) => (index === 2 ? refusal : healthy(index)))).out).toMatch(/3.tj-test │ unknown /);
  });
});
