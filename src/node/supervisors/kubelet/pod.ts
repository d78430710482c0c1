import { posix } from 'node:path';
import { checkLimit, inputLimits } from '../../../base/index.ts';
import { unknown } from '../../../shell/index.ts';
import { NamedFiles } from '../../files/named-files.ts';
import { below } from '../../files/node-root.ts';
import { userNamed } from '../../files/users.ts';
import { findEtcd, startsMember } from '../../definition/command-line.ts';
import type { Launch, Variables } from '../../definition/definition.ts';
import { listOf, type Mapping, mappingOf, textOf } from '../../definition/mapping.ts';

/** Returns the containers of a pod, or of a workload's pod template. Their `args` begin with the program. */
export function containersOf(manifest: Mapping, file: string, root: string): (Launch & { readonly name: string })[] {
  const outer = mappingOf(manifest['spec']);
  const spec = mappingOf(mappingOf(outer['template'])['spec'] ?? outer);
  const volumes = listOf(spec['volumes']).map(mappingOf);
  const files = new NamedFiles(root).withDefinitionFiles(file);
  return listOf(spec['containers'])
    .map(mappingOf)
    .map((container) => {
      const env: Variables = new Map();
      for (const { name, value, valueFrom } of listOf(container['env']).map(mappingOf)) {
        env.set(textOf(name), { value: valueFrom ? unknown(textOf(name)) : expanded(textOf(value), env, file), file });
      }
      const words = [...listOf(container['command']), ...listOf(container['args'])];
      const mounts = mountsOf(container, volumes);
      const mountOf = (path: string) => mounts.find(({ inner }) => `${path}/`.startsWith(`${inner}/`));
      const security = { ...mappingOf(spec['securityContext']), ...mappingOf(container['securityContext']) };
      // Without runAsUser, the user comes from the image and is unknown here.
      const uid = textOf(security['runAsUser']);
      return {
        kind: outer['template'] === undefined ? 'pod' : 'workload',
        user: uid === '' ? undefined : userNamed(root, uid),
        files,
        name: textOf(container['name']),
        source: file,
        args: words.map((word) => expanded(textOf(word), env, file)),
        env,
        gaps: container['envFrom'] ? [`${file} takes variables from other objects (envFrom)`] : [],
        cwd: textOf(container['workingDir']) || '/',
        isFromNode: (path) => mountOf(path) !== undefined,
        pathOf: (path) => {
          const mount = mountOf(path);
          return below(root, mount === undefined ? path : mount.outer + path.slice(mount.inner.length));
        },
      };
    });
}

/** Returns how a pod runs an etcd member, or undefined if it runs none. */
export function podLaunch(manifest: Mapping, file: string, root: string): Launch | undefined {
  const containers = containersOf(manifest, file, root);
  for (const container of containers) {
    const call = findEtcd(container.args, container.env, file);
    if (call !== undefined) return { ...container, ...call };
  }
  // If a container has no command, the image's entry point runs, so recognize etcd by the container's name.
  return containers.find(({ name, args }) => name === 'etcd' && startsMember(args) && (args[0] ?? '-').startsWith('-'));
}

/** Replaces `$(NAME)` as the kubelet does. */
function expanded(text: string, env: Variables, file: string): string {
  let bytes = 0;
  return text.replaceAll(/\$\$|\$\(([\w.-]+)\)/g, (match, name?: string) => {
    const value = name === undefined ? '$' : (env.get(name)?.value ?? match);
    checkLimit((bytes += value.length), { ...inputLimits.pastedText, name: 'an expanded value' }, file);
    return value;
  });
}

/**
 * Returns the container's hostPath mounts. The longest mount path comes first, so that a nested mount is matched before
 * its parent.
 */
function mountsOf(container: Mapping, volumes: readonly Mapping[]): { inner: string; outer: string }[] {
  return listOf(container['volumeMounts'])
    .map(mappingOf)
    .flatMap(({ name, mountPath, subPath }) => {
      const path = textOf(mappingOf(volumes.find((volume) => volume['name'] === name)?.['hostPath'])['path']);
      const inner = posix.resolve('/', textOf(mountPath)).replace(/^\/$/, '');
      return path === '' ? [] : { inner, outer: posix.resolve('/', path, textOf(subPath)) };
    })
    .sort((a, b) => b.inner.length - a.inner.length);
}
