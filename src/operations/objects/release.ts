import type { JsonObject } from '../../base/text/parse-json.ts';
import { type KeyRange, prefixRange, singleKey, utf8Encode } from '../../base/index.ts';
import { ClientError } from '../../client/index.ts';
import {
  decoderFor,
  DEFAULT_ROOT,
  type EncryptionConfig,
  type KubernetesRelease,
  releaseOfKubeadmConfig,
  releaseOfNodes,
} from '../../ecosystem/kubernetes/index.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import type { KeySource } from '../source/index.ts';

/** A large cluster has thousands of Nodes. */
const MAX_NODES = 5;

/** The keys from which the release is read. */
export const releaseRanges = (root: string): [config: KeyRange, nodes: KeyRange] => [
  singleKey(utf8Encode(`${root}configmaps/kube-system/kubeadm-config`)),
  prefixRange(utf8Encode(`${root}minions/`)),
];

/** Returns the first keys of a range with their values. */
type ReadFirst = (range: KeyRange, limit: number) => Promise<Iterable<KeyValue>>;

/**
 * Returns the release of the Kubernetes cluster whose objects are stored, or undefined if it cannot be read.
 * @param root the prefix of the API server's keys
 */
export async function storedRelease(
  readFirst: ReadFirst,
  encryption: EncryptionConfig | undefined,
  root: string = DEFAULT_ROOT,
): Promise<KubernetesRelease | undefined> {
  async function objectsIn(range: KeyRange, limit: number): Promise<JsonObject[]> {
    const read = await readFirst(range, limit).catch((error: unknown) => {
      if (error instanceof ClientError) return [];
      throw error;
    });
    const kvs = [...read];
    const decode = await decoderFor(kvs, encryption);
    return kvs.map(decode).flatMap(({ type, value }) => (type === 'kubernetes' ? [value] : []));
  }
  const [configKey, nodeKeys] = releaseRanges(root);
  const [config = {}] = await objectsIn(configKey, 1);
  return releaseOfKubeadmConfig(config) ?? releaseOfNodes(await objectsIn(nodeKeys, MAX_NODES));
}

export const firstKeysOf =
  (source: KeySource): ReadFirst =>
  async (range, limit) => {
    if (range.range_end.length === 0) return source.get([range.key]);
    const keys: Uint8Array[] = [];
    for await (const { key } of source.find({ range, matches: () => true })) {
      if (keys.push(Uint8Array.from(key)) === limit) break;
    }
    return source.get(keys);
  };
