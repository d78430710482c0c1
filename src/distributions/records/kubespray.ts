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
      renew: () => "run kubespray's playbook cluster.yml with -e force_etcd_cert_refresh=true",
    },
  },
  log: [{ kind: 'journal', unit: 'etcd' }],
};
