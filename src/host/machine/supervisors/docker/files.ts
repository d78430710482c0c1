/** Finds the files of a container on its node. */
import { join, posix } from 'node:path';
import { attempt } from '../../../../base/index.ts';
import { mappingOf, textOf } from '../../definition/mapping.ts';
import { below, exists, followLinks, isWithin, linkTarget, readLines, statOf } from '../../files/node-root.ts';
import type { NodeUser } from '../../files/users.ts';
import { type DockerContainer, readJson, runSettingsOf, textsOf } from './containers.ts';

interface Mount {
  /** The path in the container. */
  readonly inner: string;
  /** Where this process finds the mounted files. Undefined if they are there only while the container runs. */
  readonly outer: string | undefined;
  readonly isLasting: boolean;
}

export class ContainerFiles {
  readonly #container: DockerContainer;
  /** The longest path comes first, so that a nested mount is matched before its parent. */
  readonly #mounts: readonly Mount[];
  /** The folders with the files outside the mounts. The first folder that has a file counts. */
  readonly #layers: readonly string[];
  readonly #root: string;

  /** @param root the directory that stands for the node's `/`; empty for this machine's */
  constructor(container: DockerContainer, root: string) {
    this.#container = container;
    this.#root = root;
    this.#mounts = mountsOf(container, root).toSorted((a, b) => b.inner.length - a.inner.length);
    this.#layers = container.process
      ? [join(container.process, 'root')]
      : (attempt(() => layersOf(container, root)) ?? []);
  }

  /** Whether a path of the container is in a volume or a bind mount, and so outlasts the container. */
  isLasting(path: string): boolean {
    return this.#mountOf(this.#resolved(path))?.isLasting === true;
  }

  /** Whether `pathOf` leads to the files that the container has at this path when it starts. */
  isVisible(path: string): boolean {
    const mount = this.#mountOf(this.#resolved(path));
    return mount === undefined ? this.#layers.length > 0 : mount.outer !== undefined;
  }

  /** Whether this process can find out what the container has at a path. All files of a running container can be read. */
  canRead(path: string): boolean {
    return this.#container.process !== undefined || this.isVisible(path);
  }

  /** The folders of the node that are mounted in the container. */
  get volumes(): string[] {
    return this.#mounts.flatMap(({ outer }) => outer ?? []);
  }

  /** Translates an absolute path of the container into a path that this process can open. */
  pathOf(path: string): string {
    return this.#onNode(this.#resolved(path));
  }

  /** Splits a result of `pathOf` into the mounted folder, which the container's user need not reach, and the rest. */
  locate(path: string): [base: string, path: string] | undefined {
    const bases = [...this.volumes, ...this.#layers];
    const base = bases.toSorted((a, b) => b.length - a.length).find((each) => isWithin(path, each));
    return base === undefined ? undefined : [base, path.slice(base.length)];
  }

  /** Returns the IDs that the container's process has on the node. Undefined if the image's user is not found. */
  user(): NodeUser | undefined {
    const { dataRoot, hostConfig } = this.#container;
    const [user = '', group = ''] = (textOf(runSettingsOf(this.#container)['User']) || '0').split(':');
    const row = (file: string, name: string): string[] | undefined =>
      attempt(() => (statOf(this.pathOf(file))?.isFile() ? readLines(this.pathOf(file)) : ''))
        ?.split('\n')
        .map((line) => line.split(':'))
        .find(([first, , id]) => first === name || id === name);
    const idOf = (file: string, name: string): number =>
      name === 'root' ? 0 : Number(/^\d+$/.test(name) ? name : row(file, name)?.[2]);
    const uid = idOf('/etc/passwd', user);
    const gid = group !== '' ? idOf('/etc/group', group) : uid === 0 ? 0 : Number(row('/etc/passwd', user)?.[3] ?? 0);
    if (!Number.isInteger(uid) || !Number.isInteger(gid)) return undefined;
    // With userns-remap, the name of Docker's folder gives the IDs that the container's root has on the node.
    const shifts = hostConfig['UsernsMode'] === 'host' ? null : /\/(\d+)\.(\d+)$/.exec(dataRoot);
    const [uidShift, gidShift] = [Number(shifts?.[1] ?? 0), Number(shifts?.[2] ?? 0)];
    const groups = textsOf(hostConfig['GroupAdd']).map((name) => idOf('/etc/group', name) + gidShift);
    return { name: undefined, uid: uid + uidShift, gid: gid + gidShift, groups: groups.filter(Number.isInteger) };
  }

  #mountOf(path: string): Mount | undefined {
    return this.#mounts.find(({ inner }) => isWithin(path, inner));
  }

  #onNode(path: string): string {
    const mount = this.#mountOf(path);
    if (mount?.outer !== undefined) return mount.outer + path.slice(mount.inner.length);
    const inLayers = this.#layers.map((layer) => join(layer, path));
    const { dataRoot, id } = this.#container;
    // Without the layers, no path leads to the file. The node's own file of that name must not be taken for it.
    const nowhere = join(this.#root, dataRoot, 'containers', id, 'rootfs', path);
    return (
      inLayers.find((each) => linkTarget(each) !== undefined || attempt(() => exists(each))) ?? inLayers[0] ?? nowhere
    );
  }

  /** Follows symbolic links as the container does. On the node, a link in a volume would lead to the node's files. */
  #resolved(path: string): string {
    return followLinks(path, (inner) => linkTarget(this.#onNode(inner)));
  }
}

function mountsOf({ config, hostConfig, dataRoot }: DockerContainer, root: string): Mount[] {
  const inMemory = Object.keys(mappingOf(hostConfig['Tmpfs'])).map((path) => [path, { Type: 'tmpfs' }] as const);
  return [...Object.entries(mappingOf(config['MountPoints'])), ...inMemory].map(([path, fields]) => {
    const { Type: type, Source: source, Name: name, Driver: driver, Spec: spec } = mappingOf(fields);
    const subpath = textOf(mappingOf(mappingOf(spec)['VolumeOptions'])['Subpath']);
    const volume = driver === 'local' ? volumeFolder(`${dataRoot}/volumes/${textOf(name)}`, root) : '';
    const folder = type === 'bind' ? textOf(source) : volume;
    return {
      inner: posix.resolve('/', path),
      outer: folder === '' ? undefined : attempt(() => below(root, posix.resolve(folder, subpath))),
      isLasting: type !== 'tmpfs',
    };
  });
}

/** Docker mounts a volume with options at `_data` only while a container uses it. A file written there would be hidden. */
function volumeFolder(volume: string, root: string): string {
  const { MountDevice: device, MountOpts: options } = readJson(below(root, `${volume}/opts.json`));
  if (textOf(device) === '') return `${volume}/_data`;
  return /(^|,)r?bind(,|$)/.test(textOf(options)) ? textOf(device) : '';
}

/** Returns the container's own layer, and then the layers of its image. Only the storage driver overlay2 is known. */
function layersOf({ dataRoot, id }: DockerContainer, root: string): string[] {
  const read = (path: string): string => readLines(below(root, `${dataRoot}/${path}`)).trim();
  const own = read(`image/overlay2/layerdb/mounts/${id}/mount-id`);
  const layers = [`${own}/diff`, ...read(`overlay2/${own}/lower`).split(':')];
  return layers.map((layer) => below(root, `${dataRoot}/overlay2/${layer}`));
}
