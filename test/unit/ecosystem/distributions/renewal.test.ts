import { expect, it } from 'vitest';
import { renewalAdvice, type RenewalRequest } from '../../../../src/ecosystem/distributions/index.ts';
import { fixText } from '../../../support/advice.ts';

const adviceText = (...given: Parameters<typeof renewalAdvice>): string => fixText(renewalAdvice(...given));

const request = (issuer: string, subject: string, local?: RenewalRequest['local']): RenewalRequest => ({
  certificate: { issuer, subject, subjectAltName: 'DNS:node1, DNS:localhost' },
  memberPart: 'etcd-server',
  mayBeOldKubeadm: false,
  local,
});
const RANCHER = 'CN=etcd-server-ca@1760000000';

it.each([
  ['CN=etcd-ca', 'CN=node1', /^kubeadm certs renew etcd-server$/],
  ['CN=etcd-ca', 'O=etcd-server\nCN=etcd-server', /k0s does that when it is restarted$/],
  ['CN=etcd-ca', 'CN=etcd-member-node1', /^run kubespray's playbook/],
  ['CN=etcd-clients-ca', 'CN=etcd-a', /^with kops, restart the container of etcd-manager/],
  ['CN=openshift-etcd_etcd-signer@1760000000', 'CN=10.0.0.1', /oc describe clusteroperator etcd$/],
  [RANCHER, 'CN=etcd-server', /^with RKE2, .*rke2 certificate rotate.*; with k3s, .*k3s certificate rotate/],
  ['CN=etcd-peer-ca@1760000000', 'CN=etcd-peer', /k3s certificate rotate/],
  ['CN=etcd-ca', 'CN=etcd', /^issue a new certificate for the same names$/],
  ['CN=etcd-server-ca', 'CN=etcd-server', /^issue a new certificate for the same names$/],
])(
  'the renewal advice fits the distribution that a certificate shows: issuer %s, subject %j',
  (issuer, subject, advice) => {
    expect(adviceText(request(issuer, subject))).toMatch(advice);
  },
);

it("the local member decides between k3s and RKE2, and gives the command the distribution's folder", () => {
  expect(adviceText(request(RANCHER, 'CN=etcd-server', { distribution: 'k3s', dataDir: '/data/server/db/etcd' }))).toBe(
    'run `systemctl stop k3s && k3s certificate rotate --service=etcd --data-dir=/data; systemctl start k3s`',
  );
});

it("a certificate that the node's distribution did not issue is renewed by hand", () => {
  const local = { distribution: 'k3s', dataDir: undefined } as const;
  expect(adviceText(request('CN=company', 'CN=backup', local))).toBe('issue a new certificate for the same names');
});

it('the advice for a missing name says where the distribution takes its names from', () => {
  const local = { distribution: 'rke2', dataDir: undefined } as const;
  expect(adviceText(request(RANCHER, 'CN=etcd-server', local), 'with this name')).toMatch(
    /^issue it with this name: add any missing name to tls-san in \/etc\/rancher\/rke2\/config\.yaml/,
  );
  expect(adviceText(request('CN=company', 'CN=a'), 'with this name')).toBe('issue it with this name');
});

it("one command renews several of kubeadm's certificates", () => {
  const single = request('CN=etcd-ca', 'CN=kube-apiserver-etcd-client');
  expect(adviceText({ ...single, isOneOfSeveral: true })).toMatch(/^kubeadm certs renew all; .*restart/);
});
