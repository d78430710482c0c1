/** What --debug shows in both builds, and how a process reports an error that nothing has caught. */
import { describe, expect, it } from 'vitest';
import { startCluster } from '../../../src/embed/index.ts';
import { run, type RunOptions } from '../../support/processes/run.ts';
import { builtFile, onNode } from './standalone/file.ts';

async function start(argv: RunOptions['argv'], options: Omit<RunOptions, 'argv'> = {}) {
  const env = { PATH: process.env['PATH'], ...options.env };
  const { exitCode, stdout, stderr, stepFailure } = await run({ ...options, argv, env });
  expect(stepFailure, String(stderr)).toBeUndefined();
  return { exitCode, out: String(stdout), err: String(stderr) };
}

describe.each([
  ['Node', onNode],
  ['standalone', builtFile],
])('the %s build', (_, pathOf) => {
  it('a stack trace has the names of the functions, and leaves the exit code as it is', async () => {
    const args = ['snapshot', 'status', 'missing.db'];
    const plain = await start([pathOf('etcdutl'), ...args]);
    for (const { exitCode, err } of [
      await start([pathOf('etcdutl'), ...args], { env: { ETCDCTL_DEBUG: 'true' } }),
      await start([pathOf('etcdctl'), '--debug', ...args]),
    ]) {
      expect(err).toContain(plain.err);
      expect(err).toMatch(/^ {4}at openSource\d* \(/m);
      expect(exitCode).toBe(plain.exitCode);
    }
  });

  it('the trace shows a failed connection and its retry', async () => {
    const { err } = await start([pathOf('etcdctl'), '--debug', '--endpoints=127.0.0.1:1', 'watch', 'a'], {
      steps: [{ waitFor: /cannot connect.*cannot connect/s, in: 'stderr' }, { signal: 'SIGTERM' }],
    });
    expect(err).toMatch(/127.0.0.1:1: connecting without TLS\n.*127.0.0.1:1: cannot connect \(connect, ECONNREFUSED\)/);
  });

  it('the trace shows where a watch resumes, but no password, token, key or value', async () => {
    await using cluster = await startCluster({ auth: { rootPassword: 'secret' }, data: { 'secret-key': 'secret-1' } });
    const endpoint = cluster.endpoints.join().replace('//', '//a:secret@');
    const flags = ['--debug', `--endpoints=${endpoint}`, '--user=root:secret'];
    const { out, err } = await start([pathOf('etcdctl'), ...flags, 'watch', 'secret-key', '--rev=1'], {
      shell: async () => cluster.clients.disconnect(),
      steps: [
        { waitFor: /secret-1/ },
        { shell: 'disconnect' },
        { waitFor: /watching from.*watching from.*\n/s, in: 'stderr' },
        { signal: 'SIGTERM' },
      ],
    });
    expect(out).toBe('PUT\nsecret-key\nsecret-1\n');
    expect(err).toMatch(
      /: connected.*Authenticate answered.*from revision 1.*Watch ended.*: connected.*from revision [23]/s,
    );
    expect(err).toContain(': connection lost');
    expect(err).not.toMatch(/secret|[a-zA-Z]{16}\.\d/);
  });
});

it.each(['queueMicrotask(fail)', 'Promise.resolve().then(fail)'])(
  'an uncaught error from %s is reported as a bug',
  async (call) => {
    const script = `const fail = () => null.field;
    process.argv = ['node', 'etcdctl', 'watch', 'a', '--endpoints=127.0.0.1:1'];
    process.on('newListener', (name) => name === 'uncaughtException' && ${call});
    require(${JSON.stringify(onNode('etcdctl'))})('etcdctl');`;
    const { exitCode, err } = await start([process.execPath, '--eval', script]);
    expect(err).toMatch(/^Error: Cannot read properties of null.*\n {2}This is a bug in this program/m);
    expect(exitCode).toBe(1);
  },
);
