import { basename, join, resolve } from 'node:path';
import { distributionOfManifest } from '../../../distributions/index.ts';
import { definitionOf, flagSettings, type Launch } from '../../definition/definition.ts';
import { firstLaunch, podLaunch } from '../../pods/launch.ts';
import { mappingOf, textOf } from '../../definition/mapping.ts';
import { parseMapping } from '../../definition/yaml.ts';
import { distributionOf } from '../../definition/distributions.ts';
import { below, isDenied, namesIn, readLines, statOf } from '../../files/node-root.ts';
import { attempt, type Candidate, purposeIn } from '../../find/candidate.ts';
import { givenValueOf } from '../../facts/index.ts';

const MANIFESTS = '/etc/kubernetes/manifests';
const usualNames = /^etcd(-pod|-events)?\.yaml$/;

/** Finds the static pods that run etcd, as used by kubeadm and OpenShift. */
export const staticPods = (root: string): Candidate[] => podsIn(manifestFolder(root), root);

/** Finds the static pods that were stopped with the commands of `help recovery`. */
export const stoppedPods = (root: string): Candidate[] => podsIn(manifestFolders(root).stopped, root);

/** Returns the kubelet's folder of manifests, and the folder beside it to which the printed commands move manifests. */
export function manifestFolders(root: string): { readonly active: string; readonly stopped: string } {
  const active = resolve(manifestFolder(root));
  return { active, stopped: `${active}.stopped` };
}

function podsIn(folder: string, root: string): Candidate[] {
  return attempt('kubeadm', folder, () => {
    const byPod = new Map<string, Candidate>();
    for (const name of manifestNames(folder)) {
      const file = join(folder, name);
      const { pod, candidate } = readPod(file, root) ?? {};
      if (pod === undefined || candidate === undefined) continue;
      // Also match manifests by their data directory, because a copied manifest may have a different pod name.
      const [firstPod, first] = [...byPod].find(([each, other]) => each === pod || sharesData(other, candidate)) ?? [
        pod,
      ];
      byPod.set(firstPod, first ? { ...first, manifestCopies: [...(first.manifestCopies ?? []), file] } : candidate);
    }
    return [...byPod.values()];
  });
}

/**
 * Whether two manifests have the same data directory and member name. The directory alone is not enough, because two
 * pods may mount different volumes at the same path.
 */
const sharesData = ({ nextStart: a }: Candidate, { nextStart: b }: Candidate): boolean =>
  a?.dataDir !== undefined && a.dataDir === b?.dataDir && givenValueOf(a, 'name') === givenValueOf(b, 'name');

function manifestFolder(root: string): string {
  try {
    const file = below(root, '/var/lib/kubelet/config.yaml');
    return below(root, textOf(parseMapping(readLines(file), file)['staticPodPath']) || MANIFESTS);
  } catch {
    return below(root, MANIFESTS);
  }
}

/**
 * Lists all files except hidden files, as the kubelet does. An original manifest is sorted before copies such as
 * `etcd.yaml.bak`.
 */
const manifestNames = (folder: string): string[] =>
  namesIn(folder)
    .filter((name) => !name.startsWith('.') && statOf(join(folder, name))?.isFile())
    .sort((a, b) => Number(usualNames.test(b)) - Number(usualNames.test(a)) || a.length - b.length);

function readPod(file: string, root: string): { pod: string; candidate: Candidate } | undefined {
  const name = basename(file);
  try {
    const manifest = parseMapping(readLines(file), file);
    const launch = podLaunch(manifest, file, root);
    if (launch === undefined) return undefined;
    const pod = textOf(mappingOf(manifest['metadata'])['name']) || 'etcd';
    const definition = definitionOf(launch);
    const distribution = distributionOf(definition) ?? distributionOfManifest(name);
    return { pod, candidate: { distribution, source: file, nextStart: definition, purpose: purposeIn(pod) } };
  } catch (error) {
    if (!usualNames.test(name)) return undefined;
    const distribution = distributionOfManifest(name);
    const purpose = purposeIn(name);
    return { pod: purpose ? `etcd-${purpose}` : 'etcd', candidate: { distribution, source: file, error, purpose } };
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
