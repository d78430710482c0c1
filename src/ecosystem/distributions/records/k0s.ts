import { posix } from 'node:path';
import { shellWord } from '../../../base/index.ts';
import type { DistributionRecord } from '../record.ts';

function dataDirFlag(dataDir: string | undefined): string {
  const folder = posix.dirname(dataDir ?? '/var/lib/k0s/etcd');
  return folder.endsWith('/var/lib/k0s') ? '' : ` --data-dir=${shellWord(folder)}`;
}

export const k0s: DistributionRecord = {
  title: 'k0s',
  signs: {
    logLine: /^k0s |\/var\/lib\/k0s\/|\bk0scontroller\b/,
    dataDir: /\/k0s[^/]*\/etcd\/?$/,
    dataOnNode: { path: /^(.*\/k0s[^/]*)\/etcd$/ },
  },
  service: { unit: 'k0scontroller' },
  managesMembers: true,
  settings: {
    flags: 'spec.storage.etcd.extraArgs of k0s.yaml',
    regenerated: 'at-each-start',
    // k0s adds the dashes itself.
    spell: (flag, value) => `${flag}: ${JSON.stringify(value)}`,
  },
  certificates: {
    clientNames: ['../apiserver-etcd-client'],
    usual: { folders: ['/var/lib/k0s/pki'], authority: 'etcd/ca', client: 'apiserver-etcd-client' },
    areAllThatRemains: true,
    renewal: {
      isIssuer: ({ certificate: { issuer, subject = '' } }) =>
        issuer === 'CN=etcd-ca' && /^O=(etcd-server|etcd-peer|apiserver-etcd-client)$/m.test(subject),
      renew: () => 'issue a new certificate for the same names; k0s does that when it is restarted',
    },
  },
  restore: {
    before: ({ file }) => [
      `in a copy of an archive made by k0s backup, replace etcd-snapshot.db with ${file}`,
      "if the archive's k0s.yaml sets spec.storage.etcd.peerAddress, change that to the address of the controller that you restore",
      'on every controller, stop etcd with `systemctl stop k0scontroller`',
      'run this on a new controller, or on a controller whose k0s folder you have moved away',
    ],
    command: ({ dataDir }) => `k0s restore ARCHIVE${dataDirFlag(dataDir)}`,
    after: [
      'start that controller with the configuration file that the command writes, and join the other controllers anew',
    ],
  },
  log: [{ kind: 'journal', unit: 'k0scontroller' }],
};
