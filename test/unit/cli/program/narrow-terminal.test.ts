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
const wordsOf = (text: string): string[] => text.split(/\s+/).filter((word) => word !== '\\');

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
        expect.soft(wordsOf(out), line).toEqual(wordsOf((await runOffline(tool, line.split(' '))).out));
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
    expect((await runCli(['get', '/app', '--prefx'], undefined)).err).toContain('Usage:\n  etcdctl get [options]');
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
  const status = async (answer: (index: number) => ReturnType<typeof healthy> | ClientError): Promise<string> => {
    const argv = ['endpoint', 'status', '-w', 'table', `--endpoints=${endpoints.join()}`];
    const run = await runCli(
      argv,
      (config) => fakeClient({ maintenance: { status: answer(endpoints.indexOf(config.endpoints[0]!)) } }),
      terminal,
    );
    expect(tooWide(run.out)).toEqual([]);
    return run.out;
  };

  it('at 80 columns, endpoint status shows three members in two tables and one line', async () => {
    const out = await status(healthy);
    expect(out.trimEnd().split('\n')).toHaveLength(15);
    expect(out).toMatch(/101:2379 │ 8e9e05c52164694d │ +3.6.12 │ +120 MB │ +true │/);
    expect(out).toMatch(/103:2379 │ +90 MB │ +25% │ +112 │ 123456789 │ 123456788 │/);
    expect(out).toContain('All endpoints: storage version 3.6.0, quota 2.1 GB\n');
  });

  it('at 80 columns, endpoint status lists learners, alarms and failures below the tables', async () => {
    const answers = [
      { ...healthy(0), errors: ['alarm:NOSPACE'] },
      { ...healthy(1), isLearner: true },
      new ClientError('rpc', 'context deadline exceeded'),
    ];
    expect((await status((index) => answers[index]!)).split('┘\n').at(-1)).toBe(
      `All endpoints that answered: storage version 3.6.0, quota 2.1 GB
${endpoints[0]}: error: alarm:NOSPACE
${endpoints[1]}: learner
${endpoints[2]}: error: context deadline exceeded
`,
    );
  });
});
