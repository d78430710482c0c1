/** systemd, which runs etcd as a unit of its own, or within the unit of a distribution. */
import { logPlaceOf, recordOf } from '../../../../ecosystem/distributions/index.ts';
import type { MemberFinder } from '../supervisor.ts';
import { services } from './find.ts';
import { rancherMembers } from './rancher.ts';
import { controlOfUnit, supervisorOfUnit } from './supervisor.ts';
import { launchInFile } from './named-file.ts';
import { cgroupsOf } from '../../files/proc.ts';

/**
 * Reads a process's systemd unit from its cgroup. Only systemd creates cgroups directly in system.slice. Seen from a
 * container, the cgroup path starts with `/..`.
 */
const unitOf = (folder: string): string | undefined =>
  /^\d+:[^:]*:(?:\/\.\.)*\/system\.slice\/([^/\n]+\.service)$/m.exec(cgroupsOf(folder))?.[1];

export const systemd: MemberFinder = {
  find: (root) => [...rancherMembers(root), ...services(root)],
  recognize({ source }) {
    const unit = unitOf(source);
    return unit === undefined ? undefined : { supervisor: supervisorOfUnit(unit) };
  },
  // The journal may have the unit with the usual name, but a guess is not enough to stop or start that unit.
  usualSupervisor(distribution) {
    const usual = logPlaceOf(distribution, 'journal');
    return usual && { ...supervisorOfUnit(`${usual.unit}.service`), control: () => undefined };
  },
  controlOfService(distribution) {
    const { service } = recordOf(distribution);
    return service && controlOfUnit(service.unit);
  },
  launchInFile,
};
