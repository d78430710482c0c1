/** The kubelet, which runs etcd as a static pod. */
import { logPlaceOf, recordOf } from '../../../distributions/index.ts';
import type { NodeSupervisor } from '../supervisor.ts';
import { staticPods } from './find.ts';

export const kubelet: NodeSupervisor = {
  find: staticPods,
  supervises: ({ nextStart, distribution, unit }) =>
    nextStart?.kind === 'pod' || (logPlaceOf(distribution, 'pod') !== undefined && unit === undefined),
  control: ({ nextStart }) => (nextStart?.kind === 'pod' ? { kind: 'manifest', file: nextStart.source } : undefined),
  async read(member, reading) {
    const { podLogCommand, readStaticPod, staticPodOf } = await import('./records.ts');
    const { distribution, root } = member;
    const unit = recordOf(distribution).serviceLog?.find((place) => place.kind === 'journal')?.unit ?? 'kubelet';
    const usual = { namespace: 'kube-system', container: 'etcd', ...logPlaceOf(distribution, 'pod'), unit };
    const pod = staticPodOf(member, usual);
    return {
      supervisor: await readStaticPod(member, pod, reading),
      logCommand: podLogCommand(root, pod),
      // The UID of a static pod is a hash. The UIDs of other pods have dashes.
      ownsCgroup: (cgroup) => /pod[\da-f]{32}/.test(cgroup),
    };
  },
};
