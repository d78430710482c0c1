/** Docker, which runs etcd as a container of its own. No `docker` command is run: its files have all that is needed. */
import type { MemberFinder } from '../supervisor.ts';
import { etcdContainers, inContainer } from './find.ts';
import { podContainers } from './pod-containers.ts';

export const docker: MemberFinder = {
  find: etcdContainers,
  recognize: inContainer,
  podContainers,
};
