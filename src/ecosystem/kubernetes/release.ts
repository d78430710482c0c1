/** Reads the release of Kubernetes from its evidence, and says what that release and its tools can do. */
import type { JsonObject } from '../../base/text/parse-json.ts';
import { textAt } from './fields.ts';

/** A minor release: 16 stands for Kubernetes 1.16. */
export type KubernetesRelease = number;

/** The first release with each feature. kubectl and kubeadm are taken to have the release of their cluster. */
const FIRST_RELEASES = {
  /** `kubectl apply --server-side` works without a feature gate. No manifests are made for older releases. */
  serverSideApply: 16,
  /** `kubeadm certs` replaces `kubeadm alpha certs`. */
  kubeadmCerts: 20,
  /**
   * kubectl has `--dry-run=server`, `--patch-file`, and `--field-manager` for create and patch. The last of these flags
   * came with 1.20, and kubectl may be one release behind.
   */
  kubectlFlags: 21,
  /** 1.21 has the field `spec.suspend`, but drops it unless a feature gate is set. */
  suspendedJobs: 22,
  /** CustomResourceDefinitions are no longer served as v1beta1. */
  onlyStableDefinitions: 22,
  /** The versions of kubeadm's configuration. Before them, it has v1beta2. */
  kubeadmV1beta3: 22,
  kubeadmV1beta4: 31,
  /** Every beta version that is still served has to be enabled. */
  optionalBetas: 32,
} as const;

/** An unknown release counts as a current release. */
export const releaseHas = (release: KubernetesRelease | undefined, feature: keyof typeof FIRST_RELEASES): boolean =>
  release === undefined || release >= FIRST_RELEASES[feature];

export const releaseText = (release: KubernetesRelease): string => `1.${release}`;

/** Reads a version such as `1.16`, `v1.16.4` or `v1.20.4+k3s1`. */
export function parseRelease(version: string): KubernetesRelease | undefined {
  const minor = /^v?1\.(\d{1,3})(?:\.\d+(?:[-+_][\w.+-]+)?)?$/.exec(version)?.[1];
  return minor === undefined ? undefined : Number(minor);
}

/** @param image the API server's image, with a tag and perhaps a digest */
export const releaseOfImage = (image: string): KubernetesRelease | undefined =>
  parseRelease(/:([^:/@]+)(?:@.*)?$/.exec(image)?.[1] ?? '');

/** @param configMap the ConfigMap `kubeadm-config` */
export function releaseOfKubeadmConfig(configMap: JsonObject): KubernetesRelease | undefined {
  const configuration = textAt(configMap, 'data', 'ClusterConfiguration');
  return parseRelease(/^kubernetesVersion: *["']?([^\s"']+)/m.exec(configuration)?.[1] ?? '');
}

/** No kubelet is newer than the API server, so the newest kubelet is the best evidence. */
export function releaseOfNodes(nodes: readonly JsonObject[]): KubernetesRelease | undefined {
  const releases = nodes.flatMap((node) => parseRelease(textAt(node, 'status', 'nodeInfo', 'kubeletVersion')) ?? []);
  return releases.length === 0 ? undefined : Math.max(...releases);
}
