import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { findInstallation, supervisionOf } from '../../../../src/host/machine/index.ts';
import { textOf } from '../../../support/advice.ts';
import { MANIFEST, node } from '../../../support/host/local-node.ts';

it("the steps of a restore move a second manifest of etcd out of the kubelet's folder, and do not move it back", async () => {
  const root = await node('kubeadm');
  const copy = root.put('/etc/kubernetes/manifests/etcd.yaml.bak', readFileSync(root.at(MANIFEST), 'utf8'));
  const [member] = findInstallation({ root: root.path, member: '' }).members;
  const { stop = [], start = [] } = supervisionOf(member!, 'before-stop') ?? {};
  for (const path of [copy, root.at(MANIFEST)])
    expect(stop.filter((step) => new RegExp(`^mv '?${path}'? `).test(textOf(step)))).toHaveLength(1);
  expect(start.map(textOf)).toEqual([expect.not.stringContaining('.bak')]);
});
