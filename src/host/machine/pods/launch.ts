/** Turns the containers of a manifest into launches, whose paths lead to the node's files. */
import type { Launch } from '../definition/definition.ts';
import { type Mapping, mappingOf, textOf } from '../definition/mapping.ts';
import { NamedFiles } from '../files/named-files.ts';
import { below } from '../files/node-root.ts';
import { userNamed } from '../files/users.ts';
import { type Container, etcdIn, podSpecOf, readContainers } from './container.ts';

function launchOf(container: Container, manifest: Mapping, file: string, root: string): Launch {
  const { spec, words, env } = container;
  const security = { ...mappingOf(podSpecOf(manifest)['securityContext']), ...mappingOf(spec['securityContext']) };
  // Without runAsUser, the user comes from the image and is unknown here.
  const uid = textOf(security['runAsUser']);
  return {
    kind: mappingOf(manifest['spec'])['template'] === undefined ? 'pod' : 'workload',
    user: uid === '' ? undefined : userNamed(root, uid),
    files: new NamedFiles(root).withDefinitionFiles(file),
    source: file,
    program: textOf(spec['image']),
    args: words,
    env,
    gaps: spec['envFrom'] ? [`${file} takes variables from other objects (envFrom)`] : [],
    cwd: textOf(spec['workingDir']) || '/',
    isFromNode: (path) => container.hostPath(path) !== undefined,
    pathOf: (path) => below(root, container.hostPath(path) ?? path),
  };
}

/** Returns how a pod runs its first container. The `args` begin with the program. */
export function firstLaunch(manifest: Mapping, file: string, root: string): Launch | undefined {
  const [container] = readContainers(manifest, file);
  return container && launchOf(container, manifest, file, root);
}

/** Returns how a pod runs an etcd member, or undefined if it runs none. */
export function podLaunch(manifest: Mapping, file: string, root: string): Launch | undefined {
  const [container, call] = etcdIn(readContainers(manifest, file), file) ?? [];
  return container && { ...launchOf(container, manifest, file, root), ...call };
}
