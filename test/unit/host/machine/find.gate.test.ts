import 'reflect-metadata';
import { webcrypto } from 'node:crypto';
import { existsSync, readFileSync, renameSync, rmSync } from 'node:fs';
import * as x509 from '@peculiar/x509';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import * as limitedInput from '../../../../src/base/input/read-limited.ts';
import { suggestLocal } from '../../../../src/cli/connection/local/suggestion.ts';
import {
  asArgs,
  authority,
  DEBIAN_UNIT,
  issue,
  manifest,
  NODE_IP,
  nodeLayouts,
} from '../../../support/host/node-layouts.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';
import { connect, edit, MANIFEST, node, PKI, ports } from '../../../support/host/local-node.ts';

describe('several members', () => {
  it('--local refuses a node with several members, and each suggested --local-member selects one of them', async () => {
    const root = await node('kubeadm', 'k3s', 'k0s', 'debian');
    const { code, err, config } = await connect(root);
    expect({ code, config }).toEqual({ code: 1, config: undefined });
    expect(err).toContain('which cluster is meant? found kubeadm, k3s, debian, k0s');
    for (const [flag, name] of err.matchAll(/--local-member=(\w+)/g))
      expect((await connect(root, flag)).err).toContain(`Local member: ${name}, `);
  });

  it.each(['kubespray', 'kops'] as const)(
    'on %s, --local connects to the separate etcd for events only if --local-member selects it',
    async (layout) => {
      const root = await node(layout);
      expect((await connect(root)).err).toContain(`also here: --local-member=${layout}-events`);
      expect((await connect(root, `--local-member=${layout}-events`)).endpoint).toBe('https://127.0.0.1:12382');
      for (const path of ['/proc/721', '/etc/etcd.env', '/etc/systemd/system/etcd.service'])
        rmSync(root.at(path), { recursive: true, force: true });
      expect((await connect(root)).endpoint).toBe(layout === 'kops' ? 'https://127.0.0.1:4001' : undefined);
    },
  );

  it('--local ignores unused, masked and unrelated services, and the etcd process of another pod', async () => {
    const root = await node('kubeadm');
    root.put('/etc/default/etcd', '## Options of etcd\n');
    expect((await connect(root)).err).toContain('Local member: kubeadm');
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
    expect((await connect(root)).err).toContain('Local member: kubeadm');
    root.put('/var/lib/etcd/default/member/snap/db');
    expect((await connect(root)).err).toContain('found kubeadm, debian');
    root.link('/etc/systemd/system/etcd.service', '/dev/null');
    expect((await connect(root)).err).toContain('Local member: kubeadm');
  });

  it('--local-member selects among several etcd processes by process ID', async () => {
    const root = new NodeRoot();
    for (const pid of [5, 6]) root.process(pid, ['./etcd', '--listen-client-urls', `http://127.0.0.1:${pid}`]);
    root.process(7, ['etcd', 'grpc-proxy', 'start']);
    expect((await connect(root)).err).toMatch(/found process, process\n  --local-member=5: .*\n  --local-member=6: /);
    expect((await connect(root, '--local-member=6')).endpoint).toBe('http://127.0.0.1:6');
  });

  it('--local warns about copies of the manifest instead of counting them as members', async () => {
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
  it('--local still finds a kubeadm member by its certificates after its manifest was moved away', async () => {
    const root = await node('kubeadm');
    renameSync(root.at(MANIFEST), root.at('/etc/kubernetes/etcd.yaml'));
    expect(await connect(root)).toMatchObject({
      endpoint: 'https://127.0.0.1:2379',
      err: expect.stringContaining('kubeadm, without its manifest or unit file'),
    });
    nodeLayouts.debian(root, ports);
    expect((await connect(root)).err).toContain('found debian, kubeadm');
  });

  it.each([
    ['https://[::1]:1,https://[fd00::1]:1', ['::1', 'fd00::1'], 'https://[::1]:1'],
    ['https://[::]:1', ['127.0.0.1'], 'https://127.0.0.1:1'],
    ['https://0.0.0.0:1', ['localhost'], 'https://localhost:1'],
    ['https://0.0.0.0:1', ['m1.test'], 'https://m1.test:2'],
    [`https://127.0.0.1:1,https://me:hunter2@${NODE_IP}:1`, [NODE_IP], `https://${NODE_IP}:1`],
  ])(
    'for a member that listens at %s with a certificate for %j, --local connects to %s',
    async (urls, hosts, endpoint) => {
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
    },
  );

  it('--local does not use the loopback address of an etcd in another network namespace', async () => {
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

  it("--local reads a container's configuration file inside that container, and takes Bitnami's password from ETCD_ROOT_PASSWORD", async () => {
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
  ])('--local finds a custom k3s data directory that is configured in %s', async (path, text) => {
    const root = new NodeRoot({ [path]: text });
    await nodeLayouts.k3s(root, ports, '/data/k3s');
    expect((await connect(root)).config?.tls?.caFile).toBe(root.at('/data/k3s/server/tls/etcd/server-ca.crt'));
  });

  it('an absolute symbolic link on the node is resolved below --local-root', async () => {
    const root = await node('kubeadm');
    renameSync(root.at('/etc/kubernetes'), root.at('/moved'));
    root.link('/etc/kubernetes', '/moved');
    expect((await connect(root)).config?.tls?.caFile).toBe(root.at('/moved/pki/etcd/ca.crt'));
  });

  it("--local uses the API server's client certificate in place of an expired or untrusted certificate", async () => {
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

  it.each([
    ['anyExtendedKeyUsage', '2.5.29.37.0', true],
    ['serverAuth', '1.3.6.1.5.5.7.3.1', false],
  ])('--local judges a client certificate that has only %s as etcd does', async (_, usage, isChosen) => {
    const root = await node('kubeadm');
    const keys = await webcrypto.subtle.generateKey({ name: 'ECDSA', namedCurve: 'P-256' }, true, ['sign', 'verify']);
    const extensions = [new x509.ExtendedKeyUsageExtension([usage])];
    const own = await x509.X509CertificateGenerator.createSelfSigned({ name: 'CN=a', keys, extensions }, webcrypto);
    for (const name of ['ca', 'healthcheck-client']) root.put(`${PKI}/${name}.crt`, own.toString('pem'));
    const { config } = await connect(root);
    expect(config?.tls?.certFile === root.at(`${PKI}/healthcheck-client.crt`)).toBe(isChosen);
  });
});

describe('--local fails', () => {
  it('--local fails on a machine without a member, and with a missing --local-root', async () => {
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
  ])('--local fails instead of guessing if the manifest is unusable', async (from, to, message) => {
    const root = await node('kubeadm');
    edit(root, MANIFEST, from, to);
    expect(await connect(root)).toMatchObject({ code: 1, config: undefined, err: expect.stringContaining(message) });
  });

  it("--local never runs commands that are in a member's definition", async () => {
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
  ] as const)('on %s, --local suggests running as root if %s is unreadable', async (layout, path) => {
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
  it.each(['kubeadm', 'k3s', 'k0s', 'kops', 'debian'] as const)(
    'a connection error on %s suggests --local',
    async (layout) => {
      expect(suggestLocal((await node(layout)).path, undefined)).toContain('--local');
    },
  );

  it('a connection error does not suggest --local if that would change nothing', () => {
    const root = new NodeRoot();
    expect(suggestLocal(root.path, undefined)).toBeUndefined();
    root.put('/etc/default/etcd', 'ETCD_NAME=a');
    expect(suggestLocal(root.path, undefined)).toBeUndefined();
  });
});
