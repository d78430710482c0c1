/** The kubelet, which runs etcd as a static pod. */
import { logPlaceOf, recordOf } from '../../../../ecosystem/distributions/index.ts';
import type { Candidate, MemberFinder, Supervisor } from '../supervisor.ts';
import { staticPods, stoppedPods } from './find.ts';
import { isCgroupOf, readStaticPod, staticPodOf } from './records.ts';

const supervisor: Supervisor = {
  control: ({ nextStart }) => (nextStart?.kind === 'pod' ? { kind: 'manifest', file: nextStart.source } : undefined),
  async read(member, reading) {
    const { distribution } = member;
    const unit = recordOf(distribution).serviceLog?.find((place) => place.kind === 'journal')?.unit ?? 'kubelet';
    const usual = { namespace: 'kube-system', container: 'etcd', ...logPlaceOf(distribution, 'pod'), unit };
    const pod = staticPodOf(member, usual);
    return {
      ...(await readStaticPod(member, pod, reading)),
      // The UID of a static pod is a hash, unless its manifest has a UID. The UIDs of other pods have dashes.
      ownsCgroup: (cgroup) => /pod[\da-f]{32}/.test(cgroup) || (pod.uid ? isCgroupOf(cgroup, pod.uid) : false),
    };
  },
};

const supervised = (pods: readonly Candidate[]): Candidate[] => pods.map((pod) => ({ ...pod, supervisor }));

export const kubelet: MemberFinder = {
  find: (root) => supervised(staticPods(root)),
  findMovedAway: (root) => supervised(stoppedPods(root)),
  usualSupervisor: (distribution) => logPlaceOf(distribution, 'pod') && supervisor,
};
