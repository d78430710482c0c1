/** Describes a container of Docker in the terms that all supervisors share. */
import { systemCommand } from '../../../../base/index.ts';
import { mappingOf } from '../../definition/mapping.ts';
import type { Container, ContainerRecord, Control, Supervisor } from '../supervisor.ts';
import { containerWithId, type DockerContainer, logCommandOf, runSettingsOf, shortId } from './containers.ts';
import { DockerNetwork, hasOwnNetwork } from './network.ts';
import { ContainerFiles } from './files.ts';
import { readContainer } from './records.ts';

/** @param found undefined if Docker's files cannot be read */
export function describeContainer(id: string, found: DockerContainer | undefined, root: string): Container {
  const logCommand = logCommandOf(found?.name ?? shortId(id));
  const supervisor: Supervisor = {
    control: () => found && controlOf(found),
    async read(_, reading) {
      const recorded = { logCommand, ownsCgroup: (cgroup: string) => cgroup.includes(id) };
      if (found === undefined) return { ...recorded, supervisor: undefined };
      // In a restart loop, the state that the search has read is already several runs old.
      const present = containerWithId(root, id) ?? found;
      return { ...recorded, supervisor: await readContainer(present, root, reading) };
    },
  };
  return { id, supervisor, logCommand, record: found && recordOf(found, root) };
}

/** `docker stop` removes a container that was started with `--rm`, and makes a swarm start another container. */
const isReplacedAtStop = (container: DockerContainer): boolean =>
  container.hostConfig['AutoRemove'] === true ||
  'com.docker.swarm.task.id' in mappingOf(runSettingsOf(container)['Labels']);

function controlOf(container: DockerContainer): Control | undefined {
  if (isReplacedAtStop(container)) return undefined;
  const command = (verb: string) => ['docker', verb, container.name] as const;
  const start = command('start');
  return { kind: 'commands', stop: command('stop'), start, startWithoutWaiting: start, restart: command('restart') };
}

function recordOf(container: DockerContainer, root: string): ContainerRecord {
  const { name, state, createdMs, startedMs, finishedMs } = container;
  return {
    name,
    state,
    createdMs,
    startedMs,
    finishedMs,
    advice: {
      howToMount: 'with Docker: --volume, in a new container',
      copyCommand: (path, copy) => systemCommand('docker', 'cp', `${name}:${path}`, copy),
    },
    volumes: () => new ContainerFiles(container, root).volumes,
    isStartedBy: (command) => nameStartedBy(command) === name,
    network: () => (hasOwnNetwork(container) ? new DockerNetwork(container, root) : undefined),
  };
}

/** Returns the name in `docker run --name NAME` or `docker start NAME`. */
function nameStartedBy([program = '', ...args]: readonly string[]): string | undefined {
  if (!/(^|\/)docker$/.test(program)) return undefined;
  return args.includes('start') ? args.at(-1) : /\0--name[=\0]([^\0]+)/.exec(['', ...args].join('\0'))?.[1];
}
