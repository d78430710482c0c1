import { utimesSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { diskFault } from '../../../../src/host/machine/examine/disk.ts';
import { firstSignOfApiServer } from '../../../../src/host/machine/examine/kubernetes.ts';
import { findLocalMember } from '../../../../src/host/machine/index.ts';
import { manifest } from '../../../support/host/node-layouts.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';

const memberIn = (root: NodeRoot) => findLocalMember({ env: {}, userId: undefined }, { root: root.path, member: '' });

function faultIn(root: NodeRoot) {
  const member = memberIn(root);
  return member.definition && diskFault(member, member.nextStart ?? member.definition);
}

const mountinfo = (points: readonly string[]): string =>
  points.map((point) => `1 1 8:1 / ${point} rw - ext4 /dev/sda1 rw\n`).join('');

it.each<[string, string, string[], string | undefined]>([
  ['the data directory', 'UUID=1 /data/etcd ext4 nofail 0 2', ['/'], '/data/etcd'],
  ['a folder above it, with a slash at its end', '  /dev/sdb\t/data/ xfs defaults', ['/'], '/data'],
  ['a link to it', '/dev/sdb /link xfs defaults', ['/'], '/data'],
  ['the directory of the log, with a space', '/dev/sdb /fast\\040disk xfs defaults', ['/'], '/fast disk'],
  ['a disk that is mounted', '/dev/sdb /data xfs defaults', ['/', '/data'], undefined],
  ['a folder above the mounted disk', '/dev/sdb /data xfs defaults', ['/', '/data/etcd'], undefined],
  ['a folder whose name begins alike', '/dev/sdb /data/etc xfs noauto', ['/'], undefined],
  ['a comment, the root and swap', '#/dev/sdb /data xfs defaults\nUUID=2 / xfs rw\n/s none swap sw', ['/'], undefined],
  ['a node whose mounts cannot be read', '/dev/sdb /data xfs defaults', [], undefined],
])('an entry of fstab is reported only if the data needs it: %s', async (_, fstab, mounted, mountPoint) => {
  const root = new NodeRoot({
    '/etc/systemd/system/etcd.service':
      '[Service]\nExecStart=/usr/bin/etcd --data-dir=/data/etcd "--wal-dir=/fast disk/wal"',
    '/etc/fstab': fstab,
    '/proc/1/mountinfo': mountinfo(mounted),
  });
  root.link('/link', '/data');
  expect((await faultIn(root))?.mountPoint).toBe(mountPoint);
});

describe('the database that the process has open', () => {
  function running(...open: string[]): NodeRoot {
    const root = new NodeRoot({ '/data/member/snap/db': '', '/data/member/snap/db.tmp.1': '', '/old/snap/db': '' });
    root.process(5, ['etcd', '--data-dir=/data']);
    for (const [fd, path] of open.entries()) root.link(`/proc/5/fd/${fd}`, root.at(path));
    return root;
  }

  it.each([
    ['the file at its path', ['/data/member/snap/db']],
    ['the old file beside a received snapshot', ['/old/snap/db', '/data/member/snap/db']],
    ['only the new file of a defragmentation', ['/data/member/snap/db.tmp.1']],
  ])('is no fault for %s', async (_, open) => {
    expect(await faultIn(running(...open))).toBeUndefined();
  });

  it('is a fault if it is still another file at the second look', async () => {
    const [lasting, passing] = [running('/old/snap/db'), running('/old/snap/db')];
    const faults = Promise.all([faultIn(lasting), faultIn(passing)]);
    passing.link('/proc/5/fd/9', passing.at('/data/member/snap/db'));
    expect(await faults).toEqual([{ path: lasting.at('/data'), database: lasting.at('/proc/5/fd/0') }, undefined]);
  });
});

it("a data directory outside the pod's volumes is not said to move to the node at the next start", () => {
  const command = ['etcd', '--data-dir=/restored', '--listen-client-urls=http://127.0.0.1:1'];
  const root = new NodeRoot({
    '/etc/kubernetes/manifests/etcd.yaml': manifest('etcd', [{ name: 'etcd', command }]),
    '/proc/5/root/restored/member/snap/db': '',
    '/restored/member/snap/db': '',
  });
  root.process(5, command);
  const { running, nextStart, warnings } = memberIn(root);
  expect([running?.dataDir, nextStart?.kind]).toEqual([root.at('/proc/5/root/restored'), 'pod']);
  expect(warnings).toEqual([]);
});

const PKI = '/var/lib/kubelet/pki';
const FIRST = `${PKI}/kubelet-client-2020-01-01-00-00-00.pem`;
const kubeconfig = (user: string): string => `users: [{name: node, user: {${user}}}]`;

it.each<[string, Record<string, string>, boolean]>([
  ["a copy of kubeadm's certificate", {}, false],
  ["kubeadm's own kubeconfig", { '/etc/kubernetes/kubelet.conf': kubeconfig('client-certificate-data: YQ==') }, false],
  ['a static pod', { '/var/lib/kubelet/pods/0896c8e853538ce6feb21f4e8c7f3dc1': '' }, false],
  ['a log that survives kubeadm reset', { '/var/log/pods/a_b_0896c8e8-5353-8ce6-feb2-1f4e8c7f3dc1': '' }, false],
  [
    'a first certificate that is no copy',
    { [FIRST]: 'b', '/etc/kubernetes/kubelet.conf': kubeconfig('client-certificate-data: YQ==') },
    true,
  ],
  ['a second certificate', { [`${PKI}/kubelet-client-2020-01-01-00-00-30.pem`]: '' }, true],
  ['a pod from the API server', { '/var/lib/kubelet/pods/0896c8e8-5353-8ce6-feb2-1f4e8c7f3dc1': '' }, true],
  [
    'the finalized kubeconfig',
    { '/etc/kubernetes/kubelet.conf': kubeconfig(`client-certificate: ${PKI}/kubelet-client-current.pem`) },
    true,
  ],
])('a file shows a working API server only if nothing else writes it: %s', (_, files, isSign) => {
  const root = new NodeRoot({
    [FIRST]: 'a',
    ...files,
    [`${PKI}/kubelet-client-current.pem`]: '',
  });
  for (const path of Object.keys(files)) utimesSync(root.at(path), 1000, 1000);
  expect(firstSignOfApiServer(root.path)).toEqual(isSign ? new Date(1_000_000) : undefined);
});
