import type { ListEntry } from '../../operations/list/index.ts';
import type { Source } from './source.ts';

/** Only a few keys, such as Kubernetes' compact_rev_key, may lie outside the prefix at which the browser starts. */
const MAX_KEYS_OUTSIDE = 8;

export interface FirstLevel {
  readonly prefix: Uint8Array;
  /** The number of keys that do not begin with the prefix. */
  readonly keysOutside: number;
}

const TOP: FirstLevel = { prefix: new Uint8Array(0), keysOutside: 0 };

/** Finds the level at which the keys differ. It reads the first few names of each level above it, and no values. */
export async function findFirstLevel(source: Source, signal: AbortSignal): Promise<FirstLevel> {
  const keys = source.keys(signal);
  const firstEntries = async (prefix: Uint8Array): Promise<ListEntry[]> => {
    const entries: ListEntry[] = [];
    for await (const entry of keys.list({ prefix, delimiter: source.delimiter, depth: 1, counts: false })) {
      if (entries.push({ ...entry, name: Buffer.from(entry.name) }) > MAX_KEYS_OUTSIDE + 1) break;
    }
    return entries;
  };
  const top = await firstEntries(TOP.prefix);
  const [only, another] = top.filter(({ isPrefix }) => isPrefix);
  const keysOutside = top.length - 1;
  if (only === undefined || another !== undefined || keysOutside > MAX_KEYS_OUTSIDE) return TOP;
  for (let prefix = only.name; ;) {
    const entries = await firstEntries(prefix);
    const [first] = entries;
    // The first screen must show more entries than it hides.
    if (entries.length > 1 || !first?.isPrefix) return entries.length > keysOutside ? { prefix, keysOutside } : TOP;
    prefix = first.name;
  }
}
