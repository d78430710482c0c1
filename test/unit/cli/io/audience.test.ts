import { describe, expect, it } from 'vitest';
import { fromProc, fromPs, isShellJob, type ProcessFacts } from '../../../../src/cli/process/shell-job.ts';
import { isGoCommandLine } from '../../../../src/cli/program/go-commands.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';

const client = () =>
  fakeClient({
    kv: { deleteRange: { deleted: 0n }, range: { kvs: [], count: 0n } },
    cluster: { memberList: { members: [{ ID: 1n, name: 'm'.repeat(90), peerURLs: [], clientURLs: [] }] } },
  });
const behindExec = { tty: true, isBehindExec: true };

describe('who gets hints', () => {
  it.each([
    ['get /app/*', {}],
    ['del /app/*', {}],
    ['del k', { ETCDCTL_UNKNOWN: '1' }],
  ])('"%s" with the variables %j adds a line at a shell, and none behind kubectl exec -it', async (line, env) => {
    expect((await runCli(line.split(' '), client(), { tty: true, env })).err).not.toBe('');
    expect(await runCli(line.split(' '), client(), { ...behindExec, env })).toMatchObject({ code: 0, err: '' });
  });

  it('a flag that Go lacks allows a remark behind kubectl exec -it', async () => {
    expect((await runCli(['del', 'k', '--dry-run'], client(), behindExec)).err).toContain('nothing was deleted');
  });

  it('a run that fails behind kubectl exec -it shows its warnings, without colour', async () => {
    const { err } = await runCli(['put', 'k', 'v'], undefined, { ...behindExec, env: { ETCDCTL_UNKNOWN: '1' } });
    expect(err).toMatch(/^Warning: unrecognized environment variable ETCDCTL_UNKNOWN\nError: /);
  });

  it('a terminal without a size gets the same table as a pipe', async () => {
    const table = async (options: object) => (await runCli(['member', 'list', '-w', 'table'], client(), options)).out;
    expect(await table(behindExec)).toBe(await table({}));
    expect(await table({ tty: true })).not.toBe(await table({}));
  });

  it.each([
    ['etcdctl', 'put', ['prevKv', 'endpoints'], true],
    ['etcdctl', 'put', ['ttl'], false],
    ['etcdctl', 'get', ['context'], false],
    ['etcdctl', 'snapshot restore', ['dataDir', 'cacert'], true],
    ['etcdctl', 'defrag', ['dataDir'], true],
    ['etcdctl', 'doctor', [], false],
    ['etcdutl', 'snapshot status', ['writeOut'], true],
  ])('Go accepts %s %s with the flags %j: %s', (tool, command, given, expected) => {
    expect(isGoCommandLine(tool, command, given)).toBe(expected);
  });
});

describe('the test for an interactive shell', () => {
  /** Each process is the child of the previous one. The first process leads the session. */
  const decide = (...chain: [name: string, group: number, session?: number][]): boolean => {
    const facts = chain.map(([name, group, session = 1], at): ProcessFacts => ({ name, group, session, parent: at }));
    return isShellJob(chain.length, (pid) => facts[pid - 1]);
  };

  it.each<[string, boolean, Parameters<typeof decide>]>([
    [
      'a command typed into bash',
      true,
      [
        ['bash', 1],
        ['etcdctl', 2],
      ],
    ],
    [
      'a command typed into a login shell of macOS',
      true,
      [
        ['-zsh', 1],
        ['etcdctl', 2],
      ],
    ],
    [
      'a command typed behind sudo',
      true,
      [
        ['bash', 1],
        ['sudo', 2],
        ['sudo', 3, 3],
        ['etcdctl', 4, 3],
      ],
    ],
    [
      'a command in a script',
      false,
      [
        ['bash', 1],
        ['sh', 2],
        ['etcdctl', 2],
      ],
    ],
    ['a command behind kubectl exec -it', false, [['etcdctl', 1]]],
    [
      'a command behind ssh -t and sudo',
      false,
      [
        ['sshd', 1],
        ['sudo', 2, 2],
        ['sudo', 3, 3],
        ['etcdctl', 4, 3],
      ],
    ],
    [
      'a command behind docker run -it --init',
      false,
      [
        ['docker-init', 1],
        ['etcdctl', 2],
      ],
    ],
    [
      'a command behind setsid',
      false,
      [
        ['bash', 1],
        ['etcdctl', 2, 2],
      ],
    ],
  ])('%s is the job of an interactive shell: %s', (_title, expected, chain) => {
    expect(decide(...chain)).toBe(expected);
  });

  it.each([
    ['', true],
    ['-il', true],
    ['--login -o vi', true],
    ['-norc', true],
    ['--init-file /Applications/An Editor/init.sh', true],
    ['-C source init.fish', true],
    ['--env-config env.nu --config config.nu', true],
    ['ash', true],
    ['-s argument', true],
    ['--emulate sh', true],
    ['--features qmark-noglob', true],
    ['sh check.sh', false],
    ['-i deploy.sh -s prod --config x', false],
    ['-ic e', false],
    ['-i -c e', false],
    ['--rcfile aliases -ic e', false],
    ['--command=e', false],
    ['check.sh', false],
    ['--noprofile -eo pipefail check.sh', false],
  ])('a job of a shell with the arguments "%s" counts as typed by a person: %s', (words, expected) => {
    const shell = { name: 'bash', parent: 0, group: 1, session: 1, args: () => words.split(' ') };
    expect(isShellJob(2, (pid) => (pid === 1 ? shell : { name: 'etcdctl', parent: 1, group: 2, session: 1 }))).toBe(
      expected,
    );
  });

  it('ps and /proc give the same facts about a process', ({ skip }) => {
    const [proc, ps] = [fromProc(process.pid), fromPs(process.pid)];
    if (proc === undefined || ps === undefined) skip('needs /proc and /bin/ps');
    expect(proc).toMatchObject({ ...ps, args: expect.any(Function), parent: process.ppid });
    expect(ps?.args?.().join(' ')).toBe(proc?.args?.().join(' ').trim());
  });
});
