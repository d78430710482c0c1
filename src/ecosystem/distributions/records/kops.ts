import type { DistributionRecord } from '../record.ts';

export const kops: DistributionRecord = {
  title: 'kops',
  signs: {
    dataDir: /^\/rootfs\/mnt\//,
    certFile: /^\/mnt\/.*\/pki\/.*\/clients\/server\.crt$/,
    // The name of the mount depends on the cloud: Hetzner, Scaleway and Linode have their own prefixes.
    dataOnNode: { path: /^(.*)\/mnt\/(disks\/)?(master|hcloud|scw|linode)-[^/]+\/data\/[^/]+$/ },
  },
  // etcd-manager starts etcd again if it ends, and the kubelet does the same for etcd-manager.
  controls: {
    stop: "stop etcd by moving etcd-manager's manifest out of /etc/kubernetes/manifests",
    start: 'let etcd-manager start etcd (its manifest must be in /etc/kubernetes/manifests)',
    restart: "restart etcd by stopping etcd-manager's container, which the kubelet starts again",
  },
  managesMembers: true,
  hasPurposeInName: true,
  settings: {
    flags: "etcdClusters[].manager.env of the cluster's spec",
    release: "etcdClusters[].version of the cluster's spec",
    regenerated: 'at-each-start',
  },
  certificates: {
    usual: {
      folders: ['/srv/kubernetes/kube-apiserver', '/etc/kubernetes/pki/kube-apiserver'],
      authority: 'etcd-ca',
      client: 'etcd-client',
      port: 4001,
      areApart: true,
    },
    areAllThatRemains: true,
    renewal: {
      isIssuer: ({ certificate }) => /^CN=etcd-(clients|peers)-ca(-[a-z]+)?$/.test(certificate.issuer),
      renew: () =>
        "with kops, restart the container of etcd-manager, which issues the member's certificates at each start; the API server gets a new certificate when the node is replaced",
    },
  },
  restore: {
    before: ({ file }) => [
      `choose a backup in the backup store. To restore ${file} instead, copy the folder of a backup to a new NAME there, and replace only the copy's etcd.backup.gz with the gzipped file`,
      'run this with a URL that ends in /backups/etcd/main, or in the name of another etcd cluster',
    ],
    command: () => 'etcd-manager-ctl --backup-store=URL restore-backup NAME',
    after: [
      'restart the containers of etcd-manager on all control plane nodes',
      'if `kubectl get endpoints kubernetes` then lists nodes that no longer exist, delete their keys below /registry/masterleases/',
    ],
  },
  // These files also have the lines of etcd-manager.
  log: [
    { kind: 'file', path: '/var/log/etcd.log' },
    { kind: 'file', path: '/var/log/etcd-events.log', purpose: 'events' },
  ],
};
