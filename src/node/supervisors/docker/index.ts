/** Docker, which runs etcd as a container of its own. No `docker` command is run: its files have all that is needed. */
import { systemCommand } from '../../../base/index.ts';
import { mappingOf } from '../../definition/mapping.ts';
import type { NodeSupervisor } from '../supervisor.ts';
import { containerWithId, type DockerContainer, runSettingsOf, shortId } from './containers.ts';
import { etcdContainers } from './find.ts';

export const dockerLogCommand = (id: string, container: DockerContainer | undefined): string =>
  systemCommand('docker', 'logs', '--tail=200', container?.name ?? shortId(id));

/** `docker stop` removes a container that was started with `--rm`, and makes a swarm start another container. */
const isReplacedAtStop = (container: DockerContainer): boolean =>
  container.hostConfig['AutoRemove'] === true ||
  'com.docker.swarm.task.id' in mappingOf(runSettingsOf(container)['Labels']);

export const docker: NodeSupervisor = {
  find: etcdContainers,
  supervises: ({ containerId, unit, nextStart }) =>
    containerId !== undefined && unit === undefined && nextStart?.kind !== 'pod',
  control({ container }) {
    if (container === undefined || isReplacedAtStop(container)) return undefined;
    const command = (verb: string) => ['docker', verb, container.name] as const;
    const start = command('start');
    return { kind: 'commands', stop: command('stop'), start, startWithoutWaiting: start, restart: command('restart') };
  },
  async read({ containerId = '', container, root }, reading) {
    const recorded = {
      logCommand: dockerLogCommand(containerId, container),
      ownsCgroup: (cgroup: string) => cgroup.includes(containerId),
    };
    if (container === undefined) return { ...recorded, supervisor: undefined };
    const { readContainer } = await import('./records.ts');
    // In a restart loop, the state that the search has read is already several runs old.
    const present = containerWithId(root, containerId) ?? container;
    return { ...recorded, supervisor: await readContainer(present, root, reading) };
  },
};
