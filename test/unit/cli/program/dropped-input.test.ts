import { expect, it } from 'vitest';
import { etcdctlTree } from '../../../../src/cli/etcdctl-tree.ts';
import { etcdutlTree } from '../../../../src/cli/etcdutl-tree.ts';
import { argumentCount } from '../../../../src/cli/program/argument-count.ts';
import { runCli, runOffline } from '../../../support/cli.ts';
import { allCommands } from '../../../support/command-tree.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';

const errorsOf = async (line: string, options = {}) => (await runCli(line.split(' '), undefined, options)).err;

it.each([
  ['defrag m1', 'defrag ignores its last argument'],
  ['member list m1', 'member list ignores its last argument'],
  ['role grant-permission r read a b c', 'role grant-permission ignores its last argument'],
  ['watch a b c', 'watch ignores all keys except the first'],
  ['-C http://127.0.0.1:1 rm a b', 'rm ignores its last argument'],
])('"%s" tells only a person about its surplus arguments', async (line, warning) => {
  const shown = await errorsOf(line, { tty: true });
  expect(shown).toContain(`Warning: ${warning}`);
  expect(shown).not.toContain('secret');
  expect(await errorsOf(line, { tty: true, isBehindExec: true })).not.toContain('ignores');
});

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
  'del a b c',
])('"%s" gets no warning, because it uses or refuses all its arguments', async (line) =>
  expect(await errorsOf(line, { tty: true })).not.toContain('ignores'),
);

it.each([
  ['etcdctl', etcdctlTree],
  ['etcdutl', etcdutlTree],
] as const)('each command of %s that lacks its argument shows a person an example', async (tool, tree) => {
  for (const [name, { usage, examples }] of await allCommands(tree)) {
    if (argumentCount(usage).least === 0 && !['watch', 'compaction'].includes(name)) continue;
    expect
      .soft((await runOffline(tool, name.split(' '), { tty: true, columns: 200 })).err, name)
      .toContain(examples[0]);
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
