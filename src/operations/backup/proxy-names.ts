/**
 * `etcd grpc-proxy --namespace` renames the keys of reads and writes, but not the keys of a snapshot. The proxy does not
 * report its namespace, so some keys that it shows are looked up in the snapshot.
 */
import { allKeys, equalBytes, type KeyRange, printable, quote, rangeContains, rawText } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { failedWith } from '../../client/index.ts';
import type { Database } from '../../offline/snapshot/index.ts';
import { isBehindProxy } from '../cluster/index.ts';
import { type KeyReader, openKeyReader, type ReadDependencies } from '../keys/index.ts';

const SAMPLED_KEYS = 20n;

/** Returns the first keys that the endpoint shows at each revision, by their create revisions. */
async function sampleKeys(reader: KeyReader, ranges: readonly KeyRange[], revisions: readonly bigint[]) {
  const sample = new Map<bigint, Uint8Array[]>();
  for (const revision of new Set(revisions.filter((each) => each <= reader.revision))) {
    for (const range of ranges) {
      const { kvs } = await reader
        .range({ ...range, revision, limit: SAMPLED_KEYS, keys_only: true })
        .catch((error: unknown) =>
          failedWith(error, 'compacted', 'permission-denied') ? { kvs: [] } : Promise.reject(error),
        );
      for (const { key, create_revision: created } of kvs) sample.set(created, [...(sample.get(created) ?? []), key]);
    }
  }
  return sample;
}

const unfit = (database: Database, cause: string): OperationError =>
  new OperationError(
    'unfit-snapshot',
    `${printable(database.file.path)} cannot be used through this gRPC proxy: nothing was changed`,
    {
      details: [
        `cause: ${cause}`,
        "hint: give a member's own address with --only-endpoints=URL, and the keys with their full names",
      ],
    },
  );

/**
 * Refuses a snapshot whose keys have other names at the endpoint, and warns if that cannot be ruled out.
 * @param revisions the revisions of the snapshot that the command needs
 * @throws OperationError `unfit-snapshot`; ClientError
 */
export async function requireSameNames(
  deps: ReadDependencies,
  database: Database,
  range: KeyRange,
  revisions: readonly bigint[],
): Promise<void> {
  const reader = await openKeyReader({ ...deps, onWarning: () => undefined }, range.key);
  const isProxy = await isBehindProxy(reader.source.client, reader.bounds());
  // A proxy without an advertised URL looks like a member. So the keys that are at risk are looked up at every endpoint.
  const sample = await (isProxy
    ? sampleKeys(reader, [range, allKeys()], [0n, ...revisions])
    : sampleKeys(reader, [range], [0n]));
  if (!isProxy && sample.size === 0) return;
  const { eachRecord } = await import('../../offline/snapshot/index.ts');
  /** For each possible namespace, the sampled keys that the snapshot has in it. */
  const matches = new Map([['', new Set<Uint8Array>()]]);
  let recordsInRange = 0;
  await eachRecord(database, { signal: deps.signal }, (stored, _size, { keyValue }) => {
    if (rangeContains(range, stored)) recordsInRange++;
    for (const key of sample.get(keyValue.createRevision) ?? []) {
      if (!equalBytes(stored.subarray(-key.length), key)) continue;
      const namespace = rawText(stored.subarray(0, -key.length));
      matches.set(namespace, (matches.get(namespace) ?? new Set()).add(key));
    }
  });
  const [namespace, keys] = [...matches].reduce((best, next) => (next[1].size > best[1].size ? next : best));
  if (namespace !== '')
    throw unfit(database, `the proxy has the namespace ${quote(namespace)}, which does not apply to a snapshot`);
  if (keys.size > 0 || !isProxy) return;
  const doubt = 'the snapshot has none of the first keys that the proxy shows, so the proxy may have a namespace';
  if (recordsInRange === 0) throw unfit(database, doubt);
  deps.onWarning(`${doubt}. The keys are read from the snapshot without any namespace`);
}
