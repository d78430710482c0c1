import { EventEmitter, once } from 'node:events';
import { describe, expect, it } from 'vitest';
import { forOtherCluster, withOtherFlags } from '../../../../src/base/advice/advice.ts';
import { adviceText } from '../../../../src/base/advice/render.ts';
import { advice, askedFlags, etcdctl, inline, kubectl, kubectlScriptRunner } from '../../../../src/base/index.ts';
import type { GlobalValues } from '../../../../src/cli/connection/globals.ts';
import { printedConnection } from '../../../../src/cli/connection/printed-connection.ts';
import { ClientError } from '../../../../src/client/index.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { Home } from '../../../support/home.ts';
import { printedArguments, printedCommands } from '../../../support/printed-commands.ts';

const SECRET = 's3cret';

/** A client whose failure suggests a command. */
const failing = () =>
  fakeClient({
    kv: { range: () => new ClientError('rpc', 'failed', { explanations: [{ cause: 'x', hint: etcdctl`get k` }] }) },
  });

function homeWithContexts(): Home {
  const home = new Home();
  home.write('prod', { version: 1, endpoints: ['127.0.0.1:1'], user: 'admin', password: SECRET });
  home.write('other', { version: 1, endpoints: ['127.0.0.1:2'] });
  home.use('prod');
  return home;
}

describe('a printed command', () => {
  it.each<[string[], Record<string, string>]>([
    [[], {}],
    [['--context=prod', '--endpoints=127.0.0.1:3,127.0.0.1:1'], { ETCDCTL_CACERT: 'unused' }],
    [['--context=prod', '--only-endpoints=127.0.0.1:3'], {}],
    [['--context='], {}],
    [[], { ETCDCTL_CONTEXT: '' }],
    [[], { ETCDCTL_CONTEXT: 'prod' }],
    [[], { ETCDCTL_ENDPOINTS: '127.0.0.1:3,127.0.0.1:4', ETCDCTL_CACERT: "my ca's.crt" }],
    [['--insecure-transport=false', '--cert=c', '--key=k'], { ETCDCTL_INSECURE_SKIP_TLS_VERIFY: 'true' }],
    [[`--user=me:${SECRET}`], {}],
    [[], { ETCDCTL_PASSWORD: SECRET }],
  ])(
    'a suggested command reaches the original cluster even from a different shell and context (flags %j, variables %j)',
    async (flags, env) => {
      const home = homeWithContexts();
      const first = await runCli(['get', 'k', ...flags], failing, { env: { ...home.env, ...env } });
      expect(first.err).not.toContain(SECRET);
      home.use('other');
      const argv = printedArguments(printedCommands(first.err)[0]!);
      const second = await runCli(argv, failing, { env: home.env, secrets: [SECRET] });
      expect(second.configs).toEqual(first.configs);
    },
  );

  it('a suggested command takes its password from ETCDCTL_USER, unless --user names a different user', async () => {
    const env = { ETCDCTL_USER: `me:${SECRET}` };
    const { err, configs } = await runCli(['get', 'k'], failing, { env });
    expect((await runCli(printedArguments(printedCommands(err)[0]!), failing, { env })).configs).toEqual(configs);
    const other = await runCli(['get', 'k', '--user=root'], failing, { env, secrets: ['asked'] });
    expect(other.configs[0]?.user).toEqual({ name: 'root', password: 'asked' });
  });

  it('a suggested command omits the password in --user=name:password, even if ETCDCTL_PASSWORD is set too', async () => {
    const { err } = await runCli(['get', 'k', `--user=me:${SECRET}`], failing, { env: { ETCDCTL_PASSWORD: 'other' } });
    expect(printedArguments(printedCommands(err)[0]!)).toContain('--user=me');
    expect(err).not.toContain(SECRET);
  });

  it('a suggested command contains no token', async () => {
    expect((await runCli(['get', 'k', `--auth-jwt-token=${SECRET}`], failing)).err).not.toContain(SECRET);
  });

  it.each([
    [{ KUBECONFIG: '/a' }, false, 'etcdctl get k --kube-pod=ns/etcd --kubeconfig=/a'],
    [{ KUBECONFIG: '/a:/b' }, true, 'env KUBECONFIG=/a:/b kubectl etcdctl get k --kube-pod=ns/etcd'],
  ])('a suggested command for a connection through kubectl keeps %j', (env, isKubectlPlugin, expected) => {
    const flags = { kubePod: 'ns/etcd', kubeconfig: '' } as GlobalValues;
    const io = { ...fakeIo({ env }), isKubectlPlugin };
    const connection = printedConnection(io, { flags, set: new Set(['kubePod']) }, '');
    expect(adviceText(etcdctl`get k`, { connection })).toBe(expected);
  });

  it.each([
    [{ kubeContext: 'a b' }, {}, "kubectl get ns '--context=a b'", "sh -s -- '--context=a b'"],
    [{ kubeconfig: '/c' }, { KUBECONFIG: '/a' }, 'kubectl get ns --kubeconfig=/c', 'sh -s -- --kubeconfig=/c'],
    [{}, { KUBECONFIG: '/a' }, 'kubectl get ns --kubeconfig=/a', 'sh -s -- --kubeconfig=/a'],
    [{ kubeconfig: '/a:/b' }, {}, 'env KUBECONFIG=/a:/b kubectl get ns', 'env KUBECONFIG=/a:/b sh'],
    [{ kubePod: '' }, { KUBECONFIG: '/a' }, 'kubectl get ns', 'sh'],
  ])(
    'a suggested kubectl command targets the same Kubernetes cluster as etcdctl did (flags %j, variables %j)',
    (given, env, command, runner) => {
      const flags = { kubePod: 'ns/etcd', kubeconfig: '', kubeContext: '', ...given } as GlobalValues;
      // With a context of etcdctl, the flags have values although none of them was typed.
      const connection = printedConnection(fakeIo({ env }), { flags, set: new Set() }, 'prod');
      const printed = [kubectl`get ns`, kubectlScriptRunner()].map((each) => adviceText(each, { connection }));
      expect(printed).toEqual([command, runner]);
    },
  );

  it('a command suggested for another cluster contains none of the current connection flags', () => {
    const hint = advice`check ${askedFlags('--user')}, or: ${etcdctl`get ${'-k'}`}\nsee ${inline(etcdctl`user list --user=root`)}`;
    const redirected = forOtherCluster(hint, { endpoints: '127.0.0.1:2', user: 'b' });
    const renamed = withOtherFlags(redirected, (text) => text.replace('--', '--dest-'));
    expect(adviceText(renamed, { connection: { flags: { context: 'prod', user: 'a' } } }).split('\n')).toEqual([
      'check --dest-user, or: etcdctl get --only-endpoints=127.0.0.1:2 --user=b -- -k',
      'see `etcdctl user list --user=root --only-endpoints=127.0.0.1:2`',
    ]);
  });

  it('two command lines that run at once in one process each get the hints for their own connection', async () => {
    const connections = new EventEmitter();
    let count = 0;
    // Each request fails only after both command lines have connected.
    const run = (at: number) =>
      runCli(['get', 'k', `--endpoints=127.0.0.1:${at + 1}`], async () => {
        if (++count === 2) connections.emit('both');
        else await once(connections, 'both');
        return failing();
      });
    const results = await Promise.all([run(0), run(1)]);
    expect(results.map(({ err }) => printedCommands(err))).toEqual([
      ['etcdctl get k --only-endpoints=127.0.0.1:1'],
      ['etcdctl get k --only-endpoints=127.0.0.1:2'],
    ]);
  });

  it("a command suggested for make-mirror's destination connects to the destination", async () => {
    const source = fakeClient();
    const { err } = await runCli(
      ['make-mirror', '127.0.0.1:2', '--dest-cacert=b', '--endpoints=127.0.0.1:1', '--cacert=a'],
      (config) => {
        if (config.endpoints[0] === '127.0.0.1:1') return source;
        throw new ClientError('rpc', 'full', { explanations: [{ cause: 'x', hint: etcdctl`alarm resolve` }] });
      },
    );
    expect(printedCommands(err)).toEqual(['etcdctl alarm resolve --only-endpoints=127.0.0.1:2 --cacert=b']);
  });
});
