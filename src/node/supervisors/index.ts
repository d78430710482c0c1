/** The supervisors of etcd. Each has a folder, whose index.ts implements `NodeSupervisor`. */
import { docker } from './docker/index.ts';
import { kubelet } from './kubelet/index.ts';
import type { NodeSupervisor, Supervised } from './supervisor.ts';
import { systemd } from './systemd/index.ts';

/** The first supervisor that claims a member counts. */
export const supervisors: readonly NodeSupervisor[] = [docker, kubelet, systemd];

/** For a process that somebody has started by hand, or with a supervisor that we do not know. */
const none: NodeSupervisor = {
  find: () => [],
  supervises: () => true,
  control: () => undefined,
  read: async () => undefined,
};

export const supervisorOf = (member: Supervised): NodeSupervisor =>
  supervisors.find((each) => each.supervises(member)) ?? none;
