import { basename, join } from 'node:path';
import { distributionOfManifest } from '../../../../ecosystem/distributions/index.ts';
import { definitionOf } from '../../definition/definition.ts';
import { podLaunch } from '../../pods/launch.ts';
import { mappingOf, textOf } from '../../definition/mapping.ts';
import { parseMapping } from '../../definition/yaml.ts';
import { distributionOf } from '../../definition/distributions.ts';
import { namesIn, readLines, statOf } from '../../files/node-root.ts';
import { candidatesOrError, purposeIn } from '../../find/candidate.ts';
import { givenValueOf } from '../../facts/index.ts';
import type { Candidate } from '../supervisor.ts';
import { manifestFolder, manifestFolders } from '../../pods/manifests.ts';

const usualNames = /^etcd(-pod|-events)?\.yaml$/;

/** Finds the static pods that run etcd, as used by kubeadm and OpenShift. */
export const staticPods = (root: string): Candidate[] => podsIn(manifestFolder(root), root);

/** Finds the static pods that were stopped with the commands of `help recovery`. */
export const stoppedPods = (root: string): Candidate[] => podsIn(manifestFolders(root).stopped, root);

function podsIn(folder: string, root: string): Candidate[] {
  return candidatesOrError('kubeadm', folder, () => {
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
