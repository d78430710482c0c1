import { parseRegistryKey } from '../../ecosystem/kubernetes/registry-keys.ts';
import type { GroupOptions } from '../../offline/snapshot/index.ts';

export type Grouping = 'prefix' | 'namespace' | 'kind';

/** Returns the name of a key's group, or undefined if it has no group. Both strings have one character per byte. */
export type GroupOf = (key: string) => string | undefined;

/** With `all`, a key that has fewer than `depth` levels is a group of its own. */
export type Levels = GroupOptions & { readonly all?: boolean | undefined };

/** @param options how deep the prefixes go. It is used only for grouping by prefix. */
export function grouperOf(by: Grouping, options: Levels): GroupOf {
  if (by === 'prefix') return byPrefix(options);
  return (key) => parseRegistryKey(key)?.[by];
}

/** A key with fewer than `depth` levels belongs to its longest prefix, so that a greater depth hides no keys. */
export function byPrefix({ skip, delimiter, depth, all = false }: Levels): GroupOf {
  const separator = Buffer.from(delimiter).toString('latin1');
  if (separator === '') return (key) => (all ? key : undefined);
  return (key) => {
    let end = skip;
    for (let level = 0; level < depth; level++) {
      const at = key.indexOf(separator, end);
      if (at < 0 && all) return key;
      if (at < 0) break;
      end = at + separator.length;
    }
    return end === skip ? undefined : key.slice(0, end);
  };
}
