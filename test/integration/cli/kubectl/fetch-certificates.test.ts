import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { runCli } from '../../../support/cli.ts';
import { OwnEtcd } from '../../../support/servers/own-etcd.ts';
import { issueAuthority, writePair } from '../../../support/pki.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { printedArguments, printedCommands, runPrinted } from '../../../support/printed-commands.ts';
import { subject } from '../../../support/processes/subject.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { installKubectl } from './pods.ts';
import type { Script } from './scripted-kubectl.ts';

const home = temporaryFolder('fetch-');
const env = { HOME: home, PATH: `${home}/bin:${process.env.PATH}` };
const certificates = join(home, '.config/etcdctl/certificates');
const add = ['context', 'add', 'prod', '--fetch-certificates'];
const folder = '/etc/kubernetes/pki/etcd';

const pod = (name: string, nodeName: string, container: object, metadata: object = {}): Script['pods'][number] => ({
  metadata: { name, namespace: 'kube-system', ...metadata },
  spec: {
    nodeName,
    hostNetwork: true,
    containers: [container],
    volumes: [{ name: 'pki', hostPath: { path: '/pki' } }],
  },
  status: { phase: 'Running' },
});
const daemon = { ownerReferences: [{ kind: 'DaemonSet', name: 'agent' }] };
const etcd = {
  name: 'etcd',
  image: 'etcd',
  command: [
    'etcd',
    `--trusted-ca-file=${folder}/ca.crt`,
    `--cert-file=${folder}/server.crt`,
    `--key-file=${folder}/server.key`,
  ],
  volumeMounts: [{ name: 'pki', mountPath: folder }],
};
const pods = [
  pod('etcd-a', 'a', etcd, { labels: { component: 'etcd' } }),
  pod('other', 'a', { name: 'other', image: 'other' }),
  pod('agent-a', 'a', { name: 'agent', image: 'agent' }, daemon),
  pod('kube-proxy-b', 'b', { name: 'kube-proxy', image: 'proxy-b' }, daemon),
  pod('kube-proxy-a', 'a', { name: 'kube-proxy', image: 'proxy' }, daemon),
];

const script = (changes: Partial<Script>): void =>
  writeFileSync(
    join(home, 'script.json'),
    JSON.stringify({ pods, ports: {}, fields: {}, programs: { proxy: 'cat' }, ...changes }),
  );
const calls = (): string => readFileSync(join(home, 'calls'), 'utf8');
const created = (): { spec: { containers: { image: string }[]; volumes: unknown } }[] =>
  readFileSync(join(home, 'created'), 'utf8')
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line));
const saved = (): Record<string, string> =>
  JSON.parse(readFileSync(`${home}/.config/etcdctl/contexts/prod.json`, 'utf8'));
const stored = (): string[] => (existsSync(certificates) ? readdirSync(certificates) : []);
const etcdctl = (argv: readonly string[], options = {}): ReturnType<typeof runCli> =>
  runCli(argv, undefined, { env, ...options });

beforeAll(async () => {
  installKubectl(home);
  const authority = await issueAuthority('etcd-ca');
  await writePair(home, 'ca', authority);
  await writePair(home, 'healthcheck-client', await authority.issue({ commonName: 'client' }));
  await writePair(home, 'server', await authority.issue({ commonName: 'etcd', hosts: ['127.0.0.1'] }));
});
beforeEach(() => {
  for (const name of ['.config', 'running']) rmSync(join(home, name), { recursive: true, force: true });
  mkdirSync(join(home, 'running'));
  for (const name of ['calls', 'created']) writeFileSync(join(home, name), '');
  script({});
});
afterEach(() => expect(readdirSync(join(home, 'running')), 'pods that are left').toEqual([]));

it('--fetch-certificates needs only a kubeconfig to fetch the certificate files and set up a working connection', async () => {
  const [port, peerPort] = await lastingPorts(2);
  const [url, peer] = [`https://127.0.0.1:${port}`, `http://127.0.0.1:${peerPort}`];
  const member = new OwnEtcd([
    `--data-dir=${home}/data`,
    ...['listen-client', 'advertise-client'].map((flag) => `--${flag}-urls=${url}`),
    ...['listen-peer', 'initial-advertise-peer'].map((flag) => `--${flag}-urls=${peer}`),
    `--initial-cluster=default=${peer}`,
    ...etcd.command.slice(1).map((flag) => flag.replace(folder, home)),
    '--client-cert-auth',
  ]);
  try {
    const command = [...etcd.command, `--advertise-client-urls=${url}`];
    const serving = pod('etcd-a', 'a', { ...etcd, command }, { labels: { component: 'etcd' } });
    script({ pods: [serving, ...pods.slice(1)], ports: { [`etcd-a:${port}`]: port } });
    expect(await runPrinted(`etcdctl ${add.join(' ')}`, { env })).toMatchObject({ code: 0 });
    const put = 'etcdctl --context=prod --command-timeout=30s put a 1';
    expect(await runPrinted(put, { env, timeoutMs: 55_000 })).toEqual({ code: 0, out: 'OK\n', err: '' });
  } finally {
    await member.stop('SIGKILL');
  }
  expect(stored().map((name) => statSync(join(certificates, name)).mode & 0o777)).toEqual([0o600, 0o600, 0o600]);
  const paths = ['ca.crt', 'healthcheck-client.crt', 'healthcheck-client.key'].map((name) => `/pki/${name}`);
  const volumes = paths.map((path) => ({ hostPath: { path, type: 'File' } }));
  expect(created()).toMatchObject([{ spec: { nodeName: 'a', containers: [{ image: 'proxy' }], volumes } }]);
});

it("--fetch-certificates asks for confirmation once, and keeps the context's name, protection and password", async () => {
  const flags = ['--kube-pod=kube-system/etcd-a', '--user=root:pw', `--cacert=pod:${folder}/ca.crt`];
  await etcdctl(['context', 'add', 'prod', '--protected', ...flags]);
  const [advice = ''] = printedCommands((await etcdctl(['--context=prod', 'get', 'a'])).err);
  expect(await etcdctl(printedArguments(advice), { tty: true, stdin: 'n\n' })).toMatchObject({ code: 1 });
  expect([created(), stored()]).toEqual([[], []]);
  const { code, err } = await etcdctl(printedArguments(advice), { tty: true, stdin: 'y\n' });
  expect([code, err.match(/\[y\/N\]/g)?.length]).toEqual([0, 1]);
  expect(err).toMatch(/healthcheck-client\.key\n.* on a .* proxy or agent\.\n.*replace the context prod/);
  expect(saved()).toMatchObject({ protected: true, password: 'pw', 'kube-pod': 'kube-system/etcd-a' });
});

it('--fetch-certificates creates no extra pod if the etcd pod has cat, and deletes old copies of the certificates', async () => {
  script({ programs: { 'etcd-a': 'cat' } });
  await etcdctl(add);
  const first = stored();
  await etcdctl(add);
  expect([first.length, stored().length, stored().filter((name) => first.includes(name))]).toEqual([3, 3, []]);
  await etcdctl(['context', 'add', 'copy', `--cacert=${saved()['cacert']}`]);
  await etcdctl(['context', 'rm', 'prod']);
  expect([stored(), created()]).toEqual([[expect.stringContaining('cacert')], []]);
});

it("--fetch-certificates tries the node's next image if the first image lacks cat", async () => {
  script({ programs: { agent: 'cat' } });
  expect(await etcdctl(add)).toMatchObject({ code: 0 });
  expect(created().map(({ spec }) => spec.containers[0]?.image)).toEqual(['proxy', 'agent']);
});

const forbidden =
  'Error from server (Forbidden): pods "x" is forbidden: User "u" cannot delete resource "pods" in API group';

it.each<[string, string[], Partial<Script>, string, number]>([
  ['an image without programs', ['--fetch-image=empty'], {}, 'cannot be run in the image empty', 1],
  ['an image that cannot be pulled', [], { waiting: 'ErrImagePull' }, 'did not start: ErrImagePull', 1],
  ['a failed exec', [], { failures: { 'exec etcdctl-': 'error dialing backend' } }, 'cannot reach', 1],
  ['no right to delete pods', [], { failures: { delete: forbidden } }, 'create and delete pods', 0],
  ['a file that is not on the node', ['--cacert=pod:/tls/ca.crt'], {}, 'not mounted from its node', 0],
  ['the key of another certificate', [`--key=pod:${folder}/server.key`], {}, 'does not match', 1],
])('--fetch-certificates stores nothing and leaves no pod after %s', async (_, flags, changes, message, count) => {
  script(changes);
  expect(await etcdctl([...add, ...flags])).toMatchObject({ code: 2, err: expect.stringContaining(message) });
  expect([created().length, existsSync(join(home, '.config'))]).toEqual([count, false]);
});

it.each(['default', 'unknown'] as const)(
  '--fetch-certificates removes its pod if the flag --interactive of kubectl delete is %s',
  async (interactive) => {
    script({ interactive });
    expect(await etcdctl(add)).toMatchObject({ code: 0 });
    expect(readdirSync(join(home, 'running'))).toEqual([]);
  },
);

it('--fetch-certificates prints how to remove a pod that it cannot delete', async () => {
  script({ isDeleteFailing: true });
  const { code, err } = await etcdctl(add);
  expect([code, stored()]).toEqual([2, []]);
  script({});
  await runPrinted(/remove it: (.*)/.exec(err)?.[1] ?? '', { env });
});

it.each([
  ['SIGINT', '"run"', 130],
  ['SIGTERM', '"pod","etcdctl-certificates-\\w+","-o"', 143],
  ['SIGHUP', '"pod","etcdctl-certificates-\\w+","-o"', 129],
] as const)(
  '--fetch-certificates removes its pod after a repeated %s to the process group',
  async (signal, call, code) => {
    script({ waiting: 'ContainerCreating', createMs: 300 });
    const child = spawn(subject('etcdctl'), add, { env, stdio: 'ignore', detached: true });
    const exited = once(child, 'exit');
    await vi.waitFor(() => expect(calls()).toMatch(new RegExp(call)), { timeout: 45_000, interval: 20 });
    process.kill(-Number(child.pid), signal);
    await vi.waitFor(() => expect(calls().match(/"delete"/g)).toHaveLength(2), { timeout: 45_000, interval: 5 });
    child.kill(signal);
    const [exitCode, endedBy] = await exited;
    // The second signal may arrive after the cleanup.
    expect(endedBy === signal ? code : exitCode).toBe(code);
    expect([created().length, stored()]).toEqual([1, []]);
  },
);
