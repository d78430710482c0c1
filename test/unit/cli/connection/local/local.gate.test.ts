import { rmSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { runCli } from '../../../../support/cli.ts';
import { type Built, nodeLayouts, ROOT_PASSWORD } from '../../../../support/host/node-layouts.ts';
import { NodeRoot } from '../../../../support/host/node-root.ts';
import { connect, edit, home, type Layout, MANIFEST, node, PKI, ports } from '../../../../support/host/local-node.ts';

describe.each(Object.keys(nodeLayouts) as Layout[])('on %s', (layout) => {
  it('--local and context add find the same connection on a node', async () => {
    const root = new NodeRoot();
    const { cert, flags, source }: Built = await nodeLayouts[layout](root, ports);
    const { config, endpoint, err, out, printed } = await connect(root);
    expect(endpoint).toBe(`${cert ? 'https' : 'http'}://127.0.0.1:12379`);
    expect(config?.tls?.certFile).toBe(cert && root.at(cert));
    expect(config?.user).toEqual(layout === 'bitnami' ? { name: 'root', password: ROOT_PASSWORD } : undefined);
    expect(config?.localMember?.metricsUrls[0]).toBe(flags['listen-metrics-urls']?.replace('0.0.0.0', '127.0.0.1'));
    expect(err).toMatch(new RegExp(`^Local member: ${layout}, from `));
    expect(err).toContain(root.at(source));
    expect(out + printed + (await connect(root, '--local --debug')).err).not.toContain('hunter2');

    const own = home();
    const env = { ...own.env, ETCDCTL_LOCAL_ROOT: root.path };
    for (const words of [[], ['--local'], [`--local-member=${layout}`]]) {
      expect(await runCli(['context', 'add', 'c', '--yes', ...words], undefined, { env })).toMatchObject({ code: 0 });
      const stored = (await connect(root, '--context=c', env)).config;
      expect([stored?.tls, stored?.user]).toEqual([config?.tls, config?.user]);
      expect(stored?.endpoints).toHaveLength(layout === 'openshift' ? 2 : 1);
    }
  });
});

it("--local takes the compaction retention from the member's variables", async () => {
  const root = new NodeRoot();
  root.process(100, ['etcd', '--data-dir=/data'], { ETCD_AUTO_COMPACTION_RETENTION: '8h' });
  expect((await connect(root)).config?.localMember?.compactionRetention).toBe('8h');
});

it("--local takes the compaction retention from the member's configuration file", async () => {
  const root = new NodeRoot({ '/etc/etcd.yml': 'data-dir: /data\nauto-compaction-retention: "8"\n' });
  root.process(100, ['etcd', '--config-file=/etc/etcd.yml']);
  expect((await connect(root)).config?.localMember?.compactionRetention).toBe('8');
});

describe('flags, variables and contexts beside --local', () => {
  const own = 'https://127.0.0.1:12379';

  it.each([
    ['', {}, '127.0.0.1:2379', false],
    ['', { ETCDCTL_LOCAL: '1' }, own, true],
    ['--local=false', { ETCDCTL_LOCAL: 'true' }, '127.0.0.1:2379', false],
    ['--local-member=kubeadm', {}, own, true],
    ['--local --endpoints=127.0.0.9:1', {}, '127.0.0.9:1', true],
    ['--local', { ETCDCTL_ENDPOINTS: '127.0.0.9:1', ETCDCTL_CERT: '/other.crt' }, own, true],
    ['--endpoints=127.0.0.9:1', { ETCDCTL_LOCAL: '1' }, '127.0.0.9:1', false],
    ['', { ETCDCTL_LOCAL: '1', ETCDCTL_ENDPOINTS: '127.0.0.9:1' }, '127.0.0.9:1', false],
  ])('on a node, %j with the variables %j connects to %s', async (line, env, endpoint, hasCertificate) => {
    const root = await node('kubeadm');
    const found = await connect(root, line, env);
    expect(found.endpoint).toBe(endpoint);
    expect(found.config?.tls?.certFile).toBe(hasCertificate ? root.at(`${PKI}/healthcheck-client.crt`) : undefined);
  });

  it('--local keeps ETCDCTL_USER, unless ETCDCTL_ENDPOINTS names another cluster', async () => {
    const root = await node('bitnami');
    const env = { ETCDCTL_USER: 'me:pw' };
    expect((await connect(root, '--local', env)).config?.user).toEqual({ name: 'me', password: 'pw' });
    const { config, err } = await connect(root, '--local', { ...env, ETCDCTL_ENDPOINTS: '127.0.0.9:1' });
    expect(config?.user?.name).toBe('root');
    expect(err).toContain('--local was given, which overrides ETCDCTL_ENDPOINTS, ETCDCTL_USER');
  });

  it.each(['--user=me', '--endpoints=127.0.0.1:12379'])(
    'with %s, --local does not send a password that was set for other endpoints',
    async (flag) => {
      const env = { ETCDCTL_USER: 'me:pw', ETCDCTL_ENDPOINTS: '127.0.0.9:1' };
      const { config } = await connect(await node('debian'), `--local ${flag}`, env);
      expect(config?.user?.password).not.toBe('pw');
    },
  );

  it('an invalid ETCDCTL_LOCAL is refused, but is ignored if --endpoints is given', async () => {
    const [root, env] = [await node('debian'), { ETCDCTL_LOCAL: 'yes' }];
    expect(await connect(root, '', env)).toMatchObject({ code: 128, config: undefined });
    expect((await connect(root, '--endpoints=127.0.0.9:1', env)).endpoint).toBe('127.0.0.9:1');
  });

  it("--local respects a protected context whose endpoint is the local member's advertised URL", async () => {
    const [root, user] = [await node('kubeadm'), home()];
    edit(root, MANIFEST, /advertise-client-urls=[^\s"']+/g, 'advertise-client-urls=https://127.0.0.9:1');
    user.write('prod', { endpoints: ['127.0.0.9:1'], protected: true });
    user.use('prod');
    const { err } = await connect(root, '', { ...user.env, ETCDCTL_LOCAL: '1' });
    expect(err).toContain('the context prod is protected');
    expect(err).not.toContain('not in the context');
  });

  it('--local needs no client certificate on the node if --cert is given', async () => {
    const root = await node('kubeadm');
    for (const name of ['healthcheck-client', 'server', 'peer']) rmSync(root.at(`${PKI}/${name}.key`));
    expect((await connect(root)).err).toContain('requires a client certificate, and no suitable certificate');
    expect((await connect(root, '--local --cert=a --key=b')).config?.tls).toMatchObject({
      certFile: 'a',
      caFile: root.at(`${PKI}/ca.crt`),
    });
  });

  it.each(['--context=prod', '--kube-pod=auto', '--discovery-srv=example.test'])(
    '--local refuses to be combined with %s',
    async (flag) => {
      expect(await connect(await node('debian'), `--local ${flag}`)).toMatchObject({
        code: 128,
        err: `Error: --local cannot be combined with ${flag.split('=')[0]}\n`,
      });
    },
  );

  it('--local takes precedence over the current context, whose protection still applies', async () => {
    const [root, user] = [await node('kubeadm'), home()];
    user.write('prod', { endpoints: ['127.0.0.9:1'], protected: true });
    user.use('prod');
    const env = { ...user.env, ETCDCTL_LOCAL: '1' };
    expect(await connect(root, '--local', user.env)).toMatchObject({
      endpoint: own,
      err: expect.not.stringContaining('Warning'),
    });
    expect((await connect(root, '', env)).err).toContain('not in the context prod: ETCDCTL_LOCAL');
    expect((await connect(root, '--context=prod --yes', env)).endpoint).toBe('127.0.0.9:1');
    user.write('prod', { endpoints: [own], protected: true });
    expect((await connect(root, '--local', user.env)).err).toContain('the context prod is protected');
  });

  it("--local, which an alias may add, counts like the member's endpoint beside ETCDCTL_CONTEXT and context use", async () => {
    const [root, user] = [await node('kubeadm'), home()];
    user.write('staging', { endpoints: ['127.0.0.9:1'] });
    user.write('prod', { endpoints: [own] });
    const within = (name: string) => connect(root, '--local', { ...user.env, ETCDCTL_CONTEXT: name });
    expect(await within('staging')).toMatchObject({
      config: undefined,
      err: expect.stringContaining('not in the context staging'),
    });
    expect((await within('prod')).endpoint).toBe(own);
    const use = (name: string) =>
      runCli(['--local', `--local-root=${root.path}`, 'context', 'use', name], undefined, { env: user.env });
    expect(await use('staging')).toMatchObject({ code: 1, err: expect.stringContaining('not in the context staging') });
    expect((await use('prod')).code).toBe(0);
  });

  it('under --local, a suggested command contains --local instead of the detected endpoint and certificates', async () => {
    const root = await node('kubespray');
    const { printed } = await connect(root, '--user=me:pw', {
      ETCDCTL_LOCAL: '1',
      ETCDCTL_LOCAL_MEMBER: 'kubespray-events',
    });
    expect(printed).toMatch(/^etcdctl doctor --local --local-member=kubespray-events '--local-root=.+' --user=me$/);
  });
});
