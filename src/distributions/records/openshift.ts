import type { DistributionRecord } from '../record.ts';

export const openshift: DistributionRecord = {
  title: 'OpenShift',
  signs: {
    certFile: /^\/etc\/kubernetes\/static-pod-certs\//,
    manifestName: 'etcd-pod.yaml',
    dataOnNode: { path: /^(.*)\/var\/lib\/etcd$/, marker: 'etc/kubernetes/static-pod-resources/etcd-certs' },
  },
  managesMembers: true,
  endpointsVariable: 'ETCDCTL_ENDPOINTS',
  settings: {
    flags: "OpenShift's resource etcd/cluster, which offers only a few settings",
    regenerated: 'at-each-start',
  },
  certificates: {
    areAllThatRemains: true,
    renewal: {
      isIssuer: ({ certificate }) => /^CN=openshift-etcd_etcd-signer@\d+$/m.test(certificate.issuer),
      renew: () =>
        "OpenShift's etcd operator renews it long before it expires, so find out what holds the operator up: oc describe clusteroperator etcd",
    },
  },
  restore: {
    before: ({ file }) => [
      'if a member still has intact data, run `/usr/local/bin/quorum-restore.sh` on its node instead, which needs no snapshot',
      `in a folder made by cluster-backup.sh, replace snapshot_*.db with ${file} under the same name`,
      'on every control plane node, stop etcd with `/usr/local/bin/disable-etcd.sh`, if your release has that script',
      'run this on one node',
    ],
    command: () => '/usr/local/bin/cluster-restore.sh FOLDER',
    after: ['follow the steps that the script prints'],
  },
  log: [{ kind: 'pod', namespace: 'openshift-etcd', container: 'etcd' }],
  serviceLog: [{ kind: 'journal', unit: 'kubelet' }],
};
