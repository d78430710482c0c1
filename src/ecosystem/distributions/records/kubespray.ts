import type { DistributionRecord } from '../record.ts';

export const kubespray: DistributionRecord = {
  title: 'kubespray',
  signs: {
    certFile: /\/member-[^/]*\.pem$/,
    settingsFiles: [
      { unit: 'etcd.service', path: '/etc/etcd.env' },
      { unit: 'etcd-events.service', path: '/etc/etcd-events.env' },
    ],
  },
  managesMembers: false,
  settings: {
    flags: 'etcd_extra_vars or another variable of the inventory',
    release: 'etcd_version of the inventory',
    regenerated: 'at-upgrades',
  },
  certificates: {
    clientFilesOf(serverFile) {
      const admin = serverFile.replace(/^member-/, 'admin-').replace(/\.pem$/, '');
      return { cert: `${admin}.pem`, key: `${admin}-key.pem` };
    },
    renewal: {
      isIssuer: ({ certificate: { issuer, subject = '' } }) =>
        issuer === 'CN=etcd-ca' && /^CN=etcd-(member|admin|node)-.+$/.test(subject),
      // With `-e NAME=true`, Ansible would pass a text instead of a boolean, and the playbook would fail.
      renew: () =>
        "run kubespray's playbook cluster.yml, which issues new certificates unless the inventory sets force_etcd_cert_refresh to false",
    },
  },
  log: [{ kind: 'journal', unit: 'etcd' }],
};
