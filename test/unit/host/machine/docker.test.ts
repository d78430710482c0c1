import { chmodSync, chownSync, lchownSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { findInstallation, findLocalMember, supervisionOf } from '../../../../src/host/machine/index.ts';
import { withText } from '../../../support/advice.ts';
import { nodeLayouts } from '../../../support/host/node-layouts.ts';
import { connect, ports } from '../../../support/host/local-node.ts';
import { type Changes, DockerHost, type Name, STOPPED } from '../../../support/host/docker-host.ts';
import { itWith, needs } from '../../../support/skipped.ts';

const VOLUME = '/var/lib/docker/volumes/mm/_data';
const GUEST = 64321;

function hostWith(containers: Partial<Record<Name, Changes>>): DockerHost {
  const host = new DockerHost();
  for (const name of ['app-e1-1', 'app-e2-1', 'app-e3-1', 'milvus-etcd'] as const) {
    if (name in containers) host.container(name, containers[name]);
  }
  return host;
}

const find = (host: DockerHost, member = '') => findLocalMember({ env: {}, userId: 0 }, { root: host.path, member });
const installed = (host: DockerHost) => findInstallation({ root: host.path, member: '' });
const CLUSTER = { 'app-e1-1': {}, 'app-e2-1': {}, 'app-e3-1': {} };

describe('reaching a container', () => {
  it('--local connects to the published port, or else to the address of the container', () => {
    const host = hostWith({ ...CLUSTER, 'milvus-etcd': {} });
    const endpoints = ['milvus-etcd', 'app-e1-1', 'app-e2-1'].map((name) => find(host, name).connection.endpoints);
    expect(endpoints).toEqual([['http://127.0.0.1:12379'], ['http://127.0.0.1:2379'], ['http://172.18.0.3:2379']]);
  });

  it("the names of a member's peers lead to their containers, and a stopped peer refuses the connection", () => {
    const { redirects } = find(hostWith({ ...CLUSTER, 'app-e3-1': STOPPED }), 'app-e1-1');
    expect(redirects?.get('e2:2380')).toEqual({ host: '172.18.0.3', port: '2380' });
    expect([redirects?.has('e3:2379'), redirects?.get('e3:2379')]).toEqual([true, undefined]);
  });

  it("a member's advertised loopback address leads to that member, although another container publishes the port", () => {
    const { redirects } = find(hostWith({ 'app-e1-1': {}, 'milvus-etcd': {} }), 'milvus-etcd');
    expect(redirects?.get('127.0.0.1:2379')).toEqual({ host: '127.0.0.1', port: '12379' });
    expect(redirects?.has('e1:2379')).toBe(false);
  });

  it.each([
    ['a published port', 'milvus-etcd', {}, '127.0.0.1:12379'],
    ['no published port', 'app-e2-1', {}, 'app-e2-1:2379'],
    ["the node's network", 'app-e2-1', { NetworkMode: 'host' }, '127.0.0.1:2379'],
  ] as const)('nothing is dialled for a stopped container with %s', (_, name, hostConfig, address) => {
    const { connection, redirects } = find(hostWith({ [name]: { ...STOPPED, hostConfig } }));
    expect(connection.endpoints).toEqual([`http://${address}`]);
    expect([redirects?.has(address), redirects?.get(address)]).toEqual([true, undefined]);
  });

  it('an address that the user has typed is not redirected', async () => {
    const { config } = await connect(hostWith({ 'milvus-etcd': {} }), '--local --endpoints=127.0.0.1:2379');
    expect([config?.redirects?.has('127.0.0.1:2379'), config?.redirects?.has('milvus-etcd:2379')]).toEqual([
      false,
      true,
    ]);
  });

  it('a container that listens only on its own loopback address is refused with the command for its log', async () => {
    const { code, err } = await connect(hostWith({ 'milvus-etcd': { config: { Args: ['--data-dir=/etcd'] } } }));
    expect([code, err]).toEqual([
      1,
      expect.stringMatching(/has its own network[^]*docker logs --tail=200 milvus-etcd/),
    ]);
  });
});

describe('reaching a process in a network of its own', () => {
  const table = (address: string): string =>
    ['127.0.0.1', address]
      .filter(Boolean)
      .map((each) => `     |-- ${each}\n        /32 host LOCAL\n`)
      .join('');

  it.each([
    ["an address on the node's bridge", '10.88.0.5', 'http://10.88.0.5:2379'],
    ['an address to which the node has no direct route', '10.0.2.100', 'http://store:2379'],
    ["the node's own address", '10.88.0.1', 'http://store:2379'],
    ['no address', '', undefined],
  ])('--local takes a process with %s (%s) to be at %s', async (_, address, endpoint) => {
    const host = new DockerHost();
    host.process(9, ['etcd', '--listen-client-urls=http://0.0.0.0:2379', '--advertise-client-urls=http://store:2379']);
    host.link('/proc/9/ns/net', 'net:[9]');
    host.put('/proc/9/net/fib_trie', table(address));
    host.put('/proc/self/net/fib_trie', table('10.88.0.1'));
    host.put(
      '/proc/self/net/route',
      'eth0\t00000000\t00000000\t0001\t0\t0\t0\t00000000\t0\nbr0\t0000580A\t00000000\t0001\t0\t0\t0\t0000FFFF\t0\n',
    );
    const connected = await connect(host);
    expect([connected.endpoint, connected.err.includes('has its own network')]).toEqual([
      endpoint,
      endpoint === undefined,
    ]);
  });
});

describe('choosing a container', () => {
  it.each([
    ['runs', {}],
    ['has failed', STOPPED],
    ['is restarting', { state: { Restarting: true, Pid: 0 } }],
  ])('--local asks which container is meant if one runs and another %s', async (_, other) => {
    const host = hostWith({ 'app-e1-1': {}, 'milvus-etcd': other });
    const { code, err } = await connect(host);
    expect(code).toBe(1);
    expect([...err.matchAll(/--local-member=(\S+):/g)].map(([, name]) => name)).toEqual(
      expect.arrayContaining(['app-e1-1', 'milvus-etcd']),
    );
  });

  it.each([
    ['2379', true],
    ['12379', false],
  ])(
    'for a stopped container that publishes %s, the question names a port that is taken: %s',
    async (port, isTaken) => {
      const hostConfig = { PortBindings: { '2379/tcp': [{ HostIp: '', HostPort: port }] } };
      const { err } = await connect(hostWith({ 'app-e1-1': {}, 'milvus-etcd': { ...STOPPED, hostConfig } }));
      expect(err.includes('milvus-etcd is stopped, and app-e1-1 listens at its port')).toBe(isTaken);
    },
  );

  it('a container that had ended before the running container was created is ignored', () => {
    const old = {
      config: { Created: '2020-01-01T00:00:00Z' },
      state: { ...STOPPED.state, FinishedAt: '2020-01-02T00:00:00Z' },
    };
    expect(find(hostWith({ 'app-e1-1': {}, 'milvus-etcd': old })).container?.record?.name).toBe('app-e1-1');
  });

  it("a node's own stopped member without data comes before an application's container", async () => {
    const host = hostWith({ 'milvus-etcd': {} });
    await nodeLayouts.kubeadm(host, ports);
    expect(find(host).summary).toMatch(/^Local member: kubeadm, .*also here: --local-member=milvus-etcd$/);
  });

  it.each([
    ['etcdctl', { config: { Path: 'etcdctl', Args: ['get', 'a'] } }],
    ['a shell', { config: { Path: '/opt/bitnami/scripts/etcd/entrypoint.sh', Args: ['bash'] } }],
    ['a pod', { settings: { Labels: { 'io.kubernetes.pod.name': 'etcd-0' } } }],
  ])("a stopped container of etcd's image that ran %s is no member", (_, changes) => {
    expect(() => find(hostWith({ 'milvus-etcd': { ...changes, ...STOPPED } }))).toThrow('no etcd member');
  });

  it("a user's process in a cgroup with the container's name is not taken for the container", () => {
    const host = new DockerHost();
    const id = host.container('milvus-etcd', { state: { Restarting: true, Pid: 0 } });
    host.process(9, ['etcd']);
    host.put('/proc/9/cgroup', `0::/user.slice/user-1000.slice/docker-${id}.scope\n`);
    expect(find(host, 'milvus-etcd').pid).toBeUndefined();
  });

  it("a container below another cgroup parent has its process, and another program's container is not Docker's", () => {
    const host = new DockerHost();
    const id = host.container('app-e1-1');
    host.put('/proc/960/cgroup', `4:memory:/apps/${id}\n`);
    expect(find(host, 'app-e1-1')).toMatchObject({ pid: '960', container: { record: { state: 'running' } } });
    host.process(9, ['etcd']);
    host.put('/proc/9/cgroup', `0::/default/${'a'.repeat(64)}\n`);
    expect(find(host, '9')).toMatchObject({ distribution: 'process', container: undefined });
  });

  it('a container whose configuration file is missing is one member, and the error names that file', () => {
    const host = hostWith({ 'milvus-etcd': { config: { Args: ['--config-file=/etcd/etcd.yaml'] } } });
    expect(() => find(host)).toThrow(`${VOLUME}/etcd.yaml`);
  });

  it("the containers are found in the data-root of Docker's settings", () => {
    const host = hostWith({ 'milvus-etcd': { ...STOPPED, dataRoot: '/mnt/docker' }, 'app-e1-1': STOPPED });
    host.put('/etc/docker/daemon.json', '{"data-root": "/mnt/docker/"}');
    expect(find(host).definition?.dataDir).toBe(host.at('/mnt/docker/volumes/mm/_data'));
  });

  // Only the flags of a daemon that root runs are trusted.
  itWith('root').each(['--config-file=/opt/docker.json', '--config-file\0/opt/docker.json'])(
    'the settings of a daemon that runs with %j are read from that file',
    (flag) => {
      const host = hostWith({ 'milvus-etcd': { ...STOPPED, dataRoot: '/mnt/docker' } });
      host.put('/etc/docker/daemon.json', '{"data-root": "/mnt/unused"}');
      host.put('/opt/docker.json', '{"data-root": "/mnt/docker"}');
      host.put('/run/docker.pid', '77');
      host.put('/proc/77/cmdline', `/usr/bin/dockerd\0${flag}\0`);
      expect(find(host).definition?.dataDir).toBe(host.at('/mnt/docker/volumes/mm/_data'));
    },
  );
});

describe("a container's files", () => {
  it("a restore gets the volume's folder and Docker's commands, and leaves the node's API server alone", () => {
    const host = hostWith({ 'milvus-etcd': {} });
    host.put('/etc/kubernetes/manifests/kube-apiserver.yaml', 'kind: Pod');
    const { main } = installed(host);
    expect(main?.dataDir).toBe(host.at(VOLUME));
    expect(withText(main && supervisionOf(main, 'now'))).toMatchObject({
      stop: [`chroot '${host.path}' docker stop milvus-etcd`],
      start: [`chroot '${host.path}' docker start milvus-etcd`],
    });
  });

  it('a container that Docker removes at its stop gets no stop and start commands', () => {
    const { main } = installed(hostWith({ 'milvus-etcd': { hostConfig: { AutoRemove: true } } }));
    expect([main?.definition.source, main && supervisionOf(main, 'now')]).toEqual([
      'the container milvus-etcd',
      undefined,
    ]);
  });

  it('a container that a unit starts is stopped through that unit', () => {
    const host = hostWith({ 'milvus-etcd': {} });
    host.put('/etc/systemd/system/etcd.service', '[Service]\nExecStart=/usr/bin/docker run --name milvus-etcd etcd:1');
    const { main } = installed(host);
    expect(withText(main && [main.dataDir, supervisionOf(main, 'now')?.stop])).toEqual([
      host.at(VOLUME),
      [`chroot '${host.path}' systemctl stop etcd.service`],
    ]);
  });

  it.each([
    [{ MountType: 'none', MountOpts: 'bind', MountDevice: '/srv/etcd' }, '/srv/etcd'],
    [{ MountType: 'nfs', MountOpts: 'addr=127.0.0.1', MountDevice: ':/etcd' }, undefined],
  ])('a volume with the options %j has its data in %s', (options, folder) => {
    const host = hostWith({ 'milvus-etcd': STOPPED });
    host.put(`${VOLUME}/../opts.json`, JSON.stringify(options));
    expect(installed(host).main?.dataDir).toBe(folder && host.at(folder));
  });

  it("Bitnami's image has its default directory and root's password, and not the procedures of the chart", () => {
    const scripts = '/opt/bitnami/scripts/etcd';
    const MountPoints = { '/bitnami/etcd': { Type: 'bind', Source: '/srv/etcd' } };
    const config = { Path: `${scripts}/entrypoint.sh`, Args: [`${scripts}/run.sh`], MountPoints };
    const settings = { Env: ['BITNAMI_APP_NAME=etcd', 'ETCD_ROOT_PASSWORD=secret'] };
    const host = hostWith({ 'milvus-etcd': { ...STOPPED, config, settings } });
    expect(find(host)).toMatchObject({
      distribution: 'docker',
      definition: { dataDir: host.at('/srv/etcd/data') },
      connection: { endpoints: ['http://127.0.0.1:12379'], user: 'root', password: 'secret' },
    });
  });

  it("a link in a volume leads to the container's file, and not to the node's file", () => {
    const host = hostWith({ 'milvus-etcd': STOPPED });
    host.put('/etc/shadow', 'secret');
    host.link(`${VOLUME}/absolute`, '/etc/shadow');
    host.link(`${VOLUME}/relative`, '../../../../../../etc/shadow');
    host.link(`${VOLUME}/own`, '/etcd/file');
    const { definition } = find(host);
    for (const link of ['absolute', 'relative'])
      expect(() => definition?.files.read(definition.pathOf(`/etcd/${link}`))).toThrow('no such file');
    expect(definition?.pathOf('/etcd/own')).toBe(host.at(`${VOLUME}/file`));
  });
});

describe('root reads on behalf of a container', () => {
  needs('root');

  needs('/proc');

  const asGuest = { ...STOPPED, settings: { User: String(GUEST) } };

  it("root reads a file in a volume or a mounted file only if the container's user can read it", () => {
    const MountPoints = {
      '/etcd': { Type: 'bind', Source: '/root/d' },
      '/single': { Type: 'bind', Source: '/root/f' },
    };
    const host = hostWith({ 'milvus-etcd': { ...asGuest, config: { MountPoints } } });
    const files = { '/etcd/file': host.put('/root/d/file', 'text'), '/single': host.put('/root/f', 'text') };
    chmodSync(host.at('/root'), 0o700);
    const { definition } = find(host);
    for (const [inner, outer] of Object.entries(files)) {
      const read = () => definition?.files.readLines(definition.pathOf(inner));
      expect(read()).toBe('text');
      chmodSync(outer, 0o600);
      expect(read).toThrow(`user ${GUEST} controls the container milvus-etcd`);
    }
  });

  it("root does not follow a link from a container's data to a file that the container's user cannot read", () => {
    const host = hostWith({ 'milvus-etcd': asGuest });
    chmodSync(host.put('/etc/shadow', 'secret'), 0o600);
    host.link(`${VOLUME}/member/snap/db`, '/etc/shadow');
    lchownSync(host.at(`${VOLUME}/member/snap/db`), GUEST, GUEST);
    expect(() => find(host).definition?.files.checkData(host.at(VOLUME))).toThrow('has no permission');
  });

  it('root ignores a container whose settings another user can write', () => {
    const host = new DockerHost();
    const id = host.container('milvus-etcd', STOPPED);
    chownSync(host.at(`/var/lib/docker/containers/${id}/config.v2.json`), GUEST, GUEST);
    expect(() => find(host)).toThrow('no etcd member');
  });
});
