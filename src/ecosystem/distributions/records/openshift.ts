import { bare, joinAdvice } from '../../../base/index.ts';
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
        joinAdvice([
          "OpenShift's etcd operator renews it long before it expires, so find out what holds the operator up: ",
          bare('oc describe clusteroperator etcd'),
        ]),
    },
  },
  restore: {
    before: ({ file }) => [
      'from OpenShift 4.18 on, if a member still has intact data, run `/usr/local/bin/quorum-restore.sh` on its node instead, which needs no snapshot',
      `in a copy of a folder made by cluster-backup.sh, replace snapshot_*.db with ${file} under the same name`,
      'from 4.18 on, stop etcd on every control plane node with `/usr/local/bin/disable-etcd.sh`',
      'before 4.18, on every control plane node except the node that you restore, move etcd-pod.yaml and kube-apiserver-pod.yaml out of /etc/kubernetes/manifests, wait until their containers have stopped, and move /var/lib/etcd away',
      'run this on one node',
    ],
    command: () => '/usr/local/bin/cluster-restore.sh FOLDER',
    after: [
      'etcd now has only one member. Continue with "Restoring to a previous cluster state" in the documentation of your OpenShift release, which makes the etcd operator deploy the other members again',
    ],
  },
  log: [{ kind: 'pod', namespace: 'openshift-etcd', container: 'etcd' }],
  serviceLog: [{ kind: 'journal', unit: 'kubelet' }],
};
