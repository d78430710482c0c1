/** Reads the containers of a pod, from a manifest on the node or from the object that the API server returns. */
import { posix } from 'node:path';
import { attempt } from '../../../base/index.ts';
import { unknown, withUnknownAs } from '../../../ecosystem/shell/index.ts';
import { type EtcdCall, expansionCounter, findEtcd, startsMember } from '../definition/command-line.ts';
import { flagSettings, type Variables, variableSettings } from '../definition/definition.ts';
import { listOf, type Mapping, mappingOf, textOf } from '../definition/mapping.ts';
import { settingOf } from '../facts/index.ts';

export interface Container {
  readonly name: string;
  readonly spec: Mapping;
  /** The program and its arguments, with `$(NAME)` replaced. Without `command`, the image supplies the program. */
  readonly words: readonly string[];
  readonly env: Variables;
  /** Returns where an absolute path of the container is on the node, or undefined if no hostPath volume covers it. */
  hostPath(path: string): string | undefined;
}

/** Returns the `spec` of a pod, or of a workload's pod template. */
export function podSpecOf(manifest: Mapping): Mapping {
  const outer = mappingOf(manifest['spec']);
  return mappingOf(mappingOf(outer['template'])['spec'] ?? outer);
}

/** @param fields the pod from which `fieldRef` takes its values. A manifest does not have the final values. */
export function readContainers(manifest: Mapping, file: string, fields: Mapping = {}): Container[] {
  const pod = podSpecOf(manifest);
  const volumes = listOf(pod['volumes']).map(mappingOf);
  const counted = expansionCounter(file);
  return listOf(pod['containers'])
    .map(mappingOf)
    .map((spec) => {
      const env: Variables = new Map();
      for (const { name, value, valueFrom } of listOf(spec['env']).map(mappingOf)) {
        const text = valueFrom
          ? fieldOf(fields, valueFrom) || unknown(textOf(name))
          : expanded(textOf(value), env, counted);
        env.set(textOf(name), { value: text, file });
      }
      const words = [...listOf(spec['command']), ...listOf(spec['args'])];
      const mounts = mountsOf(spec, volumes);
      return {
        name: textOf(spec['name']),
        spec,
        words: words.map((word) => expanded(textOf(word), env, counted)),
        env,
        hostPath(path) {
          const mount = mounts.find(({ inner }) => `${path}/`.startsWith(`${inner}/`));
          return mount?.outer && mount.outer + path.slice(mount.inner.length);
        },
      };
    });
}

/** Returns the container that runs an etcd member, with the arguments and variables that reach etcd. */
export function etcdIn(containers: readonly Container[], file: string): [Container, EtcdCall] | undefined {
  for (const container of containers) {
    const call = findEtcd(container.words, container.env, file);
    if (call !== undefined) return [container, call];
  }
  // If a container has no command, the image's entry point runs, so recognize etcd by the container's name.
  const named = containers.find(
    ({ name, words }) => name === 'etcd' && startsMember(words) && (words[0] ?? '-').startsWith('-'),
  );
  return named && [named, { args: named.words, env: named.env }];
}

export interface EtcdContainer extends Pick<Container, 'name' | 'spec' | 'hostPath'> {
  readonly image: string;
  /**
   * Returns the value of one of etcd's flags or of its variable, or an empty text if neither is set. `$` stands for each
   * part of the value that is known only when etcd starts.
   */
  setting(flag: string): string;
}

/** Reads a pod that is known to run etcd, even if it does so through a program or script that hides etcd's name. */
export function etcdContainerOf(pod: Mapping, file: string): EtcdContainer {
  const containers = attempt(() => readContainers(pod, file, pod)) ?? [];
  const named = containers.filter(({ name }) => name === 'etcd');
  const likely = named.length > 0 ? named : containers;
  const [container, call] = attempt(() => etcdIn(likely, file)) ?? [likely[0]];
  const words = (container?.words ?? []).flatMap((word) => word.replaceAll(/["']/g, '').split(/\s+/));
  const args = (call?.args ?? words).map((arg) => withUnknownAs('$', arg));
  const variables = [...(call?.env ?? container?.env ?? [])];
  const env = new Map(variables.map(([name, { value }]) => [name, { value: withUnknownAs('$', value), file }]));
  const settings = [...flagSettings({ args, source: file }), ...variableSettings(env)];
  return {
    name: container?.name ?? '',
    spec: container?.spec ?? {},
    image: textOf(container?.spec['image']),
    hostPath: (path) => container?.hostPath(path),
    setting: (flag) => settingOf({ settings, configFile: undefined }, flag)?.value ?? '',
  };
}

function fieldOf(pod: Mapping, valueFrom: unknown): string {
  const path = textOf(mappingOf(mappingOf(valueFrom)['fieldRef'])['fieldPath']).split('.');
  return textOf(path.reduce<unknown>((value, field) => mappingOf(value)[field], pod));
}

/** Replaces `$(NAME)` as the kubelet does. */
const expanded = (text: string, env: Variables, counted: (value: string) => string): string =>
  text.replaceAll(/\$\$|\$\(([\w.-]+)\)/g, (all, name?: string) => (name ? counted(env.get(name)?.value ?? all) : '$'));

/**
 * Returns the container's mounts. Only a hostPath volume has an `outer` path. The longest mount path comes first, so
 * that a nested mount is matched before its parent.
 */
function mountsOf(container: Mapping, volumes: readonly Mapping[]) {
  return listOf(container['volumeMounts'])
    .map(mappingOf)
    .map(({ name, mountPath, subPath }) => {
      const path = textOf(mappingOf(volumes.find((volume) => volume['name'] === name)?.['hostPath'])['path']);
      const inner = posix.resolve('/', textOf(mountPath)).replace(/^\/$/, '');
      return { inner, outer: path === '' ? undefined : posix.resolve('/', path, textOf(subPath)) };
    })
    .sort((a, b) => b.inner.length - a.inner.length);
}
