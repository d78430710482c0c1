import { utf8Encode } from '../../base/index.ts';
import { decoderFor, type EncryptionConfig, registryRoots, textAt } from '../../ecosystem/kubernetes/index.ts';
import { ignoreDenial } from '../cluster/index.ts';
import type { KeySource } from '../source/index.ts';

/** Returns the UID of the namespace kube-system, which identifies a Kubernetes cluster; empty if it cannot be read. */
export async function clusterUid(
  store: Pick<KeySource, 'get'>,
  encryption: EncryptionConfig | undefined,
): Promise<string> {
  for (const root of registryRoots) {
    const [kv] = (await store.get([utf8Encode(`${root}namespaces/kube-system`)]).catch(ignoreDenial)) ?? [];
    const decoded = kv && (await decoderFor([kv], encryption))(kv);
    if (decoded?.type === 'kubernetes') return textAt(decoded.value, 'metadata', 'uid');
  }
  return '';
}
