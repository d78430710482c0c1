import { prefixRange } from '../../base/index.ts';
import { type PageOfKeys, type ReadRange, readPages } from '../../client/pages/pages.ts';
import { parseRegistryKey } from '../../ecosystem/kubernetes/registry-keys.ts';
import type { ListEntry } from './list-keys.ts';

/** Lists the namespaces or kinds of Kubernetes' objects, sorted by name. Reads all keys, without their values. */
export async function* listKubernetes(
  read: ReadRange<PageOfKeys>,
  { prefix, revision }: { readonly prefix: Uint8Array; readonly revision: bigint },
  by: 'namespace' | 'kind',
): AsyncGenerator<ListEntry, undefined> {
  const counts = new Map<string, number>();
  const { pages } = await readPages(read, { ...prefixRange(prefix), revision, keys_only: true });
  for await (const kvs of pages) {
    for (const { key } of kvs) {
      const name = parseRegistryKey(Buffer.from(key).toString('latin1'))?.[by];
      if (name !== undefined) counts.set(name, (counts.get(name) ?? 0) + 1);
    }
  }
  for (const name of [...counts.keys()].toSorted())
    yield { name: Buffer.from(name, 'latin1'), isPrefix: true, keys: counts.get(name) };
}
