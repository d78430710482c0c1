import { prefixRange } from '../../base/index.ts';
import { readSnapshotHistory } from '../../operations/history/index.ts';
import { type Database, groupKeys, type KeyGroup, liveKeys } from '../../offline/snapshot/index.ts';
import { readKeyValue } from '../printers/stored.ts';
import { idOf, type Source } from './source.ts';

const only = (key: Uint8Array) => ({ key, range_end: new Uint8Array(0) });

export function snapshotSource(database: Database, path: string, delimiter: Uint8Array): Source {
  const list = (prefix: Uint8Array, depth: number, signal: AbortSignal): AsyncIterable<KeyGroup> =>
    groupKeys(liveKeys(database, { range: prefixRange(prefix), signal }), {
      skip: prefix.length,
      delimiter,
      depth,
    });
  return {
    name: path,
    delimiter,
    file: path,
    list,
    async sizes(prefix, signal) {
      const sizes = new Map<string, number>();
      for await (const { name, bytes } of list(prefix, 1, signal)) sizes.set(idOf(name), bytes);
      return sizes;
    },
    async read(key, signal) {
      for await (const found of liveKeys(database, { range: only(key), signal })) return readKeyValue(found);
      return undefined;
    },
    history: (key, limit, signal) =>
      readSnapshotHistory({ database, signal }, only(key), { limit, withPrevious: true }),
  };
}
