import { compareBytes, type KeyRange, prefixRange, singleKey } from '../../base/index.ts';
import { parseRegistryKey } from '../../ecosystem/kubernetes/registry-keys.ts';
import type { Database, LiveKey, LiveKeysOptions, Prefetch } from '../../offline/snapshot/index.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import { readSnapshotHistory } from '../history/index.ts';
import { treeOf } from '../list/index.ts';
import { keyOf, type KeySource, type ScannedKey } from './key-source.ts';

const PAGE_KEYS = 256;

/** Commands that read a cluster do not need the code for database files. */
const loadSnapshots = () => import('../../offline/snapshot/index.ts');

/**
 * The keys of a database file. The file is ordered by revision, so each call scans it once.
 * @param revision 0: the latest
 */
export function snapshotKeys(
  database: Database,
  signal: AbortSignal,
  revision = 0n,
  onProgress?: LiveKeysOptions['onProgress'],
  prefetch?: Prefetch,
): KeySource {
  const keysOf = async (range: KeyRange): Promise<AsyncIterable<LiveKey>> =>
    (await loadSnapshots()).liveKeys(database, { range, revision, signal, onProgress, prefetch });

  async function select(range: KeyRange, matches: (key: Buffer) => boolean, keysOnly: boolean): Promise<KeyValue[]> {
    const kvs: KeyValue[] = [];
    for await (const live of await keysOf(range)) {
      if (matches(live.key)) kvs.push(keysOnly ? { ...live.peek(), value: new Uint8Array(0) } : live.read());
    }
    return kvs;
  }

  const list: KeySource['list'] = async function* ({ by = 'prefix', prefix, delimiter, depth }) {
    const { groupKeys, groupKeysBy } = await loadSnapshots();
    const keys = await keysOf(prefixRange(prefix));
    if (by === 'prefix') return yield* groupKeys(keys, { skip: prefix.length, delimiter, depth });
    return yield* await groupKeysBy(keys, (key) => parseRegistryKey(key.toString('latin1'))?.[by]);
  };

  return {
    async *scan(range) {
      let page: ScannedKey[] = [];
      for await (const live of await keysOf(range)) {
        if (page.push(live) < PAGE_KEYS) continue;
        yield page;
        page = [];
      }
      yield page;
    },
    list,
    tree: (request) => treeOf(list(request), request),
    async *find({ range, matches }) {
      for await (const live of await keysOf(range)) if (matches(live.key)) yield live;
    },
    async get(keys) {
      const sorted = keys.toSorted(compareBytes);
      const [first, last] = [sorted[0], sorted.at(-1)];
      if (first === undefined || last === undefined) return [];
      const names = new Set(keys.map((key) => Buffer.from(key).toString('latin1')));
      const range = keys.length === 1 ? singleKey(first) : { key: first, range_end: Uint8Array.of(...last, 0) };
      return select(range, (key) => names.has(key.toString('latin1')), false);
    },
    filter: (range, matches, keysOnly) => select(range, (key) => matches(keyOf({ key })), keysOnly),
    history: (range, options) => readSnapshotHistory({ database, signal }, range, options),
    eachRecord: async (range, visit) => (await loadSnapshots()).eachRecord(database, { range, signal }, visit),
  };
}
