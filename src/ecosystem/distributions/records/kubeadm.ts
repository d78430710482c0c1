import type { DistributionRecord } from '../record.ts';
import { kubeadmRenewal } from './kubeadm-renewal.ts';

const field = (name: string): string =>
  `etcd.local.${name} of the ClusterConfiguration in the ConfigMap kube-system/kubeadm-config`;

export const kubeadm: DistributionRecord = {
  title: 'kubeadm',
  signs: {
    logLine: /^kubelet |\bkubeadm\b|^\[(?:wait-control-plane|kubelet-check|check-etcd)\] /,
    certFile: /^\/etc\/kubernetes\/pki\/etcd\/server\.crt$/,
  },
  managesMembers: false,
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
    renewal: kubeadmRenewal,
  },
  log: [{ kind: 'pod', namespace: 'kube-system', container: 'etcd' }],
  serviceLog: [{ kind: 'journal', unit: 'kubelet' }],
};
