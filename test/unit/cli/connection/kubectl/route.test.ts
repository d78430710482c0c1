import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import type { JsonObject } from '../../../../../src/base/text/parse-json.ts';
import { KubectlError } from '../../../../../src/cli/connection/kubectl/errors.ts';
import { Forwards } from '../../../../../src/cli/connection/kubectl/forwards.ts';
import { Kubectl } from '../../../../../src/cli/connection/kubectl/kubectl.ts';
import { withOwnUrls } from '../../../../../src/cli/connection/kubectl/route.ts';
import { defaultEndpoint, type Pod, podOfHost, readPod } from '../../../../../src/cli/connection/kubectl/pod.ts';
import { runCli } from '../../../../support/cli.ts';
import { fakeIo } from '../../../../support/fakes/fake-io.ts';
import { shellQuote } from '../../../../support/processes/run.ts';
import { temporaryFolder } from '../../../../support/temporary-folder.ts';
import { linesOf } from '../../../../support/advice.ts';

const pod = (name: string, podIP: string, spec: JsonObject = {}): Pod => {
  const env = [
    { name: 'NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
    { name: 'ETCD_ADVERTISE_CLIENT_URLS', value: 'http://service.test:2379,http://own-$(NAME).test:2379' },
  ];
  return readPod({
    metadata: { name },
    spec: { containers: [{ name: 'sidecar' }, { name: 'etcd', env }], ...spec },
    status: { podIP },
  });
};

describe("a pod's settings", () => {
  const podWith = (container: JsonObject, volumes: JsonObject[] = []): Pod =>
    readPod({ metadata: { name: 'p' }, spec: { containers: [{ name: 'main', ...container }], volumes } });

  it.each([
    ['the last of a repeated flag', ['etcd', '--name=a', '--name=b'], 'b'],
    ['a flag with one dash', ['etcd', '-name=b'], 'b'],
    ['a flag that overrides a variable', ['etcd', '--name', 'b'], 'b'],
    ['the variable, if only a longer flag is given', ['etcd', '--name-x=b'], 'v'],
    ["etcd's flag, and not the flag of another command", ['sh', '-c', 'wait-for --name=a; exec etcd --name=b'], 'b'],
    ['a value with an unknown part', ['sh', '-c', 'exec etcd --name=m-$(hostname)'], 'm-$'],
    ['a flag behind an unknown program', ['/start.sh', '--name=b'], 'b'],
  ])('--kube-pod reads %s', (_, command, name) => {
    expect(podWith({ command, env: [{ name: 'ETCD_NAME', value: 'v' }] }).setting('name')).toBe(name);
  });

  it("a file's path on the node includes the mount's subPath", () => {
    const volumeMounts = [
      { name: 'pki', mountPath: '/certs', subPath: 'etcd' },
      { name: 'secret', mountPath: '/certs/own' },
    ];
    const mounted = podWith({ command: ['etcd'], volumeMounts }, [{ name: 'pki', hostPath: { path: '/etc/pki' } }]);
    expect(mounted.hostPath('/certs/ca.crt')).toBe('/etc/pki/etcd/ca.crt');
    expect(mounted.hostPath('/certs/own/ca.crt')).toBeUndefined();
  });
});

describe('members and pods', () => {
  const named = pod('a', '127.0.2.1', { nodeName: 'node-a' });
  const pods = { named, all: [pod('b', '127.0.2.2', { nodeName: 'node-b', hostNetwork: true }), named] };

  it.each([
    ['localhost', 'a'],
    ['::1', 'a'],
    ['own-b.test', 'b'],
    ['127.0.2.2', 'b'],
    ['b.peers.test', 'b'],
    ['node-b', 'b'],
  ])('the host %s is matched to the pod %s', (host, name) => {
    expect(podOfHost(pods, host).name).toBe(name);
  });

  it('a host that matches no pod, or several pods, is refused', () => {
    expect(() => podOfHost(pods, 'node-a')).toThrow('0 pods have the address node-a');
    expect(() => podOfHost(pods, 'service.test')).toThrow('2 pods');
  });

  it("--kube-pod uses the pod's own client URL by default", () => {
    expect(defaultEndpoint(pods)).toBe('http://own-a.test:2379');
  });

  it('a client URL that several members share is replaced by a URL for each member', () => {
    const members = [['http://s:2379', 'http://a:2379'], ['http://s:2379'], []].map((clientURLs, n) => ({
      ID: BigInt(n),
      name: '',
      isLearner: false,
      clientURLs,
      peerURLs: [`https://peer${n}:2380`],
    }));
    expect(withOwnUrls(members).map(({ clientURLs }) => clientURLs)).toEqual([
      ['http://a:2379'],
      ['http://peer1:2379'],
      [],
    ]);
  });
});

it('a failing port-forward is restarted with a growing delay', async () => {
  let nowMs = 0;
  const forward = vi.fn(() => Promise.reject(new KubectlError(String(nowMs))));
  const forwards = new Forwards({ forward }, { nowMs: () => nowMs });
  const starts = new Set<string>();
  for (; nowMs < 12_000; nowMs += 50)
    await forwards.localPort('a', 1).catch((error: Error) => starts.add(error.message));
  expect([...starts]).toEqual([0, 250, 750, 1750, 3750, 7750, 11_750].map((ms) => `kubectl: ${ms}`));
});

it.each(['--kube-pod=', '--kube-pod=-x', '--kube-pod=a/b/c', '--kube-pod=a;b', '--kube-context=prod'])(
  'the invalid flag %s is refused before connecting',
  async (flag) => {
    expect(await runCli([flag, 'get', 'a'], undefined)).toMatchObject({ code: 128, configs: [] });
  },
);

it("the hint mentions etcd's quorum if the API server reports that its storage is initializing", () => {
  expect(
    linesOf(new KubectlError('Error from server (TooManyRequests): storage is (re)initializing')).join(),
  ).toContain('quorum');
});

describe('kubectl', () => {
  const folder = temporaryFolder('kubectl-');
  const kubectlOf = (script: string): Kubectl => {
    writeFileSync(join(folder, 'kubectl'), `#!/bin/sh\n${script}`, { mode: 0o755 });
    const io = fakeIo({ env: { PATH: `${folder}:${process.env.PATH}` } });
    return new Kubectl(io, { namespace: '', pod: undefined, context: '', kubeconfig: '' });
  };

  it.each([0, 1])(
    'a kubectl call ends when kubectl exits with %i, even if a login plugin left a process running',
    async (code) => {
      const kubectl = kubectlOf(
        `sleep 60 & echo $! >${shellQuote(folder)}/pid; head -c 300000 /dev/zero; echo no >&2; exit ${code}`,
      );
      const result = await kubectl.output('get').then(
        ({ length }) => length,
        ({ message }: Error) => message,
      );
      process.kill(Number(readFileSync(join(folder, 'pid'), 'utf8')));
      expect(result).toBe(code === 0 ? 300_000 : 'kubectl: no');
    },
  );

  it.each([
    'OCI runtime exec failed: exec failed: exec: "cat": executable file not found in $PATH: unknown',
    'rpc error: code = 2 desc = oci runtime error: exec failed: "exec: "cat": executable file not found in $PATH"',
  ])("Docker's error is read from the stdout of kubectl exec: %s", async (message) => {
    await expect(kubectlOf(`echo '${message}'; exit 126`).output('exec')).rejects.toMatchObject({
      reason: 'no-program',
    });
  });

  it('the error for a failed kubectl exec does not show arbitrary stdout, which may contain a private key', async () => {
    await expect(kubectlOf('echo secret; echo EOF >&2; exit 1').output('exec')).rejects.toThrow(/^kubectl: EOF$/);
  });

  it('a port-forward is stopped if kubectl logs a forwarding error but keeps running', async () => {
    const log =
      'E0101 an error occurred: error forwarding port 2379 to pod a, uid : unable to do port forwarding: socat not found';
    const forward = await kubectlOf(`echo '127.0.0.1:1 -> 2379'; sleep 0.1; echo '${log}' >&2; exec sleep 60`).forward(
      'a',
      2379,
    );
    expect(linesOf(await forward.ended).join()).toContain('install socat');
  });

  it.each([
    'container not running (3f1c)',
    'Error: No such container: 3f1c',
    'failed to find sandbox "3f1c" in store: does not exist',
  ])('a port-forward survives the loss of a connection, and is stopped after "%s"', async (cause) => {
    const log = (text: string): string =>
      `echo 'E0101 error forwarding port 2379 to pod a, uid : ${text}' >&2; sleep 0.1`;
    const lost = log('exit status 1: socat[7] E write(5, 0x1, 9): Broken pipe');
    const kubectl = kubectlOf(`echo '127.0.0.1:1 -> 2379'; sleep 0.1; ${lost}; ${log(cause)}; exec sleep 60`);
    const ended = await (await kubectl.forward('a', 2379)).ended;
    expect([ended.reason, ended.message]).toEqual(['pod', expect.stringContaining(cause.split(': ').at(-1)!)]);
  });

  it.each([
    ['localhost:8080', 'has no kubeconfig'],
    ['192.0.2.10:6443', 'the API server is unreachable'],
  ])('a refused connection of kubectl to %s gets the hint "%s"', (server, hint) => {
    const message = `The connection to the server ${server} was refused - did you specify the right host or port?`;
    expect(linesOf(new KubectlError(message)).join()).toContain(hint);
  });

  it.each([
    ['exec: executable kubelogin not found\n\nIt looks like\na\nb\nc', 'install the login plugin'],
    ['exec plugin cannot support interactive mode: standard input is not a terminal', 'needs a terminal'],
    ['exec: executable kubelogin failed with exit code 1', 'log in again'],
  ])('a failing kubectl login plugin gets a hint: %j', (cause, hint) => {
    expect(
      linesOf(new KubectlError(`Unable to connect to the server: getting credentials: ${cause}`)).join(),
    ).toContain(hint);
  });
});
