import { expect, it } from 'vitest';
import { runCli } from '../../../support/cli.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';

/** Runs a command line as far as its first prompt, and returns the stream that gets the prompt. */
async function streamOfPrompt(line: string, env = {}): Promise<string | undefined> {
  const io = fakeIo({ env });
  let stream: string | undefined;
  io.stdin.readSecret = (_, output) => {
    stream = output === io.stdout ? 'stdout' : 'stderr';
    return Promise.reject(new Error('no answer'));
  };
  await runCli(['--user=root', ...line.split(' ')], fakeClient({}), { io });
  return stream;
}

it.each([
  'snapshot save -',
  'export',
  'get k --raw',
  'get k --decode',
  'get k -w yaml',
  'get k -w table',
  'ls',
  'defrag -w json',
  'endpoint health -w prometheus',
])('Go lacks the output of %s, so the prompt goes to stderr', async (line) => {
  expect(await streamOfPrompt(line)).toBe('stderr');
});

it('the format in ETCDCTL_WRITE_OUT also moves the prompt to stderr', async () => {
  expect(await streamOfPrompt('get k', { ETCDCTL_WRITE_OUT: 'yaml' })).toBe('stderr');
});

it.each([
  'snapshot save backup.db',
  'get k --print-value-only',
  'get k -w json',
  'get k -w protobuf',
  'member list -w table',
  'endpoint status -w table',
  'auth disable -w json',
  'user add u',
])("%s prompts on stdout, as Go's etcdctl does", async (line) => {
  expect(await streamOfPrompt(line)).toBe('stdout');
});

it.each(['add', 'passwd'])('user %s asks once for the new password, and then for the login', async (verb) => {
  const io = fakeIo({ secrets: ['new', 'new', 'login'] });
  const client = fakeClient({ auth: { userAdd: {}, userChangePassword: {} } });
  expect(await runCli(['--user=root', 'user', verb, 'u'], client, { io })).toMatchObject({ code: 0 });
  expect(io.prompts).toEqual(['Password of u: ', 'Type password of u again for confirmation: ', 'Password: ']);
});

it('txn accepts the byte order mark of UTF-8 at the start of its input', async () => {
  const stdin = '\ufeffmod("k") > "0"\n\nget k\n\n\n';
  expect(await runCli(['txn'], fakeClient({ kv: { txn: {} } }), { stdin })).toMatchObject({ code: 0 });
});
