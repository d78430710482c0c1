/** `doctor --local` on a host that has no definition of etcd. */
import { readFileSync, rmSync } from 'node:fs';
import { expect, it } from 'vitest';
import { ClientError } from '../../../../src/client/index.ts';
import { runCli } from '../../../support/cli.ts';
import { recordedLog } from '../../../support/etcd-logs/recorded.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';
import { MANIFEST, node } from '../../../support/host/local-node.ts';

const STOPPED = '/etc/kubernetes/manifests.stopped/etcd.yaml';

async function screenOn(root: NodeRoot, ...flags: string[]): Promise<string> {
  const refuse = () => Promise.reject(new ClientError('rpc', 'context deadline exceeded', { obstacle: 'connection' }));
  const words = ['doctor', '--local', `--local-root=${root.path}`, '--command-timeout=100ms', ...flags];
  const { out, err } = await runCli(words, refuse, { tty: true });
  return `${out}${err}`.replaceAll(/[\s\\']+/g, ' ').replaceAll(root.path, '');
}

it.each([
  ['in the folder of help recovery', STOPPED, `mv ${STOPPED} /etc/kubernetes/manifests`],
  ['elsewhere', '/root/etcd.yaml', 'manifest back. If it is lost'],
])('doctor says that the manifest is missing if it is %s', async (_, path, fix) => {
  const root = await node('kubeadm');
  root.put(path, readFileSync(root.at(MANIFEST), 'utf8'));
  rmSync(root.at(MANIFEST));
  // The endpoint keeps doctor away from etcd's usual port.
  const screen = await screenOn(root, '--only-endpoints=https://127.0.0.1:1');
  expect(screen).toContain(`its manifest ${MANIFEST} is missing`);
  expect(screen).toContain(fix);
  expect(screen).not.toContain('doctor --local');
});

it("doctor does not count on the kubelet while the manifest is moved away, although the pod's log has an error", async () => {
  const root = await node('kubeadm');
  root.put('/proc/1/cmdline', 'init\0');
  root.put(`/var/log/pods/default_etcd-node1_${'a'.repeat(32)}/etcd/0.log`, recordedLog('3.3', 'disk-error'));
  const fixes = () => screenOn(root, '--only-endpoints=https://127.0.0.1:1', '--only=log');
  expect(await fixes()).not.toContain('manifest back');
  root.put(STOPPED, readFileSync(root.at(MANIFEST), 'utf8'));
  rmSync(root.at(MANIFEST));
  expect(await fixes()).toContain('move its manifest back');
});

it('on a host without any trace of etcd, doctor says how its old member comes back', async () => {
  expect(await screenOn(new NodeRoot())).toMatch(
    /no etcd member was found.*--local-root.*installed again.*member remove ID.*kubeadm join/,
  );
});
