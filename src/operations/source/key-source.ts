import type { KeyRange } from '../../base/index.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import type { HistoryOptions, KeyHistory } from '../history/index.ts';
import type { ListEntry, ListOptions, Selector, TreeEntry } from '../list/index.ts';

/** The keys of a cluster or a snapshot, all at one revision. Results are in key order. */
export interface KeySource {
  /** Yields all keys of a range in pages. With `keysOnly` the values may be empty. */
  scan(range: KeyRange, keysOnly?: boolean): AsyncIterable<Iterable<ScannedKey>>;
  /** Yields the names below a prefix, or the namespaces or kinds of Kubernetes' objects. */
  list(request: ListRequest): AsyncIterable<ListEntry>;
  /** Yields each prefix followed by its children, `depth` levels deep. */
  tree(request: Omit<ListRequest, 'by'>): AsyncIterable<TreeEntry>;
  /** Yields the keys that match. */
  find(selector: Selector): AsyncIterable<{ readonly key: Uint8Array; readonly modRevision: bigint }>;
  /** Returns the key-value pairs of the given keys. Keys that do not exist are omitted. */
  get(keys: readonly Uint8Array[]): Promise<KeyValue[]>;
  /** Returns the pairs in a range whose keys match. With `keysOnly`, all values are empty. */
  filter(range: KeyRange, matches: (key: string) => boolean, keysOnly: boolean): Promise<KeyValue[]>;
  /** Returns the changes up to the latest revision, even if this source reads keys at an earlier revision. */
  history(range: KeyRange, options: HistoryOptions): Promise<KeyHistory>;
  /** Visits every version and deletion that is not compacted, in any order. Only a snapshot can do that. */
  eachRecord?(range: KeyRange, visit: (key: Buffer, valueSize: number) => void): Promise<void>;
}

/**
 * A key during a scan. The object is valid only until the next key is read, because it is reused for millions of keys.
 */
export interface ScannedKey {
  readonly key: Buffer;
  readonly valueSize: number;
  readonly modRevision: bigint;
  /** Set only when a running cluster is scanned. */
  readonly version?: bigint;
  /** Set only when a running cluster is scanned. */
  readonly value?: Uint8Array;
  /** Set only when a snapshot is scanned. It reads the key's record from the file. */
  readonly peek?: () => KeyValue;
}

export interface ListRequest extends Required<Pick<ListOptions, 'prefix' | 'delimiter' | 'depth' | 'counts'>> {
  readonly by?: 'prefix' | 'namespace' | 'kind';
}

export const keyOf = ({ key }: Pick<KeyValue, 'key'>): string => Buffer.from(key).toString();
