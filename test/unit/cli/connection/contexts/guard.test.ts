import { beforeEach, describe, expect, it } from 'vitest';
import { etcdctlTree } from '../../../../../src/cli/etcdctl-tree.ts';
import { ClientError } from '../../../../../src/client/index.ts';
import { runCli } from '../../../../support/cli.ts';
import { unlistedExamples } from '../../../../support/command-tree.ts';
import { fakeClient } from '../../../../support/fakes/fake-client.ts';
import type { FakeIoOptions } from '../../../../support/fakes/fake-io.ts';
import { Home } from '../../../../support/home.ts';

let home: Home;
beforeEach(() => {
  home = new Home();
  home.write('prod', { endpoints: ['https://127.1.0.1:2379', '127.1.0.2:2479'], protected: true });
  home.write('dev', { endpoints: ['https://127.1.1.1:2379'] });
});

const run = async (argv: readonly string[], options: FakeIoOptions = {}) => {
  const client = fakeClient({ kv: { range: {}, put: {} } });
  const { code, err } = await runCli(argv, client, { ...options, env: { ...home.env, ...options.env } });
  return { code, err, calls: client.calls.length };
};

describe('a command that changes something', () => {
  it('a write names its context and endpoints on a terminal', async () => {
    home.use('dev');
    expect(await run(['put', 'a', 'b'], { tty: true })).toEqual({ code: 0, err: 'dev: 127.1.1.1\n', calls: 1 });
    expect(await run(['put', 'a', 'b'])).toEqual({ code: 0, err: '', calls: 1 });
    expect(await run(['get', 'a', '--prefix'], { tty: true })).toEqual({ code: 0, err: '', calls: 1 });
    expect(await run(['put', 'a', 'b', '--endpoints=x:1'], { tty: true })).toEqual({ code: 0, err: '', calls: 1 });
  });

  it.each([
    ['prod\n', 0, 1],
    ['y\n', 1, 0],
    ['\n', 1, 0],
    ['', 1, 0],
  ])("a write in a protected context requires typing the context's name: %j", async (stdin, code, calls) => {
    const seen = await run(['put', 'a', 'b', '--context=prod'], { tty: true, stdin });
    expect(seen).toMatchObject({ code, calls });
    expect(seen.err).toContain('prod: 127.1.0.1, 127.1.0.2:2479\nThis context is protected.\nType prod to go on: ');
  });

  it('a write in a protected context requires --yes without a terminal', async () => {
    home.use('prod');
    expect(await run(['put', 'a', 'b'])).toEqual({
      code: 1,
      calls: 0,
      err: 'Error: the context prod is protected: nothing was done\n  hint: give --yes to change prod: 127.1.0.1, 127.1.0.2:2479\n',
    });
    expect(await run(['put', 'a', 'b', '--yes'])).toEqual({ code: 0, err: '', calls: 1 });
    expect(await run(['get', 'a'])).toEqual({ code: 0, err: '', calls: 1 });
  });

  it('the error of a failed request names the context', async () => {
    home.use('dev');
    const client = fakeClient({ kv: { range: new ClientError('rpc', 'context deadline exceeded') } });
    const { err } = await runCli(['get', 'a'], client, { env: home.env });
    expect(err).toBe('Error: context deadline exceeded\n  the connection settings came from the context dev\n');
  });
});

it('a write says so if its context has no endpoints', async () => {
  home.write('typo', { endpoint: 'x:1' });
  const err = expect.stringContaining('writing to the default endpoint, because the context typo has no endpoints');
  expect(await run(['put', 'a', 'b', '--context=typo'])).toEqual({ code: 0, calls: 1, err });
});

it.each([
  [['--context=dev', '--endpoints=127.1.1.1:2379'], {}],
  [['--context=', '--user=a:b'], {}],
  [['--user=a:b'], { ETCDCTL_CONTEXT: '' }],
  [['--endpoints=127.1.0.1:2379'], {}],
  [[], { ETCDCTL_ENDPOINTS: 'x:1' }],
])('a protected current context does not stop a script that names its own cluster: %j %j', async (argv, env) => {
  home.use('prod');
  expect(await run(['put', 'a', 'b', ...argv], { env })).toEqual({ code: 0, calls: 1, err: '' });
});

it('on a terminal, a write warns but does not prompt if ETCDCTL_ENDPOINTS points outside the current context', async () => {
  const options = { env: { ETCDCTL_ENDPOINTS: 'x:1,127.1.0.1:2379' }, tty: true };
  expect(await run(['put', 'a', 'b'], options)).toEqual({ code: 0, calls: 1, err: '' });
  home.use('prod');
  const err = 'Warning: writing to x:1, which is not in the context prod: ETCDCTL_ENDPOINTS is set\n';
  expect(await run(['put', 'a', 'b'], options)).toEqual({ code: 0, calls: 1, err });
});

const writes =
  `alarm disarm; alarm resolve; auth disable; auth enable; check datascale; check perf; compaction 1; defrag;
  defrag --cluster; del a; del a --prefix; del a --glob; del a --if-value=b; mv a b; put a b --if-absent;
  downgrade cancel; downgrade enable 3.6; elect a b; import file; 
  lease revoke 1; lock a; make-mirror 127.1.0.1:2379; member add a --peer-urls=http://127.0.0.1:1; member promote 1;
  member remove 1; member replace a --peer-urls=http://127.0.0.1:1;
  member update 1 --peer-urls=http://127.0.0.1:1; move-leader 1; put a b; role add a;
  role delete a; role grant-permission a read k; role revoke-permission a k; rollback --undo-rev=2; txn; user add a:b; user delete a;
  user grant-role a b; user passwd a; user revoke-role a b`.split(/;\s+/);

/**
 * The remaining commands that declare `mutatesCluster`. readers.test.ts checks the commands that declare themselves
 * read-only.
 */
const otherWrites = await unlistedExamples(
  etcdctlTree,
  (name, { mutatesCluster }) => !mutatesCluster || writes.some((line) => line.startsWith(name)),
);

describe('a protected context', () => {
  const refused = { code: 1, configs: [], err: expect.stringContaining('is protected: nothing was done') };

  it.each([...writes, ...otherWrites.map(({ line }) => line)])('refuses %s before it connects', async (line) => {
    expect(await runCli(['--context=prod', ...line.split(' ')], undefined, home)).toMatchObject(refused);
  });

  it.each([
    ['put a b --user=a:b', {}],
    ['put a b --endpoints=x:1,127.1.0.2:2479', { ETCDCTL_CONTEXT: 'prod' }],
    ['put a b --context=prod --only-endpoints=x:1', {}],
    ['put a b --context=dev --only-endpoints=127.1.0.2:2479', {}],
    ['make-mirror --context=dev HTTP://127.1.0.2:2479/', {}],
    ['make-mirror --endpoints=x:1 [::1]:2379', {}],
    ['make-mirror --endpoints=x:1 http://[127.0.0.1]:2379', {}],
  ])('the command %s with the variables %j cannot bypass the protection of a context', async (line, env) => {
    home.write('local', { endpoints: [' localhost:2379'], protected: true });
    home.use('local');
    expect(await runCli(line.split(' '), undefined, { env: { ...home.env, ...env } })).toMatchObject(refused);
  });

  it.each([
    'del a --dry-run',
    'put a b --dry-run',
    'mv a b --dry-run',
    'edit a --dry-run',
    'defrag --cluster --dry-run',
    'elect -l a',
    'make-mirror 127.1.1.1:2379',
  ])('a protected context allows %s', async (line) => {
    expect((await runCli(['--context=prod', ...line.split(' ')], undefined, home)).configs).not.toEqual([]);
  });
});

it('a write prompts only once if --context and --only-endpoints refer to two different protected contexts', async () => {
  home.write('other', { endpoints: ['127.0.0.1:1'], protected: true });
  const argv = ['put', 'a', 'b', '--context=prod', '--only-endpoints=127.0.0.1:1'];
  expect(await run(argv, { tty: true, stdin: 'prod\n' })).toMatchObject({ code: 0, calls: 1 });
});

it.each([
  ['--context=dev', new Error('failed')],
  ['--cacert=ca', new ClientError('rpc', 'failed')],
])('an error does not name a context that the command did not use: %s', async (flag, put) => {
  home.use('dev');
  const { err } = await runCli(['put', 'a', 'b', flag], fakeClient({ kv: { put } }), home);
  expect(err).toMatch(/Error: failed\n$/);
});

describe.each([
  ['has a password that others can read', '{"endpoints":["[::1]:1","a:1"],"password":"p","protected":true}'],
  ['has a later version', '{"version":9,"endpoints":["[::1]:1", "a:1"],"user":"b:1","protected":true}'],
  ['is not valid JSON', '{"endpoints": "[::1]:1,a:1", "b:1": 1, "protected": true,'],
])('a context whose file %s', (reason, text) => {
  beforeEach(() => void home.write('refused', text, 0o644));
  const put = (endpoint: string) => run(['put', 'k', 'v', '--context=dev', `--only-endpoints=${endpoint}`]);

  it.each(['a:1', '[::1]:1'])(`a context whose file ${reason} still protects %s`, async (endpoint) => {
    const err = expect.stringContaining('the context refused is protected');
    expect(await put(endpoint)).toEqual({ code: 1, calls: 0, err });
  });

  it(`a context whose file ${reason} does not block a write to another cluster`, async () => {
    expect(await put('b:1')).toMatchObject({ code: 0, calls: 1 });
  });

  it(`context ls shows the protection of a context whose file ${reason}`, async () => {
    expect((await runCli(['context', 'ls'], undefined, { env: home.env })).out).toMatch(/refused .* protected\n/);
  });
});

it('a write to given endpoints warns of a context whose file cannot be read', async () => {
  home.write('large', ' '.repeat(2 ** 20 + 1));
  expect(await run(['put', 'k', 'v', '--context=dev', '--only-endpoints=b:1'])).toMatchObject({
    code: 0,
    err: expect.stringContaining('the file of the context large cannot be read, so its protection is not checked'),
  });
});
