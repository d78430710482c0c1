import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { helpTopics } from '../../../../src/cli/commands/help/topics.ts';
import { KubectlError } from '../../../../src/cli/connection/kubectl/errors.ts';
import { etcdutlTree } from '../../../../src/cli/etcdutl-tree.ts';
import { main } from '../../../../src/cli/main.ts';
import { etcdctlTree } from '../../../../src/cli/etcdctl-tree.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { ClientError } from '../../../../src/client/index.ts';
import { Home } from '../../../support/home.ts';
import { linesOf } from '../../../support/advice.ts';

function newHome(): Home {
  const home = new Home();
  return home;
}

describe('the hint below the first line of an error', () => {
  it.each([
    ['get k -o yaml', 1, 'hint: -w (--write-out) sets the output format, as in -w yaml'],
    ['member list -ojson', 1, 'hint: -w (--write-out) sets the output format, as in -w json'],
    ['get k --output=yaml', 1, 'did you mean --write-out?'],
    ['get --prefix', 128, "hint: for all keys, give '' as the key"],
    ['endpoint status --columns=name -w protobuf', 4, '--columns does not work with --write-out=protobuf'],
    ['get k --decode -w protobuf', 4, '--decode does not work with --write-out=protobuf'],
    ['member update m1', 128, 'hint: give them with --peer-urls=URL'],
    ['rollback --rev=3', 1, 'did you mean --to-rev, which goes back to a revision, or --undo-rev, which undoes it?'],
    ['get -n shop', 1, 'did you mean --namespace?'],
    ['lock l kubectl get -o yaml', 1, 'hint: if the flag is for the command to run, write -- before that command'],
    ['get k -w yml', 4, 'did you mean -w yaml?'],
    ['lease grant 10m', 128, 'hint: the TTL is a whole number of seconds, so write 600 for 10m'],
    ['lease grant 1d', 128, 'hint: the TTL is a whole number of seconds, so write 86400 for 1d'],
    ['lease grant 500ms', 128, 'hint: the TTL is a whole number of seconds, such as 600'],
    ['lock l --ttl=1h', 1, 'hint: the TTL is a whole number of seconds, so write 3600 for 1h'],
    ['get k --command-timeout=30', 1, 'hint: a duration needs a unit, as in --command-timeout=30s'],
  ])('the hint for the mistake %s says what to write instead', async (line, code, hint) => {
    const run = await runCli(line.split(' '), undefined);
    expect([run.code, run.err.split('\n')[1]]).toEqual([code, `  ${hint}`]);
  });

  const connecting = 'Unable to connect to the server:';
  it.each([
    [`${connecting} tls: failed to verify certificate: x509: certificate signed by unknown authority`, /not trust/],
    [`${connecting} x509: certificate has expired or is not yet valid`, /has expired, or this machine's clock/],
    [`${connecting} x509: certificate is valid for 10.96.0.1, not 10.0.0.9`, /lacks the address/],
    [`${connecting} remote error: tls: expired certificate`, /client certificate/],
    ['error: tls: private key does not match public key', /the key in the kubeconfig/],
    ['Error from server: error dialing backend: x509: certificate signed by unknown authority', /kubelet/],
    [`${connecting} net/http: TLS handshake timeout`, /unreachable/],
  ])("the hint names the cause of kubectl's error %s", (stderr, hint) => {
    expect(linesOf(new KubectlError(stderr)).join()).toMatch(hint);
  });
});

describe('a password on the command line', () => {
  it.each([
    [['get', 'k', '-user=root:s3cr3t']],
    [['get', 'k', '-uroot:s3cr3t']],
    [['get', 'k', '---user=root:s3cr3t']],
    [['get', 'k', '--user root:s3cr3t']],
    [['get', 'k', '--dial-timeout', '--user=root:s3cr3t"']],
    [['--user=', 'root:s3cr3t', 'get', 'k']],
    [['get', 'k', '-password=s3cr3t']],
    [['--dial-timeout', '--auth-jwt-token=s3cr3t', 'get', 'k']],
    [['-auth-jwt-token=s3cr3t', 'get', 'k']],
    [['user', 'add', 'bob', '-new-user-password=s3cr3t']],
    [['make-mirror', 'other', '-dest-password=s3cr3t']],
    [['--user', '--password', 's3cr3t', 'get', 'k']],
    [['--cacert', '--auth-jwt-token', 's3cr3t"', 'get', 'k']],
    [['--password=', 's3cr3t', 'get', 'k']],
  ])('a password is masked in the error for %j', async (argv) => {
    const { err } = await runCli(argv, undefined);
    expect(err).toContain('***');
    expect(err).not.toContain('s3cr3t');
  });

  it('context show masks the password in user:password, even if the context also has a separate password', async () => {
    const { env } = newHome();
    await runCli(['context', 'add', 'c', '--user=root:s3cr3t', '--password=other'], undefined, { env });
    expect((await runCli(['context', 'show', 'c'], undefined, { env })).out).toContain('user: root:***\n');
  });
});

describe('context add', () => {
  it.each(['--cacert=/dev/fd/63', '--cert=/proc/self/fd/11', '--key=/dev/stdin', '--kubeconfig=/dev/fd/63'])(
    'context add refuses %s, which later commands could not read',
    async (flag) => {
      const { env } = newHome();
      const { code, err } = await runCli(['context', 'add', 'c', flag], undefined, { env });
      expect([code, err.split('\n')[0]]).toEqual([128, `Error: cannot store ${flag} in a context`]);
      expect((await runCli(['context', 'ls'], undefined, { env })).out).toBe('');
    },
  );

  it('context add refuses a named pipe without opening it', async () => {
    const { env, path } = newHome();
    execFileSync('mkfifo', [join(path, 'pipe')]);
    expect((await runCli(['context', 'add', 'c', `--cacert=${path}/pipe`], undefined, { env })).code).toBe(128);
  });
});

it('completion offers every help topic', async () => {
  const { out } = await runCli(['__completeNoDesc', 'help', ''], undefined);
  expect(out.split('\n')).toEqual(expect.arrayContaining(Object.keys(helpTopics)));
});

it.each([
  ['snapshot save a.db', 'etcdctl snapshot save FILE', etcdutlTree],
  ['get a --endpoints=127.0.0.1:1 --cacert=~/ca.crt', 'has not expanded the tilde', etcdctlTree],
])('the error for `%s` says "%s"', async (line, hint, tool) => {
  const io = fakeIo();
  await main(tool, line.split(' '), io);
  expect(io.err()).toContain(hint);
});

it.each([
  ['60', true],
  ['694d8b1f2a3c4e05', false],
])('put --lease=%s names --ttl only if the unknown lease looks like a time: %s', async (lease, isNamed) => {
  const refusal = new ClientError('rpc', 'etcdserver: requested lease not found', { code: 5 });
  const { code, err } = await runCli(['put', 'k', 'v', `--lease=${lease}`], fakeClient({ kv: { put: refusal } }));
  expect([code, err.split('\n')[0]]).toEqual([1, `Error: ${refusal.message}`]);
  expect(err.includes('use --ttl=60')).toBe(isNamed);
});

it('put with a value of several words tells a person to use quotes', async () => {
  expect((await runCli(['put', 'a', 'hello', 'world'], undefined, { tty: true })).err).toContain('needs quotes');
});
