/** Without a prefix, `du` skips the levels that all keys share. On a Kubernetes cluster it begins below `/registry/`. */
import { hasPrefix, prefixEnd, prefixRange } from '../../base/index.ts';
import type { PageOfKeys, ReadRange } from '../../client/pages/pages.ts';
import type { UsageCounter } from './counter.ts';
import { byPrefix, type Levels } from './grouping.ts';

/**
 * The number of keys to sample. Only a few keys, such as Kubernetes' compact_rev_key, lie outside the shared prefix.
 */
const FEW_KEYS = 8n;
/** A level is skipped only if the prefixes below it have at least this share of its bytes. */
const MIN_LISTED_SHARE = 0.9;

/**
 * Returns how many levels at the top of the key space have only one prefix. To skip those levels, the caller groups the
 * keys that many levels deeper than the user requested.
 */
export async function countSharedLevels(read: ReadRange<PageOfKeys>, delimiter: Uint8Array): Promise<number> {
  const few = { keys_only: true, limit: FEW_KEYS };
  let prefix: Uint8Array = new Uint8Array(0);
  const { kvs } = await read({ ...prefixRange(prefix), ...few });
  for (let levels = 0; ; levels++) {
    const next = levelIn(kvs, prefix, delimiter);
    if (next === undefined) return levels;
    const others = await read({ key: prefixEnd(next), range_end: prefixEnd(prefix), ...few });
    if (others.more || levelIn(others.kvs, prefix, delimiter) !== undefined) return levels;
    prefix = next;
  }
}

/** Returns the first name below a prefix that ends with a delimiter. */
function levelIn(kvs: PageOfKeys, prefix: Uint8Array, delimiter: Uint8Array): Uint8Array | undefined {
  for (const { key } of kvs) {
    const at = Buffer.from(key).indexOf(delimiter, prefix.length);
    if (at >= 0 && hasPrefix(key, prefix)) return key.subarray(0, at + delimiter.length);
  }
  return undefined;
}

/**
 * Skips up to `maxLevels` levels that all keys share, and merges the groups into prefixes `depth` levels below them.
 */
export function skipSharedLevels(
  counter: UsageCounter,
  { delimiter, depth, all }: Omit<Levels, 'skip'>,
  maxLevels: number,
): UsageCounter {
  const { skip } = sharedLevelsIn(counter, delimiter, maxLevels);
  return counter.regroup(byPrefix({ skip, delimiter, depth, all }));
}

/** Returns how many levels all counted keys share, and in `skip` the length of these levels in bytes. */
export function sharedLevelsIn(
  counter: UsageCounter,
  delimiter: Uint8Array,
  maxLevels = Number.POSITIVE_INFINITY,
): { readonly levels: number; readonly skip: number } {
  const sizesBelow = (skip: number) => counter.regroup(byPrefix({ skip, delimiter, depth: 1 })).sizes();
  let skip = 0;
  let groups = sizesBelow(0);
  let levels = 0;
  for (; levels < maxLevels; levels++) {
    const [only] = groups;
    if (only === undefined || groups.length > 1) break;
    groups = sizesBelow(only.name.length);
    if (groups.reduce((sum, { size }) => sum + size, 0) < only.size * MIN_LISTED_SHARE) break;
    skip = only.name.length;
  }
  return { levels, skip };
}
