import type { DistributionRecord } from '../record.ts';

/** Patterns for the flags that some release of Talos refuses in extraArgs. */
const FIXED_FLAGS = [
  'name',
  'data-dir',
  'listen-(peer|client|client-http)-urls',
  '(peer-)?((cert|key|trusted-ca)-file|client-cert-auth|auto-tls)',
  'experimental-(initial-corrupt-check|compact-hash-check-enabled)',
  '(experimental-)?watch-progress-notify-interval',
  'feature-gates',
  'tls-min-version',
];

export const talos: DistributionRecord = {
  title: 'Talos',
  signs: {
    logLine: /\[talos\] /,
    certFile: /^\/system\/secrets\/etcd\//,
    dataOnNode: { path: /^(.*)\/var\/lib\/etcd$/, marker: 'system/secrets/etcd' },
  },
  managesMembers: true,
  settings: {
    flags: 'cluster.etcd.extraArgs of the machine configuration',
    release: 'cluster.etcd.image of the machine configuration',
    regenerated: 'at-each-start',
    // Talos adds the dashes itself, and does not start etcd if extraArgs has one of the fixed flags.
    spell: (flag, value) => `${flag}: ${JSON.stringify(value)}`,
    fixedFlags: new RegExp(`^(${FIXED_FLAGS.join('|')})$`),
  },
  certificates: { clientNames: ['admin'] },
  restore: {
    before: () => [
      'copy the snapshot to the machine on which you run talosctl',
      "find the LABEL of the partition with etcd's data. It is ETCD if `talosctl get volumestatus ETCD --nodes=NODE` shows the type partition, which is possible from Talos 1.14 on. Otherwise it is EPHEMERAL, which also has the node's other local data",
      'wipe every control plane node with `talosctl reset --graceful=false --reboot --system-labels-to-wipe=LABEL --nodes=NODE`',
      'wait until `talosctl service etcd --nodes=NODE` shows Preparing for each of them',
      'run this for one of them',
    ],
    command: ({ file }) => `talosctl bootstrap --recover-from=${file} --nodes=NODE`,
    after: ['wait until the other control plane nodes have joined by themselves'],
  },
  log: [{ kind: 'command', command: 'talosctl logs etcd' }],
  serviceLog: [{ kind: 'command', command: 'talosctl dmesg' }],
};
