import { existsSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { etcdctl } from '../../../../src/base/index.ts';
import * as limitedInput from '../../../../src/base/limited-input.ts';
import { ClientError } from '../../../../src/client/index.ts';
import { suggestLocal } from '../../../../src/cli/local/suggestion.ts';
import { runCli } from '../../../support/cli.ts';
import { Home } from '../../../support/home.ts';
import {
  asArgs,
  authority,
  type Built,
  DEBIAN_UNIT,
  issue,
  manifest,
  NODE_IP,
  nodeLayouts,
  ROOT_PASSWORD,
} from '../../../support/node-layouts.ts';
import { NodeRoot } from '../../../support/node-root.ts';

type Layout = keyof typeof nodeLayouts;

const ports = { client: 12379, peer: 12380, metrics: 12381, http: 12382 };
const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';
const PKI = '/etc/kubernetes/pki/etcd';

async function node(...layouts: Layout[]): Promise<NodeRoot> {
  const root = new NodeRoot();
  for (const layout of layouts) await nodeLayouts[layout](root, ports);
  return root;
}

/** Runs a command up to its connection, which is not opened. */
async function connect(root: NodeRoot, line = '--local', env: Record<string, string> = {}) {
  let printed = '';
  const { code, out, err, configs } = await runCli(
    ['put', 'a', 'b', ...line.split(' ').filter(Boolean)],
    () => {
      printed = etcdctl`doctor`;
      throw new ClientError('rpc', 'stopped');
    },
    { env: { ETCDCTL_LOCAL_ROOT: root.path, ...env } },
  );
  return { code, out, err, printed, config: configs[0], endpoint: configs[0]?.endpoints.join() };
}

const edit = (root: NodeRoot, path: string, from: string | RegExp, to: string): string =>
  root.put(path, readFileSync(root.at(path), 'utf8').replaceAll(from, to));

function home(): Home {
  const made = new Home();
  onTestFinished(() => made.remove());
  return made;
}

describe.each(Object.keys(nodeLayouts) as Layout[])('on %s', (layout) => {
  it('--local and context add take the same connection', async () => {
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
    for (const words of [[], ['--local'], [`--from=${layout}`]]) {
      expect(await runCli(['context', 'add', 'c', '--yes', ...words], undefined, { env })).toMatchObject({ code: 0 });
      const stored = (await connect(root, '--context=c', env)).config;
      expect([stored?.tls, stored?.user]).toEqual([config?.tls, config?.user]);
      expect(stored?.endpoints).toHaveLength(layout === 'openshift' ? 2 : 1);
    }
  });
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
  ])('%j with %j connects to %s', async (line, env, endpoint, hasCertificate) => {
    const root = await node('kubeadm');
    const found = await connect(root, line, env);
    expect(found.endpoint).toBe(endpoint);
    expect(found.config?.tls?.certFile).toBe(hasCertificate ? root.at(`${PKI}/healthcheck-client.crt`) : undefined);
  });

  it('takes a user from a variable, unless that comes with other endpoints', async () => {
    const root = await node('bitnami');
    const env = { ETCDCTL_USER: 'me:pw' };
    expect((await connect(root, '--local', env)).config?.user).toEqual({ name: 'me', password: 'pw' });
    const { config, err } = await connect(root, '--local', { ...env, ETCDCTL_ENDPOINTS: '127.0.0.9:1' });
    expect(config?.user?.name).toBe('root');
    expect(err).toContain('--local was given, which leaves out ETCDCTL_ENDPOINTS, ETCDCTL_USER');
  });

  it('needs no certificate of the node beside --cert', async () => {
    const root = await node('kubeadm');
    for (const name of ['healthcheck-client', 'server', 'peer']) rmSync(root.at(`${PKI}/${name}.key`));
    expect((await connect(root)).err).toContain('asks for a client certificate, and this node has none');
    expect((await connect(root, '--local --cert=a --key=b')).config?.tls).toMatchObject({
      certFile: 'a',
      caFile: root.at(`${PKI}/ca.crt`),
    });
  });

  it.each(['--context=prod', '--kube-pod=auto', '--discovery-srv=example.test'])('refuses %s', async (flag) => {
    expect(await connect(await node('debian'), `--local ${flag}`)).toMatchObject({
      code: 128,
      err: `Error: --local and ${flag.split('=')[0]} exclude each other\n`,
    });
  });

  it('goes before the current context, whose protection stays', async () => {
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

  it('puts --local into printed commands, and nothing that it has found', async () => {
    const root = await node('kubespray');
    const { printed } = await connect(root, '--user=me:pw', {
      ETCDCTL_LOCAL: '1',
      ETCDCTL_LOCAL_MEMBER: 'kubespray-events',
    });
    expect(printed).toMatch(/^etcdctl doctor --local --local-member=kubespray-events '?--local-root=\S+ --user=me$/);
  });
});

describe('several members', () => {
  it('are refused, and each printed flag selects one', async () => {
    const root = await node('kubeadm', 'k3s', 'k0s', 'debian');
    const { code, err, config } = await connect(root);
    expect({ code, config }).toEqual({ code: 1, config: undefined });
    expect(err).toContain('which cluster is meant? found kubeadm, k3s, debian, k0s');
    for (const [flag, name] of err.matchAll(/--local-member=(\w+)/g))
      expect((await connect(root, flag)).err).toContain(`Local member: ${name}, `);
  });

  it.each(['kubespray', 'kops'] as const)('of %s: the events cluster is used only by name', async (layout) => {
    const root = await node(layout);
    expect((await connect(root)).err).toContain(`also here: --local-member=${layout}-events`);
    expect((await connect(root, `--local-member=${layout}-events`)).endpoint).toBe('https://127.0.0.1:12382');
    for (const path of ['/proc/721', '/etc/etcd.env', '/etc/systemd/system/etcd.service'])
      rmSync(root.at(path), { recursive: true, force: true });
    expect((await connect(root)).endpoint).toBe(layout === 'kops' ? 'https://127.0.0.1:4001' : undefined);
  });

  it('do not include an unused, masked or unrelated service, nor the process of a pod', async () => {
    const root = await node('kubeadm');
    root.put('/usr/lib/systemd/system/etcd.service', DEBIAN_UNIT);
    root.put('/etc/systemd/system/etcd-backup.service', '[Service]\nExecStart=/usr/bin/etcdctl snapshot save /b\n');
    root.process(5, ['etcd', '--data-dir=/bitnami/etcd/data']);
    root.link('/proc/5/ns/net', 'net:[2]');
    root.link('/proc/self/ns/net', 'net:[1]');
    expect((await connect(root)).err).toContain('Local member: kubeadm');
    root.process(6, ['/usr/bin/etcd'], { ETCD_DATA_DIR: '/var/lib/etcd/default' });
    expect((await connect(root)).err).toContain('which cluster is meant?');
    rmSync(root.at('/proc/6'), { recursive: true });
    root.link('/etc/systemd/system/multi-user.target.wants/etcd.service', '/usr/lib/systemd/system/etcd.service');
    expect((await connect(root)).err).toContain('found kubeadm, debian');
    root.link('/etc/systemd/system/etcd.service', '/dev/null');
    expect((await connect(root)).err).toContain('Local member: kubeadm');
  });

  it('that are processes are chosen by their IDs', async () => {
    const root = new NodeRoot();
    for (const pid of [5, 6]) root.process(pid, ['./etcd', '--listen-client-urls', `http://127.0.0.1:${pid}`]);
    root.process(7, ['etcd', 'grpc-proxy', 'start']);
    expect((await connect(root)).err).toMatch(/found process, process\n  --local-member=5: .*\n  --local-member=6: /);
    expect((await connect(root, '--local-member=6')).endpoint).toBe('http://127.0.0.1:6');
  });

  it('do not include copies of the manifest, which get a warning', async () => {
    const root = await node('kubeadm');
    const old = readFileSync(root.at(MANIFEST), 'utf8').replaceAll('12379', '9');
    for (const name of ['etcd.yaml.bak', 'a.yaml', '.etcd.yaml.swp', 'old/etcd.yaml'])
      root.put(`/etc/kubernetes/manifests/${name}`, old);
    root.put('/etc/kubernetes/manifests/etcd.tgz', Buffer.from([0x1f, 0x8b, 0, 0xff]));
    const { endpoint, err } = await connect(root);
    expect(endpoint).toBe('https://127.0.0.1:12379');
    expect(err.match(/(?<=also reads .*)(a\.yaml|etcd\.\w+(\.\w+)?)(?=,)/g)).toEqual(['a.yaml', 'etcd.yaml.bak']);
  });
});

describe('a node that differs from the defaults', () => {
  it('has a stopped member, whose certificates still count against other clusters', async () => {
    const root = await node('kubeadm');
    renameSync(root.at(MANIFEST), root.at('/etc/kubernetes/etcd.yaml'));
    expect(await connect(root)).toMatchObject({
      endpoint: 'https://127.0.0.1:2379',
      err: expect.stringContaining('kubeadm, without its definition'),
    });
    await nodeLayouts.debian(root, ports);
    expect((await connect(root)).err).toContain('found debian, kubeadm');
  });

  it.each([
    ['https://[::1]:1,https://[fd00::1]:1', ['::1', 'fd00::1'], 'https://[::1]:1'],
    ['https://[::]:1', ['127.0.0.1'], 'https://127.0.0.1:1'],
    ['https://0.0.0.0:1', ['localhost'], 'https://localhost:1'],
    ['https://0.0.0.0:1', ['m1.test'], 'https://m1.test:2'],
    [`https://127.0.0.1:1,https://me:hunter2@${NODE_IP}:1`, [NODE_IP], `https://${NODE_IP}:1`],
  ])('listens at %s with a certificate for %j: %s', async (urls, hosts, endpoint) => {
    const root = new NodeRoot();
    const { cert, key } = await issue(root, await authority(root, '/tls/ca.crt'), '/tls/m.crt', { hosts });
    const flags = {
      'listen-client-urls': urls,
      'advertise-client-urls': 'https://m1.test:2',
      'cert-file': cert,
      'key-file': key,
    };
    root.process(5, ['etcd', ...asArgs(flags)]);
    expect((await connect(root)).config).toMatchObject({
      endpoints: [endpoint],
      tls: { caFile: root.at('/tls/ca.crt'), certFile: '' },
    });
  });

  it('runs etcd in its own network, where loopback is another machine', async () => {
    const root = new NodeRoot();
    root.link('/proc/5/ns/net', 'net:[2]');
    root.link('/proc/self/ns/net', 'net:[1]');
    root.process(5, ['etcd', '--listen-client-urls=http://0.0.0.0:1', '--advertise-client-urls=http://pod.test:1']);
    expect((await connect(root)).endpoint).toBe('http://pod.test:1');
    root.process(5, ['etcd']);
    expect(await connect(root)).toMatchObject({
      config: undefined,
      err: expect.stringContaining('has its own network'),
    });
  });

  it("has the files of a process in its container, and Bitnami's password in the shell", async () => {
    const root = new NodeRoot({
      '/proc/5/root/conf.yml': 'data-dir: /d\nlisten-client-urls: http://127.0.0.1:7',
      '/conf.yml': '',
    });
    root.process(5, ['etcd', '--config-file', '/conf.yml'], { BITNAMI_APP_NAME: 'etcd' });
    expect((await connect(root, '--local', { ETCD_ROOT_PASSWORD: 'pw' })).config).toMatchObject({
      endpoints: ['http://127.0.0.1:7'],
      user: { name: 'root', password: 'pw' },
    });
  });

  it.each([
    ['/etc/rancher/k3s/config.yaml.d/a.yaml', 'data-dir: /data/k3s'],
    [
      '/etc/systemd/system/k3s.service',
      "ExecStart=/usr/local/bin/k3s \\\n  server \\\n\t'--data-dir' \\\n\t'/data/k3s' \\\n",
    ],
  ])('has moved the folder of k3s in %s', async (path, text) => {
    const root = new NodeRoot({ [path]: text });
    await nodeLayouts.k3s(root, ports, '/data/k3s');
    expect((await connect(root)).config?.tls?.caFile).toBe(root.at('/data/k3s/server/tls/etcd/server-ca.crt'));
  });

  it('has an absolute link, which stays below the root', async () => {
    const root = await node('kubeadm');
    renameSync(root.at('/etc/kubernetes'), root.at('/moved'));
    root.link('/etc/kubernetes', '/moved');
    expect((await connect(root)).config?.tls?.caFile).toBe(root.at('/moved/pki/etcd/ca.crt'));
  });

  it("takes the API server's certificate in the place of an expired or foreign one", async () => {
    const root = await node('kubeadm');
    const ca = await authority(root, `${PKI}/ca.crt`);
    await issue(root, ca, `${PKI}/server.crt`, { usages: ['server'] });
    await issue(root, await authority(root, '/other.crt'), '/etc/kubernetes/pki/apiserver-etcd-client.crt');
    await issue(root, ca, `${PKI}/healthcheck-client.crt`, { isExpired: true });
    expect((await connect(root)).config?.tls?.certFile).toBe(root.at(`${PKI}/healthcheck-client.crt`));
    const { cert, key } = await issue(root, ca, '/srv/api.crt');
    const command = ['kube-apiserver', `--etcd-certfile=${cert}`, `--etcd-keyfile=${key}`];
    root.put('/etc/kubernetes/manifests/kube-apiserver.yaml', manifest('kube-apiserver', [{ command }]));
    expect((await connect(root)).config?.tls?.certFile).toBe(root.at(cert));
  });
});

describe('--local fails', () => {
  it('on a machine without a member, and with a root that is missing', async () => {
    const root = new NodeRoot();
    expect(await connect(root)).toMatchObject({
      code: 1,
      err: expect.stringContaining('no etcd member was found below'),
    });
    expect(await connect(root, `--local-root=${root.at('/no')}`)).toMatchObject({ code: 128, config: undefined });
  });

  it.each([
    [/spec:/g, 'spec: [', 'invalid YAML in line'],
    [/--listen-client-urls=[^'\n]*/g, '--listen-client-urls=nonsense', 'has no valid URL'],
  ])('with a manifest that it cannot use, and guesses nothing', async (from, to, message) => {
    const root = await node('kubeadm');
    edit(root, MANIFEST, from, to);
    expect(await connect(root)).toMatchObject({ code: 1, config: undefined, err: expect.stringContaining(message) });
  });

  it('without running what a definition has', async () => {
    const root = new NodeRoot();
    const command = ['sh', '-c', `etcd --listen-client-urls=$(touch ${root.at('/ran')})`];
    root.put(MANIFEST, manifest('etcd', [{ name: 'etcd', command }]));
    expect((await connect(root)).err).toContain('known only when etcd starts');
    expect(existsSync(root.at('/ran'))).toBe(false);
  });

  it.each([
    ['kubeadm', MANIFEST],
    ['k3s', '/var/lib/rancher/k3s/server/db/etcd/config'],
    ['kubespray', '/etc/etcd.env'],
    ['k0s', '/var/lib/k0s/pki/etcd/ca.crt'],
    ['bitnami', '/proc/1/environ'],
  ] as const)('on %s with "run as root" if %s is unreadable', async (layout, path) => {
    const root = await node(layout);
    // Root reads every file, whatever its mode.
    const { readLimitedFile } = limitedInput;
    const spy = vi.spyOn(limitedInput, 'readLimitedFile').mockImplementation((file, limit) => {
      if (file !== root.at(path)) return readLimitedFile(file, limit);
      throw Object.assign(new Error('denied'), { code: 'EACCES', errno: -13 });
    });
    onTestFinished(() => spy.mockRestore());
    expect(await connect(root)).toMatchObject({
      code: 1,
      err: `Error: open ${root.at(path)}: permission denied\n  hint: run as root\n`,
    });
  });
});

describe('without the flag', () => {
  it.each(['kubeadm', 'k3s', 'k0s', 'kops', 'debian'] as const)('an error on %s names it', async (layout) => {
    expect(suggestLocal((await node(layout)).path, undefined)).toContain('--local');
  });

  it('an error does not name it where it would change nothing', () => {
    const root = new NodeRoot();
    expect(suggestLocal(root.path, undefined)).toBeUndefined();
    root.put('/etc/default/etcd', 'ETCD_NAME=a');
    expect(suggestLocal(root.path, undefined)).toBeUndefined();
  });
});
