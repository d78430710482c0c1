/** A plain `doctor` asks only the endpoints, so it can call a cluster healthy while this host shows a fault. */
import { etcdctlAt } from '../../../base/index.ts';
import { findInstallation } from '../../../host/machine/index.ts';
import { isPersonAtShell } from '../../io/audience.ts';
import type { Run } from '../../io/run.ts';

/** Returns the command that examines this host's member. Undefined without a member, or if no person reads the screen. */
export function localDoctorCommand({ io, adviser }: Run): string | undefined {
  const root = io.env['ETCDCTL_LOCAL_ROOT'] || io.nodeRoot;
  if (root === undefined || !isPersonAtShell(io)) return undefined;
  const { main, unknown } = findInstallation({ root, member: '' });
  if (main === undefined ? unknown === undefined : main.mayBeUnused) return undefined;
  const command = adviser.text(etcdctlAt({})`doctor --local`);
  // Only root can read the member's keys and data.
  return io.userId && !command.startsWith('sudo ') ? `sudo ${command}` : command;
}
