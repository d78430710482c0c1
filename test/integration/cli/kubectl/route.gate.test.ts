import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { startCluster } from '../../../../src/embed/index.ts';
import { runCli } from '../../../support/cli.ts';
import { runPrinted } from '../../../support/printed-commands.ts';
import { run } from '../../../support/processes/run.ts';
import { subject } from '../../../support/processes/subject.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { eventually } from '../../../support/until.ts';
import { wordsOf } from '../../../support/words.ts';
import { type Pods, startPods } from './pods.ts';
import type { Script } from './scripted-kubectl.ts';

const home = temporaryFolder('kubectl-');
const env = { HOME: home, PATH: `${home}/bin:${process.env.PATH}`, ETCDCTL_COMMAND_TIMEOUT: '30s' };
const filesIn = (folder: string): string =>
  `--cacert=${folder}/ca.crt --cert=${folder}/client.crt --key=${folder}/client.key`;
const pod = (n: number): string => `--kube-pod=kube-system/etcd-${n}`;
const route = `${pod(0)} ${filesIn(home)}`;
let pods: Pods;

const script = (changes: Partial<Script>): void =>
  writeFileSync(join(home, 'script.json'), JSON.stringify({ ...pods.script, ...changes }));
const calls = (): { pid: number; argv: string[] }[] =>
  readFileSync(join(home, 'calls'), 'utf8')
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line));
const forwards = (): ReturnType<typeof calls> => calls().filter(({ argv }) => argv.includes('port-forward'));
const saved = (name: string): unknown =>
  JSON.parse(readFileSync(`${home}/.config/etcdctl/contexts/${name}.json`, 'utf8'));

async function etcdctl(
  line: string,
  { text = '', program = subject('etcdctl') } = {},
): Promise<{ code: number; out: string; err: string }> {
  const { exitCode, stdout, stderr } = await run({
    argv: [program, ...wordsOf(line)],
    env,
    cwd: home,
    stdin: { text },
    timeoutMs: 55_000,
  });
  return { code: exitCode, out: stdout.toString(), err: stderr.toString() };
}

function isRunning(pid: number): boolean {
  try {
    // A zombie has no command line.
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(home);
  } catch {
    return false;
  }
}

beforeAll(async () => {
  pods = await startPods(home);
  await eventually(async () =>
    expect((await etcdctl(`${filesIn(home)} --endpoints=127.0.0.1:${pods.ports[0]} put a 1`)).code).toBe(0),
  );
});
beforeEach(() => {
  script({});
  writeFileSync(join(home, 'calls'), '');
});
afterEach(() => eventually(() => expect(calls().filter(({ pid }) => isRunning(pid))).toEqual([])));
afterAll(() => Promise.all(pods.members.map((member) => member.stop('SIGKILL'))));

it('--kube-pod connects to the named pod first, and passes neither stdin nor ETCDCTL variables to kubectl', async () => {
  expect(await etcdctl(`${pod(1)} ${filesIn(home)} --endpoints=${pods.urls.join()} put b`, { text: '2' })).toEqual({
    code: 0,
    out: 'OK\n',
    err: '',
  });
  expect(
    forwards()
      .slice(0, 1)
      .map(({ argv }) => argv.join(' ')),
  ).toEqual([`--namespace=kube-system port-forward --address=127.0.0.1 pod/etcd-1 :${pods.ports[0]}`]);
  expect(JSON.stringify(calls())).not.toContain('ETCDCTL_');
});

it('endpoint status, doctor and defrag reach every member through kubectl', async () => {
  expect((await etcdctl(`${route} endpoint status --cluster`)).out.match(/^[^,\n]+/gm)?.sort()).toEqual(pods.urls);
  const { out } = await etcdctl(`${route} doctor`);
  expect(out).toMatch(/^ok +members.*files/m);
  expect(out).not.toContain('cannot be read');
  expect((await etcdctl(`${route} defrag --cluster`)).out.match(/^Finished/gm)).toHaveLength(3);
}, 180_000);

it('snapshot save works through kubectl', async () => {
  await etcdctl(`${route} snapshot save s.db`);
  expect((await etcdctl('snapshot get s.db a')).out).toBe('a\n1\n');
});

it.each([
  `${pod(0)} --cacert=configmap:ca/ca.crt --cert=secret:client/tls.crt --key=secret:client/tls.key`,
  `${pod(1)} ${filesIn('pod:/pki')}`,
  `${pod(2)} ${filesIn('pod:/pki')}`,
])('--kube-pod reads certificates from the cluster: %s', async (flags) => {
  expect(await etcdctl(`${flags} get a`)).toEqual({ code: 0, out: 'a\n1\n', err: '' });
});

it.each([
  ['an image without programs', `${pod(0)} ${filesIn('pod:/pki')}`, {}, 'ssh node-0 sudo cat /node/pki/client.key >'],
  ['no certificates', pod(1), {}, `add '--cacert=pod:${home}/ca.crt'`],
  ['a missing key', `${pod(0)} --cacert=secret:client/x`, {}, 'the secret client has no key x'],
  ['no such pod', pod(7), {}, 'the etcd pods there are etcd-0, etcd-1, etcd-2'],
  ['an expired login', route, { '': 'error: You must be logged in to the server (Unauthorized)' }, 'log in again'],
  ['missing rights', route, { 'port-forward': 'error: pods "etcd-0" is forbidden' }, 'create pods/portforward'],
  ['no quorum', route, { '': 'Error from server: etcdserver: request timed out' }, 'on a control plane node'],
])('a connection through kubectl explains the failure: %s', async (_, flags, failures, text) => {
  script({ failures });
  expect(await etcdctl(`${flags} get a`)).toEqual({ code: 2, out: '', err: expect.stringContaining(text) });
});

it('the hint for missing certificates does not suggest pod: paths if the image cannot read files', async () => {
  const { code, err } = await etcdctl(`${pod(0)} get a`);
  expect([code, err]).toEqual([2, expect.stringContaining('--fetch-certificates')]);
  expect(err).not.toContain('=pod:');
});

it("--kube-pod works without permission to list pods, and shows kubectl's login prompt while it waits", async () => {
  script({ failures: { 'get pods': 'Error from server (Forbidden): pods is forbidden' }, loginMs: 3000 });
  expect(await etcdctl(`${route} --endpoints=${pods.urls[0]} get a`)).toMatchObject({
    out: 'a\n1\n',
    err: expect.stringContaining('kubectl: Enter the code ABCD'),
  });
});

it("lock --timeout takes a free lock although kubectl's login takes longer", async () => {
  script({ loginMs: 3500 });
  expect(await etcdctl(`${route} lock --timeout=1500ms job -- echo held`)).toMatchObject({ code: 0, out: 'held\n' });
});

it('doctor reads the log of a pod that does not run, while other commands give up', async () => {
  const failures = { 'port-forward': 'error: unable to forward port because pod is not running' };
  script({ failures, fields: { '--tail=5000': 'flag provided but not defined: -nmae\n' } });
  expect((await etcdctl(`${route} --command-timeout=1s doctor`)).out).toMatch(/^FAIL +log .*-nmae/m);
  expect((await etcdctl(`${route} get a`)).err).toMatch(/^Error: kubectl: .*pod is not running/);
});

it('doctor names the missing permission when it cannot reach other members through kubectl', async () => {
  script({ failures: { 'get pods': 'Error from server (Forbidden): pods is forbidden' } });
  const { out, err } = await etcdctl(`${route} --command-timeout=2s doctor`);
  expect(err).toContain('without the right to list pods, only etcd-0 can be reached');
  expect(out).not.toContain('the pods of this cluster are');
});

it('a connection through kubectl fails if the pod presents the certificate of a different member', async () => {
  script({ ports: { [`etcd-0:${pods.ports[0]}`]: pods.ports[1] } });
  await eventually(async () =>
    expect((await etcdctl(`${route} --command-timeout=1s get a`)).err).toMatch(/TLS.*127\.0\.1\.1/),
  );
});

it('through kubectl, the error for a stopped member gives the cause, and a write to another member succeeds', async () => {
  script({ ports: { [`etcd-1:${pods.ports[0]}`]: pods.ports[1] } });
  await eventually(async () =>
    expect((await etcdctl(`${route} --command-timeout=1s get a`)).err).toMatch(
      /etcd-0: kubectl: lost connection.*refused/,
    ),
  );
  expect((await etcdctl(`${route} --endpoints=${pods.urls.join()} put b 3`)).out).toBe('OK\n');
});

it('a watch restarts kubectl if kubectl exits, and stops kubectl when etcdctl receives a signal', async () => {
  const watch = spawn(subject('etcdctl'), wordsOf(`${route} watch a --prefix --rev=1`), { env });
  const exited = once(watch, 'exit');
  let out = '';
  watch.stdout.on('data', (chunk: Buffer) => (out += chunk.toString()));
  try {
    await eventually(() => expect(out).toBe('PUT\na\n1\n'));
    // The port-forward to the default port was opened before the pod's real port was known, and must be closed.
    await eventually(() => expect(forwards().filter(({ pid }) => isRunning(pid))).toHaveLength(1));
    for (const { pid } of forwards()) if (isRunning(pid)) process.kill(pid);
    await etcdctl(`${route} put ab 2`);
    await eventually(() => expect(out).toBe('PUT\na\n1\nPUT\nab\n2\n'));
  } finally {
    watch.kill('SIGHUP');
  }
  expect(await exited).toEqual([null, 'SIGHUP']);
});

it('under nohup, a watch through kubectl survives a hangup of its process group', async () => {
  const argv = ['-c', 'nohup "$@"', 'bash', subject('etcdctl'), ...wordsOf(`${route} watch hup --rev=1`)];
  const watch = spawn('bash', argv, { env, detached: true });
  const exited = once(watch, 'exit');
  let out = '';
  watch.stdout.on('data', (chunk: Buffer) => (out += chunk.toString()));
  try {
    await etcdctl(`${route} put hup 1`);
    await eventually(() => expect(out).toBe('PUT\nhup\n1\n'));
    process.kill(-watch.pid!, 'SIGHUP');
    await etcdctl(`${route} put hup 2`);
    await eventually(() => expect(out).toBe('PUT\nhup\n1\nPUT\nhup\n2\n'));
  } finally {
    watch.kill('SIGTERM');
  }
  expect(await exited).toEqual([null, 'SIGTERM']);
});

it('a context that is created from a kubectl exec alias remembers which kubectl context was current', async () => {
  const text = `alias etcdctl='kubectl exec -it etcd-2 -- etcdctl ${filesIn('/pki')}'`;
  expect(await etcdctl('context add prod - --protected', { text })).toMatchObject({ code: 0, err: '' });
  expect(saved('prod')).toMatchObject({
    version: 2,
    'kube-pod': 'kube-system/etcd-2',
    'kube-context': 'admin@prod',
    key: 'pod:/pki/client.key',
  });
  expect(await etcdctl('--context=prod put b 4 --yes')).toEqual({ code: 0, out: 'OK\n', err: '' });
  expect(forwards().at(-1)?.argv).toContain('--context=admin@prod');
  expect((await etcdctl('--context=prod --kube-context=other put b 5')).err).toMatch(
    /--kube-context is set, .* not in the context prod: nothing was done/,
  );
});

it('a protected context works and stays protected after the user copies its certificates with the suggested SSH commands', async () => {
  await etcdctl(`context add ssh --protected ${pod(0)} ${filesIn('pod:/pki')}`);
  const { err } = await etcdctl('--context=ssh get a');
  const ssh = `ssh() { cat "${home}/\${4##*/}"; }`;
  const advice = err.slice(err.indexOf('by SSH:') + 'by SSH:'.length);
  expect(await runPrinted(`${ssh}\n${advice}`, { env, cwd: home })).toMatchObject({ code: 0 });
  expect((await etcdctl('--context=ssh get a')).out).toBe('a\n1\n');
  expect(saved('ssh')).toMatchObject({ protected: true });
});

it('context add turns a kubectl exec alias into a direct connection when it runs on a node', async () => {
  script({ pods: pods.script.pods.map((pod) => ({ ...pod, status: { phase: 'Running', podIP: '127.0.0.1' } })) });
  const text = `kubectl exec -n kube-system etcd-0 -- etcdctl ${filesIn(`'${home}'`)} --endpoints=127.0.0.1:${pods.ports[0]}`;
  const { err } = await etcdctl('context add node - --dial-timeout=30s', { text });
  expect(err).toContain('add --kube-pod=kube-system/etcd-0 to go through kubectl');
  expect(saved('node')).toMatchObject({ version: 1, key: `${home}/client.key` });
});

it('if a kubectl exec alias has no certificates, context add stores a connection through kubectl, even if a local server answers at the same address', async () => {
  const text = `kubectl exec -n kube-system etcd-0 -- etcdctl --endpoints=http://127.0.0.1:${pods.ports[0]}`;
  await etcdctl('context add plain - --dial-timeout=30s', { text });
  expect(saved('plain')).toMatchObject({ 'kube-pod': 'kube-system/etcd-0' });
});

it('etcdctl finds the etcd pods by itself when it runs as a kubectl plugin', async () => {
  const program = join(home, 'bin/kubectl-etcdctl');
  symlinkSync(subject('etcdctl'), program);
  expect((await etcdctl(`${filesIn(home)} --endpoints=${pods.urls[2]} get a`, { program })).out).toBe('a\n1\n');
});

it("make-mirror does not send writes for the destination through the source's pods", async () => {
  const destination = `${filesIn(home).replaceAll('--', '--dest-')} 127.0.0.1:${pods.ports[2]}`;
  const mirror = spawn(
    subject('etcdctl'),
    wordsOf(`${route} make-mirror --prefix=a --dest-prefix=copy ${destination}`),
    { env, stdio: 'ignore' },
  );
  try {
    await eventually(async () => expect((await etcdctl(`${route} get copy`)).out).toBe('copy\n1\n'));
  } finally {
    mirror.kill();
  }
});

it('--kube-pod reports that kubectl is not installed', async () => {
  const { code, err } = await runCli([pod(0), 'get', 'a'], undefined, { env: { PATH: home } });
  expect([code, err]).toEqual([
    2,
    'Error: kubectl: cannot be started: not found\n  hint: install kubectl and put it on PATH\n',
  ]);
});

it('--kube-pod works without TLS, and warns unless a password is used', async () => {
  const cluster = await startCluster();
  try {
    const port = Number(cluster.endpoints[0]?.split(':').at(-1));
    script({ ports: { [`etcd-1:${port}`]: port } });
    // The first member is down.
    const plain = `${pod(0)} --endpoints=http://127.0.1.1:${port},http://127.0.1.2:${port}`;
    expect(await etcdctl(`${plain} put /registry/pods/shop/a 1`)).toMatchObject({
      code: 0,
      err: expect.stringContaining('without authentication'),
    });
    for (const line of ['user add root:pw', 'auth enable']) await etcdctl(`--endpoints=127.0.0.1:${port} ${line}`);
    expect(await etcdctl(`${plain} --user=root:pw --dial-timeout=30s get --namespace=shop`)).toEqual({
      code: 0,
      out: '/registry/pods/shop/a\n1\n',
      err: '',
    });
  } finally {
    await cluster.stop();
  }
});
