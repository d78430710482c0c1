// @also real-node-1.16
/** Each printed step of a restore is pasted under the real systemd and kubelet. Go's etcdctl then reads the data. */
import { beforeEach, describe, expect, it } from 'vitest';
import { BUILDS, describeOnNode, type RealNode, USER } from '../support/real-node/index.ts';
import {
  GO,
  indentedLines,
  type Operator,
  OPERATORS,
  paste,
  recoverySteps,
  restoreByPrintedSteps,
  stepsAfterRestore,
} from './paste.ts';

/** Saves a snapshot with the printed command while `state` is `good`, and then sets `state` to `bad`. */
async function saveAndSpoil(node: RealNode, go: string, operator: Operator): Promise<void> {
  await node.must(`${go} put state good`);
  await node.must((await recoverySteps(node, operator)).save, { user: operator.user });
  await node.must(`${go} put state bad`);
}

const stateOf = (node: RealNode, go: string): Promise<string> => node.must(`${go} get state --print-value-only`);

describeOnNode("a restore on a node with Debian's package", { kind: 'systemd' }, (node) => {
  const go = GO.systemd;
  beforeEach(() => node.must(`rm -f /root/now.db /home/${USER}/now.db; systemctl reset-failed; systemctl start etcd`));

  describe.each(BUILDS.flatMap((build) => (['root', 'sudo'] as const).map((who) => [build, who] as const)))(
    'with the %s build, as %s',
    (build, who) => {
      const operator = OPERATORS[who];
      const { user, sudo } = operator;
      beforeEach(() => node.install(build));

      it.each(['help', 'restore'] as const)(
        'etcd serves the restored data after the steps that %s prints',
        async (from) => {
          await saveAndSpoil(node, go, operator);
          await restoreByPrintedSteps(node, operator, from);
          expect(await stateOf(node, go)).toBe('good\n');
        },
      );

      it('the commands that the restore prints show a key that only the old data has', async () => {
        await saveAndSpoil(node, go, operator);
        const key = `written-later-${build}-${who}`;
        await node.must(`${go} put ${key} value`);
        const { stop, restore } = await recoverySteps(node, operator);
        await paste(node, stop, { user });
        const { compare, start } = stepsAfterRestore(await node.must(restore, { user }));
        await paste(node, start, { user });

        const [salvage = 'false', diff = 'false'] = compare;
        const salvaged = await node.run(salvage, { user });
        expect([0, 6, 7], salvaged.err).toContain(salvaged.code);
        expect((await node.run(diff, { user })).out).toContain(`+ ${key}`);
      });

      it("a restore beside the member's directory is refused, and the hints lead to a restore that takes effect", async () => {
        await saveAndSpoil(node, go, operator);
        const beside = `${sudo}etcdutl snapshot restore now.db --as "$(hostname)" --data-dir /var/lib/etcd --replace`;
        const refused = await node.run(beside, { user });
        expect(refused).toMatchObject({ code: 1, out: '', err: expect.stringContaining('is /var/lib/etcd/default') });
        await node.must('test ! -e /var/lib/etcd/member');

        const corrected = /this node's member: (.*)/.exec(refused.err)?.[1] ?? 'true';
        const running = await node.run(corrected, { user });
        expect(running).toMatchObject({ code: 1, err: expect.stringContaining('etcd runs on data-dir') });
        await paste(node, indentedLines(running.err, 4), { user });
        await paste(node, stepsAfterRestore(await node.must(corrected, { user })).start, { user });
        expect(await stateOf(node, go)).toBe('good\n');
      });
    },
  );

  it("the printed steps give the files to etcd's user if the whole directory was lost", async () => {
    await saveAndSpoil(node, go, OPERATORS.sudo);
    await node.must('systemctl stop etcd; rm -r /var/lib/etcd');
    await restoreByPrintedSteps(node, OPERATORS.sudo, 'restore');
    expect(await stateOf(node, go)).toBe('good\n');
  });

  it('an ordinary user who reads the help without sudo can salvage and restore a stopped member', async () => {
    // A new member has its whole log, so salvage can verify everything and exits with 0.
    await node.must(`systemctl stop etcd; rm -r /var/lib/etcd/default; systemctl start etcd; ${go} put state salvaged`);
    const { stop, salvage, restore, start } = await recoverySteps(node, { user: USER, sudo: '' });
    await paste(node, [...stop, salvage, restore, ...start], { user: USER });
    expect(await stateOf(node, go)).toBe('salvaged\n');
  });
});

describeOnNode('a restore on a kubeadm node', { kind: 'kubeadm' }, (node) => {
  const go = GO.kubeadm;

  it.each([
    ['root', 'standalone', 'help'],
    ['sudo', 'node', 'restore'],
  ] as const)(
    'as %s with the %s build, Kubernetes runs on the restored data after the steps that %s prints',
    async (who, build, from) => {
      await node.install(build);
      // The kubelet 1.16 may still be replacing the containers of the control plane after the previous restore.
      await node.until(`kubectl get configmap ${who} || kubectl create configmap ${who}`);
      await saveAndSpoil(node, go, OPERATORS[who]);
      await node.until(`kubectl delete configmap ${who} --ignore-not-found`);
      await restoreByPrintedSteps(node, OPERATORS[who], from);
      expect(await stateOf(node, go)).toBe('good\n');
      await node.until(`kubectl get configmap ${who}`);
      expect(await node.must('ls /etc/kubernetes/manifests.stopped')).toBe('');
    },
  );
});
