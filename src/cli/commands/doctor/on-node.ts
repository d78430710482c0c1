/** What `doctor` needs only on a member's node or in its pod. It more than doubles the code that `doctor` loads. */
import type { ClientConfig } from '../../../client/index.ts';
import type { LocalMember } from '../../../host/machine/index.ts';
import type { DoctorDependencies } from '../../../operations/doctor/index.ts';
import { apiServerTargets } from './api-server.ts';
import { localHost } from './local-host.ts';
import { advisedNode } from './node-advice.ts';

export { nodeRecords } from '../../../host/machine/examine/index.ts';
export { podRecords } from './pod-records.ts';
export { examineWithoutMember } from './without-member.ts';

export const nodeDependencies = (
  local: LocalMember,
  client: ClientConfig,
  requestTimeoutMs: number,
): Pick<DoctorDependencies, 'node' | 'host' | 'apiServer'> => ({
  node: advisedNode(local, client, requestTimeoutMs),
  host: localHost(local.root, local),
  apiServer: apiServerTargets(local.root),
});
