import { mkdirSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { nodeFiles } from '../../../../src/base/files/node-files.ts';
import { ownRestoreSteps } from '../../../../src/ecosystem/distributions/index.ts';
import { nodeAdvice } from '../../../../src/cli/commands/doctor/node-advice.ts';
import { findLocalMember } from '../../../../src/host/machine/member/local-member.ts';
import { fixText } from '../../../support/advice.ts';
import { runOffline } from '../../../support/cli.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';
import { databaseOf, someHistory, withDigest } from '../../../support/offline/scratch.ts';
import { node } from '../../../support/host/local-node.ts';

describe("a distribution's own restore command", () => {
  it.each([
    ['/var/lib/rancher/k3s/server/db/etcd', '', "k3s server --cluster-reset --cluster-reset-restore-path='/"],
    ['/var/lib/rancher/rke2/server/db/etcd', '', 'rke2 server --cluster-reset'],
    ['/data/server/db/etcd', '/data/agent/pod-manifests/etcd.yaml', 'rke2 server --cluster-reset'],
    ['/data/server/db/etcd', '/data/bin/kubelet', 'rke2 server --cluster-reset'],
    ['/data/server/db/etcd', '', 'k3s server --cluster-reset'],
    ['/var/lib/k0s/etcd', '', 'k0s restore'],
    ['/var/lib/etcd', '/etc/kubernetes/static-pod-resources/etcd-certs', 'cluster-restore.sh'],
    ['/var/lib/etcd', '/system/secrets/etcd', 'talosctl bootstrap --recover-from='],
    ['/mnt/master-vol-1/data/token', '', 'etcd-manager-ctl'],
    ['/mnt/hcloud-101/data/token', '', 'etcd-manager-ctl'],
    ['/mnt/scw-0a1b/data/token', '', 'etcd-manager-ctl'],
    ['/mnt/disks/linode-7/data/token', '', 'etcd-manager-ctl'],
    ['/mnt/ssd-1/data/etcd', '', undefined],
    ['/bitnami/etcd/data', '', 'startFromSnapshot.enabled=true'],
    ['/var/lib/etcd', '', undefined],
  ])("restore and salvage name the distribution's own restore command for %s %s", async (path, marker, command) => {
    const root = new NodeRoot({ [marker || '/file']: '' });
    const dataDir = root.at(path);
    mkdirSync(dirname(dataDir), { recursive: true });
    const file = root.put('/a b.db', Buffer.from(withDigest(databaseOf(someHistory()))));
    const restored = await runOffline('etcdutl', ['snapshot', 'restore', file, '--as=m', `--data-dir=${dataDir}`]);
    expect(restored).toMatchObject({ code: 0, err: command ? expect.stringContaining(command) : '' });

    const { out } = await runOffline('etcdutl', ['salvage', dataDir, `--output=${root.at('/c d.db')}`]);
    expect(out).toContain(command ?? 'etcdutl snapshot restore');
    expect(out.includes('etcdutl snapshot restore')).toBe(command === undefined);
  });

  it.each([
    ['compressed', (snapshot: Buffer) => gzipSync(snapshot), []],
    ['without its digest', (snapshot: Buffer) => snapshot.subarray(0, -32), ['--skip-hash-check']],
  ])('restore does not tell k3s to read a file that is %s', async (_kind, change, flags) => {
    const root = new NodeRoot({ '/k3s/server/db/other': '' });
    const file = root.put('/backup', change(Buffer.from(withDigest(databaseOf(someHistory())))));
    const dataDir = `--data-dir=${root.at('/k3s/server/db/etcd')}`;
    const { code, err } = await runOffline('etcdutl', ['snapshot', 'restore', file, '--as=m', dataDir, ...flags]);
    expect([code, err]).toEqual([0, expect.stringMatching(/1\. .*unpack[^]*--cluster-reset-restore-path=FILE /)]);
  });

  it("salvage says that Bitnami's chart restores only into empty volumes", async () => {
    const root = new NodeRoot({ '/bitnami/etcd/data/member/snap/db': '' });
    root.put('/bitnami/etcd/data/member/snap/db', Buffer.from(databaseOf(someHistory())));
    const { out } = await runOffline('etcdutl', [
      'salvage',
      root.at('/bitnami/etcd/data'),
      `--output=${root.at('/s.db')}`,
    ]);
    expect(out).toMatch(/new release name or delete the old PersistentVolumeClaims[^]*startFromSnapshot\.enabled=true/);
  });

  it.each([
    ['k3s', '/var/lib/rancher/k3s', '`systemctl stop k3s`', ''],
    ['k3s', '/srv/my k3s', '`systemctl stop k3s`', " --data-dir='/srv/my k3s'"],
    ['rke2', '/var/lib/rancher/rke2', '`rke2-killall.sh`', ''],
    ['rke2', '/data', '`env RKE2_DATA_DIR=/data rke2-killall.sh`', ' --data-dir=/data'],
  ])('help recovery gives %s in %s a reset that it accepts', async (program, folder, stop, flag) => {
    const root = new NodeRoot({
      [`/etc/rancher/${program}/config.yaml`]: `data-dir: ${folder}`,
      [`${folder}/server/db/etcd/config`]: `data-dir: ${folder}/server/db/etcd`,
    });
    const { out } = await runOffline('etcdutl', ['help', 'recovery'], { env: { ETCDCTL_LOCAL_ROOT: root.path } });
    const text = out.replaceAll(/(\s|\\\n)+/g, ' ');
    expect(text).toContain(`stop etcd with ${stop}`);
    expect(text).toContain(`comment out any \`server:\` line in /etc/rancher/${program}/config.yaml`);
    expect(text).toContain(`restore-path="$PWD/now.db" --etcd-s3=false${flag} - start that server`);
  });

  it.each([
    ['/mnt/var/lib/rancher/k3s/server/db/etcd', false],
    ['/data/server/db/etcd', true],
    ['/mnt/var/lib/k0s/etcd', false],
    ['/srv/k0s/etcd', true],
  ])('the restore command for %s has --data-dir only if the folder was moved: %s', (dataDir, isMoved) => {
    expect(ownRestoreSteps(nodeFiles, new NodeRoot().at(dataDir))?.join().includes('--data-dir=')).toBe(isMoved);
  });

  it("inspect names the distribution's own restore command if only a backup can help", async () => {
    const root = new NodeRoot({ '/k3s/server/db/etcd/member/snap/db': 'x'.repeat(8192) });
    const { out } = await runOffline('etcdutl', ['inspect', root.at('/k3s/server/db/etcd')]);
    expect(out).toContain('k3s server --cluster-reset');
  });

  it("help recovery shows only RKE2's restore command on an RKE2 node, and every distribution's command on an unrecognized machine", async () => {
    const root = await node('rke2');
    const help = async () =>
      (await runOffline('etcdutl', ['help', 'recovery'], { env: { ETCDCTL_LOCAL_ROOT: root.path } })).out;
    expect(await help()).toMatch(/belongs to RKE2[^]*rke2 server --cluster-reset --cluster-reset-restore-path=/);
    expect(await help()).not.toContain('k0s restore');
    rmSync(root.at('/var'), { recursive: true });
    expect(await help()).toMatch(/rke2 server[^]*k3s server[^]*k0s restore[^]*cluster-restore\.sh/);
  });
});

it.each([
  ['rke2', /^stop etcd with `rke2-killall\.sh`/, /rke2-killall\.sh.*`systemctl start rke2-server`/],
  ['k3s', /^stop etcd with `systemctl stop k3s`/, /`systemctl restart k3s`/],
  ['kops', /etcd-manager's manifest/, /etcd-manager's container/],
] as const)("doctor's advice really stops and restarts the etcd of %s", async (layout, stop, restart) => {
  const local = findLocalMember({ env: {}, userId: undefined }, { root: (await node(layout)).path, member: '' });
  const advice = local.definition && local.advice && nodeAdvice(local, local.definition, local.advice);
  expect(fixText(advice?.stop ?? '')).toMatch(stop);
  expect(fixText(advice?.restart ?? '')).toMatch(restart);
  expect(advice?.installation?.distribution).toBe(layout);
});

it.each([
  [
    'OpenShift',
    '/var/lib/etcd',
    '/etc/kubernetes/static-pod-resources/etcd-certs',
    /before 4\.18.*move \/var\/lib\/etcd away[^]*cluster-restore\.sh[^]*deploy the other members/,
  ],
  ['Talos', '/var/lib/etcd', '/system/secrets/etcd', /It is ETCD if[^]*--system-labels-to-wipe=LABEL/],
  ['kops', '/mnt/master-vol-1/data/token', '/file', /copy the folder of a backup to a new NAME/],
  ['k0s', '/var/lib/k0s/etcd', '/file', /peerAddress[^]*k0s restore/],
])(
  'the restore procedure of %s has the steps that depend on the release or protect a backup',
  (_, path, marker, steps) => {
    expect(ownRestoreSteps(nodeFiles, new NodeRoot({ [marker]: '' }).at(path), 'now.db')?.join('\n')).toMatch(steps);
  },
);
