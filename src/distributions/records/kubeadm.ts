import type { DistributionRecord, Renewal, RenewalInput } from '../record.ts';
import { bare, type Instruction, instruction } from '../../base/instruction.ts';

const field = (name: string): string =>
  `etcd.local.${name} of the ClusterConfiguration in the ConfigMap kube-system/kubeadm-config`;

/**
 * Returns kubeadm's name for a certificate, such as `etcd-server`, if kubeadm issued it. The issuer is not enough,
 * because k0s, kubespray and many manual setups also name their authority `etcd-ca`.
 */
function partOf({ certificate, memberPart }: RenewalInput): string | undefined {
  const { issuer, subject = '', subjectAltName } = certificate;
  if (issuer !== 'CN=etcd-ca') return undefined;
  const clientPart = /^CN=kube-(etcd-healthcheck-client|apiserver-etcd-client)$/m.exec(subject)?.[1];
  // In kubeadm's member certificates, the subject is only the node's name, which is also a subjectAltName.
  const node = /^CN=(.+)$/.exec(subject)?.[1];
  const isOfNode = subjectAltName?.split(', ').includes(`DNS:${node}`);
  return clientPart ?? (isOfNode ? memberPart : undefined);
}

const renewCommand = ({ mayBeOldKubeadm }: RenewalInput, part: string | undefined): Instruction =>
  instruction(
    bare(`kubeadm certs renew ${part}`),
    ...(mayBeOldKubeadm ? ['; before kubeadm 1.20: ', bare(`kubeadm alpha certs renew ${part}`)] : []),
  );

/** kubeadm puts only the node's name and addresses into a certificate, unless its configuration names more. */
function addName(part: string, name: string): Instruction {
  const names = `etcd.local.${part === 'etcd-peer' ? 'peer' : 'server'}CertSANs`;
  return instruction(
    `save the ClusterConfiguration of the ConfigMap kube-system/kubeadm-config as FILE, and add ${name} to ${names} in both. Move the certificate and its key away, and run: `,
    bare(`kubeadm init phase certs ${part} --config=FILE`),
  );
}

const renewal: Renewal = {
  isIssuer: (input) => partOf(input) !== undefined,
  renew: (input) => renewCommand(input, partOf(input)),
  renewAll: (input) =>
    instruction(
      renewCommand(input, 'all'),
      "; then restart the control plane's static pods. Do the same on each node whose certificates are as old",
    ),
  // `kubeadm certs renew` would copy the old names and key usages, and `kubeadm init phase` keeps existing files.
  reissue: (input) =>
    input.missingName !== undefined && input.memberPart !== undefined
      ? addName(input.memberPart, input.missingName)
      : instruction(
          'move the certificate and its key away, and run this (add --config=FILE if the cluster has a kubeadm configuration file): ',
          bare(`kubeadm init phase certs ${partOf(input)}`),
        ),
};

export const kubeadm: DistributionRecord = {
  title: 'kubeadm',
  signs: {
    logLine: /^kubelet |\bkubeadm\b|^\[(?:wait-control-plane|kubelet-check|check-etcd)\] /,
    certFile: /^\/etc\/kubernetes\/pki\/etcd\/server\.crt$/,
  },
  managesMembers: false,
  // Each `kubeadm upgrade` makes a copy.
  dataCopies: { folder: '/etc/kubernetes/tmp', prefix: 'kubeadm-backup-etcd-' },
  settings: {
    flags: `${field('extraArgs')} (names without dashes)`,
    variables: `${field('extraEnvs')} (only v1beta4 has this field; with an older apiVersion, use a flag and extraArgs instead of the variable)`,
    release: field('imageTag'),
    regenerated: 'at-upgrades',
    isOnlyManifest: true,
  },
  certificates: {
    clientNames: ['healthcheck-client', '../apiserver-etcd-client'],
    usual: { folders: ['/etc/kubernetes/pki/etcd'], authority: 'ca', client: 'healthcheck-client' },
    areAllThatRemains: true,
    renewal,
  },
  log: [{ kind: 'pod', namespace: 'kube-system', container: 'etcd' }],
  serviceLog: [{ kind: 'journal', unit: 'kubelet' }],
};
