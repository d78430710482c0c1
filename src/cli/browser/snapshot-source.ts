import { prefixRange } from '../../base/index.ts';
import { readSnapshotHistory } from '../../operations/history/index.ts';
import { type Database, groupKeys, liveKeys } from '../../offline/snapshot/index.ts';
import { readKeyValue } from '../printers/stored.ts';
import { idOf, type Source } from './source.ts';

const only = (key: Uint8Array) => ({ key, range_end: new Uint8Array(0) });

/** @param revision 0 for the latest */
export function snapshotSource(database: Database, path: string, delimiter: Uint8Array, revision = 0n): Source {
  const below = (prefix: Uint8Array, signal: AbortSignal) =>
    liveKeys(database, { range: prefixRange(prefix), revision, signal });
  return {
    name: path,
    delimiter,
    file: path,
    ...(revision > 0n && { past: { revision, latest: snapshotSource(database, path, delimiter) } }),
    list: (prefix, depth, signal) => groupKeys(below(prefix, signal), { skip: prefix.length, delimiter, depth }),
    async *sizes(prefix, signal) {
      for await (const { key, valueSize } of below(prefix, signal)) yield [idOf(key), key.length + valueSize];
    },
    async read(key, signal) {
      for await (const found of liveKeys(database, { range: only(key), revision, signal })) return readKeyValue(found);
      return undefined;
    },
    history: (key, limit, signal) =>
      readSnapshotHistory({ database, signal }, only(key), { limit, withPrevious: true }),
  };
}
