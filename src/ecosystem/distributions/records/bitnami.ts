import type { DistributionRecord } from '../record.ts';

export const bitnami: DistributionRecord = {
  title: "Bitnami's chart",
  signs: {
    logLine: /Bitnami etcd|\/bitnami\/|^etcd \d\d:\d\d:\d\d\.\d\d /,
    variable: 'BITNAMI_APP_NAME',
    dataDir: /^\/bitnami\//,
    dataOnNode: { path: /^(.*)\/bitnami\/etcd\/data$/ },
  },
  managesMembers: true,
  hidesPassword: true,
  image: {
    folder: '/opt/bitnami/scripts/etcd',
    fixed: { ETCD_DATA_DIR: '/bitnami/etcd/data' },
    defaults: { ETCD_LISTEN_CLIENT_URLS: 'http://0.0.0.0:2379', ETCD_ADVERTISE_CLIENT_URLS: 'http://127.0.0.1:2379' },
    config: {
      script: 'run.sh',
      file: '/opt/bitnami/etcd/conf/etcd.yaml',
      // A name with CLIENT_ goes into the section for clients, whose flags have no such prefix.
      flagOf: (variable) =>
        /^ETCD_CFG_(?:CLIENT_(?!CERT_AUTH$))?(.+)/.exec(variable)?.[1]?.toLowerCase().replaceAll('_', '-'),
    },
  },
  settings: {
    flags: "extraEnvVars of the chart's values",
    release: "image.tag of the chart's values",
    regenerated: 'at-each-start',
  },
  restore: {
    before: ({ file }) => [
      `put ${file} on a volume that all pods of etcd can mount`,
      'uninstall the chart, and choose a new release name or delete the old PersistentVolumeClaims of its members, because a member that finds data ignores the snapshot without an error',
      'install the chart with the same credentials as before, such as auth.rbac.rootPassword, and with',
    ],
    command: () =>
      '--set startFromSnapshot.enabled=true,startFromSnapshot.existingClaim=CLAIM,startFromSnapshot.snapshotFilename=NAME',
    after: [
      'once the pods are ready, set startFromSnapshot.enabled=false, so that a new member does not start from the old snapshot',
    ],
  },
  log: [{ kind: 'command', command: 'kubectl logs POD --previous' }],
};
