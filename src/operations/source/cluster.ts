import { type KeyRange, prefixRange } from '../../base/index.ts';
import { type ReadRange, readPages } from '../../client/pages/pages.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import { KeyValueReader } from '../../protocol/wire/key-value-reader.ts';
import type { PackedKeyValues } from '../../protocol/wire/packed-range.ts';
import { type PastDependencies, readHistory } from '../history/index.ts';
import type { ReadDependencies } from '../keys/index.ts';
import { listInParts, listKubernetes, readMatches, type Selector, treeOf } from '../list/index.ts';
import { keyOf, type KeySource, type ScannedKey } from './key-source.ts';

/** Sends range requests, as a `KeyReader` does. */
interface RangeReader {
  readonly range: ReadRange<PackedKeyValues>;
  /** A revision that is known to be current, or 0. If it is set, `list` needs one request less. */
  readonly revision?: bigint;
}

/**
 * The keys of a running cluster, read in pages.
 * @param open is called before the first read, with a key that the user may read
 * @param requestedRevision 0: the revision at which the first range is read
 */
export function clusterKeys(
  { access, signal, onProgress, past }: Pick<ReadDependencies, 'access' | 'onProgress'> & PastDependencies,
  open: (key: Uint8Array) => RangeReader | Promise<RangeReader>,
  requestedRevision = 0n,
): KeySource {
  let revision = requestedRevision;
  let opened: ReturnType<typeof open> | undefined;
  const readerOf = async ({ key }: Pick<KeyRange, 'key'>): Promise<RangeReader> => (opened ??= open(key));

  async function* pagesOf(range: KeyRange, keysOnly: boolean): AsyncGenerator<PackedKeyValues> {
    const result = await readPages((await readerOf(range)).range, {
      ...range,
      ...(revision > 0n && { revision }),
      keys_only: keysOnly,
    });
    ({ revision } = result);
    let done = 0;
    for await (const kvs of result.pages) {
      yield kvs;
      done += kvs.length;
      if (done < result.count) onProgress?.(done, Number(result.count));
    }
  }

  async function listing(prefix: Uint8Array): Promise<ReadRange<PackedKeyValues>> {
    const reader = await readerOf(prefixRange(prefix));
    revision ||= reader.revision ?? 0n;
    return reader.range;
  }

  const list: KeySource['list'] = async function* ({ by = 'prefix', ...request }) {
    const read = await listing(request.prefix);
    if (by !== 'prefix') yield* listKubernetes(read, { ...request, revision }, by);
    else for await (const { entries } of listInParts(read, { ...request, revision })) yield* entries;
  };

  async function* matchesOf(selector: Selector, values: number): AsyncGenerator<readonly KeyValue[]> {
    for await (const page of readMatches((await readerOf(selector.range)).range, selector, { revision, values })) {
      ({ revision } = page);
      yield page.kvs;
    }
  }

  return {
    async *scan(range, keysOnly = false) {
      for await (const kvs of pagesOf(range, keysOnly)) yield scanPage(kvs);
    },
    list,
    tree: (request) => treeOf(list(request), request),
    async *find(selector) {
      for await (const kvs of matchesOf(selector, 0))
        for (const { key, mod_revision: modRevision } of kvs) yield { key, modRevision };
    },
    async get(keys) {
      const kvs: KeyValue[] = [];
      for (const key of keys) kvs.push(...(await (await readerOf({ key })).range({ key, revision })).kvs);
      return kvs;
    },
    async filter(range, matches, keysOnly) {
      const selector = { range, matches: (key: Uint8Array) => matches(keyOf({ key })) };
      const kvs: KeyValue[] = [];
      for await (const page of matchesOf(selector, keysOnly ? 0 : Infinity)) for (const kv of page) kvs.push(kv);
      return kvs;
    },
    history: (range, options) =>
      readHistory(
        { access, signal, past, onProgress: ({ done, total }) => onProgress?.(Number(done), Number(total)) },
        range,
        options,
      ),
  };
}

function* scanPage(kvs: PackedKeyValues): Generator<ScannedKey> {
  const pair = new ScannedPair();
  for (let index = 0; index < kvs.length; index++) {
    kvs.read(index, pair);
    yield pair;
  }
}

class ScannedPair extends KeyValueReader implements ScannedKey {
  override get key(): Buffer {
    return Buffer.from(this.bytes.buffer, this.bytes.byteOffset + this.keyStart, this.keyEnd - this.keyStart);
  }

  get valueSize(): number {
    return this.valueEnd - this.valueStart;
  }
}
