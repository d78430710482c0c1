/** The supervisors of etcd. Each has a folder, whose index.ts implements `NodeSupervisor`. */
import { recordOf } from '../../distributions/index.ts';
import { docker } from './docker/index.ts';
import { kubelet } from './kubelet/index.ts';
import type { Control, NodeSupervisor, Supervised } from './supervisor.ts';
import { controlOfUnit, systemd } from './systemd/index.ts';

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

/** Returns how a member is stopped and started. A distribution's own service comes before etcd's supervisor. */
export function controlOf(member: Supervised): Control | undefined {
  const { service } = recordOf(member.distribution);
  return service === undefined ? supervisorOf(member).control(member) : controlOfUnit(service.unit);
}
