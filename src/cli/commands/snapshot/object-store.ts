import type { ObjectStore } from '../../../operations/objects/index.ts';
import { type Database, liveKeys } from '../../../offline/snapshot/index.ts';
import type { KeyValue } from '../../../protocol/wire/index.ts';
import { wireKeyValue } from '../../printers/stored.ts';
import { zeroByte } from '../../shared/ranges.ts';

/** The keys of a database file at a revision. The file is ordered by revision, so each call scans it once. */
export function snapshotStore(database: Database, revision: bigint, signal: AbortSignal): ObjectStore {
  const filter: ObjectStore['filter'] = async (range, matches, keysOnly) => {
    const kvs: KeyValue[] = [];
    for await (const stored of liveKeys(database, { range: range, revision, signal })) {
      if (!matches(Buffer.from(stored.key).toString())) continue;
      const kv = wireKeyValue(stored.read());
      kvs.push(keysOnly ? { ...kv, value: new Uint8Array(0) } : kv);
    }
    return kvs;
  };
  const all = { key: zeroByte, range_end: zeroByte };
  return {
    filter,
    lookUp: (keys) => (keys.size === 0 ? Promise.resolve([]) : filter(all, (key) => keys.has(key), false)),
  };
}
