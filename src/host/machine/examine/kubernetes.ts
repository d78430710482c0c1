/** Reads the release of a node's Kubernetes, and the certificate with which its kubelet connects to the API server. */
import { basename, posix } from 'node:path';
import { attempt } from '../../../base/index.ts';
import { KUBELET_CONF, ROTATED_KUBELET_CERTIFICATE } from '../../../ecosystem/distributions/index.ts';
import { type KubernetesRelease, releaseOfImage } from '../../../ecosystem/kubernetes/index.ts';
import { listOf, type Mapping, mappingOf, textOf } from '../definition/mapping.ts';
import { parseMapping } from '../definition/yaml.ts';
import type { KubeletCertificate } from '../facts/index.ts';
import { NamedFiles } from '../files/named-files.ts';
import { below, namesIn, readLines, statOf } from '../files/node-root.ts';
import { commandOf, processFolders, startTimeMs } from '../files/proc.ts';
import { apiServerLaunch } from '../pods/manifests.ts';

export const releaseOfNode = (root: string): KubernetesRelease | undefined =>
  releaseOfImage(attempt(() => apiServerLaunch(root)?.program) ?? '');

/** Returns the named entry of a kubeconfig's list, such as a user. kubeadm writes only one entry of each kind. */
function entryOf(config: Mapping, kind: 'context' | 'user' | 'cluster', name: unknown): Mapping {
  const entries = listOf(config[`${kind}s`]).map(mappingOf);
  return mappingOf((entries.find((entry) => entry['name'] === name) ?? entries[0])?.[kind]);
}

/** Returns undefined if the kubelet has no kubeconfig with a certificate. @throws {FileError} */
export function kubeletCertificate(root: string): KubeletCertificate | undefined {
  const kubeconfig = below(root, KUBELET_CONF);
  const changedMs = statOf(kubeconfig)?.mtimeMs;
  if (changedMs === undefined) return undefined;
  const files = new NamedFiles(root).withDefinitionFiles(kubeconfig);
  const config = parseMapping(files.readLines(kubeconfig), kubeconfig);
  const context = entryOf(config, 'context', config['current-context']);
  const user = entryOf(config, 'user', context['user']);
  const [data, file] = [textOf(user['client-certificate-data']), textOf(user['client-certificate'])];
  if (data === '' && file === '') return undefined;
  const path = data === '' ? posix.resolve(posix.dirname(KUBELET_CONF), file) : KUBELET_CONF;
  const read = (onNode: string): Buffer => files.read(below(root, onNode));
  return {
    path,
    pem: data === '' ? read(path) : Buffer.from(data, 'base64'),
    rotatedPem: attempt(() => read(ROTATED_KUBELET_CERTIFICATE)),
    server: textOf(entryOf(config, 'cluster', context['cluster'])['server']),
    changedMs,
    startMs: kubeletStartMs(root),
  };
}

/** The time of the oldest file that only a working API server can have caused. `kubeadm reset` deletes such files. */
export function firstSignOfApiServer(root: string): Date | undefined {
  const filesIn = (folder: string, pattern: RegExp): string[] =>
    namesIn(below(root, folder)).flatMap((name) => (pattern.test(name) ? `${folder}/${name}` : []));
  const config = attempt(() => kubeletCertificate(root));
  const [first, ...later] = filesIn(posix.dirname(ROTATED_KUBELET_CERTIFICATE), /^kubelet-client-\d/);
  const files = [...later, ...filesIn('/var/lib/kubelet/pods', /^\w{8}-/)]; // A static pod's ID has no dashes.
  // kubeadm points the kubeconfig to the rotated certificate once the control plane is up.
  if (config?.path === ROTATED_KUBELET_CERTIFICATE) files.push(KUBELET_CONF);
  // The kubelet's first certificate is usually a copy from the kubeconfig.
  const embedded = config?.path === KUBELET_CONF && Buffer.from(config.pem).toString().trim();
  if (first && embedded && !readLines(below(root, first)).includes(embedded)) files.push(first);
  return files.flatMap((path) => statOf(below(root, path))?.mtime ?? []).toSorted((a, b) => Number(a) - Number(b))[0];
}

function kubeletStartMs(root: string): number | undefined {
  const process = processFolders(below(root, '/proc')).find((folder) => {
    const [program = '', first] = commandOf(folder);
    return basename(program) === 'kubelet' || (basename(program) === 'hyperkube' && first === 'kubelet');
  });
  return process === undefined ? undefined : startTimeMs(process);
}
