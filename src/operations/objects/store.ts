import type { KeyRange } from '../../base/index.ts';
import { eachKey, type ReadRange, readPages } from '../../client/pages.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';

/** The keys of a cluster or snapshot at one revision. */
export interface ObjectStore {
  /** Returns the pairs of a range whose keys match, in key order. With `keysOnly` the values are empty. */
  filter(range: KeyRange, matches: (key: string) => boolean, keysOnly: boolean): Promise<KeyValue[]>;
  /** Returns the pairs of those keys that exist. */
  lookUp(keys: ReadonlySet<string>): Promise<KeyValue[]>;
}

export const keyOf = ({ key }: KeyValue): string => Buffer.from(key).toString();

/** Transfers only the values that match. Revision 0 is the one at which the first range is read. */
export function clusterStore(read: ReadRange, requestedRevision: bigint): ObjectStore {
  let revision = requestedRevision;
  async function* scan(range: KeyRange, keysOnly: boolean): AsyncGenerator<KeyValue> {
    const result = await readPages(read, { ...range, revision, keys_only: keysOnly });
    ({ revision } = result);
    yield* eachKey(result.pages);
  }
  return {
    async filter(range, matches, keysOnly) {
      const keys: KeyValue[] = [];
      // The first and last key of each run of adjacent matches.
      const runs = new Map<Uint8Array, Uint8Array>();
      let first: Uint8Array | undefined;
      for await (const kv of scan(range, true)) {
        first = matches(keyOf(kv)) ? (first ?? kv.key) : undefined;
        if (first === undefined) continue;
        runs.set(first, kv.key);
        keys.push(kv);
      }
      if (keysOnly) return keys;
      const kvs: KeyValue[] = [];
      for (const [key, last] of runs) {
        for await (const kv of scan({ key, range_end: Buffer.concat([last, Buffer.of(0)]) }, false)) kvs.push(kv);
      }
      return kvs;
    },
    async lookUp(keys) {
      const kvs: KeyValue[] = [];
      for (const key of keys) kvs.push(...(await read({ key: Buffer.from(key), revision })).kvs);
      return kvs;
    },
  };
}
