/** `--local` on the layout of each distribution, rebuilt below another root, with real etcd. */
import { cpSync, mkdirSync, rmSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { etcdctlTree } from '../../../../src/cli/etcdctl-tree.ts';
import { main } from '../../../../src/cli/main.ts';
import { type OpenClient, openRealClient } from '../../../../src/cli/program/live-context.ts';
import { issueAuthority } from '../../../../src/server/pki/index.ts';
import { type EtcdRelease, findRelease } from '../../../support/servers/binaries.ts';
import { runOffline } from '../../../support/cli.ts';
import { describeNewestEtcd } from '../../../support/servers/describe-etcd.ts';
import { DockerHost, STOPPED } from '../../../support/host/docker-host.ts';
import { refusedAddresses } from '../../../support/environment/confine.ts';
import { EtcdMember } from '../../../support/servers/etcd-member.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { asArgs, type Built, nodeLayouts, ROOT_PASSWORD } from '../../../support/host/node-layouts.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { printedArguments, printedCommands } from '../../../support/printed-commands.ts';
import { wordsOf } from '../../../support/words.ts';

type Layout = keyof typeof nodeLayouts;

async function run(args: readonly string[], env: Record<string, string> = {}) {
  const io = fakeIo({ env });
  const code = await main(etcdctlTree, [...args, '--command-timeout=30s', '--dial-timeout=30s'], io);
  return { code, out: io.out(), err: io.err() };
}

async function startNode(release: EtcdRelease, layout: Layout) {
  const root = new NodeRoot();
  const [client = 0, peer = 0, metrics = 0, http = 0] = await lastingPorts(4);
  const built: Built = await nodeLayouts[layout](root, { client, peer, metrics, http });
  const flags = Object.entries(built.flags).map(
    ([flag, value]) => [flag, value.startsWith('/') ? root.at(value) : value.replace('0.0.0.0', '127.0.0.1')] as const,
  );
  mkdirSync(root.at(built.flags['data-dir']!), { recursive: true, mode: 0o700 });
  const args = [...asArgs(Object.fromEntries(flags)), '--heartbeat-interval=20', '--election-timeout=200'];
  const member = new EtcdMember({ binary: release.etcd, name: 'node1', directory: root.path, flags: args });
  member.start();
  onTestFinished(() => member.kill());
  const etcdctl = (...words: string[]) => run(['--local', ...words], { ETCDCTL_LOCAL_ROOT: root.path });
  const { code, err } = await etcdctl('endpoint', 'health', '--wait=50s');
  if (code !== 0) throw new Error(`${err}\n${member.logTail()}`);
  return { root, built, member, etcdctl };
}

async function checkDoctor(release: EtcdRelease, layout: Layout): Promise<void> {
  const { root, built, etcdctl } = await startNode(release, layout);
  if (layout === 'bitnami') {
    for (const line of [`user add root:${ROOT_PASSWORD}`, 'user grant-role root root', 'auth enable'])
      expect(await etcdctl(...wordsOf(line))).toMatchObject({ code: 0 });
  }
  // The disk and load checks are skipped, because they depend on the speed of the test machine.
  // A layout has no supervisor, and so no log.
  const { code, out, err } = await etcdctl('doctor', '--skip=disk,load');
  expect({ code, out, err }).toMatchObject({
    code: 0,
    out: expect.not.stringMatching(/^(skip +(?! |disk, load +left out|log +.*no log of etcd was found)|\?)/m),
  });
  expect(err).toMatch(new RegExp(`^Local member: ${layout}, from [^\\n]*\\n$`));
  expect(err).toContain(root.at(built.source));
  expect(err).toContain(`data in ${root.at(built.flags['data-dir']!)}`);
  expect(out + err).not.toContain('hunter2');
  expect(await etcdctl('put', 'a', '1')).toEqual({ code: 0, out: 'OK\n', err: '' });
}

describeNewestEtcd('--local', (release) => {
  it.each(Object.keys(nodeLayouts) as Layout[])(
    'doctor --local passes on %s, and names the file that the settings come from',
    (layout) => checkDoctor(release, layout),
  );

  it('a command that is suggested under --local also works in a shell that lacks the original variables', async () => {
    const { root, etcdctl } = await startNode(release, 'kubeadm');
    for (const line of ['put a 1', 'put a 2', 'del a']) await etcdctl(...wordsOf(line));
    const { out, err } = await etcdctl('rollback', '--undo-rev=4', '--yes');
    const command = printedCommands(out + err).find((each) => each.includes('rollback')) ?? out + err;
    expect(command).toContain(`--local '--local-root=${root.path}'`);
    expect(await run([...printedArguments(command), '--yes'])).toMatchObject({ code: 0 });
    expect((await etcdctl('get', 'a')).out).toBe('');
  });

  it('a command that fails to connect on an etcd node suggests --local', async () => {
    const { root, built } = await startNode(release, 'kubeadm');
    // The member's port stands for the default endpoint.
    const endpoints = [built.flags['advertise-client-urls']!.replace('https://', '')];
    const open: OpenClient = (config, notices) => openRealClient({ ...config, endpoints }, notices);
    for (const line of ['get a', 'endpoint health', 'endpoint status', 'doctor']) {
      const io = fakeIo({ env: { ETCDCTL_LOCAL_ROOT: root.path } });
      expect(await main(etcdctlTree, [...wordsOf(line), '--command-timeout=500ms'], io, open)).not.toBe(0);
      expect(io.err()).toContain('hint: this node has an etcd member: --local');
    }
    // doctor also tries the ports beside the default endpoint. The tests' environment has refused those connections.
    expect(refusedAddresses.splice(0)).toContain('127.0.0.1:2380');
  });

  it('--local says how to check a member that has stopped', async () => {
    const { root, member } = await startNode(release, 'kubeadm');
    await member.kill();
    const io = fakeIo({});
    expect(await main(etcdctlTree, ['get', 'a', `--local-root=${root.path}`, '--command-timeout=500ms'], io)).toBe(1);
    const inspected = await runOffline('etcdutl', printedArguments(printedCommands(io.err())[0] ?? ''));
    expect(inspected).toMatchObject({ code: 0, out: expect.stringContaining(root.at('/var/lib/etcd')) });
  });

  it('--local reaches a container with TLS at its published port, and leaves that port alone once the container has stopped', async () => {
    const { root, built, etcdctl } = await startNode(release, 'kubeadm');
    const host = new DockerHost();
    cpSync(root.at('/etc/kubernetes/pki/etcd'), host.at('/srv/pki'), { recursive: true });
    const Ports = { '2379/tcp': [{ HostIp: '', HostPort: new URL(built.flags['advertise-client-urls']!).port }] };
    const files = { 'cert-file': 'server.crt', 'key-file': 'server.key', 'trusted-ca-file': 'ca.crt' };
    const config = {
      Args: [
        '--listen-client-urls=https://0.0.0.0:2379',
        ...Object.entries(files).map(([flag, name]) => `--${flag}=/pki/${name}`),
      ],
      MountPoints: { '/pki': { Type: 'bind', Source: '/srv/pki' } },
      NetworkSettings: { Ports, Networks: { app: { Aliases: ['store.invalid'] } } },
    };
    const put = (value: string, ...flags: string[]) => run(['put', 'a', value, `--local-root=${host.path}`, ...flags]);
    host.container('milvus-etcd', { config });
    expect(await put('running')).toMatchObject({ code: 0 });

    // The alias leads to the container, whose certificate must still have the name that was asked for.
    const failing = async (...flags: string[]): Promise<string> => {
      const io = fakeIo({});
      const args = ['put', 'a', 'wrong', `--local-root=${host.path}`, '--command-timeout=1s', ...flags];
      expect(await main(etcdctlTree, args, io)).toBe(1);
      return io.err();
    };
    const byAlias = '--endpoints=https://store.invalid:2379';
    expect(await put('by alias', byAlias, '--insecure-skip-tls-verify')).toMatchObject({ code: 0 });
    await failing(byAlias);

    rmSync(host.at('/proc/867'), { recursive: true });
    host.container('milvus-etcd', { ...STOPPED, config, hostConfig: { PortBindings: Ports } });
    expect(await failing()).toContain('connection refused');
    expect((await etcdctl('get', 'a', '--print-value-only')).out).toBe('by alias\n');
  });

  it('doctor --local warns if the peer CA has expired', async () => {
    const { root, etcdctl } = await startNode(release, 'k3s');
    const old = await issueAuthority('peers', { notBefore: new Date('2020-01-01'), notAfter: new Date('2021-01-01') });
    const path = root.put('/var/lib/rancher/k3s/server/tls/etcd/peer-ca.crt', old.cert);
    expect(await etcdctl('doctor', '--only=certificates')).toMatchObject({
      code: 1,
      out: expect.stringContaining(`the CA in ${path} has expired`),
    });
  });

  it('--local reads the settings of a real etcd process', async () => {
    const { member } = await startNode(release, 'k0s');
    const root = new NodeRoot();
    root.link(`/proc/${member.pid}`, `/proc/${member.pid}`);
    const { code, err } = await run(['doctor', '--skip=disk', `--local-root=${root.path}`]);
    expect({ code, err }).toEqual({
      code: 0,
      err: expect.stringContaining(`k0s, from ${root.path}/proc/${member.pid}`),
    });
  });
});

const oldest = findRelease('3.3');

describe.skipIf(oldest === undefined)('--local with etcd 3.3 (needs ETCD_BIN_33)', () => {
  it('doctor --local passes on kubeadm with etcd 3.3, and names the file that the settings come from', () =>
    checkDoctor(oldest!, 'kubeadm'));
});
