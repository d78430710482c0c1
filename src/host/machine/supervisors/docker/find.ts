/** Finds the containers that run etcd, and reads how they start it. */
import { attempt } from '../../../../base/index.ts';
import { recordOf } from '../../../../ecosystem/distributions/index.ts';
import { splitAssignment } from '../../../../ecosystem/shell/index.ts';
import { findEtcd } from '../../definition/command-line.ts';
import { definitionOf, type MemberDefinition, type Variables } from '../../definition/definition.ts';
import { distributionOf } from '../../definition/distributions.ts';
import { mappingOf, textOf } from '../../definition/mapping.ts';
import { NamedFiles } from '../../files/named-files.ts';
import { NOBODY_USER } from '../../files/users.ts';
import type { Candidate } from '../supervisor.ts';
import {
  cgroupContainerOf,
  containerWithId,
  type DockerContainer,
  dockerContainers,
  isOfPod,
  runSettingsOf,
  textsOf,
} from './containers.ts';
import { ContainerFiles } from './files.ts';
import { hasOwnNetwork } from './network.ts';
import { describeContainer } from './supervisor.ts';
import { type Call, callThroughScript, type Entry, wasUsedInLatestRun } from './start-script.ts';

/**
 * A container is a fallback, because a node's own etcd is more likely to be meant than the etcd of an application on
 * that node.
 */
export function etcdContainers(root: string): Candidate[] {
  return dockerContainers(root, (text) => /etcd/i.test(text) && !isOfPod(text)).flatMap((container): Candidate[] => {
    const source = `the container ${container.name}`;
    const files = attempt(() => new ContainerFiles(container, root));
    const call = files && attempt(() => etcdCallOf(container, source, files));
    if (files === undefined || call === undefined) return [];
    const described = describeContainer(container.id, container, root);
    const found = {
      source,
      container: described,
      supervisor: described.supervisor,
      isIsolated: hasOwnNetwork(container),
      isFallback: true,
      warnings: mappingOf(container.config['State'])['Paused'] === true ? [`${source} is paused`] : [],
    };
    try {
      const nextStart = definitionOfContainer(container, call, { source, files, root });
      return [{ ...found, distribution: distributionInDocker(nextStart), nextStart }];
    } catch (error) {
      return [{ ...found, distribution: 'docker', error }];
    }
  });
}

/** Returns the container of an etcd process, if it runs in a container of Docker. */
export function inContainer(
  { source, running, distribution }: Candidate,
  root: string,
): Partial<Candidate> | undefined {
  const { id, namesDocker } = cgroupContainerOf(source) ?? {};
  // Inside etcd's container, neither Docker's files nor its commands are at hand.
  if (id === undefined || (root === '' && id === cgroupContainerOf('/proc/self')?.id)) return undefined;
  const found = containerWithId(root, id);
  if (found === undefined && !namesDocker) return undefined;
  const container = describeContainer(id, found, root);
  return { container, distribution: running ? distributionInDocker(running) : 'docker', alias: distribution };
}

/** Without Kubernetes, the image of a chart is just an image: the chart's values and procedures do not apply. */
function distributionInDocker(definition: MemberDefinition): Candidate['distribution'] {
  const found = distributionOf(definition);
  return found === undefined || recordOf(found).image !== undefined ? 'docker' : found;
}

function etcdCallOf(container: DockerContainer, source: string, files: ContainerFiles): Call | undefined {
  const { Env: variables, Image: image } = runSettingsOf(container);
  const assignments = textsOf(variables).map(splitAssignment);
  const env: Variables = new Map(assignments.map(([name, value = '']) => [name, { value, file: source }]));
  const words = [textOf(container.config['Path']), ...textsOf(container.config['Args'])];
  return findEtcd(words, env, source) ?? callThroughScript({ words, env, image: textOf(image), source, files });
}

function definitionOfContainer(
  container: DockerContainer,
  call: Call,
  { source, files, root }: Pick<Entry, 'source' | 'files'> & { readonly root: string },
): MemberDefinition {
  const user = files.user();
  // The container can change the files in its volumes, so they are read with the rights of its user.
  const controllers = [{ user: user ?? NOBODY_USER, source }];
  const definition = definitionOf({
    ...call,
    kind: 'container',
    source,
    user,
    program: textOf(runSettingsOf(container)['Image']),
    cwd: textOf(runSettingsOf(container)['WorkingDir']) || '/',
    files: new NamedFiles(root, controllers, (path) => files.locate(path)),
    isFromNode: (path) => files.isLasting(path),
    isVisible: (path) => files.isVisible(path),
    canRead: (path) => files.canRead(path),
    pathOf: (path) => files.pathOf(path),
    placeOf: (file) =>
      file === source
        ? `the Compose file or the \`docker run\` command of ${source} (then create that container again)`
        : file,
  });
  return call.doubt === undefined || wasUsedInLatestRun(definition, container)
    ? definition
    : { ...definition, dataDirDoubt: call.doubt };
}
