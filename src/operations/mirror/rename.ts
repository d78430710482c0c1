import { concatBytes, hasPrefix, hint, prefixRange, quote } from '../../base/index.ts';
import { ClientError, hasReason } from '../../client/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { compareKeyNames } from '../cluster/index.ts';
import { OwnWrites } from './own-writes.ts';
import type { Side } from './side.ts';

/** Maps a key of the source to its name at the destination. */
export type Rename = (key: Uint8Array) => Uint8Array;

export interface Mapping {
  readonly rename: Rename;
  /** Set if only the mirror's writes can show whether the destination lies inside the source. */
  readonly ownWrites?: OwnWrites;
}

/**
 * The TTL in seconds of the lease that tests whether source and destination are the same cluster. The lease is revoked
 * at once, so the TTL matters only if the mirror is killed.
 */
const PROBE_TTL = 60n;

/**
 * Returns the mapping of source keys to destination keys. Refuses a mapping with which the mirror would change
 * its own source.
 * @param ownsDestination whether keys that the source lacks are deleted
 * @throws OperationError `overlap`
 */
export async function checkedRename(source: Side, destination: Side, ownsDestination: boolean): Promise<Mapping> {
  const rename = replacePrefix(source.prefix, destination.prefix);
  const writesInside = hasPrefix(destination.prefix, source.prefix);
  const overlaps = writesInside || hasPrefix(source.prefix, destination.prefix);
  // These requests also check that both clusters answer, even if there is nothing to copy.
  const hasSameId = (await clusterId(destination)) === (await clusterId(source));
  if (!hasSameId || !(overlaps || ownsDestination)) return { rename };
  const names = await source.call((own, bounds) => compareKeyNames(own, destination.client, source.range, bounds));
  if ((names === 'same' && !overlaps) || !(await sharesLeases(source, destination))) return { rename };
  // Between two namespaces, a mirror that deletes no keys of its own accord runs as Go's does. A side without a
  // namespace includes the keys of the other side, so the mirror could copy its own copies until the database is full.
  if (names === 'two-namespaces' && !ownsDestination) return { rename, ownWrites: new OwnWrites() };
  if (names !== 'same') {
    throw new OperationError('overlap', 'cannot tell whether the prefixes overlap in the same cluster', {
      details: [
        'a gRPC proxy may put a namespace before them, and the mirror would then change its own source',
        hint`give the members' own addresses, and the prefixes with their full names`,
      ],
    });
  }
  const overlap = new OperationError(
    'overlap',
    `the prefixes ${quote(source.prefix)} and ${quote(destination.prefix)} overlap in the same cluster`,
    {
      details: [
        'the mirror would change its own source',
        hint`give a --dest-prefix=PREFIX outside --prefix, or another cluster`,
      ],
    },
  );
  if (writesInside || ownsDestination) throw overlap;
  // Within one cluster, copying /a/b/ to /a/ is harmless, except that keys under /a/b/b/ would land in the source
  // /a/b/.
  const nested = concatBytes([source.prefix, source.prefix.subarray(destination.prefix.length)]);
  if ((await source.count(prefixRange(nested))) > 0n) throw overlap;
  const renameOutside: Rename = (key) => {
    if (hasPrefix(key, nested)) throw overlap;
    return rename(key);
  };
  return { rename: renameOutside };
}

/**
 * Reads the cluster ID with an empty transaction, which needs no permission. The destination's user may be write-only.
 */
async function clusterId(side: Side): Promise<bigint | undefined> {
  const { header } = await side.call(({ kv, maintenance }, bounds) =>
    kv.txn({}, bounds).catch((error: unknown) => {
      // When etcd 3.3 is full, it refuses every transaction. Use the status request, which needs no permission in 3.3.
      if (error instanceof ClientError && hasReason(error.message, 'no-space')) return maintenance.status(bounds);
      throw error;
    }),
  );
  return header?.cluster_id;
}

/**
 * Whether both sides are the same cluster, tested by granting a lease on one side and looking it up on the other. The
 * cluster ID is not enough, because clusters started with the same flags have the same ID.
 */
async function sharesLeases(source: Side, destination: Side): Promise<boolean> {
  const { ID } = await destination.call(({ lease }, bounds) => lease.leaseGrant({ TTL: PROBE_TTL }, bounds));
  try {
    // Make a linearizable read first, so that the source's member is certain to have applied the lease grant.
    await source.header();
    return (await source.call(({ lease }, bounds) => lease.leaseTimeToLive({ ID }, bounds))).grantedTTL > 0n;
  } finally {
    await destination.call(({ lease }, bounds) => lease.leaseRevoke({ ID }, bounds));
  }
}

/** @throws OperationError if the new key would be empty. The message is etcd's, and the details name the key. */
const replacePrefix =
  (prefix: Uint8Array, destination: Uint8Array): Rename =>
  (key) => {
    const renamed = concatBytes([destination, key.subarray(prefix.length)]);
    if (renamed.length > 0) return renamed;
    throw new OperationError('empty-key', 'etcdserver: key is not provided', {
      details: [
        `the key ${quote(key)} of the source would be empty without its prefix`,
        hint`give --dest-prefix=PREFIX`,
      ],
    });
  };
