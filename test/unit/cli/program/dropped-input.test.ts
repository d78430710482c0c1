import { expect, it } from 'vitest';
import { etcdctlTree } from '../../../../src/cli/etcdctl-tree.ts';
import { etcdutlTree } from '../../../../src/cli/etcdutl-tree.ts';
import { argumentCount } from '../../../../src/cli/program/mistakes.ts';
import { runCli, runOffline } from '../../../support/cli.ts';
import { allCommands, examplesOf } from '../../../support/command-tree.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';

const REFUSAL = /(too many|is mistyped): nothing was done/;

const errorsOf = async (line: string, options = {}) => (await runCli(line.split(' '), undefined, options)).err;

const SHELL = { tty: true };
const SCRIPTS = [{}, { tty: true, isBehindExec: true }];

it.each([
  ['etcdctl', etcdctlTree],
  ['etcdutl', etcdutlTree],
] as const)(
  'each command of %s refuses a surplus word at a shell, and a flag with a typographic dash',
  async (tool, tree) => {
    for (const [name, { usage }] of await allCommands(tree)) {
      const words = name.split(' ');
      const mistyped = await runOffline(tool, [...words, '–help'], SHELL);
      expect
        .soft(mistyped, name)
        .toMatchObject({ code: 128, out: '', err: expect.stringContaining('typographic dash') });
      const { most } = argumentCount(usage);
      if (most === Infinity) continue;
      // The example has valid arguments, so that no other mistake hides the surplus.
      const example = examplesOf(`${tool} ${name}`).find(
        (line) => line.startsWith(`${tool} ${name}`) && !/[|<>'"$]|--log/.test(line),
      );
      const line = [...(example?.split(' ').slice(1) ?? words), ...Array.from({ length: most + 1 }, () => 'surplus')];
      const { code, out, err } = await runOffline(tool, line, SHELL);
      expect.soft({ isRefused: code !== 0, out }, name).toEqual({ isRefused: true, out: '' });
      expect.soft(err, name).toMatch(/arg(ument|\(s\))|takes|needs|requires|expects|provide|only one/i);
      expect.soft(err, name).not.toContain('unexpected connection');
    }
  },
);

it.each([
  'defrag m1',
  'member list m1',
  'role grant-permission r read a b c',
  'get a b c',
  'watch a b c',
  'watch a b c -- x',
  'get a –keys-only',
  'endpoint health --cluster false',
  '-C http://127.0.0.1:1 rm a b',
  '-C http://127.0.0.1:1 rm a –recursive',
])('"%s" is refused at a shell, and runs in a script as it does with Go', async (line) => {
  expect(await errorsOf(line, SHELL)).toMatch(REFUSAL);
  for (const script of SCRIPTS) expect(await errorsOf(line, script)).not.toMatch(REFUSAL);
});

it.each([
  'put k a b --ttl=1m',
  'put k v –dry-run',
  'put k v –ttl=1m',
  'del k —yes',
  'get a b c --only-endpoints=127.0.0.1:1',
  'ls a –keys-only –help',
  'defrag m1 --dry-run',
  '-C http://127.0.0.1:1 rm a b --yes',
  '-C http://127.0.0.1:1 rm a –yes',
])('"%s" is refused in a script too, because Go has no such line', async (line) =>
  expect(await errorsOf(line)).toMatch(REFUSAL),
);

it('put refuses a value of several words at an interactive shell, and stores the first word in a script', async () => {
  const put = async (options: object) => {
    const client = fakeClient({ kv: { put: {} } });
    const { code, err } = await runCli(['put', 'k', 'my', 'secret'], client, options);
    return {
      code,
      err,
      values: client.requests('kv.put').map((put) => Buffer.from((put as { value: Uint8Array }).value).toString()),
    };
  };
  const refused = await put({ tty: true });
  expect(refused).toEqual({ code: 128, err: expect.stringContaining('needs quotes'), values: [] });
  expect(refused.err).not.toContain('secret');
  for (const script of [{}, { tty: true, isBehindExec: true }])
    expect(await put(script)).toEqual({ code: 0, err: '', values: ['my'] });
});

it.each([
  'put k v',
  'lock l sh -c x',
  'watch a b -- x y',
  'help member add',
  'doctor --log a b',
  'snapshot verify a b',
  'endpoint status --cluster true',
  'endpoint health --endpoints 127.0.0.1:1 127.0.0.1:2',
  'put k -- –dry-run',
  'put k v --ttl=1m ',
])('"%s" is accepted at a shell, because no word is dropped', async (line) =>
  expect(await errorsOf(line, { tty: true })).not.toMatch(REFUSAL),
);

it.each([
  ['etcdctl', etcdctlTree],
  ['etcdutl', etcdutlTree],
] as const)('each command of %s that lacks its argument shows a person an example', async (tool, tree) => {
  for (const [name, { usage }] of await allCommands(tree)) {
    if (argumentCount(usage).least === 0 && !['watch', 'compaction'].includes(name)) continue;
    expect
      .soft((await runOffline(tool, name.split(' '), { tty: true, columns: 200 })).err, name)
      .toContain(examplesOf(`${tool} ${name}`)[0]);
  }
});

it.each([
  ['my long secret\n', true],
  [' my\n', true],
  ['my\r\n', false],
  ['my', false],
])('the password %j from stdin is stored as "my", with a warning: %s', async (stdin, isWarned) => {
  for (const [command, method] of [
    ['add', 'auth.userAdd'],
    ['passwd', 'auth.userChangePassword'],
  ] as const) {
    const client = fakeClient({ auth: { userAdd: {}, userChangePassword: {} } });
    const { err } = await runCli(['user', command, 'u', '--interactive=false'], client, { stdin });
    expect(client.requests(method)).toMatchObject([{ password: 'my' }]);
    expect(err).toMatch(isWarned ? /first word.*\n.*etcdctl user passwd u\n$/ : /^$/);
    expect(err).not.toContain('secret');
  }
});

it.each([
  ['user add root:', ''],
  ['user add root --interactive=false', '\n'],
  ['user passwd root --interactive=false', '\n'],
  ['ETCDCTL_API=2 user add root:', ''],
])('"%s" is refused, because root would get an empty password', async (line, stdin) => {
  const [api, words] = line.startsWith('ETCDCTL') ? ['2', line.split(' ').slice(1)] : ['3', line.split(' ')];
  const argv = ['--endpoints=http://127.0.0.1:1', ...(api === '2' ? ['--no-sync'] : []), ...words];
  const { err, configs } = await runCli(argv, undefined, { stdin, env: { ETCDCTL_API: api } });
  expect({ err, configs }).toEqual({ err: expect.stringContaining('root would get an empty password'), configs: [] });
});

it('another user than root may get an empty password, and --no-password sends a password that nobody knows', async () => {
  const client = fakeClient({ auth: { userAdd: {} } });
  for (const words of [['alice:'], ['root', '--no-password'], ['bob', '--no-password']])
    expect(await runCli(['user', 'add', ...words], client)).toMatchObject({ code: 0, err: '' });
  const [alice, root, bob] = client.requests('auth.userAdd') as { password: string }[];
  expect(alice).toMatchObject({ password: '', options: { no_password: false } });
  expect(root).toMatchObject({ password: expect.stringMatching(/^.{32,}$/), options: { no_password: true } });
  expect(bob?.password).not.toBe(root?.password);
});

it.each([' --ttl=5', '–ttl=5', '–context=prod'])("Go's put in a script stores the value %j", async (value) => {
  for (const options of SCRIPTS) {
    const client = fakeClient({ kv: { put: {} } });
    expect(await runCli(['put', '/opts', value], client, options)).toMatchObject({ code: 0 });
    expect(client.requests('kv.put').map((request) => Buffer.from(Object(request).value).toString())).toEqual([value]);
  }
  expect((await runCli(['put', '/opts', value], undefined, SHELL)).err).toMatch(REFUSAL);
  expect((await runCli(['put', '/opts', value, 'more'], undefined)).err).toMatch(REFUSAL);
});
