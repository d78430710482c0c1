/** The guards for keys that are written back with the ID of the lease that they once had. */
import type { List } from '../../base/list.ts';
import { forEachParallel } from '../keys/index.ts';
import { type Entry, isLockKey } from './format.ts';
import { type Connection, Tally } from '../guarded-writer/index.ts';

const LEASE_REQUESTS_IN_FLIGHT = 64;

/** Returns the IDs of the leases that the cluster does not have. */
export async function expiredLeases(
  {
    client,
    bounds,
    onLeases,
  }: Connection & { readonly onLeases?: ((done: number, total: number) => void) | undefined },
  ...lists: readonly Iterable<{ readonly lease?: bigint | undefined }>[]
): Promise<Set<bigint>> {
  const ids = new Set<bigint>();
  for (const keys of lists) for (const { lease = 0n } of keys) ids.add(lease);
  ids.delete(0n);
  const expired = new Set<bigint>();
  let done = 0;
  await forEachParallel(ids, LEASE_REQUESTS_IN_FLIGHT, async (ID) => {
    if ((await client.lease.leaseTimeToLive({ ID }, bounds())).TTL < 0n) expired.add(ID);
    onLeases?.(++done, ids.size);
  });
  return expired;
}

export interface LeaseOptions {
  /** What to do with a key whose lease is gone. `fail` leaves the key out, like `skip`, and fails at the end. */
  readonly expiredLeases: 'fail' | 'skip' | 'permanent';
  /** Write the keys of locks and elections too. */
  readonly includeLocks: boolean;
}

interface GuardedEntries {
  /** The entries to import. Each `lease` among them exists in the cluster. */
  readonly entries: List<Entry>;
  /** The number of keys that are left out because their lease is gone. */
  readonly expired: number;
  readonly warnings: readonly string[];
}

/** Leaves out the keys of locks and the keys whose lease is gone, unless the options allow them. */
export async function guardLeases(store: Connection, all: List<Entry>, options: LeaseOptions): Promise<GuardedEntries> {
  const isLock = ({ key, lease = 0n, isLock: isMarked }: Entry): boolean =>
    !options.includeLocks && (isMarked === true || isLockKey(key, lease));
  const others = all.filter((entry) => !isLock(entry));
  const gone = await expiredLeases(store, others);
  const isExpired = ({ lease = 0n }: Entry): boolean => gone.has(lease);
  const expired = others.filter(isExpired);
  const isPermanent = options.expiredLeases === 'permanent';
  return {
    entries: isPermanent
      ? others.map((entry) => (isExpired(entry) ? { ...entry, lease: undefined } : entry))
      : others.filter((entry) => !isExpired(entry)),
    expired: isPermanent ? 0 : expired.length,
    warnings: [
      ...listed('keys of locks or elections are left out (see --include-locks)', all.filter(isLock)),
      ...listed(`keys whose lease is gone ${isPermanent ? 'become permanent' : 'are left out'}`, expired),
    ],
  };
}

function listed(heading: string, entries: List<Entry>): string[] {
  return entries.length === 0 ? [] : [new Tally(entries.map(({ key }) => key)).lines(heading).join('\n')];
}
