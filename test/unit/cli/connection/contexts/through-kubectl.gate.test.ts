/** The guards of `context add` with kubectl. The tests in integration/cli/kubectl also connect through the stored route. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { runCli } from '../../../../support/cli.ts';
import { Home } from '../../../../support/home.ts';
import { issueAuthority } from '../../../../support/pki.ts';
import { serveTcp } from '../../../../support/grpc/bad-server.ts';

const POD = {
  metadata: { name: 'etcd-a', namespace: 'kube-system', labels: { component: 'etcd' } },
  spec: {
    nodeName: 'a',
    containers: [{ name: 'etcd', command: ['etcd', '--trusted-ca-file=/ca', '--cert-file=/cert', '--key-file=/key'] }],
  },
  status: { phase: 'Running' },
};

/** The files of the pod are in the folder of this script. */
const KUBECTL = `#!/bin/sh
for last; do :; done
case " $* " in
  *' current-context '*) echo first ;;
  *' view '*) echo team ;;
  *' exec '*) cat "\${0%/*}$last" ;;
  *) echo '${JSON.stringify({ ...POD, items: [POD] })}' ;;
esac
`;

const authority = await issueAuthority('etcd-ca');
const client = await authority.issue({ commonName: 'client' });

let home: Home;
let kubeconfig: string;
const write = (name: string, text: string): void => writeFileSync(join(home.path, name), text, { mode: 0o700 });
beforeEach(() => {
  home = new Home();
  kubeconfig = join(home.path, 'config');
  for (const [name, text] of Object.entries({
    kubectl: KUBECTL,
    ca: authority.cert,
    cert: client.cert,
    key: client.key,
  }))
    write(name, text);
});

const add = (words: string[], io = {}) =>
  runCli(['context', 'add', 'prod', ...words], undefined, {
    env: { ...home.env, PATH: `${home.path}:${process.env.PATH}`, KUBECONFIG: kubeconfig },
    ...io,
  });
const state = () => [home.read('prod'), home.files()];
const certificates = (): string[] => home.files().filter((name) => name.startsWith('certificates/'));

it("a context keeps kubectl's present cluster and namespace, so that a later switch cannot redirect it", async () => {
  expect(await add(['alias e="kubectl exec etcd-a -- etcdctl --cacert=/ca"'])).toMatchObject({ code: 0 });
  expect(home.read('prod')).toMatchObject({
    'kube-context': 'first',
    'kube-pod': 'team/etcd-a',
    kubeconfig: join(home.path, 'config'),
    cacert: 'pod:/ca',
  });
});

it("the cluster that an alias names wins over kubectl's present cluster", async () => {
  await add(['alias e="kubectl --context second -n other exec etcd-a -- etcdctl"']);
  expect(home.read('prod')).toMatchObject({ 'kube-context': 'second', 'kube-pod': 'other/etcd-a' });
});

it('--fetch-certificates does not guess the cluster of an alias', async () => {
  const alias = `alias e='kubectl --context "$CLUSTER" exec etcd-a -- etcdctl'`;
  expect(await add([alias, '--fetch-certificates'])).toMatchObject({
    code: 128,
    err: expect.stringContaining('is unknown'),
  });
});

it.each([
  ['the key belongs to another certificate', 'key', authority.key, {}, 'does not match'],
  ['the CA is not a certificate', 'ca', 'text', {}, 'not valid PEM'],
  ['the user declines', 'ca', client.cert, { tty: true, stdin: 'n\n' }, 'replace the context prod'],
])('--fetch-certificates keeps the working certificates if %s', async (_, name, text, io, message) => {
  expect(await add(['--fetch-certificates'])).toMatchObject({ code: 0 });
  const before = state();
  write(name, text);
  const { code, err } = await add(['--fetch-certificates'], io);
  expect(code).not.toBe(0);
  expect([err, state()]).toEqual([expect.stringContaining(message), before]);
});

it('a fetched key is deleted when its context no longer uses it', async () => {
  await add(['--fetch-certificates']);
  expect(certificates()).toHaveLength(3);
  await add(['--endpoints=127.0.0.1:1']);
  expect(certificates()).toEqual([]);
});

describe('an alias whose files and port also exist on this machine', () => {
  const listing = (...items: object[]): string => `echo '${JSON.stringify({ items })}'`;
  const sibling = { ...POD, metadata: { ...POD.metadata, name: 'etcd-b' }, status: { podIP: '127.0.0.1' } };
  const containers = [{ name: 'etcd', command: ['etcd', '--advertise-client-urls=https://127.0.0.1:1'] }];
  const PODS = {
    here: listing(POD, sibling),
    elsewhere: listing({ ...POD, spec: { hostNetwork: true, containers } }),
    unknown: 'exit 1',
  };

  beforeEach(() => void (kubeconfig = ''));

  async function routeOf(start: string, pods: string, endpoints = '--endpoints=127.0.0.1:PORT', ...flags: string[]) {
    const { port, stop } = await serveTcp((socket) => socket.end());
    onTestFinished(stop);
    write('kubectl', `#!/bin/sh\ncase " $* " in *'=~'*) exit 1 ;; *' config '*) echo first ;; *) ${pods} ;; esac\n`);
    const settings = `--cacert="${join(home.path, 'ca')}" ${endpoints.replaceAll('PORT', String(port))}`;
    const { code } = await add([`alias e='${start} -- etcdctl ${settings}'`, '--dial-timeout=60s', ...flags]);
    if (code !== 0) return code === 128 ? 'refused' : 'failed';
    return 'kube-pod' in (home.read('prod') as object) ? 'kubectl' : 'direct';
  }

  it.each([
    ['kubectl exec etcd-a', 'direct kubectl direct'],
    ['kubectl --kubeconfig /etc/kubernetes/admin.conf exec etcd-a', 'direct kubectl direct'],
    ['kubectl --context second exec etcd-a', 'direct kubectl kubectl'],
    ['kubectl --kubeconfig /second exec etcd-a', 'direct kubectl kubectl'],
    ['KUBECONFIG=/second kubectl exec etcd-a', 'direct kubectl kubectl'],
    ['kubectl exec "$POD"', 'direct refused direct'],
    ['kubectl -n "$NS" exec "$POD"', 'direct refused direct'],
    ['kubectl -n "$NS" exec etcd-a', 'direct refused direct'],
    ['kubectl -n kube-system exec "$POD"', 'direct refused direct'],
    ['kubectl --kubeconfig /second -n kube-system exec etcd-$(hostname)', 'direct refused refused'],
    ['kubectl --kubeconfig ~/second exec etcd-a', 'direct kubectl kubectl'],
    ['kubectl --kubeconfig ~/.kube/config exec etcd-a', 'direct kubectl direct'],
    ['k exec etcd-a', 'direct refused direct'],
    ['k --context second exec etcd-a', 'direct refused refused'],
    ['kubectl --request-timeout 5s exec etcd-a', 'direct refused direct'],
    ['kubectl --context second --insecure-skip-tls-verify exec etcd-a', 'direct refused refused'],
    ['kubectl --context second exec "$POD"', 'refused refused refused'],
    ['kubectl --context "$CLUSTER" exec etcd-a', 'refused refused refused'],
    ['kubectl $FLAGS exec etcd-a', 'refused refused refused'],
    ['kubectl --server https://127.0.0.1:1 exec etcd-a', 'refused refused refused'],
    ['kubectl -shttps://127.0.0.1:1 exec etcd-a', 'refused refused refused'],
  ])('if its pods are here, elsewhere or unknown, "%s" gets the routes: %s', async (start, expected) => {
    const routes: string[] = [];
    for (const pods of Object.values(PODS)) routes.push(await routeOf(start, pods));
    expect(routes.join(' ')).toBe(expected);
  });

  it.each([
    ['/second', 'kubectl', 'kubectl'],
    ['/second', 'kubectl --kubeconfig /etc/kubernetes/admin.conf', 'direct'],
    ['/etc/kubernetes/admin.conf', 'kubectl', 'direct'],
    ['/etc/kubernetes/admin.conf', 'kubectl --kubeconfig ~/.kube/config', 'kubectl'],
  ])('with KUBECONFIG=%s exported and unknown pods, "%s exec" gets the route: %s', async (path, start, expected) => {
    kubeconfig = path;
    expect(await routeOf(`${start} exec etcd-a`, PODS.unknown)).toBe(expected);
  });

  it('a plain alias with an unresolved pod stays direct if no pod has the label of etcd', async () => {
    expect(await routeOf('kubectl -n kube-system exec "$POD"', listing())).toBe('direct');
    expect(await routeOf('kubectl exec "$POD"', listing())).toBe('direct');
  });

  // With an unresolved pod, no endpoint is contacted.
  it.each([
    ['', 'refused'],
    ['--endpoints=localhost:PORT', 'refused'],
    ['--endpoints=[::1]:PORT', 'refused'],
    ['--endpoints=:PORT', 'refused'],
    ['--endpoints=unix://etcd.sock', 'refused'],
    ['--endpoints=etcd.invalid:PORT,127.0.0.1:PORT', 'refused'],
    ['--endpoints=etcd.invalid:PORT', 'direct'],
  ])("an alias for another cluster's unresolved pod with %j is %s", async (endpoints, expected) => {
    expect(await routeOf('kubectl --context second exec "$POD"', PODS.unknown, endpoints)).toBe(expected);
  });

  it.each([
    ['--direct', 'direct'],
    ['--endpoints=127.0.0.1:1', 'direct'],
    ['--kube-pod=etcd-a', 'refused'],
    ['--kube-pod=etcd-a --kube-context=second', 'kubectl'],
  ])('with %s, an alias for an unknown cluster gets the route: %s', async (flags, expected) => {
    const start = 'kubectl --context "$CLUSTER" exec etcd-a';
    expect(await routeOf(start, PODS.elsewhere, undefined, ...flags.split(' '))).toBe(expected);
  });
});
