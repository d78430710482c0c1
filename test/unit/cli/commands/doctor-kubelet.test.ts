/** The kubelet's client certificate in `doctor --local`. test/real-node/renewal.test.ts pastes the fixes. */
import { expect, it } from 'vitest';
import { issueAuthority } from '../../../../src/server/pki/index.ts';
import { runCli } from '../../../support/cli.ts';
import { manifest } from '../../../support/host/node-layouts.ts';
import { node } from '../../../support/host/local-node.ts';

const ROTATED = '/var/lib/kubelet/pki/kubelet-client-current.pem';
const inDays = (days: number): Date => new Date(Date.now() + days * 24 * 3600_000);

interface Kubelet {
  /** The days that are left of the certificate in kubelet.conf. Without it, kubelet.conf names the rotated file. */
  readonly embedded?: number;
  readonly rotated: number;
  readonly startedDaysAgo?: number;
}

async function findingsOf({ embedded, rotated, startedDaysAgo }: Kubelet): Promise<unknown[]> {
  const root = await node('kubeadm');
  const authority = await issueAuthority('kubernetes', { notBefore: inDays(-400), notAfter: inDays(400) });
  const subject = { commonName: 'system:node:n1', hosts: [], usages: ['client'] } as const;
  const issue = async (days: number) =>
    (await authority.issue(subject, { notBefore: inDays(days - 365), notAfter: inDays(days) })).cert;
  const user =
    embedded === undefined
      ? { 'client-certificate': ROTATED }
      : { 'client-certificate-data': btoa(await issue(embedded)) };
  const config = { clusters: [{ cluster: { server: 'https://api.test:6443' } }], users: [{ user }] };
  root.put('/etc/kubernetes/kubelet.conf', JSON.stringify(config));
  root.put(ROTATED, await issue(rotated));
  const apiServer = { name: 'kube-apiserver', image: 'kube-apiserver:v1.16.4', command: ['kube-apiserver'] };
  root.put('/etc/kubernetes/manifests/kube-apiserver.yaml', manifest('kube-apiserver', [apiServer]));
  root.process(1, ['systemd']);
  if (startedDaysAgo !== undefined) {
    root.process(7, ['/usr/bin/kubelet']);
    root.put('/proc/7/stat', `7 (kubelet) ${'1 '.repeat(20)}`);
    root.put('/proc/stat', `btime ${Math.floor(inDays(-startedDaysAgo).getTime() / 1000)}\n`);
  }
  const flags = ['--only=certificates', '--command-timeout=100ms', '--dial-timeout=100ms', '-w=json'];
  const { out } = await runCli(['doctor', '--local', `--local-root=${root.path}`, ...flags], undefined);
  return JSON.parse(out).checks.filter(({ text = '' }) => text.includes('kubelet'));
}

const POINT = /sed .*kubelet-client-current\.pem.*kubelet\.conf; then restart the kubelet/;
const CREATE =
  /kubeconfig kubelet --node-name=n1 --control-plane-endpoint=api\.test:6443 --kubernetes-version=v1\.16\.0/;

it.each<[string, Kubelet, string, string, RegExp]>([
  ['is about to expire', { embedded: 2.5, rotated: 300, startedDaysAgo: 9 }, 'warn', 'expires in 2 days', POINT],
  [
    'has expired under a running kubelet',
    { embedded: -1, rotated: 300, startedDaysAgo: 9 },
    'warn',
    'will not start',
    POINT,
  ],
  ['has expired, and the kubelet has stopped', { embedded: -1, rotated: 300 }, 'fail', 'cannot start', POINT],
  [
    'has expired, and the kubelet is just failing',
    { embedded: -1, rotated: 300, startedDaysAgo: -0.01 },
    'fail',
    'cannot start',
    POINT,
  ],
  ['has expired like the rotated certificate', { embedded: -2, rotated: -1 }, 'fail', 'cannot start', CREATE],
  ['was not rotated in time', { rotated: -1 }, 'fail', 'has expired', CREATE],
])("doctor reports a kubelet's certificate that %s", async (_, kubelet, level, text, fix) => {
  expect(await findingsOf(kubelet)).toMatchObject([
    { level, text: expect.stringContaining(text), fix: expect.stringMatching(fix) },
  ]);
});

it.each([{ rotated: 1 }, { embedded: 200, rotated: -1 }])(
  'doctor raises no alarm about the kubelet %j',
  async (kubelet) => {
    expect(await findingsOf({ ...kubelet, startedDaysAgo: 9 })).toEqual([]);
  },
);
