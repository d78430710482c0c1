/** The manual and `help recovery` describe one procedure, whose order protects the data. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { runOffline } from '../../../support/cli.ts';

const ACTIONS = {
  'others off': /Make sure that the members which you cannot reach are off/,
  save: /snapshot save/,
  'stop etcd': /Stop etcd on every host/,
  'stop Kubernetes': /kube-apiserver, kube-controller-manager/,
  inspect: /etcdutl inspect/,
  salvage: /etcdutl salvage/,
  copy: /Copy .{0,20} to every host/,
  restore: /--as \w+ --data-dir/,
  'start etcd': /Start etcd on every host/,
  'start Kubernetes': /restart the kubelets/,
  'add members': /one at a time/,
};

/** Returns each action with the number of the step that first mentions it. */
function actionsIn(text: string): string[] {
  const steps = text.split(/^(?=\d\. )/m).slice(1);
  const found = Object.entries(ACTIONS).map(([action, pattern]) => ({
    action,
    step: steps.find((step) => pattern.test(step.replaceAll(/\s+/g, ' ')))?.[0],
  }));
  expect(steps.map((step) => step[0])).toEqual(steps.map((_, at) => String(at + 1)));
  return found.map(({ action, step }) => `${step} ${action}`);
}

it('docs/guides/restore.md restores a cluster in the same numbered steps as help recovery, and stops Kubernetes first', async () => {
  const page = /^## Restore the cluster\n([^]*?)^##/m.exec(readFileSync('docs/guides/restore.md', 'utf8'))?.[1] ?? '';
  const inHelp = actionsIn((await runOffline('etcdutl', ['help', 'recovery'])).out);
  expect(actionsIn(page)).toEqual(inHelp);
  expect(inHelp).toEqual([
    '1 others off',
    '2 save',
    '2 stop etcd',
    '2 stop Kubernetes',
    '3 inspect',
    '3 salvage',
    '4 copy',
    '4 restore',
    '5 start etcd',
    '5 start Kubernetes',
    '6 add members',
  ]);
});
