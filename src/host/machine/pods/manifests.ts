/** The static pods of Kubernetes' control plane. They matter whichever supervisor runs etcd. */
import { join, resolve } from 'node:path';
import { flagSettings, type Launch } from '../definition/definition.ts';
import { textOf } from '../definition/mapping.ts';
import { parseMapping } from '../definition/yaml.ts';
import { below, isDenied, readLines } from '../files/node-root.ts';
import { firstLaunch } from './launch.ts';

const MANIFESTS = '/etc/kubernetes/manifests';

/** Returns the kubelet's folder of manifests, and the folder beside it to which the printed commands move manifests. */
export function manifestFolders(root: string): { readonly active: string; readonly stopped: string } {
  const active = resolve(manifestFolder(root));
  return { active, stopped: `${active}.stopped` };
}

export function manifestFolder(root: string): string {
  try {
    const file = below(root, '/var/lib/kubelet/config.yaml');
    return below(root, textOf(parseMapping(readLines(file), file)['staticPodPath']) || MANIFESTS);
  } catch {
    return below(root, MANIFESTS);
  }
}

/** Returns how the kubelet starts the API server of this node. @throws {FileError} if the manifest may not be read */
export function apiServerLaunch(root: string): Launch | undefined {
  const file = join(manifestFolder(root), 'kube-apiserver.yaml');
  try {
    return firstLaunch(parseMapping(readLines(file), file), file, root);
  } catch (error) {
    if (isDenied(error)) throw error;
    return undefined;
  }
}

/** Returns the certificate and the key with which the API server of this node connects to etcd. */
export function apiServerPair(root: string): { cert: string; key: string } | undefined {
  const container = apiServerLaunch(root);
  if (container === undefined) return undefined;
  const settings = flagSettings(container);
  const [cert, key] = ['etcd-certfile', 'etcd-keyfile'].map((flag) => settings.findLast((each) => each.flag === flag));
  return cert?.value && key?.value
    ? { cert: container.pathOf(cert.value), key: container.pathOf(key.value) }
    : undefined;
}
